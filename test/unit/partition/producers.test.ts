// Goal: a restarted replica recovers its full producer state while reading as little of the log as
// possible. Method: a log on a simulated disk with its producer state, subjected to shutdowns,
// power failures and damage.
import { describe, expect, test, vi } from 'vitest';
import { InvariantViolation } from '../../../src/base/invariant.ts';
import { MalformedBytes } from '../../../src/base/byte-reader.ts';
import type { BrokerError } from '../../../src/model/errors.ts';
import { offset, term } from '../../../src/model/ids.ts';
import type { LogEntry } from '../../../src/model/log-entry.ts';
import { afterBatch, afterMarker, position } from '../../../src/model/log-position.ts';
import { Producers } from '../../../src/partition/producers.ts';
import type { Logger } from '../../../src/platform/logger.ts';
import { stampBatch } from '../../../src/record/batch-header.ts';
import { SimDisk } from '../../../src/sim/sim-disk.ts';
import { LogDamage } from '../../../src/storage/log.ts';
import type { SegmentedLog } from '../../../src/storage/segmented-log.ts';
import { SILENT } from '../../support/log-entries.ts';
import { DIRECTORY, FAKE_CLOCK, openLog, SMALL } from '../../support/log-rig.ts';
import { LogRecorder } from '../../support/log-recorder.ts';
import { loggedBatch, type ProducedShape } from '../../support/producer-batches.ts';
import { markerBatch, transactionalBatch } from '../../support/transaction-samples.ts';
import type { Append } from '../../../src/partition/append-request-types.ts';

const CHECKPOINT = `${DIRECTORY}/producer-state`;

class Rig {
  readonly disk = new SimDisk();
  readonly warnings: string[] = [];
  log!: SegmentedLog;
  producers!: Producers;
  recorder!: LogRecorder;
  checkpointEveryBytes = Infinity;
  uncommittedMaxAtLoad = Infinity;

  async open(retentionBytes = -1): Promise<this> {
    await this.disk.makeDirectory('/data').catch(() => undefined);
    await this.disk.syncDirectory('/');
    this.log = await openLog(this.disk, { settings: { ...SMALL, retentionBytes } });
    this.recorder = new LogRecorder(this.log);
    const logger: Logger = { ...SILENT, warn: (event) => void this.warnings.push(event) };
    this.producers = await Producers.load(
      {
        expirationMs: 1000,
        checkpointEveryBytes: this.checkpointEveryBytes,
        uncommittedMaxAtLoad: this.uncommittedMaxAtLoad,
      },
      { log: this.log, clock: FAKE_CLOCK, logger },
    );
    return this;
  }

  append(shape: ProducedShape): this {
    const prev = this.log.lastPosition;
    const bytes = loggedBatch({ ...shape, offset: prev.nextOffset });
    const end = afterBatch(prev, shape.count ?? 1);
    return this.add({ kind: 'batch', prev, end, term: term(1), bytes });
  }

  termStart(): this {
    const prev = this.log.lastPosition;
    return this.add({ kind: 'term-start', prev, end: afterMarker(prev), term: term(1) });
  }

  add(entry: LogEntry): this {
    if (entry.kind === 'batch') this.producers.appended(entry.bytes);
    this.log.append([entry]);
    return this;
  }

  commit(upTo: number = this.log.lastPosition.nextOffset): this {
    this.producers.committed(position(upTo, 0));
    return this;
  }

  /** Simulates a replica shutting down. */
  async stop(upTo: number = this.log.lastPosition.nextOffset): Promise<void> {
    void this.producers.storeCheckpoint(position(upTo, 0));
    await this.log.close();
  }

  judge(sequence: number, id = 7, count = 1): number | string {
    try {
      const wanted = { producerId: id, producerEpoch: 0, baseSequence: sequence, count };
      return this.producers.judge(wanted)?.baseOffset ?? 'new';
    } catch (error) {
      return (error as BrokerError).errorName;
    }
  }
}

