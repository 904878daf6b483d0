// Goal: the heartbeats of all idle Raft groups are combined, so a broker sends each peer only one
// message per heartbeat interval. The idle groups must still notice immediately when their leader
// is gone.
// Method: three simulated brokers run many Raft groups, and the test records the messages that
// broker 1 sends.
import { expect, test } from 'vitest';
import { IDLE_HEARTBEAT_BYTES } from '../../../src/host/wire/idle-heartbeat.ts';
import { IdleHeartbeats } from '../../../src/host/idle-heartbeats.ts';
import type { MultiRaftHost } from '../../../src/host/multi-raft-host.ts';
import type { PeerItem } from '../../../src/host/wire/peer-item.ts';
import { nodeId, term } from '../../../src/model/ids.ts';
import { ORIGIN } from '../../../src/model/log-position.ts';
import { partitionKey } from '../../../src/model/topic-partition.ts';
import type { Clock } from '../../../src/platform/clock.ts';
import type { Message } from '../../../src/raft/messages.ts';
import type { Simulation } from '../../../src/sim/simulation.ts';
import { introduce, specOf, startHost } from '../../support/host-rig.ts';
import { hostOf } from '../../support/peer-rig.ts';
import { batchOf } from '../../support/sim-broker.ts';
import { simulatedWorld, sleep, until } from '../../support/worlds.ts';

const IDS = [1, 2, 3];
const GROUPS = 40;
const SPECS = Array.from({ length: GROUPS }, (_, n) => specOf('many', n, IDS));
const HEARTBEAT_MS = 100;
const HEARTBEAT_TICKS = 5;

/** A pre-vote request from a candidate whose log is empty, so that it cannot win the election. */
const PRE_VOTE: Message = {
  kind: 'request-vote',
  isPreVote: true,
  term: term(2),
  lastLogIndex: ORIGIN,
  lastLogTerm: term(0),
  isLeadershipTransfer: false,
};

interface Trio {
  readonly simulation: Simulation;
  readonly clock: Clock;
  readonly hosts: readonly MultiRaftHost[];
  /** What broker 1 has sent since this list was last cleared. */
  readonly said: PeerItem[];
}

/**
 * Starts three simulated brokers, waits until broker 1 leads every Raft group, and then runs
 * `script`.
 */
function play(script: (trio: Trio) => Promise<void>): Promise<void> {
  const { simulation, clock } = simulatedWorld();
  const work = async (): Promise<void> => {
    const hosts = await Promise.all(IDS.map((id) => startHost(simulation, id)));
    for (const host of hosts) introduce(host, IDS);
    for (const host of hosts) await Promise.all(SPECS.map((spec) => host.addReplica(spec)));
    const [first] = hosts as [MultiRaftHost];
    await until(clock, () => SPECS.every(({ id }) => first.replica(partitionKey(id))?.isServing));
    await sleep(clock, 500);
    const said: PeerItem[] = [];
    const { peers } = first;
    const send = peers.send.bind(peers);
    peers.send = (to, item) => {
      said.push(item);
      return send(to, item);
    };
    await script({ simulation, clock, hosts, said });
  };
  return simulation.run(work(), 60_000);
}

test('the heartbeats of all idle Raft groups are combined into one message per broker and heartbeat interval, and no replica starts an election', async () => {
  await play(async ({ clock, hosts, said }) => {
    const beats = 30;
    await sleep(clock, beats * HEARTBEAT_MS);
    expect(said.length).toBeGreaterThanOrEqual(2 * (beats - 1));
    expect(said.length).toBeLessThanOrEqual(2 * (beats + 1));
    for (const item of said) {
      expect(item.kind === 'beats' && item.beats.length / IDLE_HEARTBEAT_BYTES).toBe(GROUPS);
    }
    for (const host of hosts) {
      for (const { id } of SPECS) {
        expect(host.replica(partitionKey(id))?.raft).toMatchObject({ currentTerm: 1, leader: 1 });
      }
    }
  });
});

