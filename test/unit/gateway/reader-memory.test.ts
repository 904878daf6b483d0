// Goal: readers of every listener stay within one budget, wait in order, and are not held up by
// slow ones. Method: connections that hold their batches until the test lets them go.
import fc from 'fast-check';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { OWN_BYTES, ReaderMemory } from '../../../src/gateway/reader-memory.ts';
import { ResponseMemory } from '../../../src/gateway/response-memory.ts';
import { sleep } from '../../support/worlds.ts';
import { ManualClock, settle } from './recording-connection.ts';

const MIB = 2 ** 20;
const LIMITS = { bytesMax: 4 * MIB, overflowBytes: 16 * MIB };
const BATCH = new Uint8Array(16 * MIB);
const READS_MAX = 1000;

class World {
  readonly clock = new ManualClock();
  readonly memory = new ResponseMemory(this.clock, LIMITS);
  readonly served: ReaderMemory[] = [];
  reads = 0;

  readers(count: number): ReaderMemory[] {
    return Array.from({ length: count }, () => new ReaderMemory(this.memory));
  }

  /** Reads one batch, and holds it. */
  ask(reader: ReaderMemory, bytes = MIB): void {
    let reads = 0;
    const read = async () => {
      this.reads += 1;
      // No timeout could end a loop of promises.
      if ((reads += 1) > READS_MAX) throw new Error('The reader repeats its read without waiting.');
      return [BATCH.subarray(0, bytes)];
    };
    void reader.read({ wantedBytes: MIB, read, chunksOf: (chunks) => chunks }).then(() => {
      reader.hold(bytes);
      this.served.push(reader);
    });
  }

  async run(): Promise<void> {
    for (let turn = 0; turn < 50; turn += 1) {
      await settle();
      this.clock.pass(0);
    }
  }

  async pass(ms: number): Promise<void> {
    for (let passed = 0; passed < ms; passed += 100) {
      this.clock.pass(100);
      await this.run();
    }
  }

  /** True if the reader gets a batch now, which its client then takes at once. */
  async gets(reader: ReaderMemory, bytes = MIB): Promise<boolean> {
    this.ask(reader, bytes);
    await this.run();
    reader.hold(0);
    return this.served.pop() === reader;
  }

  async crowd(): Promise<ReaderMemory[]> {
    const readers = this.readers(100);
    for (const reader of readers) this.ask(reader);
    await this.run();
    return readers;
  }
}

test('readers that do not fit wait, and are served in order', async () => {
  const world = new World();
  const readers = await world.crowd();
  expect(world.memory.usedBytes).toBeLessThanOrEqual(21 * MIB);
  expect(world.memory.waitingReaders).toBe(100 - world.served.length);
  for (let at = 0; at < 100; at += 1) {
    world.served[at]!.close();
    await world.run();
  }
  expect(world.served.map((one) => readers.indexOf(one)).slice(25)).toEqual(
    [...readers.keys()].slice(25),
  );
  expect(world.memory.usedBytes).toBe(0);
});

test('a long wait is reported, once a minute', async () => {
  const world = new World();
  let reports = 0;
  world.memory.onLongWait = () => (reports += 1);
  for (const expected of [1, 1]) {
    await world.crowd();
    world.clock.pass(5000);
    expect(reports).toBe(expected);
  }
});

test('a crowd that does not read stops neither a fast reader nor small results', async () => {
  const world = new World();
  const [fast, small] = world.readers(2) as [ReaderMemory, ReaderMemory];
  for (let batch = 0; batch < 8; batch += 1) await world.gets(fast);
  await world.crowd();
  for (let batch = 0; batch < 5; batch += 1) {
    expect(await world.gets(fast)).toBe(true);
    expect(await world.gets(small, OWN_BYTES)).toBe(true);
  }
  expect(await world.gets(small, OWN_BYTES + 1)).toBe(false);
});

