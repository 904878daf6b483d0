// Goal: a fetch over partitions with different leaders returns every record once and in order,
// honors its wait limits, and leaks nothing. Method: an in-memory log per partition, and a manual
// clock.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { FetchRequest } from '../../../../src/api/broker-api.ts';
import type { ReadOutcome, ReadBudget } from '../../../../src/cluster/local-broker.ts';
import { isResult } from '../../../../src/cluster/replicas/multi-partition-reads.ts';
import { ResponseMemory } from '../../../../src/gateway/memory/response-memory.ts';
import { NoLeaderResponse, ReadAhead } from '../../../../src/gateway/kafka/read-ahead.ts';
import { BrokerError } from '../../../../src/model/errors.ts';
import { SharedFetches } from '../../../../src/gateway/reading/shared-fetches.ts';
import { endOf, LogBroker, offsetsOf } from '../log-broker.ts';
import { ManualClock, settle } from '../recording-connection.ts';
import { brokerWith } from '../broker.ts';

/**
 * The maximum wait time of the client's fetch. It is shorter than `POLL_MS`, the duration of the
 * gateway's long poll on a partition leader.
 */
const WAIT_MS = 1000;
const POLL_MS = 5000;
const ONE_BYTE: ReadBudget = { admit: () => true, take: () => 1, keep() {}, offer() {} };

class World {
  readonly clock = new ManualClock();
  readonly logs: readonly LogBroker[];
  readonly reads: ReadAhead;
  readonly leaving = new AbortController();
  /** The reader's position in each partition. */
  readonly offsets: number[];
  isAllowed = true;

  readonly memory: ResponseMemory;

  constructor(partitions: number, memoryBytes = 1e9) {
    this.memory = new ResponseMemory(this.clock, { bytesMax: memoryBytes });
    this.logs = Array.from({ length: partitions }, () => new LogBroker(this.clock));
    this.offsets = this.logs.map(() => 0);
    const fetch = async (request: FetchRequest) => {
      if (!this.isAllowed) throw new BrokerError('TOPIC_AUTHORIZATION_FAILED');
      return this.logs[request.partition]!.api.fetch(request);
    };
    const fetches = new SharedFetches(brokerWith({ fetch }), this.clock);
    this.reads = new ReadAhead({
      clock: this.clock,
      fail: (error) => expect.fail(String(error)),
      fetches,
      mayRead: () => this.isAllowed,
      memory: this.memory,
      bytesLeast: 1000,
    });
  }

  read(
    wanted: { bytesMin?: number; bytesMax?: number; first?: number; room?: ReadBudget } = {},
    mayOmit = false,
  ): Promise<readonly ReadOutcome[]> {
    const { bytesMin = 1, bytesMax = 1e6, first = 0, room } = wanted;
    const partitions = this.offsets.map((offset, partition) => ({
      topic: 'demo',
      partition,
      offset,
      readUncommitted: true,
      bytesMax: 1e6,
    }));
    const { signal } = this.leaving;
    return this.reads.read(
      {
        partitions,
        bytesMin,
        bytesMax,
        waitMsMax: WAIT_MS,
        first,
        signal,
        room,
      },
      mayOmit,
    );
  }

  /** Returns the offsets received for each partition, and advances the reader past them. */
  take(outcomes: readonly ReadOutcome[]): (readonly number[])[] {
    return outcomes.map((outcome, at) => {
      const batches = isResult(outcome) ? outcome.batches : [];
      const found = offsetsOf(batches, this.offsets[at]);
      if (batches.length > 0) this.offsets[at] = endOf(batches.at(-1)!);
      return found;
    });
  }
}

