// Goal: the fetcher of one partition delivers every record once and in order, or reports the
// records that it missed. Its memory use stays bounded.
// Method: the tests use a fake partition and fake connections in virtual time. A property test adds
// random events, such as disconnects, leader changes and retention.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  type FeedOptions,
  type Gap,
  PartitionFetcher,
  type TakenBatches,
} from '../../../../src/client/consumer/partition-fetcher.ts';
import { CONTIGUOUS } from '../../../../src/model/offset-gaps.ts';
import { BrokerError } from '../../../../src/model/errors.ts';
import { term } from '../../../../src/model/ids.ts';
import { iterateRecords } from '../../../../src/record/iterate-records.ts';
import { Simulation } from '../../../../src/sim/simulation.ts';
import { settle } from '../../../support/settle.ts';
import { type ScriptedLink, ScriptedPartition } from './scripted-partition.ts';

const CREDIT_BYTES = 600;

class Rig {
  readonly partition = new ScriptedPartition();
  readonly gaps: Gap[] = [];
  readonly refusals: string[] = [];
  /**
   * The `sinceMs` reported with each entry in `refusals`: the time at which the broker started
   * rejecting the subscription.
   */
  readonly refusedSinceMs: number[] = [];
  readonly failures: string[] = [];
  readonly sim = new Simulation({ seed: 1, settle });
  readonly clock = this.sim.clock('reader');
  readonly feed: PartitionFetcher;
  link: ScriptedLink;
  readables = 0;

  constructor(options: Partial<FeedOptions> = {}) {
    const feedOptions: FeedOptions = {
      tp: { topic: 't', partition: 0 },
      start: 'earliest',
      creditBytes: CREDIT_BYTES,
      creditRecords: 1000,
      gapPolicy: 'reset',
      resetTo: 'earliest',
      clock: this.clock,
      backOffMs: (retry) => retry * 10,
      ...options,
    };
    this.feed = new PartitionFetcher(feedOptions, {
      started: () => undefined,
      readable: () => void (this.readables += 1),
      received: () => undefined,
      gap: (gap) => void this.gaps.push(gap),
      refused: (error, sinceMs) => {
        this.refusals.push(error.errorName);
        this.refusedSinceMs.push(sinceMs);
      },
      failed: (error) => void this.failures.push(error.errorName),
    });
    this.link = this.partition.link();
  }

  async attach(link = this.partition.link()): Promise<void> {
    this.link = link;
    this.feed.attach(link);
    await this.readInput();
  }

  async readInput(): Promise<void> {
    await settle();
    this.link.readInput();
    await settle();
  }

  /** Takes all buffered records and marks them as processed. */
  read(): number[] {
    const offsets: number[] = [];
    for (let taken = this.feed.take(1e9); taken; taken = this.feed.take(1e9)) {
      offsets.push(...offsetsOf(taken));
      this.feed.putBack(taken, taken.batches.at(-1)!.end);
    }
    return offsets;
  }
}

function offsetsOf({ batches }: TakenBatches): number[] {
  return batches.flatMap(({ bytes, from }) =>
    [...iterateRecords(bytes)].map(({ offset }) => offset).filter((offset) => offset >= from),
  );
}

function range(from: number, end: number): number[] {
  return Array.from({ length: end - from }, (_, at) => from + at);
}