test.each([
  [1, OWN_BYTES],
  [OWN_BYTES / 2, OWN_BYTES / 2 + 1],
  [OWN_BYTES, 1],
  [OWN_BYTES + 1, 1],
])('behind %i unsent bytes, a result of %i waits only until they are sent', async (held, bytes) => {
  const world = new World();
  const [reader, slow] = world.readers(2) as [ReaderMemory, ReaderMemory];
  slow.hold(LIMITS.bytesMax + LIMITS.overflowBytes);
  reader.hold(held);
  world.ask(reader, bytes);
  await world.run();
  expect(world.served.includes(reader)).toBe(false);
  reader.hold(0);
  await world.run();
  expect(world.served.includes(reader)).toBe(true);
});

test('after a large long poll is dropped, its small batches still arrive', async () => {
  const world = new World();
  const reader = world.readers(1)[0]!;
  await world.crowd();
  expect(reader.accepts(2 * OWN_BYTES)).toBe(false);
  expect(await world.gets(reader, OWN_BYTES)).toBe(true);
});

test('a large batch that waits does not stop the small ones of its connection', async () => {
  const world = new World();
  const [reader, slow] = world.readers(2) as [ReaderMemory, ReaderMemory];
  slow.hold(LIMITS.bytesMax + LIMITS.overflowBytes);
  world.ask(reader, MIB);
  await world.run();
  for (let batch = 1; batch <= 3; batch += 1) {
    world.ask(reader, 1000);
    await world.pass(1000);
    expect([world.served.length, world.memory.waitingReaders]).toEqual([batch, 1]);
  }
});

test("other clients' trials do not keep a waiting reader from its next one", async () => {
  const world = new World();
  const [reader, slow, busy] = world.readers(3) as [ReaderMemory, ReaderMemory, ReaderMemory];
  slow.hold(LIMITS.bytesMax + LIMITS.overflowBytes);
  expect(busy.tryReserve()?.isTrial).toBe(true);
  world.ask(reader, MIB);
  await world.run();
  world.ask(reader, 1000);
  await world.pass(1000);
  expect(world.served).toHaveLength(1);
});

test.each([1, 1000])('%i waiting readers read about 10 MiB a second in all', async (count) => {
  const world = new World();
  const [slow, ...readers] = world.readers(1 + count);
  slow!.hold(LIMITS.bytesMax + LIMITS.overflowBytes);
  for (const reader of readers) world.ask(reader);
  while (world.reads < count) await world.run();
  await world.pass(5000);
  expect(world.reads - count).toBeGreaterThan(40);
  expect(world.reads - count).toBeLessThanOrEqual(50);
});

test.each([false, true])(
  'a waiting reader keeps no dropped result (filtered: %s)',
  async (isFiltered) => {
    setFlagsFromString('--expose-gc');
    const collectGarbage = runInNewContext('gc') as () => void;
    const world = new World();
    const [reader, slow] = world.readers(2) as [ReaderMemory, ReaderMemory];
    slow.hold(LIMITS.bytesMax + LIMITS.overflowBytes);
    const dropped: WeakRef<Uint8Array>[] = [];
    const read = async () => {
      const batch = new Uint8Array(MIB);
      dropped.push(new WeakRef(batch));
      return [batch];
    };
    void reader.read({ wantedBytes: MIB, read, chunksOf: (all) => all, isFiltered });
    await world.run();
    collectGarbage();
    expect(dropped.map((one) => one.deref()?.length)).toEqual(
      Array(isFiltered ? 2 : 1).fill(undefined),
    );
    expect(reader.isAsking).toBe(true);
  },
);

test('readers that have closed take no turn from one that waits', async () => {
  const world = new World();
  const closed = await world.crowd();
  const [reader, slow] = world.readers(2) as [ReaderMemory, ReaderMemory];
  slow.hold(LIMITS.bytesMax + LIMITS.overflowBytes);
  world.ask(reader);
  await world.run();
  for (const one of closed) one.close();
  const before = world.reads;
  await world.pass(200);
  expect(world.reads).toBeGreaterThan(before);
});

