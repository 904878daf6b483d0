// Goal: leadership returns to the preferred leader once that broker is stable. Only a few
// partitions move at a time, never against an operator's choice, and with a growing backoff after
// failures.
// Method: broker 1 leads partitions whose preferred leader is broker 2. The clock is simulated, and
// each transfer takes 100 ms.
import { describe, expect, it } from 'vitest';
import { LeaderBalancer } from '../../../../src/cluster/reassignments/leader-balancer.ts';
import { BrokerError } from '../../../../src/model/errors.ts';
import { nodeId, term, type NodeId } from '../../../../src/model/ids.ts';
import type { Clock } from '../../../../src/platform/clock.ts';
import { SILENT } from '../../../support/log-entries.ts';
import { simulatedWorld, sleep } from '../../../support/worlds.ts';

const SELF = nodeId(1);
const PREFERRED = nodeId(2);
const CHECK_MS = 5000;
const TRANSFER_MS = 100;
const ELECTION_TICKS = 30;

class Led {
  readonly options: object;
  readonly raft = {
    currentTerm: term(1),
    followers: () => [
      {
        nodeId: PREFERRED,
        ticksSinceContact: 0,
        ticksSinceCaughtUp: this.ticksBehind,
        ...this.lastWrite,
      },
    ],
  };
  isServing = true;
  ticksBehind = 0;
  lastWrite = { isSlow: false, match: { nextOffset: 0 } };
  private readonly transfer: (to: NodeId) => Promise<void>;

  constructor(partition: number, transfer: (led: Led, to: NodeId) => Promise<void>) {
    const id = { topicId: 'a', partition };
    this.options = { id, name: `t/${partition}`, raft: { electionTicksMin: ELECTION_TICKS } };
    this.transfer = (to) => transfer(this, to);
  }

  transferLeadership(to: NodeId): Promise<void> {
    return this.transfer(to);
  }
}

interface Rig {
  readonly clock: Clock;
  readonly balance: LeaderBalancer;
  readonly led: readonly Led[];
  /** When each transfer to broker 2 began, in ms since the start. */
  readonly begunMs: number[];
  readonly mostAtOnce: () => number;
  readonly run: (ms: number) => Promise<void>;
}

interface Given {
  readonly partitions?: number;
  readonly isDraining?: boolean;
  readonly isConnected?: () => boolean;
  readonly preferred?: NodeId | undefined;
  /** Selects the partitions whose leadership transfers always fail. */
  readonly fails?: (led: Led) => boolean;
}

function rig(given: Given = {}): Rig {
  const { partitions = 1, isDraining = false, fails = () => false } = given;
  const { simulation, clock } = simulatedWorld();
  const startedMs = clock.monotonic();
  const begunMs: number[] = [];
  let underWay = 0;
  let most = 0;
  const transfer = async (one: Led, to: NodeId): Promise<void> => {
    expect(to).toBe(PREFERRED);
    begunMs.push(Math.round(clock.monotonic() - startedMs));
    underWay += 1;
    most = Math.max(most, underWay);
    await sleep(clock, TRANSFER_MS);
    underWay -= 1;
    if (fails(one)) throw new BrokerError('ELIGIBLE_LEADERS_NOT_AVAILABLE');
    one.isServing = false;
  };
  const led = Array.from({ length: partitions }, (_, partition) => new Led(partition, transfer));
  const balance = new LeaderBalancer(
    { self: SELF, checkIntervalMs: CHECK_MS },
    {
      clock,
      logger: SILENT,
      replicas: () => led as never,
      isConnected: given.isConnected ?? (() => true),
      canLead: () => Promise.resolve(true),
      isDraining: () => isDraining,
      preferredLeader: () => ('preferred' in given ? given.preferred : PREFERRED),
    },
  );
  balance.start();
  const run = (ms: number): Promise<void> => simulation.run(sleep(clock, ms), 2 * ms);
  return { clock, balance, led, begunMs, mostAtOnce: () => most, run };
}

