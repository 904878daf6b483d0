// Goal: a wall clock that is weeks ahead does not cause a broker to delete data. This holds whether
// the clock jumps while the broker is running or while it is stopped.
// Method: change the wall clock of one simulated broker.
import { expect, test } from 'vitest';
import { retentionChecks } from '../../../src/cli/doctor/retention-checks.ts';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import { iterateRecords } from '../../../src/record/iterate-records.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { commitOf, committedOffset, persistently } from '../../support/group-member.ts';
import {
  batchOf,
  inWorld,
  keyedBatchOf,
  pause,
  readAll,
  type World,
} from '../../support/sim-broker.ts';

const HOUR = 3_600_000;
const WEEKS = 21 * 24 * HOUR;

async function write({ cluster }: World, value: string): Promise<void> {
  const request = { topic: 'kept', partition: 0, acks: -1 as const, timeoutMs: 5000 };
  await cluster.broker(1).produce({ ...request, records: batchOf(value) });
}

async function create({ cluster }: World): Promise<void> {
  const configs = {
    'retention.ms': String(7 * 24 * HOUR),
    'message.timestamp.type': 'LogAppendTime',
  };
  await cluster.broker(1).createTopic({ name: 'kept', placed: [[1]], configs });
}

function setClock({ simulation }: World, wallMs: number): void {
  simulation.skewOf(hostOf(1)).wallMs = wallMs;
}

test('a clock that jumps ahead does not make retention delete records, whether the broker is running or stopped at the time of the jump', async () => {
  const settingsOf = () => ({ 'log.retention.check.interval.ms': 1000 });
  await inWorld({ brokers: 1, settingsOf }, async (world) => {
    const { cluster, simulation } = world;
    await create(world);
    await write(world, 'a record');
    await pause(simulation, 11_000);
    setClock(world, WEEKS);
    await pause(simulation, 11_000);
    await cluster.stopBroker(1);
    setClock(world, 2 * WEEKS);
    await cluster.startBroker(1);
    await pause(simulation, 20_000);
    expect(await readAll(cluster.broker(1), 'kept')).toEqual(['a record']);
  });
});

test("committed offsets do not expire if the broker's clock is weeks ahead at startup and is corrected later", async () => {
  const settingsOf = () => ({
    'offsets.retention.minutes': 7 * 24 * 60,
    'offsets.retention.check.interval.ms': 1000,
  });
  await inWorld({ brokers: 1, settingsOf }, async (world) => {
    const { cluster, simulation } = world;
    const wait = (ms: number) => pause(simulation, ms);
    await create(world);
    const commit = () => cluster.broker(1).group(commitOf('billing', 'kept', 7));
    await persistently(commit, wait);
    await cluster.stopBroker(1);
    setClock(world, WEEKS);
    await cluster.startBroker(1);
    const committed = () => committedOffset(cluster.broker(1), 'billing', 'kept');
    expect(await persistently(committed, wait)).toBe(7);
    setClock(world, 0);
    await wait(10_000);
    expect(await committed()).toBe(7);
  });
});

test('a clock that jumps ahead does not make compaction remove tombstones before consumers can read them', async () => {
  const settings = { 'journal.bytes': 0, 'log.cleaner.backoff.ms': 1000 };
  await inWorld({ brokers: 1, settings }, async (world) => {
    const { cluster, simulation } = world;
    const configs = { 'cleanup.policy': 'compact', 'segment.ms': '1000' };
    await cluster.broker(1).createTopic({ name: 'table', placed: [[1]], configs });
    for (const value of ['old', null]) {
      const records = keyedBatchOf(['key', value]);
      const request = { topic: 'table', partition: 0, acks: -1 as const, timeoutMs: 5000 };
      await cluster.broker(1).produce({ ...request, records });
    }
    // Wait until the log has been compacted and the leader knows that compaction has finished on
    // every replica.
    await pause(simulation, 20_000);
    setClock(world, WEEKS);
    await pause(simulation, 20_000);
    const read = { topic: 'table', partition: 0, offset: 0, bytesMin: 1, bytesMax: 1e6 };
    const { batches } = await cluster.broker(1).fetch({ ...read, waitMsMax: 0 });
    expect(batches.flatMap((batch) => [...iterateRecords(batch)])).toMatchObject([
      { offset: 1, value: null },
    ]);
  });
});