test.each([
  { batchBytes: 1, expected: { asked: [MIB, OWN_BYTES], isServed: true } },
  { batchBytes: MIB, expected: { asked: [MIB, OWN_BYTES], isServed: false } },
])('a dropped search gets one trial, with batches of $batchBytes bytes', async (one) => {
  const world = new World();
  await world.crowd();
  const seen = { asked: [] as number[], isServed: false };
  const read = async (bytesMax: number) => {
    seen.asked.push(bytesMax);
    // Longer than the trial's reservation.
    await sleep(world.clock, 1500);
    return [BATCH.subarray(0, Math.max(bytesMax, one.batchBytes))];
  };
  void new ReaderMemory(world.memory)
    .read({ wantedBytes: MIB, read, chunksOf: (all) => all, isFiltered: true })
    .then(() => (seen.isServed = true));
  for (let step = 0; step < 100; step += 1) {
    world.clock.pass(100);
    await settle();
  }
  expect(seen).toEqual(one.expected);
});

test('readers that were slow leave room for a new one', async () => {
  const world = new World();
  const slow = world.readers(100);
  for (const reader of slow) {
    reader.hold(MIB);
    world.clock.pass(1001);
    reader.hold(0);
  }
  for (const reader of slow) world.ask(reader);
  await world.run();
  expect(world.served.length).toBeLessThan(20);
  expect(await world.gets(world.readers(1)[0]!)).toBe(true);
});

test('a batch that is larger than the whole budget gets through', async () => {
  const world = new World();
  const memory = new ResponseMemory(world.clock, { bytesMax: MIB, overflowBytes: MIB });
  const reader = new ReaderMemory(memory);
  for (let batch = 0; batch < 3; batch += 1) expect(await world.gets(reader, 16 * MIB)).toBe(true);
});

test('a read that hangs gives up its reservation, and an aborted one its place', async () => {
  const world = new World();
  const hanging = {
    wantedBytes: MIB,
    read: () => new Promise<never>(() => {}),
    chunksOf: () => [],
  };
  const leaving = new AbortController();
  const reads = world.readers(30).map((one) => one.read({ ...hanging, signal: leaving.signal }));
  const last = expect(reads.at(-1)).rejects.toBe('gone');
  for (const read of reads) read.catch(() => undefined);
  leaving.abort('gone');
  await last;
  world.clock.pass(1000);
  await world.run();
  expect([world.memory.usedBytes, world.memory.waitingReaders]).toEqual([0, 0]);
});

test('reads that outlast their reservations get through while others wait', async () => {
  const world = new World();
  const read = () => sleep(world.clock, 1500).then(() => [BATCH.subarray(0, MIB)]);
  let served = 0;
  for (const reader of world.readers(100))
    void reader.read({ wantedBytes: MIB, read, chunksOf: (all) => all }).then(() => (served += 1));
  for (let step = 0; step < 300; step += 1) {
    world.clock.pass(100);
    await settle();
  }
  expect([served, world.memory.usedBytes]).toEqual([100, 0]);
});

test('in any order of events, every reader is served and all memory is freed', async () => {
  const step = fc.record({
    kind: fc.constantFrom('ask', 'ask', 'ask', 'sent', 'pass', 'close'),
    at: fc.nat(39),
    bytes: fc.constantFrom(10, OWN_BYTES, OWN_BYTES + 1, MIB, 3 * MIB),
  });
  await fc.assert(
    fc.asyncProperty(fc.array(step, { minLength: 50, maxLength: 200 }), async (steps) => {
      const world = new World();
      const readers = world.readers(40);
      for (const { kind, at, bytes } of steps) {
        if (kind === 'ask') world.ask(readers[at]!, bytes);
        else if (kind === 'sent') readers[at]!.hold(0);
        else if (kind === 'pass') world.clock.pass(bytes % 2000);
        else readers.splice(at, 1, ...world.readers(1))[0]!.close();
        await Promise.resolve();
      }
      for (let round = 0; round < steps.length && world.memory.usedBytes > 0; round += 1) {
        await settle();
        for (const reader of readers) reader.hold(0);
        world.clock.pass(0);
      }
      const { usedBytes, doubtfulBytes, trials, retrials, waitingReaders } = world.memory;
      expect([usedBytes, doubtfulBytes, trials, retrials, waitingReaders]).toEqual([0, 0, 0, 0, 0]);
    }),
    { numRuns: 50 },
  );
});