/** Three producers take turns writing twelve batches each, which fills several segments. */
function fill(rig: Rig): Rig {
  rig.termStart();
  for (let n = 0; n < 36; n += 1) {
    rig.append({ id: n % 3, sequence: 2 * Math.floor(n / 3), count: 2 });
    if (n % 10 === 4) rig.termStart();
  }
  return rig;
}

function expectFilled(rig: Rig): void {
  for (let n = 0; n < 36; n += 1) {
    const isRemembered = n >= 21;
    expect(rig.judge(2 * Math.floor(n / 3), n % 3, 2)).toBe(
      isRemembered ? 2 * n : 'DUPLICATE_SEQUENCE_NUMBER',
    );
  }
  for (const id of [0, 1, 2]) expect(rig.judge(24, id)).toBe('new');
}

test('the producer state is checkpointed once per checkpointEveryBytes of log, not on every commit', async () => {
  const rig = new Rig();
  rig.checkpointEveryBytes = 1000;
  await rig.open();
  const stored = vi.spyOn(rig.log, 'storeCheckpoint');
  const { length } = loggedBatch({ offset: 0, sequence: 0 });
  const batches = 60;
  for (let n = 0; n < batches; n += 1) rig.append({ sequence: n }).commit();
  const perCheckpoint = Math.ceil(rig.checkpointEveryBytes / length);
  expect(stored).toHaveBeenCalledTimes(Math.floor(batches / perCheckpoint));
  await rig.log.close();
});

describe('if the producer state checkpoint cannot be stored', () => {
  async function withTransaction(): Promise<{ rig: Rig; entry: LogEntry }> {
    const rig = await new Rig().open();
    const entries = [transactionalBatch(7, 'a'), markerBatch(7, 'abort')].map((bytes, at) => {
      stampBatch(bytes, at, 1);
      const [prev, end] = [position(at, 0), position(at + 1, 0)];
      return { kind: 'batch', prev, end, term: term(1), bytes } as const;
    });
    for (const entry of entries) rig.add(entry);
    await rig.commit().recorder.synced();
    return { rig, entry: entries[0]! };
  }

  test('restoring a transactional batch during a log repair fails until the checkpoint can be stored', async () => {
    const { rig, entry } = await withTransaction();
    const restore = (committed: number): Promise<void> =>
      rig.producers.restoring([entry], position(committed, 0));
    // A repair must store a checkpoint before it restores a transactional batch. The first call
    // cannot store one, because it passes commit index 1 and the producer state is already
    // committed up to 2. The second call fails because the disk is full.
    await expect(restore(1)).rejects.toThrow('cannot be stored');
    rig.disk.failNext('write', CHECKPOINT, 'no-space');
    await expect(restore(2)).rejects.toThrow('cannot be stored');
    await restore(2);
    await rig.log.close();
    await rig.open();
    expect(rig.producers.transactions.aborted.forgotten.before).toBe(2);
  });

  test('compaction removes no transaction marker', async () => {
    const { rig } = await withTransaction();
    const keepsOther = async (): Promise<boolean> =>
      (await rig.producers.neededMarkers(position(2, 0), []))(8, 0);
    rig.disk.failNext('write', CHECKPOINT, 'no-space');
    expect([await keepsOther(), await keepsOther()]).toEqual([true, false]);
  });
});