describe('a fetch from partitions with different leaders', () => {
  it("returns each partition's existing and newly appended records exactly once", async () => {
    const world = new World(3);
    world.logs[0]!.append(2);
    world.logs[2]!.append();
    const seen = [new Set<number>(), new Set<number>(), new Set<number>()];
    for (let round = 0; round < 3; round += 1) {
      const reading = world.read();
      await settle();
      if (round === 1) world.logs[1]!.append(3);
      await settle();
      if (round === 2) world.logs[0]!.append();
      for (const [at, offsets] of world.take(await reading).entries()) {
        for (const offset of offsets) {
          expect(seen[at]!.has(offset)).toBe(false);
          seen[at]!.add(offset);
        }
      }
    }
    expect(seen.map((offsets) => [...offsets])).toEqual([[0, 1, 2], [0, 1, 2], [0]]);
  });

  it('returns the high watermarks and no records to a caught-up consumer when the maximum wait time expires', async () => {
    const world = new World(2);
    world.logs[0]!.append(3);
    world.offsets[0] = 3;
    const reading = world.read();
    await settle();
    world.clock.pass(WAIT_MS);
    expect(await reading).toMatchObject([{ highWatermark: 3, batches: [] }, { highWatermark: 0 }]);
  });

  it('leaves its long polls open when it times out, so that the next fetch can reuse them', async () => {
    const world = new World(2);
    for (let round = 0; round < 4; round += 1) {
      const reading = world.read();
      await settle();
      world.clock.pass(WAIT_MS - 1);
      await settle();
      world.clock.pass(1);
      expect(world.take(await reading)).toEqual([[], []]);
    }
    // The four fetches caused only two requests per partition: one for the log end offset, and one
    // long poll.
    expect(world.logs.map(({ fetched }) => fetched.length)).toEqual([2, 2]);
    const quick = world.read();
    await settle();
    world.logs[1]!.append();
    expect(world.take(await quick)).toEqual([[], [0]]);
  });

  it('returns no buffered records to a client that has lost permission to read them', async () => {
    const world = new World(2);
    for (const log of world.logs) log.append();
    const reading = world.read({ bytesMin: 2, bytesMax: 2 });
    await settle();
    expect(world.take(await reading)).toEqual([[0], []]);
    world.isAllowed = false;
    const [, outcome] = await world.read();
    expect(outcome).toMatchObject({ errorName: 'TOPIC_AUTHORIZATION_FAILED' });
  });

  it('waits until many small appends to different partitions add up to min_bytes', async () => {
    const world = new World(2);
    const reading = world.read({ bytesMin: 1000 });
    let isOver = false;
    void reading.then(() => (isOver = true));
    for (let i = 0; i < 12; i += 1) {
      world.logs[i % 2]!.append();
      await settle();
    }
    expect(isOver).toBe(false);
    for (let i = 0; i < 12; i += 1) {
      world.logs[0]!.append();
      await settle();
    }
    expect(isOver).toBe(true);
    const [first, second] = world.take(await reading);
    expect(first!.length).toBeGreaterThan(6);
    expect(second).toEqual([0, 1, 2, 3, 4, 5]);
  });

  it('returns with less than min_bytes when one partition has filled its share of max_bytes', async () => {
    const world = new World(2);
    world.logs[0]!.append(1, 4000);
    const outcomes = await world.read({ bytesMin: 7000, bytesMax: 8000 });
    expect(world.take(outcomes)).toEqual([[0], []]);
  });

  it('stays within its byte limit, and later fetches return the remaining records', async () => {
    const world = new World(3);
    for (const log of world.logs) log.appendCopies(20, 1000);
    const seen: number[][] = [[], [], []];
    while (seen.some(({ length }) => length < 20)) {
      const outcomes = await world.read({ bytesMax: 5000 });
      const bytes = outcomes.flatMap((one) => (isResult(one) ? one.batches : []));
      expect(bytes.reduce((sum, { length }) => sum + length, 0)).toBeLessThanOrEqual(5000);
      for (const [at, offsets] of world.take(outcomes).entries()) seen[at]!.push(...offsets);
    }
    expect(seen).toEqual(world.logs.map(() => Array.from({ length: 20 }, (_, at) => at)));
  });

  it('ends when the client disconnects', async () => {
    const world = new World(1);
    const reading = world.read();
    await settle();
    world.leaving.abort();
    expect(world.take(await reading)).toEqual([[]]);
  });
});

