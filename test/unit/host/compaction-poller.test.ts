// Goal: the leader determines the offset up to which all replicas are compacted. That offset must
// never be ahead of any replica that could become leader.
// Method: three simulated brokers. The test sets how far each replica is compacted (its "clean
// end").
import { expect, test } from 'vitest';
import type { MultiRaftHost } from '../../../src/host/multi-raft-host.ts';
import type { PeerItem } from '../../../src/host/wire/peer-item.ts';
import { nodeId, offset } from '../../../src/model/ids.ts';
import { partitionKey } from '../../../src/model/topic-partition.ts';
import type { CompactionProgress } from '../../../src/partition/compaction-progress.ts';
import type { Clock } from '../../../src/platform/clock.ts';
import { introduce, replicaIdOf, specOf, startHost } from '../../support/host-rig.ts';
import { simulatedWorld, sleep, until } from '../../support/worlds.ts';

const IDS = [1, 2, 3];
/** A leader asks its replicas for their compaction progress every 200 ms. */
const LIMITS = { cleanEndsMs: 200 };
/** Long enough for several polling rounds. */
const SOON_MS = 1000;

interface Trio {
  readonly clock: Clock;
  readonly hosts: readonly MultiRaftHost[];
  readonly at: (id: number) => CompactionProgress;
  readonly clean: (...ends: readonly number[]) => void;
  /** The offset that all replicas have compacted up to, according to each replica. */
  readonly everywhere: () => readonly number[];
}

/**
 * Runs `script` against a partition on three simulated brokers, once broker 1 is its leader. The
 * brokers in `voters` form the Raft group. Any other broker has an empty replica that has not
 * joined the group.
 */
function play(script: (trio: Trio) => Promise<void>, voters = IDS): Promise<void> {
  const { simulation, clock } = simulatedWorld();
  const spec = specOf('table', 0, voters);
  const key = partitionKey(spec.id);
  const work = async (): Promise<void> => {
    const hosts = await Promise.all(IDS.map((id) => startHost(simulation, id, LIMITS)));
    for (const host of hosts) introduce(host, IDS);
    for (const [i, host] of hosts.entries()) {
      const joining = { ...spec, configuration: { voters: [], learners: [] } };
      await host.addReplica(voters.includes(i + 1) ? spec : joining);
    }
    await until(clock, () => hosts[0]!.replica(key)?.isServing === true);
    const at = (id: number): CompactionProgress => hosts[id - 1]!.replica(key)!.compaction;
    await script({
      clock,
      hosts,
      at,
      clean: (...ends) => {
        for (const [i, end] of ends.entries()) at(i + 1).cleanEnd = offset(end);
      },
      everywhere: () => IDS.map((id) => at(id).cleanEverywhere.offset),
    });
  };
  return simulation.run(work(), 90_000);
}

/**
 * From now on, records each request in which the host asks a peer how far its replica has been
 * compacted.
 */
function listen({ peers }: MultiRaftHost): PeerItem[] {
  const said: PeerItem[] = [];
  const send = peers.send.bind(peers);
  peers.send = (to, item) => {
    if (item.kind === 'clean-end-question') said.push(item);
    return send(to, item);
  };
  return said;
}

test('all replicas learn the offset up to which every replica is compacted (the clean end), and then polling stops', async () => {
  await play(async ({ clock, hosts, clean, everywhere }) => {
    clean(40, 20, 30);
    await sleep(clock, SOON_MS);
    expect(everywhere()).toEqual([20, 20, 20]);
    clean(40, 40, 50);
    await sleep(clock, 3 * SOON_MS);
    expect(everywhere()).toEqual([40, 40, 40]);
    const said = listen(hosts[0]!);
    await sleep(clock, 3 * SOON_MS);
    expect(said).toEqual([]);
  });
});

test('the offset up to which all replicas are compacted does not advance while a replica is offline, and the leader reports which replica it is waiting for', async () => {
  await play(async ({ clock, hosts, at, clean }) => {
    clean(40, 40, 40);
    const awaySinceMs = clock.now();
    await hosts[2]!.stop();
    await sleep(clock, SOON_MS);
    const { waitsFor, offset: reached } = at(1).cleanEverywhere;
    expect(reached).toBe(0);
    expect(waitsFor?.replica).toBe(3);
    expect(waitsFor?.sinceMs).toBeCloseTo(awaySinceMs, -3);
  });
});