describe("a consumer's fetcher for one partition", () => {
  it('delivers existing and new records', async () => {
    const rig = new Rig();
    rig.partition.append(3);
    await rig.attach();
    expect(rig.read()).toEqual([0, 1, 2]);
    rig.partition.append(2);
    await rig.readInput();
    expect([rig.read(), rig.readables]).toEqual([[3, 4], 2]);
  });

  it('can start at the end of the log, or inside a batch', async () => {
    const late = new Rig({ start: 'latest' });
    late.partition.append(3);
    await late.attach();
    late.partition.append(1);
    await late.readInput();
    expect(late.read()).toEqual([3]);
    const inside = new Rig({ start: { offset: 1 } });
    inside.partition.append(3);
    await inside.attach();
    expect(inside.read()).toEqual([1, 2]);
  });

  it('resubscribes on a new connection with the next offset and the last epoch', async () => {
    const rig = new Rig();
    rig.partition.epoch = 7;
    rig.partition.append(3);
    await rig.attach();
    rig.link.die();
    rig.partition.append(2);
    await rig.attach();
    expect(rig.link.last.options).toMatchObject({
      start: { offset: 3 },
      lastEpoch: 7,
      topicId: (await rig.link.last.started).topicId,
    });
    expect(rig.read()).toEqual([0, 1, 2, 3, 4]);
  });

  it('can switch to a new connection while the old one is still open, without delivering a record twice', async () => {
    const rig = new Rig();
    rig.partition.append(1);
    await rig.attach();
    const old = rig.link;
    rig.partition.append(1);
    await rig.attach();
    expect(old.last.isOpen).toBe(false);
    old.last.options.onRecords([rig.partition.batches[1]!], undefined as never);
    expect(rig.read()).toEqual([0, 1]);
  });

  it('buffers at most its flow-control byte limit plus one batch, and resumes fetching when the application reads the buffered records', async () => {
    const rig = new Rig();
    for (let i = 0; i < 40; i += 1) rig.partition.append(1);
    const largest = Math.max(...rig.partition.batches.map((batch) => batch.length));
    await rig.attach();
    expect(rig.link.last.receivedBytes).toBeLessThan(CREDIT_BYTES + largest);
    const offsets: number[] = [];
    for (let i = 0; i < 40 && offsets.length < 40; i += 1) {
      offsets.push(...rig.read());
      await rig.readInput();
    }
    expect(offsets).toEqual(range(0, 40));
  });

  it('does not overfill its buffer when it reconnects repeatedly', async () => {
    const rig = new Rig();
    for (let i = 0; i < 40; i += 1) rig.partition.append(1);
    const largest = Math.max(...rig.partition.batches.map((batch) => batch.length));
    for (let i = 0; i < 5; i += 1) {
      await rig.attach();
      rig.link.die();
    }
    expect(rig.feed.describe().usedBytes).toBeLessThan(CREDIT_BYTES + largest);
  });

  it('does not deliver a batch twice if the broker sends it again', async () => {
    const rig = new Rig();
    const batch = rig.partition.append(2);
    rig.partition.append(1);
    await rig.attach();
    const info = { ...(await rig.link.last.started), continuity: CONTIGUOUS };
    rig.link.last.options.onRecords([batch], info);
    await rig.attach();
    expect(rig.link.last.options.start).toEqual({ offset: 3 });
    expect(rig.read()).toEqual([0, 1, 2]);
  });

  it('redelivers records that the application did not finish', async () => {
    const rig = new Rig();
    rig.partition.append(2);
    rig.partition.append(2);
    await rig.attach();
    const taken = rig.feed.take(1e9)!;
    rig.feed.putBack(taken, 1);
    expect(rig.read()).toEqual([1, 2, 3]);
  });

  it('refetches the unprocessed records of a batch if the log was truncated while the application was processing that batch', async () => {
    const rig = new Rig();
    rig.partition.append(2);
    rig.partition.append(8);
    await rig.attach();
    const taken = rig.feed.take(1e9)!;
    const other = new ScriptedPartition();
    other.append(8);
    other.epoch = 1;
    rig.link.last.truncate(8, [other.append(3)]);
    await settle();
    // The application is still processing the records that it took before the log was truncated at
    // offset 8. Simulate a failure at offset 1, which returns the unprocessed records to the
    // fetcher.
    rig.partition.batches.splice(0, 2, other.batches[0]!, other.batches[1]!);
    rig.partition.end = 11;
    rig.feed.putBack(taken, 1);
    await rig.readInput();
    expect(rig.read()).toEqual(range(1, 11));
  });

  it('returns at least one batch, even if that batch exceeds the requested byte limit', async () => {
    const rig = new Rig();
    rig.partition.append(2);
    rig.partition.append(2);
    await rig.attach();
    expect(offsetsOf(rig.feed.take(1)!)).toEqual([0, 1]);
    expect(offsetsOf(rig.feed.take(1)!)).toEqual([2, 3]);
    expect(rig.feed.take(1)).toBeUndefined();
  });

  it.each([
    ['reset', 'earliest', [5, 6, 7]],
    ['reset', 'latest', [8]],
    ['continue', 'latest', [5, 6, 7, 8]],
  ] as const)(
    'reports an offset gap if retention deletes the records that it was about to fetch, and resumes as configured (gap policy %s, reset to %s)',
    async (gapPolicy, resetTo, first) => {
      const rig = new Rig({ start: { offset: 2 }, gapPolicy, resetTo });
      rig.partition.append(5);
      rig.partition.append(3);
      rig.partition.retainFrom(5);
      await rig.attach();
      await rig.readInput();
      rig.partition.append(1);
      await rig.readInput();
      expect(rig.gaps).toEqual([{ kind: 'gap', from: 2, to: 5 }]);
      expect(rig.read().slice(0, first.length)).toEqual(first);
    },
  );

  it('reports an offset gap if retention deletes records while fetching is paused because the buffer is full', async () => {
    const rig = new Rig();
    for (let i = 0; i < 40; i += 1) rig.partition.append(1);
    await rig.attach();
    const before = rig.read();
    rig.partition.retainFrom(30);
    await rig.readInput();
    const after = rig.read();
    expect(rig.gaps).toEqual([{ kind: 'gap', from: before.at(-1)! + 1, to: 30 }]);
    expect(after[0]).toBe(30);
  });

  it('reports an out-of-range offset and resets its position when the log ends before the requested offset', async () => {
    const rig = new Rig({ start: { offset: 10, lastEpoch: term(3) } });
    rig.partition.append(2);
    await rig.attach();
    await rig.readInput();
    expect(rig.gaps).toEqual([{ kind: 'out-of-range', from: 10 }]);
    expect(rig.read()).toEqual([0, 1]);
  });

  it('discards buffered records of a truncated log, and continues at the truncation point', async () => {
    const rig = new Rig();
    rig.partition.append(1);
    rig.partition.append(2);
    await rig.attach();
    const taken = rig.feed.take(1)!;
    const other = new ScriptedPartition();
    other.append(1);
    other.epoch = 9;
    rig.link.last.truncate(1, [other.append(3)]);
    rig.feed.putBack(taken, 0);
    expect(rig.gaps).toEqual([{ kind: 'truncated', from: 1 }]);
    expect(rig.read()).toEqual([0, 1, 2, 3]);
  });

  it('resumes fetching after a reconnect when its buffer is full and the log has been truncated', async () => {
    const rig = new Rig();
    for (let i = 0; i < 40; i += 1) rig.partition.append(1);
    await rig.attach();
    expect(rig.feed.describe().usedBytes).toBeGreaterThanOrEqual(CREDIT_BYTES);
    rig.link.die();
    const other = new ScriptedPartition();
    other.epoch = 9;
    other.append(3);
    const link = other.link();
    link.cutAt = 0;
    await rig.attach(link);
    await rig.readInput();
    expect(rig.gaps).toEqual([{ kind: 'truncated', from: 0 }]);
    expect(rig.read()).toEqual([0, 1, 2]);
  });

  it("fails with OFFSET_OUT_OF_RANGE if the requested offset is not in the log and gapPolicy is 'fail'", async () => {
    const rig = new Rig({ start: { offset: 10 }, gapPolicy: 'fail' });
    await rig.attach();
    expect(rig.failures).toEqual(['OFFSET_OUT_OF_RANGE']);
    await rig.attach();
    expect(rig.link.subscriptions).toEqual([]);
  });

  it('retries when the broker returns a retriable error', async () => {
    const rig = new Rig();
    rig.partition.append(1);
    const link = rig.partition.link();
    link.refusal = 'LEADER_NOT_AVAILABLE';
    await rig.attach(link);
    await rig.sim.runFor(11);
    expect(link.subscriptions).toHaveLength(2);
    link.refusal = undefined;
    await rig.sim.runFor(25);
    await rig.readInput();
    expect(rig.refusals).toEqual(['LEADER_NOT_AVAILABLE', 'LEADER_NOT_AVAILABLE']);
    expect(rig.read()).toEqual([0]);
    link.last.end('INVALID_REQUEST');
    expect(rig.failures).toEqual(['INVALID_REQUEST']);
  });

  it('resets its backoff on a new connection', async () => {
    const rig = new Rig();
    for (let i = 0; i < 5; i += 1) {
      const link = rig.partition.link();
      link.refusal = 'LEADER_NOT_AVAILABLE';
      await rig.attach(link);
      await rig.sim.runFor(11);
      expect(link.subscriptions).toHaveLength(2);
    }
  });

  it('reports that its subscription has stalled, and resumes at the same offset on the next connection', async () => {
    const rig = new Rig();
    rig.partition.append(2);
    await rig.attach();
    await rig.sim.runFor(3000);
    const { options } = rig.link.last;
    options.onStalled!(new BrokerError('LEADER_NOT_AVAILABLE'), 2500);
    expect(rig.refusedSinceMs).toEqual([rig.clock.monotonic() - 2500]);
    rig.partition.append(1);
    await rig.readInput();
    expect(rig.link.subscriptions).toHaveLength(1);
    await rig.attach();
    // This stall is reported by the old subscription, so the fetcher must ignore it.
    options.onStalled!(new BrokerError('LEADER_NOT_AVAILABLE'), 5000);
    rig.partition.append(1);
    await rig.readInput();
    expect([rig.refusals, rig.read()]).toEqual([['LEADER_NOT_AVAILABLE'], [0, 1, 2, 3]]);
  });

  it('sends no more requests after it is closed', async () => {
    const rig = new Rig();
    const link = rig.partition.link();
    link.refusal = 'LEADER_NOT_AVAILABLE';
    await rig.attach(link);
    rig.feed.close();
    await rig.sim.runFor(100);
    await rig.attach(link);
    expect(link.subscriptions).toHaveLength(1);
    expect(rig.feed.isReadable).toBe(false);
  });
});