describe('a partition whose leader is unavailable', () => {
  it('does not delay the records of other partitions, and is read again once it has a leader', async () => {
    const world = new World(2);
    world.logs[0]!.append();
    world.logs[0]!.fault = 'NETWORK_EXCEPTION';
    world.logs[1]!.append();
    expect(world.take(await world.read())).toEqual([[], [0]]);
    const reading = world.read();
    await settle();
    world.logs[0]!.fault = undefined;
    world.clock.pass(100);
    expect(world.take(await reading)).toEqual([[0], []]);
  });
});

describe('a consumer', () => {
  it('that seeks away from the buffered records reads from its new offset', async () => {
    const world = new World(1);
    for (let i = 0; i < 4; i += 1) world.logs[0]!.append();
    expect(world.take(await world.read())).toEqual([[0, 1, 2, 3]]);
    world.offsets[0] = 2;
    expect(world.take(await world.read())).toEqual([[2, 3]]);
  });

  it('gets OFFSET_OUT_OF_RANGE for a fetch outside the log, and can then fetch from a valid offset', async () => {
    const world = new World(2);
    world.offsets[0] = 7;
    const [outcome] = await world.read();
    expect(outcome).toMatchObject({ errorName: 'OFFSET_OUT_OF_RANGE' });
    world.offsets[0] = 0;
    world.logs[0]!.append();
    expect(world.take(await world.read())).toEqual([[0], []]);
  });

  it('leaves no read-ahead timer running on the broker after it stops fetching', async () => {
    const world = new World(1);
    world.logs[0]!.append();
    await world.read();
    world.reads.stop();
    await settle();
    world.clock.pass(POLL_MS);
    await settle();
    world.clock.pass(POLL_MS);
    expect(world.clock.pendingTimers).toBe(0);
  });
});

describe('a backlog of large batches in many partitions', () => {
  const PARTITIONS = 60;
  const BATCH_BYTES = 1e6;
  const FETCH = { bytesMax: 10 * BATCH_BYTES };
  const backlog = (): World => {
    const world = new World(PARTITIONS);
    for (const log of world.logs) log.appendCopies(3, BATCH_BYTES);
    return world;
  };

  it('is read at about the size of a fetch, and every partition gets its turn', async () => {
    const world = backlog();
    for (let fetches = 1; world.offsets.includes(0); fetches += 1) {
      world.take(await world.read(FETCH, true));
      await settle();
      const reads = world.logs.reduce((sum, { fetched }) => sum + fetched.length, 0);
      const received = world.offsets.reduce((sum, offset) => sum + offset, 0);
      expect(reads - received).toBeLessThanOrEqual(11);
      expect(Math.max(...world.offsets)).toBeLessThanOrEqual(2);
      expect(fetches).toBeLessThanOrEqual(PARTITIONS / 5);
    }
  });

  it('still tells a client that needs it where each log ends', async () => {
    const world = backlog();
    const outcomes = await world.read(FETCH);
    expect(outcomes).toMatchObject(world.logs.map(() => ({ highWatermark: 3 })));
    expect(world.memory.usedBytes).toBeLessThanOrEqual(2 * FETCH.bytesMax);
  });
});