describe('loading the producer state at startup', () => {
  test('reads the checkpoint and skips the log before it, if the last shutdown was clean', async () => {
    const rig = await new Rig().open();
    fill(rig).commit();
    await rig.stop();
    // Corrupt the log to prove that startup does not read it.
    rig.disk.corrupt(`${DIRECTORY}/00000000000000000000.log`, 300);
    await rig.open();
    expectFilled(rig);
    expect(rig.warnings).toEqual([]);
  });

  test('falls back to reading the log if the checkpoint is missing or damaged', async () => {
    const rig = await new Rig().open();
    fill(rig).commit();
    await rig.log.close();
    await rig.open();
    rig.commit();
    expectFilled(rig);
    await rig.stop();
    rig.disk.corrupt(CHECKPOINT, 40);
    await rig.open();
    rig.commit();
    expectFilled(rig);
  });

  test('restores the state from a checkpoint and the later batches after a power failure', async () => {
    const rig = new Rig();
    rig.checkpointEveryBytes = 1000;
    await rig.open();
    for (let n = 0; n < 30; n += 1) rig.append({ sequence: n }).commit();
    await rig.recorder.synced();
    rig.disk.crash('power');
    await rig.open();
    expect((await rig.disk.list(DIRECTORY)).map(({ name }) => name)).toContain('producer-state');
    rig.commit();
    expect([24, 25, 29, 30].map((sequence) => rig.judge(sequence))).toEqual([
      'DUPLICATE_SEQUENCE_NUMBER',
      25,
      29,
      'new',
    ]);
  });

  test('does not assume that the loaded batches are committed, so they can still be truncated', async () => {
    const rig = await new Rig().open();
    rig.append({ sequence: 0 }).append({ sequence: 1 }).commit(1);
    await rig.stop(1);
    await rig.open();
    expect(rig.judge(1)).toBe(1);
    rig.producers.truncated(position(1, 0));
    rig.log.truncate(position(1, 0));
    expect([rig.judge(0), rig.judge(1)]).toEqual([0, 'new']);
  });

  test('ignores a checkpoint that is ahead of the log, logs a warning, and uses the log instead', async () => {
    const rig = await new Rig().open();
    rig.append({ sequence: 0 }).append({ sequence: 1 }).commit();
    await rig.stop();
    await rig.open();
    rig.log.truncate(position(1, 0));
    await rig.log.close();
    await rig.open();
    expect(rig.warnings).toEqual(['producer-state-unusable']);
    expect([rig.judge(0), rig.judge(1)]).toEqual([0, 'new']);
  });

  test('assumes that old batches are committed if there is no checkpoint, so truncating them later throws', async () => {
    const rig = await new Rig().open();
    fill(rig).commit();
    await rig.log.close();
    rig.uncommittedMaxAtLoad = 5;
    await rig.open();
    // The replay at startup assumed that the old batches are committed. Shut down while the actual
    // commit index is only 10, so that this assumption is still unconfirmed. The shutdown must not
    // write a checkpoint.
    await rig.stop(10);
    await rig.open();
    expect(rig.log.checkpoint).toBeUndefined();
    rig.commit();
    expectFilled(rig);
    expect(() => rig.producers.truncated(position(2, 0))).toThrow(InvariantViolation);
  });

  test('fails if the producer state stored for the log start is unreadable', async () => {
    const rig = await new Rig().open();
    rig.log.reset(rig.log.base, offset(0), Uint8Array.of(0, 9));
    await rig.log.close();
    await expect(rig.open()).rejects.toThrow(LogDamage);
  });
});

describe('retention on a partition with idempotent producers', () => {
  test('keeps the state of producers whose batches are deleted, across a shutdown and a power failure', async () => {
    const rig = await new Rig().open(0);
    fill(rig).commit();
    await rig.recorder.synced();
    await rig.producers.enforceRetention(0, rig.log.lastPosition);
    expect(rig.log.base.position.nextOffset).toBeGreaterThan(60);
    expectFilled(rig);
    rig.disk.crash('power');
    await rig.open(0);
    expectFilled(rig);
    expect(rig.log.checkpoint).toBeUndefined();
  });

  test('deletes no segments after a restart until the replica has learned the commit index', async () => {
    const rig = await new Rig().open(0);
    fill(rig).commit();
    await rig.stop();
    await rig.open(0);
    await rig.producers.enforceRetention(0, position(10, 0));
    expect(rig.log.base.position.nextOffset).toBe(0);
  });
});

