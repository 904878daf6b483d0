// Goal: every compressed batch is validated, however many arrive, and none overtakes another.
// Method: produce requests to a partition with a single replica, on a simulated clock.
import { expect, test } from 'vitest';
import {
  PartitionService,
  type WriteRules,
} from '../../../../src/cluster/replicas/partition-service.ts';
import type { BrokerError } from '../../../../src/model/errors.ts';
import { installRecordCodecs } from '../../../../src/nodejs/compression-codecs.ts';
import { stampCrc } from '../../../../src/record/batch-header.ts';
import type { CompressionId } from '../../../../src/record/compression.ts';
import { singleReplica } from '../../../support/single-replica.ts';
import { batchOf, T } from '../../record/samples.ts';

const MIB = 1024 * 1024;
/** Virtual time keeps running while a real thread decompresses, so no write may time out. */
const timeoutMs = 0x7fff_ffff;
const RULES: WriteRules = {
  batchBytesMax: MIB,
  minInSyncReplicas: 1,
  isLogAppendTime: false,
  needsKeys: true,
  timestampBeforeMaxMs: undefined,
  timestampAfterMaxMs: undefined,
};

installRecordCodecs();

function batchWith(bytes: number, compression: CompressionId = 1, key: Uint8Array | null = KEY) {
  return batchOf([{ key, value: new Uint8Array(bytes), timestampMs: T }], { compression });
}
const KEY = new Uint8Array(1);

async function makeRig(rules: Partial<WriteRules> = {}) {
  const { clock, replica, simulation, sync } = await singleReplica();
  const limits = { fetchBytesMax: MIB, waitMsMax: 1000, timeoutMsMax: timeoutMs };
  const service = new PartitionService(clock, limits, { fetched: () => undefined }, () =>
    expect.unreachable(),
  );
  /** Resolves with the offset, or with the error's name. */
  const send = (batch: Uint8Array, origin = 'a'): Promise<number | string> => {
    const request = { topic: 'orders', partition: 0, acks: -1, timeoutMs, origin } as const;
    return service
      .produce(replica, { ...RULES, ...rules }, { ...request, records: batch.slice() })
      .then(
        ({ baseOffset }) => baseOffset,
        (error: BrokerError) => error.errorName,
      );
  };
  const outcomes = async <T>(sent: readonly Promise<T>[]): Promise<T[]> => {
    const all = { isSettled: false };
    void Promise.all(sent).then(() => (all.isSettled = true));
    while (!all.isSettled) await simulation.runFor(10).then(sync);
    return Promise.all(sent);
  };
  return { replica, send, outcomes };
}

test.each([1, 2, 3] as const)(
  'large batches are appended in order with the small ones between them (codec %i)',
  async (codec) => {
    const { send, outcomes } = await makeRig();
    const [large, small] = [batchWith(1.5 * MIB, codec), batchWith(1000, codec)];
    const sent = Array.from({ length: 12 }, (_, n) => send(n % 2 === 0 ? large : small));
    expect(await outcomes(sent)).toEqual(sent.map((_, n) => n));
  },
);

test("a small batch does not wait for other connections' large ones", async () => {
  const { send, outcomes } = await makeRig();
  const large = batchWith(15 * MIB, 3);
  const flood = ['a', 'b', 'c'].map((origin) => send(large, origin));
  const [small] = await outcomes([send(batchWith(1000), 'e'), ...flood]);
  expect(small).toBe(0);
});

test('the event loop gets a turn after each MiB of small batches', async () => {
  const { replica, send, outcomes } = await makeRig();
  const batch = batchWith(0.4 * MIB);
  const sent = Array.from({ length: 10 }, (_, n) => send(batch, `${n}`));
  expect(replica.logEndOffset).toBe(3);
  expect(await outcomes(sent)).toEqual(sent.map((_, n) => n));
});

test('a compacted topic rejects a record without a key, and a batch above 16 MiB', async () => {
  const { send, outcomes } = await makeRig();
  const batches = [batchWith(2 * MIB, 1, null), batchWith(17 * MIB), batchWith(1000)];
  expect(await outcomes(batches.map((batch) => send(batch)))).toEqual([
    'INVALID_RECORD',
    'MESSAGE_TOO_LARGE',
    0,
  ]);
});

test.each([1000, 9 * MIB])('every malformed batch of %i bytes is rejected', async (bytes) => {
  const { send, outcomes } = await makeRig({ needsKeys: false });
  // The batch has one record fewer than its header claims.
  const batch = batchWith(bytes);
  const view = new DataView(batch.buffer, batch.byteOffset, batch.length);
  view.setInt32(23, 1);
  view.setInt32(57, 2);
  stampCrc(batch);
  expect(await outcomes([send(batch), send(batch), send(batch)])).toEqual(
    Array.from({ length: 3 }, () => 'INVALID_RECORD'),
  );
});