describe('when the response memory is exhausted', () => {
  const PARTITIONS = 5;
  const BATCHES = 6;
  const BATCH_BYTES = 1000;
  const full = (memoryBytes = 2.5 * BATCH_BYTES): World => {
    const world = new World(PARTITIONS, memoryBytes);
    for (const log of world.logs) log.appendCopies(BATCHES, BATCH_BYTES);
    return world;
  };

  it('a consumer still gets every record', async () => {
    const world = full();
    const seen: number[][] = world.logs.map(() => []);
    let fetches = 0;
    while (seen.some(({ length }) => length < BATCHES)) {
      const outcomes = await world.read({ first: fetches });
      fetches += 1;
      expect(fetches).toBeLessThanOrEqual(PARTITIONS * BATCHES);
      expect(world.memory.isUsedUp).toBe(false);
      for (const [at, offsets] of world.take(outcomes).entries()) seen[at]!.push(...offsets);
    }
    expect(seen).toEqual(world.logs.map(() => Array.from({ length: BATCHES }, (_, at) => at)));
    world.reads.stop();
    expect(world.memory.usedBytes).toBe(0);
  });

  it('the broker drops prefetched records to make room for other clients, and rereads them on the next fetch', async () => {
    const world = full(1e8);
    await world.read({ room: ONE_BYTE });
    await settle();
    expect(world.memory.usedBytes).toBeGreaterThan(0);
    expect(world.memory.roomFor(1e8)).toBe(1e8);
    expect(world.memory.usedBytes).toBe(0);
    const [first] = world.take(await world.read());
    expect(first).toContain(0);
  });

  it('newly prefetched records can be evicted again after an earlier eviction', async () => {
    const world = new World(2, 8 * BATCH_BYTES);
    world.logs[0]!.appendCopies(3, BATCH_BYTES);
    const room = ONE_BYTE;
    expect(world.take(await world.read({ room }))).toEqual([[0], []]);
    expect(world.memory.usedBytes).toBeGreaterThan(0);
    world.memory.roomFor(8 * BATCH_BYTES);
    world.logs[1]!.append();
    await settle();
    expect(world.memory.usedBytes).toBeGreaterThan(0);
    world.memory.roomFor(8 * BATCH_BYTES);
    expect(world.memory.usedBytes).toBe(0);
  });

  it('partitions are read from disk one at a time', async () => {
    const world = full();
    world.memory.change(3 * BATCH_BYTES);
    world.take(await world.read());
    await settle();
    const asked = (): number => world.logs.reduce((sum, { fetched }) => sum + fetched.length, 0);
    const before = asked();
    await world.read({ first: 1 });
    await settle();
    expect(asked() - before).toBe(1);
  });

  it('a leader with a stalled disk does not hold up other partitions', async () => {
    const world = full();
    world.memory.change(3 * BATCH_BYTES);
    // Read each partition once first, so that the reader learns which partitions have records.
    for (let first = 0; first < PARTITIONS; first += 1) world.take(await world.read({ first }));
    world.logs[0]!.api.fetch = () => new Promise(() => undefined);
    const reads: number[] = [];
    for (let first = 0; first < PARTITIONS; first += 1) {
      const reading = world.read({ first });
      await settle();
      world.clock.pass(WAIT_MS);
      reads.push(world.take(await reading).flat().length);
    }
    expect(reads.toSorted((a, b) => a - b)).toEqual([0, 1, 1, 1, 1]);
  });

  it('a leader that hangs keeps no memory from readers that wait for it', async () => {
    const world = new World(1);
    world.logs[0]!.api.fetch = () => new Promise(() => undefined);
    void world.read();
    world.memory.change(2e9 - world.memory.usedBytes);
    world.memory.wait(() => undefined);
    for (const ms of [100, 0]) world.clock.pass(ms);
    expect(world.memory.usedBytes).toBe(2e9 - world.memory.batchBytes);
  });

  it('the client misses no records if the read-ahead buffer is dropped during a long poll', async () => {
    const world = new World(1, 8 * BATCH_BYTES);
    world.logs[0]!.appendCopies(2, BATCH_BYTES);
    // The fetch is granted only one byte of response memory, so it returns only the first batch.
    // The second batch stays in the read-ahead buffer.
    const room = ONE_BYTE;
    const reading = world.read({ bytesMin: 4 * BATCH_BYTES, bytesMax: 9 * BATCH_BYTES, room });
    await settle();
    world.clock.pass(WAIT_MS);
    expect(world.take(await reading)).toEqual([[0]]);
    expect(world.logs[0]!.isWaitedFor).toBe(true);
    world.memory.roomFor(8 * BATCH_BYTES);
    world.logs[0]!.append();
    await settle();
    expect(world.take(await world.read())).toEqual([[1, 2]]);
  });

  it('a consumer misses no records in any random sequence of appends, fetches and memory shortages', async () => {
    const step = fc.record({
      kind: fc.constantFrom('append', 'read', 'press', 'free', 'pass'),
      at: fc.nat(2),
      bytesMax: fc.integer({ min: 1, max: 9 * BATCH_BYTES }),
    });
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 40 }), async (steps) => {
        const world = new World(3, 8 * BATCH_BYTES);
        let others = 0;
        const read = async (bytesMax: number, first: number): Promise<void> => {
          const from = [...world.offsets];
          // Let the response hold only `bytesMax` bytes, although the fetch asks for much more. The
          // broker then reads ahead further than it can return.
          const room = { ...ONE_BYTE, take: () => bytesMax };
          const bytesMin = 3 * BATCH_BYTES;
          const reading = world.read({ bytesMin, bytesMax: 10 * bytesMin, first, room });
          for (let turn = 0; turn < 3; turn += 1) await settle();
          world.clock.pass(WAIT_MS);
          for (const [at, offsets] of world.take(await reading).entries()) {
            expect(offsets).toEqual(offsets.map((_, index) => from[at]! + index));
          }
        };
        for (const { kind, at, bytesMax } of steps) {
          if (kind === 'append') world.logs[at]!.append(1, BATCH_BYTES);
          else if (kind === 'read') await read(bytesMax, at);
          else if (kind === 'press') world.memory.roomFor(8 * BATCH_BYTES);
          else if (kind === 'pass') await settle();
          if (kind === 'press' || kind === 'free') {
            world.memory.change(-others);
            others = kind === 'press' ? bytesMax : 0;
            world.memory.change(others);
          }
        }
        const ends = world.logs.map(({ end }) => end);
        for (let turn = 0; world.offsets.some((offset, at) => offset < ends[at]!); turn += 1) {
          expect(turn).toBeLessThan(200);
          await read(1, turn % 3);
        }
        world.reads.stop();
        await settle();
        expect(world.memory.usedBytes).toBe(others);
      }),
      { numRuns: 200 },
    );
  });
});