test('the offset up to which all replicas are compacted is lowered if one replica loses compaction progress between two polling rounds', async () => {
  await play(async ({ clock, hosts, at, clean, everywhere }) => {
    clean(40, 40, 40);
    const [third] = hosts[2]!.allReplicas();
    const { peers } = hosts[0]!;
    const send = peers.send.bind(peers);
    peers.send = (to, item) => {
      const isAgain = item.kind === 'clean-end-question' && item.round === 2;
      if (isAgain && at(3).resets === 0) void at(3).setBack(third!.log.rewriter, offset(10));
      return send(to, item);
    };
    await sleep(clock, SOON_MS);
    expect(at(3).resets).toBe(1);
    expect(everywhere()).toEqual([10, 10, 10]);
  });
});

test('the offset up to which all replicas are compacted does not advance until a new learner has compacted its log', async () => {
  await play(
    async ({ clock, hosts, clean, everywhere }) => {
      clean(40, 40);
      await sleep(clock, SOON_MS);
      expect(everywhere()).toEqual([40, 40, 0]);
      const membership = { voters: [1, 2].map(replicaIdOf), learners: [replicaIdOf(3)] };
      for (const replica of hosts[0]!.allReplicas())
        replica.step({ kind: 'membership-proposed', membership });
      clean(60, 60);
      await sleep(clock, 2 * SOON_MS);
      expect(everywhere()).toEqual([40, 40, 40]);
      clean(60, 60, 60);
      await sleep(clock, 4 * SOON_MS);
      expect(everywhere()).toEqual([60, 60, 60]);
    },
    [1, 2],
  );
});

test('the leader waits for a newly assigned replica before it considers an offset compacted on all replicas', async () => {
  await play(
    async ({ clock, hosts, clean, everywhere }) => {
      let hasRecentContact = false;
      hosts[0]!.placement = {
        replicasOf: () => (hasRecentContact ? [replicaIdOf(3)] : []),
        caughtUp: () => {
          hasRecentContact = true;
          return Promise.resolve();
        },
      };
      clean(40, 40, 0);
      await sleep(clock, 3 * SOON_MS);
      expect(everywhere()).toEqual([0, 0, 0]);
      clean(40, 40, 40);
      await sleep(clock, 3 * SOON_MS);
      expect(everywhere()).toEqual([40, 40, 40]);
    },
    [1, 2],
  );
});

test('the offset up to which all replicas are compacted stays unchanged if the leader cannot find out which replicas exist', async () => {
  await play(async ({ clock, hosts, clean, everywhere }) => {
    hosts[0]!.placement = { replicasOf: () => [], caughtUp: () => Promise.reject(new Error()) };
    clean(40, 40, 40);
    await sleep(clock, 3 * SOON_MS);
    expect(everywhere()).toEqual([0, 0, 0]);
  });
});

test('after a leader change, the offset up to which all replicas are compacted does not advance while the old leader is down', async () => {
  await play(async ({ clock, hosts, at, clean, everywhere }) => {
    clean(40, 40, 40);
    await sleep(clock, SOON_MS);
    const [first] = hosts[0]!.allReplicas();
    await first!.transferLeadership(nodeId(2));
    await hosts[0]!.stop();
    clean(0, 60, 60);
    await sleep(clock, SOON_MS);
    expect(everywhere().slice(1)).toEqual([40, 40]);
    expect(at(2).cleanEverywhere.waitsFor?.replica).toBe(1);
  });
});

test("after compaction, every replica knows which transactions are still open in any replica's producer state snapshot", async () => {
  await play(async ({ clock, hosts, at, clean }) => {
    const open = (producerId: number, tableEnd: number) => ({ producerId, tableEnd });
    const bases = [[open(7, 10)], [open(7, 10), open(8, 40)], [open(7, 39)]];
    for (const [i, host] of hosts.entries()) {
      const [replica] = host.allReplicas();
      Object.defineProperty(replica!.producers, 'openInBase', { value: bases[i] });
    }
    clean(40, 40, 40);
    await sleep(clock, 3 * SOON_MS);
    for (const id of IDS) {
      expect(at(id).openInBases.toSorted((a, b) => a.tableEnd - b.tableEnd)).toEqual([
        open(7, 10),
        open(7, 39),
      ]);
    }
  });
});