describe("a follower that resets its log to the leader's snapshot", () => {
  test('adopts the producer state that the leader sent, even if that state is ahead of the log', async () => {
    const leader = await new Rig().open(0);
    fill(leader).commit();
    await leader.recorder.synced();
    await leader.producers.enforceRetention(0, leader.log.lastPosition);
    leader.append({ id: 0, sequence: 24 }).commit();

    const rig = await new Rig().open();
    rig.append({ id: 55, sequence: 0 });
    const { base, baseState, logStartOffset } = leader.log;
    rig.producers.reset(baseState);
    rig.log.reset(base, logStartOffset, baseState);
    expect(rig.judge(1, 55)).toBe('OUT_OF_ORDER_SEQUENCE_NUMBER');
    expectFilled(rig);
    for (const entry of await leader.log.readEntries(base.position, leader.log.lastPosition)) {
      if (entry.kind === 'batch') rig.producers.appended(entry.bytes);
      rig.log.append([entry]);
    }
    expect(rig.judge(24, 0)).toBe(72);
    await rig.stop();
    await rig.open();
    expect(rig.judge(24, 0)).toBe(72);
    expect(rig.judge(0, 0, 2)).toBe('DUPLICATE_SEQUENCE_NUMBER');
  });

  test('throws and leaves its producer state unchanged if the new producer state cannot be decoded', async () => {
    const rig = await new Rig().open();
    rig.append({ sequence: 0 });
    expect(() => rig.producers.reset(Uint8Array.of(0, 9))).toThrow(MalformedBytes);
    expect(rig.judge(0)).toBe(0);
  });
});

test('retention does not advance the log start offset past the limit that the caller specifies', async () => {
  const rig = await new Rig().open(0);
  await fill(rig).commit().recorder.synced();
  const limit = position(36, 0);
  await rig.producers.enforceRetention(0, rig.log.lastPosition, undefined, limit);
  expect(rig.log.logStartOffset).toBeGreaterThan(0);
  expect(rig.log.logStartOffset).toBeLessThanOrEqual(limit.nextOffset);
});

describe('a batch that repeats the sequence numbers of an earlier transaction', () => {
  const writer = { producerId: 7, producerEpoch: 0, transactionalId: 'pay' };

  async function judged(
    outcome: 'commit' | 'abort' | 'open',
    { forgottenBefore = 0, reusesSequences = false },
  ) {
    const rig = await new Rig().open();
    const markers = outcome === 'open' ? [] : [markerBatch(7, outcome, 1)];
    for (const [at, bytes] of [transactionalBatch(7, 'a'), ...markers].entries()) {
      stampBatch(bytes, at, 1);
      rig.add({
        kind: 'batch',
        prev: position(at, 0),
        end: position(at + 1, 0),
        term: term(1),
        bytes,
      });
    }
    const { producers } = rig.commit();
    producers.transactions.aborted.distrustBefore(forgottenBefore);
    producers.admissions.admit(writer, 2);
    const sequence = { ...writer, baseSequence: 0, count: 1 };
    const append = { transactionalId: 'pay', reusesSequences } as Append;
    try {
      return producers.judgeAppend(sequence, append) === undefined ? 'appended' : 'a retry';
    } catch (error) {
      return (error as BrokerError).errorName;
    }
  }

  test.each([
    ['commit', {}, 'a retry'],
    ['commit', { reusesSequences: true }, 'a retry'],
    ['commit', { forgottenBefore: 2 }, 'TRANSACTION_ABORTABLE'],
    ['open', { forgottenBefore: 1 }, 'a retry'],
    ['abort', {}, 'TRANSACTION_ABORTABLE'],
    ['abort', { reusesSequences: true }, 'appended'],
  ] as const)(
    'counts as a retry only if that transaction is known to be open or committed (state: %s, options: %j, expected: %s)',
    async (outcome, options, expected) => {
      expect(await judged(outcome, options)).toBe(expected);
    },
  );
});
