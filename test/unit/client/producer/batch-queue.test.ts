// Tests how the producer groups records into batches. A large batch is sent immediately. A small
// batch waits for the response to the previous batch, so that it can collect more records.
import { expect, onTestFinished, test, vi } from 'vitest';
import { BatchQueue } from '../../../../src/client/producer/batch-queue.ts';
import { PendingSend } from '../../../../src/client/producer/pending-send.ts';
import { BufferPool } from '../../../../src/client/producer/buffer-pool.ts';

const KIB = 1024;
const SHAPE = { acks: -1, timeoutMs: 1000, compression: 0, isIdempotent: true } as const;
const OWNER = { ended: () => undefined };

function makeQueue(inFlight = () => 0): { queue: BatchQueue; add: (count: number) => void } {
  const clock = { now: () => 0, monotonic: () => 0, setTimer: () => ({ cancel: () => undefined }) };
  const queue = new BatchQueue(0, {
    isBusy: () => false,
    clock,
    lingerMs: 0,
    batchBytes: 256 * KIB,
    inFlight,
    spares: new BufferPool(),
  });
  const record = { key: null, value: new Uint8Array(KIB), timestampMs: 1 };
  const add = (count: number): void => {
    const delivery = new PendingSend(
      { topic: 'a', bytes: 0, callBytes: 0, isTraced: false, startedMs: 0, partitions: [] },
      OWNER,
    );
    delivery.promise.catch(() => undefined);
    queue.add(
      Array.from({ length: count }, () => record),
      SHAPE,
      delivery,
    );
  };
  return { queue, add };
}

test('a small batch is held back until the previous batch gets its response, but a large enough batch is sent immediately', () => {
  const { queue, add } = makeQueue(() => 1);
  add(8);
  expect(queue.waitMs(0)).toBe(0);
  expect(queue.waitMs(Infinity)).toBe(Infinity);
  add(8);
  expect(queue.waitMs(Infinity)).toBe(0);
});

test('the producer builds small batches while few batches are in flight, and larger batches when more are in flight', () => {
  const sizes = (inFlight: number): number[] => {
    const { queue, add } = makeQueue(() => inFlight);
    add(1000);
    return queue.takeAll().map((batch) => Math.round(batch.sizeBytes / (64 * KIB)));
  };
  expect(sizes(0).slice(0, 4)).toEqual([1, 1, 1, 4]);
  expect(sizes(3)[0]).toBe(4);
});

test.each([
  ['written at the first attempt', 'written', 0, true],
  ['written at the second attempt', 'written', 1, false],
  ['abandoned', 'failed', 0, false],
] as const)(
  'a buffer is reused only if its batch succeeded on the first attempt (here the batch was %s)',
  (_, kind, failures, isReused) => {
    const { queue, add } = makeQueue();
    add(60);
    const first = queue.shift()!;
    const { buffer } = first.finish();
    first.failedAttempts = failures;
    first.settle(
      kind === 'failed' ? { kind, error: new Error('no') } : { kind, receipt: undefined },
      0,
    );
    add(40);
    const next = queue.shift()!.finish();
    expect(next.buffer === buffer).toBe(isReused);
    const fresh = makeQueue();
    fresh.add(40);
    expect(next).toEqual(fresh.queue.shift()!.finish());
  },
);

test('the initial buffer of a new batch is sized from the previous batch', () => {
  const take = vi.spyOn(BufferPool.prototype, 'take');
  onTestFinished(() => take.mockRestore());
  const buffersFor = ({ queue, add }: ReturnType<typeof makeQueue>, count: number): number => {
    take.mockClear();
    for (let added = 0; added < count; added += 1) add(1);
    queue.shift();
    return take.mock.calls.length;
  };
  const partitionQueue = makeQueue(() => 3);
  expect(buffersFor(partitionQueue, 100)).toBeGreaterThan(1);
  expect(buffersFor(partitionQueue, 90)).toBe(1);
  // After a small batch, the size estimate is small again.
  buffersFor(partitionQueue, 2);
  buffersFor(partitionQueue, 1);
  expect(take.mock.calls[0]![0]).toBeLessThan(4 * KIB);
});

test('the next batch still gets a large buffer after an idle producer sends one small batch', () => {
  let inFlight = 3;
  const { queue, add } = makeQueue(() => inFlight);
  add(200);
  queue.shift();
  inFlight = 0;
  add(60);
  queue.shift();
  inFlight = 3;
  add(1);
  expect(queue.shift()!.finish().buffer.byteLength).toBe(256 * KIB);
});

test('a large pooled buffer is not used for a small batch, and is never handed out to two batches at once', () => {
  const spares = new BufferPool();
  const large = new Uint8Array(1024 * KIB);
  spares.giveBack(large);
  expect(spares.take(100 * KIB).length).toBe(128 * KIB);
  expect(spares.take(600 * KIB) === large).toBe(true);
  expect(spares.take(600 * KIB) === large).toBe(false);
});