test.each([-2 * HOUR, WEEKS])(
  'a leader whose clock is off by %i ms stamps records with the true time, also after a restart',
  async (wallMs) => {
    await inWorld({ brokers: 3 }, async (world) => {
      const { cluster, simulation } = world;
      const configs = { 'message.timestamp.type': 'LogAppendTime' };
      await cluster.broker(1).createTopic({ name: 'kept', placed: [[1]], configs });
      const expectTrueStamp = async (): Promise<void> => {
        const request = { topic: 'kept', partition: 0, acks: -1 as const, timeoutMs: 5000 };
        const { logAppendTimeMs } = await persistently(
          () => cluster.broker(1).produce({ ...request, records: batchOf('a record') }),
          (ms) => pause(simulation, ms),
        );
        expect(Math.abs(logAppendTimeMs - simulation.clock('cli').now())).toBeLessThan(1000);
      };
      setClock(world, wallMs);
      await expectTrueStamp();
      await cluster.stopBroker(1);
      await cluster.startBroker(1);
      while (cluster.nodes.some((node) => node.readiness().length > 0)) await pause(simulation, 5);
      await expectTrueStamp();
      // Of two clocks, neither outvotes the other, so the broker keeps what it knew.
      await cluster.stopBroker(3);
      for (let round = 0; round < 3; round += 1) {
        await pause(simulation, 6000);
        await expectTrueStamp();
      }
    });
  },
);

test("a leader whose clock is behind accepts a producer's correct timestamp", async () => {
  await inWorld({ brokers: 3 }, async (world) => {
    const { cluster, simulation } = world;
    await cluster.broker(1).createTopic({ name: 'kept', placed: [[1]] });
    setClock(world, -2 * HOUR);
    const builder = new BatchBuilder();
    builder.append({ key: null, value: null, timestampMs: simulation.clock('cli').now() });
    const request = { topic: 'kept', partition: 0, acks: -1 as const, timeoutMs: 5000 };
    const receipt = await cluster.broker(1).produce({ ...request, records: builder.finish() });
    expect(receipt.baseOffset).toBe(0);
  });
});

test('the first write after all clocks have jumped gets the new time', async () => {
  await inWorld({ brokers: 3 }, async ({ cluster, simulation }) => {
    const configs = { 'message.timestamp.type': 'LogAppendTime' };
    await cluster.broker(1).createTopic({ name: 'kept', placed: [[1]], configs });
    const request = { topic: 'kept', partition: 0, acks: -1 as const, timeoutMs: 5000 };
    for (let round = 0; round < 3; round += 1) {
      await pause(simulation, 2300);
      for (const id of cluster.ids) simulation.skewOf(hostOf(id)).wallMs += WEEKS;
      const receipt = await cluster.broker(1).produce({ ...request, records: batchOf('a record') });
      expect(simulation.clock(hostOf(1)).now() - receipt.logAppendTimeMs).toBeLessThan(1000);
    }
  });
});

test('doctor says why retention is waiting', async () => {
  await inWorld({ brokers: 3 }, async (world) => {
    const { cluster, simulation } = world;
    const check = async (): Promise<string | undefined> => {
      await pause(simulation, 7000);
      const found = (await retentionChecks(cluster.broker(1))).find(({ broker }) => broker === 1);
      return found && `${found.isOk ? 'ok' : 'problem'}: ${found.finding}`;
    };
    expect(await check()).toBeUndefined();
    for (const id of cluster.ids) simulation.skewOf(hostOf(id)).wallMs = WEEKS;
    expect(await check()).toMatch(/^ok: .* up to 2[34] h.* skipped 2[01] d/);
    await cluster.stopBroker(3);
    setClock(world, 0);
    expect(await check()).toMatch(/^problem: .* no majority agrees/);
    // The controller keeps its quorum, although half of the brokers are down.
    await cluster.join(4);
    for (const id of [4, 1]) await cluster.stopBroker(id);
    await cluster.startBroker(1);
    expect(await check()).toMatch(/^problem: .* for a majority/);
  });
});

test('the broker with the right clock keeps its records when the other two jump', async () => {
  const settings = { 'log.retention.check.interval.ms': 1000 };
  await inWorld({ brokers: 3, settings }, async (world) => {
    const { cluster, simulation } = world;
    await create(world);
    await write(world, 'a record');
    for (const id of [2, 3]) simulation.skewOf(hostOf(id)).wallMs = WEEKS;
    await cluster.stopBroker(1);
    await cluster.startBroker(1);
    await pause(simulation, 20_000);
    expect(await readAll(cluster.broker(1), 'kept')).toEqual(['a record']);
  });
});