describe('leadership returns to the preferred leader', () => {
  it('once that broker has been connected at two consecutive balance checks', async () => {
    const { run, begunMs } = rig();
    await run(60_000);
    expect(begunMs).toEqual([2 * CHECK_MS]);
  });

  it("only after the preferred leader's broker is connected again", async () => {
    let isConnected = false;
    const { run, begunMs } = rig({ isConnected: () => isConnected });
    await run(3.5 * CHECK_MS);
    isConnected = true;
    await run(3 * CHECK_MS);
    expect(begunMs).toEqual([5 * CHECK_MS]);
  });

  it('no earlier than the second periodic check after the preferred leader reconnects', async () => {
    const { run, begunMs, balance } = rig();
    await run(1.5 * CHECK_MS);
    balance.peerOpened(PREFERRED);
    await run(5 * CHECK_MS);
    expect(begunMs).toEqual([3 * CHECK_MS]);
  });

  it('only after its disk has synced a write quickly', async () => {
    const { run, begunMs, led } = rig();
    for (let nextOffset = 1; nextOffset <= 30; nextOffset += 1) {
      led[0]!.lastWrite = { isSlow: true, match: { nextOffset } };
      await run(CHECK_MS);
    }
    expect(begunMs).toEqual([]);
    led[0]!.lastWrite = { isSlow: false, match: { nextOffset: 31 } };
    await run(3 * CHECK_MS);
    expect(begunMs).toHaveLength(1);
  });

  it('a minute after a slow sync, if no write has shown since then how fast its disk is', async () => {
    const { run, begunMs, led } = rig();
    led[0]!.lastWrite.isSlow = true;
    await run(120_000);
    expect(begunMs).toEqual([60_000 + 2 * CHECK_MS]);
  });

  it('only after the preferred leader has caught up', async () => {
    const { run, begunMs, led } = rig();
    led[0]!.ticksBehind = ELECTION_TICKS + 1;
    await run(2.5 * CHECK_MS);
    led[0]!.ticksBehind = ELECTION_TICKS;
    await run(5 * CHECK_MS);
    expect(begunMs).toEqual([4 * CHECK_MS]);
  });

  it('only if the partition has a preferred leader other than the current leader', async () => {
    for (const given of [{ preferred: SELF }, { preferred: undefined }]) {
      const { run, begunMs } = rig(given);
      await run(60_000);
      expect(begunMs).toEqual([]);
    }
  });
});

it('leader balancing transfers at most five partitions at a time, and pauses between rounds', async () => {
  const { run, begunMs, mostAtOnce } = rig({ partitions: 12 });
  await run(2 * CHECK_MS + 1000);
  expect(begunMs).toHaveLength(12);
  expect(mostAtOnce()).toBe(5);
  const rounds = [...new Set(begunMs)];
  expect(rounds).toHaveLength(3);
  expect(rounds[1]! - rounds[0]!).toBeGreaterThanOrEqual(TRANSFER_MS + 200);
});

it('leadership transfers stop for the remaining partitions if the preferred leader goes down partway through', async () => {
  let isConnected = true;
  const { run, begunMs } = rig({ partitions: 12, isConnected: () => isConnected });
  await run(2 * CHECK_MS + TRANSFER_MS / 2);
  isConnected = false;
  await run(60_000);
  expect(begunMs).toHaveLength(5);
});

it("the balancer does not move leadership away from a leader chosen by an operator until that leader's term ends", async () => {
  const { run, begunMs, balance, led } = rig();
  balance.keep(led[0]! as never);
  await run(100_000);
  expect(begunMs).toEqual([]);
  led[0]!.raft.currentTerm = term(3);
  await run(2.5 * CHECK_MS);
  expect(begunMs).toHaveLength(1);
});

it('a failed transfer is retried with a growing backoff, and does not block other transfers', async () => {
  const { run, begunMs, led } = rig({ partitions: 7, fails: (one) => one === led[0] });
  await run(100_000);
  expect(led.map((one) => one.isServing)).toEqual([true, ...Array<boolean>(6).fill(false)]);
  const ofFirst = [begunMs[0]!, ...begunMs.slice(7)];
  const pausesMs = ofFirst.slice(1).map((ms, at) => ms - ofFirst[at]!);
  expect(pausesMs.map((ms) => Math.floor(ms / 10_000))).toEqual([1, 2, 4]);
});

it('the leader balancer backs off when leadership transfers to a broker keep failing', async () => {
  const { run, begunMs } = rig({ partitions: 100, fails: () => true });
  await run(2 * CHECK_MS + 9000);
  expect(begunMs).toHaveLength(5);
  await run(5 * 60_000);
  expect(begunMs.length).toBeLessThanOrEqual(30);
});

it('leadership is transferred back less and less often to a preferred leader that repeatedly loses it', async () => {
  const { run, begunMs, led } = rig();
  for (let second = 0; second < 300; second += 1) {
    await run(1000);
    led[0]!.isServing = true;
  }
  expect(begunMs.length).toBeGreaterThan(2);
  expect(begunMs.length).toBeLessThanOrEqual(6);
});

it('no leadership is transferred after the leader balancer is stopped', async () => {
  const { run, begunMs, balance } = rig({ partitions: 12 });
  await run(2 * CHECK_MS + TRANSFER_MS / 2);
  balance.stop();
  await run(60_000);
  expect(begunMs).toHaveLength(5);
});

it('the planned transfers are dropped once this broker is the preferred leader again', async () => {
  const given = { partitions: 20, preferred: PREFERRED };
  const { run, begunMs } = rig(given);
  await run(2 * CHECK_MS + TRANSFER_MS);
  given.preferred = SELF;
  await run(60_000);
  expect(begunMs).toHaveLength(5);
});
