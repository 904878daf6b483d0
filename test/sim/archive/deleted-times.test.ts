// Goal: a read of a tiered topic from a time fails only if the archive has dropped such a record.
// Method: a simulated broker with imported records, most of which are only in the archive.
import { expect, test } from 'vitest';
import { findRetainedTime } from '../../../src/api/read-range.ts';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import { TIERED, withArchive } from '../../support/archive-world.ts';

const TP = { topic: 'orders', partition: 0 };

test('a trim inside an object and retention each fail only the reads that they shorten', () =>
  withArchive({}, async (world) => {
    await world.create('orders', TIERED);
    for (let n = 0; n < 100; n += 1) {
      const builder = new BatchBuilder();
      builder.append({ key: null, value: new Uint8Array(100), timestampMs: 1000 + n });
      const records = builder.finish();
      await world.use((broker) => broker.produce({ ...TP, acks: -1, timeoutMs: 2000, records }));
    }
    await world.until('the disk has few records', () => world.localStart('orders') > 80);
    const find = (timestampMs: number) =>
      findRetainedTime((at) => world.broker.listOffsets({ ...TP, at }), TP, timestampMs);
    const check = async (start: number): Promise<void> => {
      expect(await find(1000 + start)).toBe(start);
      await expect(find(999 + start)).rejects.toMatchObject({ errorName: 'OFFSET_OUT_OF_RANGE' });
    };
    expect(await find(500)).toBe(0);
    await world.broker.deleteRecords({ ...TP, beforeOffset: 13 });
    await check(13);
    await world.broker.alterTopicConfig('orders', { 'retention.bytes': '8500' });
    await world.sleep(3000);
    const start = await world.offset('orders', 'earliest');
    expect(start).toBeGreaterThan(13);
    await check(start);
  }));
