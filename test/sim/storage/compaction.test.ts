// Goal: a compacted topic keeps the newest record of each key, whatever happens to its replicas,
// and frees the rest of its disk space.
// Method: simulated brokers that run their own compaction.
import { expect, test } from 'vitest';
import { SipHash } from '../../../src/base/sip-hash.ts';
import { offset } from '../../../src/model/ids.ts';
import { CompactionPass } from '../../../src/partition/compaction/compaction-pass.ts';
import { CompactionThrottle } from '../../../src/partition/compaction/compaction-throttle.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import {
  begin,
  HOUR_MS,
  MINUTE_MS,
  recordsOf,
  SETTINGS,
  TOPIC,
  write,
} from '../../support/compacted-topic.ts';
import { inWorld, pause } from '../../support/sim-broker.ts';

test('compaction leaves exactly one record per key in an idle topic', async () => {
  const options = { brokers: 1, settings: SETTINGS, virtualMsMax: 10 * MINUTE_MS };
  await inWorld(options, async (world) => {
    const replica = (await begin(world, [1]))(1);
    const rounds = 30;
    for (let round = 0; round < rounds; round += 1) {
      const value = `${round}`.padEnd(100, 'x');
      await write(world, { a: value, b: value, [`c${round % 5}`]: value });
    }
    await pause(world.simulation, 6 * MINUTE_MS);
    const records = await recordsOf(replica);
    expect(records.map(([key]) => key).sort()).toEqual(['a', 'b', 'c0', 'c1', 'c2', 'c3', 'c4']);
    expect(new Map(records).get('a')).toMatch(`${rounds - 1}`);
    expect(replica.compaction.cleanEnd).toBe(3 * rounds);
    expect(replica.compaction.status).toMatchObject({ dirtyBytes: 0 });
    expect(replica.log.sizeBytes).toBeLessThan(4096);
  });
});

test('a tombstone is removed after its retention time (delete.retention.ms), even if nothing more is written to the partition', async () => {
  const configs = { 'segment.ms': '1000', 'delete.retention.ms': String(MINUTE_MS) };
  await inWorld({ brokers: 3, settings: SETTINGS, virtualMsMax: HOUR_MS }, async (world) => {
    const replica = await begin(world, [1, 2, 3], configs);
    await write(world, { a: 'old', b: 'stays' });
    await write(world, { a: null });
    await pause(world.simulation, 50_000);
    const before = [
      ['b', 'stays'],
      ['a', null],
    ];
    for (const id of [1, 2, 3]) expect(await recordsOf(replica(id))).toEqual(before);
    const at = { kind: 'record', from: 2 } as const;
    const found = await world.cluster.broker(1).listOffsets({ topic: TOPIC, partition: 0, at });
    expect(found).toMatchObject({ offset: 2, timestampMs: 1000 });
    await pause(world.simulation, MINUTE_MS);
    for (const id of [1, 2, 3]) expect(await recordsOf(replica(id))).toEqual([['b', 'stays']]);
  });
});

test('the delete.retention.ms period of a tombstone does not start until every replica has removed the deleted value', async () => {
  const configs = { 'segment.ms': '1000', 'delete.retention.ms': '20000' };
  await inWorld({ brokers: 3, settings: SETTINGS, virtualMsMax: HOUR_MS }, async (world) => {
    const { cluster, simulation } = world;
    const replica = await begin(world, [1, 2, 3], configs);
    await write(world, { ann: 'secret' });
    await pause(simulation, 3000);
    await cluster.stopBroker(3);
    await write(world, { ann: null });
    await pause(simulation, 30_000);
    // Broker 3 restarts with the old value still in its log. A consumer could read that value from
    // broker 3, so the tombstone must be kept long enough for the consumer to read it too.
    await cluster.startBroker(3);
    await pause(simulation, 19_000);
    for (const id of [1, 2, 3]) expect(await recordsOf(replica(id))).toEqual([['ann', null]]);
    await pause(simulation, MINUTE_MS);
    for (const id of [1, 2, 3]) expect(await recordsOf(replica(id))).toEqual([]);
  });
});

test('compaction does not remove a tombstone while an older value of its key remains in a batch that cannot be rewritten', async () => {
  const configs = { 'segment.ms': '1000', 'delete.retention.ms': '0', 'max.message.bytes': '1400' };
  await inWorld({ brokers: 1, settings: SETTINGS, virtualMsMax: HOUR_MS }, async (world) => {
    const replica = (await begin(world, [1], configs))(1);
    // These tombstones make the batch impossible to rewrite. Setting its delete horizon would
    // lengthen the timestamp delta of every record, so the batch would exceed max.message.bytes.
    const tombstones = Array.from({ length: 110 }, (_, n) => [`k${n}`, null] as const);
    await write(world, { a: 'old', ...Object.fromEntries(tombstones) });
    await pause(world.simulation, 30_000);
    await write(world, { a: null });
    for (let pass = 0; pass < 4; pass += 1) {
      await write(world, { other: 'x'.repeat(1000) });
      await write(world, { other: 'x'.repeat(1000) });
      await pause(world.simulation, 15_000);
      expect(new Map(await recordsOf(replica)).get('a')).not.toBe('old');
    }
  });
});

