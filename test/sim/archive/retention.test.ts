// Goal: local retention frees the disks of a tiered topic in time. Method: simulated brokers with a
// bucket in memory.
import { expect, test } from 'vitest';
import { retentionChecks } from '../../../src/cli/doctor/retention-checks.ts';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import { TIERED, withArchive } from '../../support/archive-world.ts';

test('a timestamp in the far future does not hold up local.retention.ms', () =>
  withArchive({}, async (world) => {
    await world.create('orders', {
      ...TIERED,
      'local.retention.bytes': '-1',
      'local.retention.ms': '20000',
      'message.timestamp.after.max.ms': '9223372036854775807',
    });
    const builder = new BatchBuilder();
    builder.append({ key: null, value: new Uint8Array(1), timestampMs: Date.UTC(2200, 0) });
    const request = { topic: 'orders', partition: 0, acks: -1, timeoutMs: 2000 } as const;
    await world.broker.produce({ ...request, records: builder.finish() });
    await world.fill('orders', 40);
    await world.sleep(15_000);
    expect(world.localStart('orders')).toBe(0);
    await world.sleep(20_000);
    expect(world.localStart('orders')).toBeGreaterThan(30);
    expect(await world.read('orders')).toHaveLength(41);
  }));

test('doctor names a tiered partition whose archive a future timestamp blocks, until it is trimmed', () =>
  withArchive({}, async (world) => {
    await world.create('orders', {
      ...TIERED,
      'retention.ms': '20000',
      'message.timestamp.after.max.ms': '9223372036854775807',
    });
    const builder = new BatchBuilder();
    builder.append({ key: null, value: new Uint8Array(1), timestampMs: Date.UTC(2200, 0) });
    const request = { topic: 'orders', partition: 0, acks: -1, timeoutMs: 2000 } as const;
    await world.broker.produce({ ...request, records: builder.finish() });
    await world.fill('orders', 40);
    await world.sleep(30_000);
    const checks = await retentionChecks(world.broker);
    expect(checks).toMatchObject([
      { isOk: false, finding: expect.stringMatching(/orders\/0.*2200-01-01/) },
    ]);
    const beforeOffset = Number(/--before (\d+)/.exec(JSON.stringify(checks))![1]);
    await world.broker.deleteRecords({ ...request, beforeOffset });
    await world.sleep(30_000);
    expect(await retentionChecks(world.broker)).toEqual([]);
  }));

test('a restore does not outrun local retention', () =>
  withArchive({ settings: { 'log.retention.check.interval.ms': 300_000 } }, async (world) => {
    await world.create('orders', TIERED);
    // Records of this size bypass the journal, which local retention does not look at.
    for (let n = 0; n < 30; n += 1) await world.write('orders', null, 'x'.repeat(160_000));
    await world.caughtUp('orders');
    let localRecordsMax = 0;
    await world.restore({ topic: 'orders', as: 'copy' }, (call) => {
      const log = world.cluster.replicas(1).find(({ options }) => options.name === 'copy/0')?.log;
      const localRecords = log === undefined ? 0 : log.lastPosition.nextOffset - log.logStartOffset;
      localRecordsMax = Math.max(localRecordsMax, localRecords);
      return world.use(call);
    });
    expect(localRecordsMax).toBeLessThan(10);
    expect(await world.read('copy')).toHaveLength(30);
  }));

test('local retention drops a segment of many objects although every tenth GET fails', () =>
  withArchive(
    { archiveLimits: { objectBytes: 1, blockBytes: 2, mergeBytes: 0, pageObjects: 256 } },
    async (world) => {
      await world.create('orders', {
        ...TIERED,
        'segment.bytes': '8000',
        'local.retention.bytes': '-1',
      });
      await world.fill('orders', 100);
      await world.caughtUp('orders');
      let gets = 0;
      world.bucket.faultOf = (method, key) =>
        method === 'get' && /\/0\/\d/.test(key) && ++gets % 10 === 0 ? 'fail' : undefined;
      await world.broker.alterTopicConfig('orders', { 'local.retention.bytes': '1024' });
      await world.sleep(20_000);
      expect(world.localStart('orders')).toBeGreaterThan(40);
    },
  ));

test('archived records without a timestamp expire while the topic is still written to', () =>
  withArchive({}, async (world) => {
    await world.create('orders', { ...TIERED, 'retention.ms': '20000' });
    const request = { topic: 'orders', partition: 0, acks: -1, timeoutMs: 2000 } as const;
    for (let second = 0; second < 60; second += 1) {
      const builder = new BatchBuilder();
      builder.append({ key: null, value: new Uint8Array(500), timestampMs: -1 });
      await world.broker.produce({ ...request, records: builder.finish() });
      await world.sleep(1000);
    }
    const { offset } = await world.broker.listOffsets({ ...request, at: { kind: 'earliest' } });
    expect(offset).toBeGreaterThan(15);
    expect(offset).toBeLessThanOrEqual(40);
  }));

const YEAR_MS = 365 * 86_400_000;

test.each([
  ['a tiered topic', TIERED],
  ['a backup', {}],
])('old records stay in the archive of %s for retention.ms after their write', (_, configs) =>
  withArchive({}, async (world) => {
    await world.create('orders', { ...configs, 'retention.ms': '60000' });
    const request = { topic: 'orders', partition: 0, acks: -1, timeoutMs: 2000 } as const;
    for (let second = 0; second < 20; second += 1) {
      const builder = new BatchBuilder();
      builder.append({ key: null, value: new Uint8Array(500), timestampMs: YEAR_MS });
      await world.broker.produce({ ...request, records: builder.finish() });
      await world.sleep(1000);
    }
    await world.sleep(35_000);
    expect(await world.read('orders')).toHaveLength(20);
    await world.restore({ topic: 'orders', as: 'copy' });
    await world.sleep(50_000);
    expect(await world.read('orders')).toEqual([]);
    expect(await world.read('copy')).toHaveLength(20);
    await world.sleep(35_000);
    expect(await world.read('copy')).toEqual([]);
  }),
);
