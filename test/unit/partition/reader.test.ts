// Goal: a reader gets only committed records, as many as it asked for, and waits exactly as long as
// it asked to. Method: a single-voter replica whose syncs the test controls, in virtual time.
import { describe, expect, test } from 'vitest';
import type { BrokerError } from '../../../src/model/errors.ts';
import { offset } from '../../../src/model/ids.ts';
import { readCommitted, type ReadBatches } from '../../../src/partition/reader.ts';
import { baseOffsetAt } from '../../../src/record/batch-header.ts';
import { LogDamage, type Log } from '../../../src/storage/log.ts';
import { singleReplica, type SingleReplica } from '../../support/single-replica.ts';

interface Wish {
  readonly offset?: number;
  readonly bytesMin?: number;
  readonly bytesMax?: number;
  readonly waitMs?: number;
}

/**
 * Starts a read without awaiting it. The returned object is filled in when the read ends, so a test
 * can check whether the read is still waiting.
 */
function read(rig: SingleReplica, wish: Wish = {}) {
  const { offset: from = 0, bytesMin = 1, bytesMax = 1 << 20, waitMs = 0 } = wish;
  const { clock, replica } = rig;
  const ended: { result?: ReadBatches; error?: string; afterMs?: number } = {};
  const startMs = clock.monotonic();
  const deadlineMs = startMs + waitMs;
  readCommitted(replica, { offset: from, bytesMin, bytesMax, deadlineMs }, () => clock.monotonic())
    .then(
      (result) => (ended.result = result),
      (error: BrokerError) => (ended.error = error.errorName ?? String(error)),
    )
    .finally(() => (ended.afterMs = clock.monotonic() - startMs));
  return ended;
}

function offsetsOf(result: ReadBatches | undefined): number[] {
  return (result?.batches ?? []).map((batch) => baseOffsetAt(batch));
}

describe('a read', () => {
  test('returns whole committed batches, the first of which may start before the offset', async () => {
    const rig = await singleReplica();
    for (let n = 0; n < 4; n += 1) void rig.append(3);
    await rig.sync();
    const ended = read(rig, { offset: 4 });
    await rig.simulation.runFor(0);
    expect(offsetsOf(ended.result)).toEqual([3, 6, 9]);
    expect(ended.result).toMatchObject({ highWatermark: 12, logStartOffset: 0, leaderEpoch: 1 });
  });

  test('returns no records at or above the high watermark', async () => {
    const rig = await singleReplica();
    void rig.append(1);
    await rig.sync();
    void rig.append(1);
    await rig.simulation.runFor(0);
    const first = read(rig, { offset: 0 });
    const beyond = read(rig, { offset: 1 });
    const end = read(rig, { offset: 2 });
    await rig.simulation.runFor(0);
    expect(offsetsOf(first.result)).toEqual([0]);
    expect(beyond.result).toMatchObject({ batches: [], highWatermark: 1 });
    expect(end.result).toMatchObject({ batches: [], highWatermark: 1 });
  });

  test('respects bytesMax, but always returns the first batch regardless of its size', async () => {
    const rig = await singleReplica();
    for (let n = 0; n < 5; n += 1) void rig.append(2);
    await rig.sync();
    const whole = read(rig);
    await rig.simulation.runFor(0);
    const size = whole.result!.batches[0]!.length;
    for (const [bytesMax, count] of [
      [0, 1],
      [size, 1],
      [2 * size - 1, 1],
      [2 * size, 2],
      [5 * size, 5],
    ] as const) {
      const ended = read(rig, { bytesMax });
      await rig.simulation.runFor(0);
      expect(ended.result!.batches).toHaveLength(count);
    }
  });

  test.each([-1, 3, 1.5, Number.NaN, 2 ** 53])(
    'at offset %d, which is not in the log, is rejected',
    async (at) => {
      const rig = await singleReplica();
      void rig.append(2);
      await rig.sync();
      const ended = read(rig, { offset: at, waitMs: 1000 });
      await rig.simulation.runFor(0);
      expect(ended.error).toBe('OFFSET_OUT_OF_RANGE');
    },
  );
});