test('a tombstone is never removed if delete.retention.ms is set to its maximum value', async () => {
  await inWorld({ brokers: 1, settings: SETTINGS, virtualMsMax: HOUR_MS }, async (world) => {
    const configs = { 'segment.ms': '1000', 'delete.retention.ms': '9223372036854775807' };
    const replica = (await begin(world, [1], configs))(1);
    await write(world, { a: 'old' });
    await write(world, { a: null });
    await pause(world.simulation, MINUTE_MS);
    expect(replica.faultReason).toBeUndefined();
    expect(await recordsOf(replica)).toEqual([['a', null]]);
  });
});

test('compaction takes several passes if the log has more keys than fit in the dedupe buffer', async () => {
  const settings = { ...SETTINGS, 'log.cleaner.dedupe.buffer.size': 10 * 24 };
  await inWorld({ brokers: 1, settings, virtualMsMax: 20 * MINUTE_MS }, async (world) => {
    const configs = { 'segment.bytes': '65536', 'segment.ms': '1000' };
    const replica = (await begin(world, [1], configs))(1);
    const swaps: number[] = [];
    world.simulation.disk(hostOf(1)).onOperation(({ operation, path }) => {
      if (operation === 'rename' && path.endsWith('.log.new')) swaps.push(world.simulation.now);
    });
    const keys = Array.from({ length: 40 }, (_, n) => `k${n}`);
    for (const round of ['old', 'new']) {
      for (const key of keys) await write(world, { [key]: round.padEnd(50, 'x') });
    }
    await pause(world.simulation, MINUTE_MS);
    expect(await recordsOf(replica)).toEqual(keys.map((key) => [key, 'new'.padEnd(50, 'x')]));
    // The cleaner waits between passes over this log, which gives it time to compact other logs.
    const pauses = swaps.slice(1).map((atMs, i) => atMs - swaps[i]!);
    expect(pauses.length).toBeGreaterThan(3);
    expect(Math.min(...pauses)).toBeGreaterThan(900);
  });
});

test.each([
  ['a full disk', 'sync', 'no-space'],
  ['an I/O error', 'write', 'io'],
] as const)(
  'a disk error (here %s) aborts a compaction pass, and the pass is retried',
  async (_, operation, kind) => {
    await inWorld(
      { brokers: 1, settings: SETTINGS, virtualMsMax: 20 * MINUTE_MS },
      async (world) => {
        const replica = (await begin(world, [1], { 'segment.ms': '1000' }))(1);
        world.simulation.disk(hostOf(1)).failNext(operation, '.log.new', kind);
        for (let n = 0; n < 30; n += 1) await write(world, { a: `${n}`.padEnd(500, 'x') });
        await pause(world.simulation, 15_000);
        expect(replica.compaction.status?.obstacle).toBeDefined();
        expect(replica.faultReason).toBeUndefined();
        await write(world, { a: 'last' });
        await pause(world.simulation, 6 * MINUTE_MS);
        expect(replica.compaction.status?.obstacle).toBeUndefined();
        expect(await recordsOf(replica)).toEqual([['a', 'last']]);
      },
    );
  },
);

test('compaction goes on to later segments if the copy of the first never fits on the disk', async () => {
  const options = { brokers: 1, settings: SETTINGS, virtualMsMax: 20 * MINUTE_MS };
  await inWorld(options, async (world) => {
    const replica = (await begin(world, [1], { 'segment.bytes': '2048' }))(1);
    world.simulation.disk(hostOf(1)).failAll('sync', `${'0'.repeat(20)}.log.new`, 'no-space');
    // A pass that kept retrying the first segment would hang the test.
    const { rewriter } = replica.log;
    const rewrite = rewriter.rewrite.bind(rewriter);
    let rewrites = 0;
    rewriter.rewrite = (...args) =>
      ++rewrites > 200 ? Promise.reject(new Error('too many rewrites')) : rewrite(...args);
    for (let n = 0; n < 30; n += 1) await write(world, { a: `${n}`.padEnd(500, 'x') });
    await pause(world.simulation, 6 * MINUTE_MS);
    const kept = (await recordsOf(replica)).map(([, value]) => Number.parseInt(value!));
    expect(kept).toContain(1);
    expect(kept).not.toContain(15);
    expect(replica.compaction.status?.obstacle).toBeDefined();
  });
});