type Step =
  | { readonly kind: 'append'; readonly count: number }
  | { readonly kind: 'elect' | 'disconnect' | 'move' | 'end' | 'pump' | 'wait' }
  | { readonly kind: 'retain'; readonly share: number }
  | { readonly kind: 'read'; readonly bytesMax: number; readonly share: number };

const step: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 4,
    arbitrary: fc.record({ kind: fc.constant('append'), count: fc.integer({ min: 1, max: 9 }) }),
  },
  {
    weight: 4,
    arbitrary: fc.record({
      kind: fc.constantFrom('elect', 'disconnect', 'move', 'end', 'pump', 'pump', 'wait'),
    }),
  },
  {
    weight: 1,
    arbitrary: fc.record({
      kind: fc.constant('retain'),
      share: fc.double({ min: 0, max: 1, noNaN: true }),
    }),
  },
  {
    weight: 4,
    arbitrary: fc.record({
      kind: fc.constant('read'),
      bytesMax: fc.integer({ min: 1, max: 800 }),
      share: fc.double({ min: 0, max: 1, noNaN: true }),
    }),
  },
);

/**
 * Runs the randomly generated steps of the property test against a fetcher. It tracks the offsets
 * that the application has received and the records that are still buffered.
 */
class Story {
  readonly rig: Rig;
  readonly seen: number[] = [];
  private position = 0;
  private largest = 0;