describe('a fetch whose leader fails', () => {
  it('reports that the leader is unavailable, and returns new records once the leader recovers', async () => {
    const world = new World(1);
    const log = world.logs[0]!;
    const readAndWait = async () => {
      const reading = world.read();
      for (let ms = 0; ms < WAIT_MS; ms += 50) {
        await settle();
        world.clock.pass(50);
      }
      return reading;
    };
    log.append();
    world.take(await readAndWait());
    log.fault = 'NOT_LEADER_OR_FOLLOWER';
    log.wake();
    expect(await readAndWait()).toEqual([expect.any(NoLeaderResponse)]);
    log.fault = undefined;
    log.append();
    expect(world.take(await readAndWait())).toEqual([[1]]);
  });
});

it.each([
  [true, POLL_MS],
  [false, WAIT_MS],
])(
  'when readUncommitted is %s and there are no records, the gateway long-polls the partition leader for up to %d ms',
  async (readUncommitted, waitMsMax) => {
    const { reads, logs, leaving } = new World(1);
    const partitions = [{ topic: 'demo', partition: 0, offset: 0, readUncommitted, bytesMax: 1e6 }];
    const { signal } = leaving;
    const reading = reads.read({
      partitions,
      bytesMin: 1,
      bytesMax: 1e6,
      waitMsMax: WAIT_MS,
      first: 0,
      signal,
    });
    await settle();
    expect(logs[0]!.fetched.map((request) => request.waitMsMax)).toEqual([0, waitMsMax]);
    leaving.abort();
    await reading;
  },
);