test('a DeleteRecords request during a compaction pass ends the pass without an error', async () => {
  const rate = { 'log.cleaner.io.max.bytes.per.second': 10_000 };
  const settings = { ...SETTINGS, ...rate, 'journal.bytes': 0 };
  await inWorld({ brokers: 1, settings, virtualMsMax: 20 * MINUTE_MS }, async (world) => {
    const configs = { 'segment.ms': '1000', 'cleanup.policy': 'compact,delete' };
    const replica = (await begin(world, [1], configs))(1);
    for (let n = 0; n < 40; n += 1) await write(world, { [`k${n}`]: `${n}`.padEnd(3000, 'x') });
    // The cleaner has read the first 64 KiB, and is throttled before the next read.
    await pause(world.simulation, 3000);
    const request = { topic: TOPIC, partition: 0, beforeOffset: 40 };
    await world.cluster.broker(1).deleteRecords(request);
    await write(world, { a: 'old' });
    await write(world, { a: 'new' });
    await pause(world.simulation, 30_000);
    expect(replica.compaction.status).toMatchObject({ dirtyBytes: 0 });
    expect(replica.compaction.status?.obstacle).toBeUndefined();
    expect(await recordsOf(replica)).toEqual([['a', 'new']]);
  });
});

test('a topic that is no longer compacted keeps all its records from then on', async () => {
  await inWorld({ brokers: 1, settings: SETTINGS, virtualMsMax: 20 * MINUTE_MS }, async (world) => {
    const broker = world.cluster.broker(1);
    const replica = (
      await begin(world, [1], { 'segment.ms': '1000', 'min.cleanable.dirty.ratio': '0' })
    )(1);
    await write(world, { a: '1' });
    await write(world, { a: '2' });
    await pause(world.simulation, 15_000);
    expect(await recordsOf(replica)).toEqual([['a', '2']]);
    await broker.alterTopicConfig(TOPIC, { 'cleanup.policy': 'delete', 'retention.ms': '-1' });
    await write(world, { a: '3' });
    await write(world, { a: '4' });
    await pause(world.simulation, 15_000);
    expect(await recordsOf(replica)).toHaveLength(3);
    expect(replica.compaction.status).toBeUndefined();
    await broker.alterTopicConfig(TOPIC, { 'cleanup.policy': 'compact' });
    await pause(world.simulation, 15_000);
    expect(await recordsOf(replica)).toEqual([['a', '4']]);
  });
});

test('a log is not marked as compacted if a repair from another replica begins during the compaction pass', async () => {
  await inWorld({ brokers: 1 }, async (world) => {
    const { simulation } = world;
    const replica = (await begin(world, [1]))(1);
    for (let n = 0; n < 20; n += 1) await write(world, { a: 'x'.repeat(500) });
    await replica.log.rewriter.closeOpen();
    const clock = simulation.clock(hostOf(1));
    const options = { memoryBytes: 1 << 20, batchBytesMax: 1 << 20, deleteRetentionMs: 0 };
    const modules = {
      clock,
      time: {
        latestDate: () => Math.floor(clock.now()),
        ageOf: (dateMs: number) => clock.now() - dateMs,
      },
      hash: new SipHash(new Uint8Array(16)),
      rate: new CompactionThrottle(1e9, clock),
    };
    let looks = 0;
    const shouldContinue = (): boolean => {
      looks += 1;
      if (looks === 2) void replica.compaction.setBack(replica.log.rewriter, offset(3));
      return true;
    };
    const { closed } = replica.log.rewriter;
    const disturbed = new CompactionPass(replica, options, { ...modules, shouldContinue });
    expect(await disturbed.run(closed)).toBe(false);
    expect(replica.compaction.cleanEnd).toBe(0);
    const next = new CompactionPass(replica, options, { ...modules, shouldContinue: () => true });
    expect(await next.run(replica.log.rewriter.closed)).toBe(true);
    expect(replica.compaction.cleanEnd).toBe(20);
  });
});

test('a retry by an idempotent producer is still deduplicated after compaction has removed the original records and the broker has crashed and restarted', async () => {
  await inWorld({ brokers: 1, settings: SETTINGS, virtualMsMax: 20 * MINUTE_MS }, async (world) => {
    const { cluster, simulation } = world;
    const replica = await begin(world, [1], { 'segment.ms': '1000' });
    const send = async (baseSequence: number): Promise<number> => {
      const builder = new BatchBuilder({ producer: { id: 7, epoch: 0, baseSequence } });
      const [key, value] = [Uint8Array.of(1), new Uint8Array(100)];
      builder.append({ key, value, timestampMs: 1000 });
      const request = { topic: TOPIC, partition: 0, acks: -1, timeoutMs: 5000 } as const;
      const sent = cluster.broker(1).produce({ ...request, records: builder.finish() });
      return (await sent).baseOffset;
    };
    for (let n = 0; n < 20; n += 1) expect(await send(n)).toBe(n);
    await write(world, { [String.fromCodePoint(1)]: 'of another producer' });
    await pause(simulation, 20_000);
    expect(await recordsOf(replica(1))).toHaveLength(1);
    // Kill the broker, so that it has no chance to save its producer state during a clean shutdown.
    cluster.kill(1, 'process');
    await cluster.startBroker(1);
    while (!replica(1)?.isServing) await pause(simulation, 100);
    for (const sequence of [15, 19]) expect(await send(sequence)).toBe(sequence);
    expect(await send(20)).toBe(21);
  });
});