test('an idle replica receives no Raft clock ticks, and its timers are up to date when it becomes active again', async () => {
  await play(async ({ clock, hosts }) => {
    const ticked = new Set<string>();
    for (const [at, host] of hosts.entries()) {
      for (const replica of host.allReplicas()) {
        const tick = replica.tick.bind(replica);
        replica.tick = (isHeartbeatDue) => {
          ticked.add(`${at + 1} ${replica.key}`);
          tick(isHeartbeatDue);
        };
      }
    }
    await sleep(clock, 5000);
    expect([...ticked]).toEqual([]);
    const key = partitionKey(SPECS[7]!.id);
    const [leader, follower] = hosts.map((host) => host.replica(key)!);
    follower!.step({ kind: 'received', from: nodeId(3), message: PRE_VOTE });
    expect(follower!.raft.election().ticksElapsed).toBeLessThanOrEqual(HEARTBEAT_TICKS + 1);
    await leader!.confirmLeadership();
    for (const { ticksSinceContact } of leader!.raft.followers()) {
      expect(ticksSinceContact).toBeLessThanOrEqual(HEARTBEAT_TICKS + 1);
    }
    await sleep(clock, 1000);
    expect([...ticked].sort()).toEqual([1, 2, 3].map((id) => `${id} ${key}`));
    ticked.clear();
    await sleep(clock, 1000);
    expect([...ticked]).toEqual([]);
  });
});

test('a broker delays its response to an idle heartbeat until the next heartbeat round or the next heartbeat from that peer', async () => {
  const sent: (readonly [number, PeerItem])[] = [];
  const heartbeats = new IdleHeartbeats(
    { heartbeatTicks: HEARTBEAT_TICKS, electionTicksMin: 30 },
    {
      ticks: () => 1,
      wake: () => undefined,
      replica: () => undefined,
      isWatched: () => false,
      send: (to, item) => sent.push([to, item]),
      answered: () => undefined,
    },
  );
  const receive = (sequence: number): void =>
    heartbeats.received(nodeId(1), {
      kind: 'beats',
      sequence,
      beats: new Uint8Array(IDLE_HEARTBEAT_BYTES),
    });
  const answerTo = (sequence: number) => [1, { kind: 'beat-answer', sequence, refused: [] }];
  receive(7);
  expect(sent).toEqual([]);
  heartbeats.tick(true);
  await Promise.resolve();
  expect(sent.splice(0)).toEqual([answerTo(7)]);
  receive(8);
  receive(9);
  expect(sent).toEqual([answerTo(9)]);
});

test('a Raft group sends regular Raft messages while it receives writes, and stops sending them once it is idle again', async () => {
  await play(async ({ clock, hosts, said }) => {
    const key = partitionKey(SPECS[0]!.id);
    const wait = { deadlineMs: Infinity, replicasMin: 3 };
    const leader = hosts[0]!.replica(key)!;
    await leader.append({ bytes: batchOf('a'), offsetCount: 1, wait }).committed;
    expect(said.some((item) => item.kind === 'raft')).toBe(true);
    await sleep(clock, 300);
    expect(hosts[2]!.replica(key)?.highWatermark).toBe(1);
    said.length = 0;
    await sleep(clock, 1000);
    expect(said.filter((item) => item.kind === 'raft')).toEqual([]);
  });
});

test('every idle Raft group elects a new leader within two election timeouts after its leader is isolated from the other brokers', async () => {
  await play(async ({ simulation, clock, hosts }) => {
    for (const id of [2, 3]) simulation.network.partition(hostOf(1), hostOf(id));
    const led = (): boolean =>
      SPECS.every(({ id }) =>
        hosts.slice(1).some((host) => host.replica(partitionKey(id))?.isServing),
      );
    await until(clock, led, 2400);
    await until(
      clock,
      () => SPECS.every(({ id }) => !hosts[0]!.replica(partitionKey(id))!.isLeader),
      2400,
    );
    simulation.network.heal();
    await sleep(clock, 20_000);
    for (const { id } of SPECS) {
      const terms = hosts.map((host) => host.replica(partitionKey(id))!.raft.currentTerm);
      const leaders = new Set(hosts.map((host) => host.replica(partitionKey(id))!.raft.leader));
      expect(new Set(terms).size).toBe(1);
      expect(leaders.size).toBe(1);
    }
  });
});