describe('a long poll', () => {
  test('completes when enough records are committed, not when they are written', async () => {
    const rig = await singleReplica();
    const ended = read(rig, { waitMs: 10_000 });
    await rig.simulation.runFor(100);
    void rig.append(1);
    await rig.simulation.runFor(100);
    expect(ended).toEqual({});
    await rig.sync();
    expect(offsetsOf(ended.result)).toEqual([0]);
    expect(ended.afterMs).toBeCloseTo(200, 0);
  });

  test('keeps waiting until bytesMin are available', async () => {
    const rig = await singleReplica();
    const ended = read(rig, { bytesMin: 200, waitMs: 10_000 });
    for (let n = 0; n < 3; n += 1) {
      expect(ended).toEqual({});
      void rig.append(1);
      await rig.sync();
    }
    expect(ended.result!.batches.length).toBeGreaterThan(1);
  });

  test('returns records that are committed while its disk read is in progress', async () => {
    const rig = await singleReplica();
    void rig.append(1);
    await rig.sync();
    const reads: (() => void)[] = [];
    const log: Log = rig.log;
    const readBatches = log.readBatches.bind(log);
    log.readBatches = (...wanted) => {
      const batches = readBatches(...wanted);
      return new Promise((resolve) => reads.push(() => resolve(batches)));
    };
    const ended = read(rig, { bytesMin: 100, waitMs: 10_000 });
    await rig.simulation.runFor(0);
    void rig.append(1);
    await rig.sync();
    for (let n = 0; n < 2; n += 1) {
      reads.shift()?.();
      await rig.simulation.runFor(1);
    }
    expect(offsetsOf(ended.result)).toEqual([0, 1]);
  });

  test('returns immediately when the available records fill bytesMax, even if bytesMin is larger', async () => {
    const rig = await singleReplica();
    for (let n = 0; n < 3; n += 1) void rig.append(1);
    await rig.sync();
    const ended = read(rig, { bytesMin: 1000, bytesMax: 100, waitMs: 10_000 });
    await rig.simulation.runFor(0);
    expect(ended.result!.batches).toHaveLength(1);
  });

  test('that times out before it has enough bytes returns the records that are available', async () => {
    const rig = await singleReplica();
    void rig.append(1);
    await rig.sync();
    const ended = read(rig, { bytesMin: 1000, waitMs: 500 });
    await rig.simulation.runFor(499);
    expect(ended).toEqual({});
    await rig.simulation.runFor(2);
    expect(offsetsOf(ended.result)).toEqual([0]);
  });

  test('returns an error when its replica stops or fails', async () => {
    const failing = await singleReplica();
    const ended = read(failing, { waitMs: 60_000 });
    await failing.simulation.runFor(0);
    failing.replica.fail('a test');
    await failing.simulation.runFor(0);
    expect(ended.error).toBe('KAFKA_STORAGE_ERROR');

    const stopping = await singleReplica();
    const cut = read(stopping, { waitMs: 60_000 });
    await stopping.simulation.runFor(0);
    await stopping.simulation.run(stopping.replica.stop());
    await stopping.simulation.runFor(0);
    expect(cut.error).toBe('NOT_LEADER_OR_FOLLOWER');
  });

  test('is rejected if too many long polls are already waiting, and the waiting polls still get their records', async () => {
    const rig = await singleReplica();
    const waiting = Array.from({ length: 10 }, () => read(rig, { waitMs: 1000 }));
    await rig.simulation.runFor(0);
    const refused = read(rig, { waitMs: 1000 });
    await rig.simulation.runFor(0);
    expect(refused.error).toBe('THROTTLING_QUOTA_EXCEEDED');
    void rig.append(1);
    await rig.sync();
    for (const ended of waiting) expect(offsetsOf(ended.result)).toEqual([0]);
  });
});

describe('a read that races with retention', () => {
  test('fails with OFFSET_OUT_OF_RANGE if the records were just deleted, but with KAFKA_STORAGE_ERROR if they fail their checksum', async () => {
    const rig = await singleReplica();
    for (let n = 0; n < 4; n += 1) void rig.append(1);
    await rig.sync();
    const { log, replica } = rig;
    log.readBatches = () => {
      throw new LogDamage('a batch fails its checksum');
    };
    const damaged = read(rig, { waitMs: 1000 });
    await rig.simulation.runFor(0);
    expect(damaged.error).toBe('KAFKA_STORAGE_ERROR');
    log.readBatches = () => {
      const position = { nextOffset: offset(3), ordinal: 0 };
      void log.compactTo(
        { ...log.base, position, term: replica.raft.currentTerm },
        new Uint8Array(),
      );
      throw new LogDamage('offset 0 is no longer in the log', 'gone');
    };
    const gone = read(rig, { waitMs: 1000 });
    await rig.simulation.runFor(0);
    expect(gone.error).toBe('OFFSET_OUT_OF_RANGE');
  });
});