  constructor(creditRecords: number) {
    this.rig = new Rig({ creditRecords });
  }

  async play(one: Step): Promise<void> {
    const { rig } = this;
    switch (one.kind) {
      case 'append':
        this.largest = Math.max(this.largest, rig.partition.append(one.count).length);
        return;
      case 'elect':
        rig.partition.epoch += 1;
        return;
      case 'disconnect':
        rig.link.die();
        return rig.attach();
      case 'move':
        return rig.attach();
      case 'end':
        rig.link.last?.end('LEADER_NOT_AVAILABLE');
        return;
      case 'pump':
        return rig.readInput();
      case 'wait':
        return rig.sim.runFor(50);
      case 'retain':
        return rig.partition.retainFrom(Math.floor(rig.partition.end * one.share));
      case 'read':
        return this.read(one.bytesMax, one.share);
    }
  }

  /**
   * Takes records from the fetch buffer, processes some of them, and puts the rest back. `share` is
   * the fraction to process, from 0 to 1.
   */
  private read(bytesMax: number, share: number): void {
    const taken = this.rig.feed.take(bytesMax);
    if (taken === undefined) return;
    const offsets = offsetsOf(taken);
    const done = offsets.slice(0, Math.ceil(offsets.length * share));
    this.seen.push(...done);
    this.position =
      done.length === offsets.length ? taken.batches.at(-1)!.end : offsets[done.length]!;
    this.rig.feed.putBack(taken, this.position);
  }

  async finish(): Promise<void> {
    await this.play({ kind: 'disconnect' });
    for (let i = 0; i < 1000 && this.position < this.rig.partition.end; i += 1) {
      await this.rig.readInput();
      this.read(1e9, 1);
    }
  }

  check(): void {
    const told = new Set(
      this.rig.gaps.flatMap((gap) => (gap.kind === 'gap' ? range(gap.from, gap.to) : [])),
    );
    const expected = range(0, this.rig.partition.end).filter((offset) => !told.has(offset));
    expect(this.seen).toEqual(expected);
    expect(this.rig.failures).toEqual([]);
  }

  checkMemory(): void {
    const { usedBytes } = this.rig.feed.describe();
    expect(usedBytes).toBeLessThanOrEqual(CREDIT_BYTES + this.largest);
  }
}

describe("a consumer's fetcher for one partition, under random faults", () => {
  it('delivers every record exactly once and in order, unless it reports the record as missing', async () => {
    await fc.assert(
      fc.property(
        fc.array(step, { maxLength: 80 }),
        fc.constantFrom(20, 1000),
        async (steps, creditRecords) => {
          const story = new Story(creditRecords);
          await story.rig.attach();
          for (const one of steps) {
            await story.play(one);
            story.checkMemory();
          }
          await story.finish();
          story.check();
        },
      ),
      { numRuns: 150 },
    );
  });
});
