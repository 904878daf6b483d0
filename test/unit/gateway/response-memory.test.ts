// Goal: readers share the memory for responses in order of arrival, and every one of them gets through.
// Method: fake reads of whole batches, in virtual time.
import { expect, test } from 'vitest';
import type { FetchRequest } from '../../../src/api/broker-api.ts';
import {
  listenerMemory,
  observeListenerMemory,
} from '../../../src/gateway/memory/listener-memory.ts';
import { divideMemory, MEMORY_BYTES_LEAST } from '../../../src/config/memory-shares.ts';
import type { Read } from '../../../src/gateway/memory/response-memory.ts';
import { BudgetedFetches } from '../../../src/gateway/ws/budgeted-fetches.ts';
import { SILENT_LOGGER } from '../../../src/platform/logger.ts';
import { simulatedWorld, sleep } from '../../support/worlds.ts';
import { batchOf, fetchResult, silentMeter } from './broker.ts';

const MIB = 2 ** 20;
const range = (length: number): number[] => Array.from({ length }, (_, at) => at);

function rig() {
  const { clock, run } = simulatedWorld();
  const all = listenerMemory(clock, { responses: MIB, responseOverflow: 2 * MIB });
  const memory = all.responses;
  const read = (readMs: number, bytes = MIB, options: Partial<Read<Uint8Array>> = {}) =>
    memory.read({
      wantedBytes: MIB,
      read: () => sleep(clock, readMs).then(() => new Uint8Array(bytes)),
      chunksOf: (batch) => [batch],
      ...options,
    });
  return { all, memory, clock, run, read, pass: (ms: number) => run(() => sleep(clock, ms)) };
}

test('readers that do not fit wait, and are served in order', async () => {
  const { memory, read, run } = rig();
  const served: number[] = [];
  const reads = range(10).map((at) => read(10).then(() => served.push(at)));
  expect([memory.usedBytes, memory.waitingReaders]).toEqual([3 * MIB, 7]);
  await run(() => Promise.all(reads));
  expect([served, memory.usedBytes]).toEqual([range(10), 0]);
});

test('a read may ask for all that it reserves, and otherwise for less, when the memory is used up', () => {
  const { memory } = rig();
  memory.change(MIB);
  expect([memory.shareOf(8 * MIB), memory.tryReserve()!.grant(8 * MIB)]).toEqual([MIB / 4, MIB]);
});

test('a long wait is logged, once a minute', async () => {
  const { all, memory, read, pass } = rig();
  const events: string[] = [];
  const logger = { ...SILENT_LOGGER, warn: (event: string) => void events.push(event) };
  observeListenerMemory({ meter: silentMeter, logger }, all, divideMemory(MEMORY_BYTES_LEAST));
  memory.change(3 * MIB);
  for (const _ of range(50)) {
    void read(1);
    await pass(1000);
  }
  expect(events).toEqual(['readers-waiting']);
});

test('a batch that is larger than the whole budget gets through', async () => {
  const { read, run } = rig();
  const batches = await run(() => Promise.all(range(5).map(() => read(1, 16 * MIB))));
  expect(batches.map(({ length }) => length / MIB)).toEqual([16, 16, 16, 16, 16]);
});

test('a read that hangs gives up its reservation, and an aborted one its place', async () => {
  const { memory, read, pass } = rig();
  for (const _ of range(3)) void read(50_000);
  const aborted = new AbortController();
  const waiting = read(1, MIB, { signal: aborted.signal });
  aborted.abort(new Error('gone'));
  await expect(waiting).rejects.toThrow('gone');
  expect([memory.usedBytes, memory.waitingReaders]).toEqual([3 * MIB, 0]);
  await pass(101);
  expect(memory.usedBytes).toBe(0);
});

test('reads of a leader that hangs pass through the queue quickly', async () => {
  const { clock, read, run } = rig();
  for (const _ of range(15)) void read(50_000);
  const startedMs = clock.monotonic();
  await run(() => read(1));
  expect(clock.monotonic() - startedMs).toBeLessThan(600);
});

test('while all reads are slow, they keep their reservations', async () => {
  const { memory, read, run, pass } = rig();
  await run(() => read(400));
  for (const _ of range(6)) void read(400);
  await pass(399);
  expect(memory.waitingReaders).toBe(3);
});

test('reads that outlast their reservations get through while others wait', async () => {
  const { read, run } = rig();
  expect(await run(() => Promise.all(range(20).map(() => read(1500))))).toHaveLength(20);
});

test('without room, a long poll returns a small result and reads a large one again in its turn', async () => {
  const { memory, read, run, pass } = rig();
  memory.change(3 * MIB);
  const poll = (bytes: number) => read(1, bytes, { mayTakeLong: true });
  expect(await run(() => poll(memory.sliceBytes))).toHaveLength(memory.sliceBytes);
  const large = poll(memory.sliceBytes + 1);
  await pass(100);
  expect(memory.waitingReaders).toBe(1);
  memory.change(-3 * MIB);
  expect(await run(() => large)).toHaveLength(memory.sliceBytes + 1);
});

test('a long poll of the WebSocket protocol that is read again does not wait a second time', async () => {
  const { memory, clock, run } = rig();
  const waits: number[] = [];
  const fetch = async ({ waitMsMax }: FetchRequest) => {
    waits.push(waitMsMax);
    if (waits.length === 1) memory.change(3 * MIB);
    await sleep(clock, waitMsMax);
    if (waits.length === 1) clock.setTimer(10, () => memory.change(-3 * MIB));
    return fetchResult([batchOf(100_000)]);
  };
  const fetches = new BudgetedFetches(memory, new AbortController().signal);
  const request = { topic: 't', partition: 0, offset: 0, bytesMin: MIB, bytesMax: MIB };
  await run(() => fetches.fetch({ fetch }, { ...request, waitMsMax: 20_000 }));
  expect(waits).toEqual([20_000, 0]);
});

test('a fetch that waits for more records is asked to respond only if others have to wait', async () => {
  const { memory, read, run, pass } = rig();
  memory.change(2 * MIB);
  memory.offerIfFull(() => memory.change(-2 * MIB));
  await run(() => read(1));
  await pass(100);
  expect(memory.usedBytes).toBe(2 * MIB);
  await run(() => Promise.all([read(100), read(100)]));
  expect(memory.usedBytes).toBe(0);
});
