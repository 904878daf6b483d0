// Goal: each checker of client responses detects a planted violation, and accepts a valid history.
// Method: handwritten responses.
import { describe, expect, test } from 'vitest';
import { BatchBuilder } from '../../../../src/record/batch-builder.ts';
import { AckedNeverLost } from '../../../../src/sim/checkers/acked-never-lost.ts';
import { BoundedQueues } from '../../../../src/sim/checkers/bounded-queues.ts';
import { GuaranteeViolation, Tally } from '../../../../src/sim/checkers/checker-base-class.ts';
import { GroupDeliversAll } from '../../../../src/sim/checkers/group-delivers-all.ts';
import {
  CommitLedger,
  GroupOffsetMonotone,
} from '../../../../src/sim/checkers/group-offset-monotone.ts';
import { HighWatermarkMonotone } from '../../../../src/sim/checkers/high-watermark-monotone.ts';
import { LivenessAfterHeal } from '../../../../src/sim/checkers/liveness-after-heal.ts';
import { NoDuplicate } from '../../../../src/sim/checkers/no-duplicate.ts';
import { NoPhantomRead } from '../../../../src/sim/checkers/no-phantom-read.ts';
import { ServedBatchesAreValid } from '../../../../src/sim/checkers/served-batches-are-valid.ts';
import { OffsetDense } from '../../../../src/sim/checkers/offset-dense.ts';
import { OffsetStable } from '../../../../src/sim/checkers/offset-stable.ts';
import {
  addCheckCounts,
  unusedCheckers,
  showCheckCounts,
  CoverageCounts,
} from '../../../../src/sim/checkers/coverage-counts.ts';
import { originOf } from '../../../../src/sim/randomized-runs/unique-record-values.ts';

const tally = (): Tally => new Tally('it');
const log = (...values: string[]): Map<number, string> => new Map(values.entries());

describe('the checker for lost acknowledged records', () => {
  function checker(): AckedNeverLost {
    const made = new AckedNeverLost(tally(), 'orders/0');
    made.acknowledged(0, ['a', 'b'], 0);
    return made;
  }

  test('detects an acknowledged record that is missing, has a different value, or is past the log end', () => {
    expect(() => checker().readToEnd(log('a'), 0, 1)).toThrow(/acknowledged 1 is not there/);
    expect(() => checker().readToEnd(log('a', 'c'), 0, 2)).toThrow(/acknowledged 1 is c/);
    expect(() => checker().readToEnd(new Map(), 0, 0)).toThrow(GuaranteeViolation);
  });

  test('detects a lost record even if its acknowledgement did not include an offset', () => {
    const made = checker();
    made.acknowledgedSomewhere('c');
    made.readToEnd(log('a', 'b', 'c'), 0, 3);
    expect(() => made.readToEnd(log('a', 'b'), 0, 2)).toThrow(/"c" is nowhere/);
  });

  test('fails if an offset is acknowledged twice, or if the reported latest offset is below an acknowledged record', () => {
    expect(() => checker().acknowledged(1, ['c'], 2)).toThrow(/given out/);
    expect(() => checker().latestListed(1, 2)).toThrow(/latest is 1/);
  });

  test('reports no violation if each acknowledged record is still in the log or was deleted by retention', () => {
    checker().readToEnd(log('a', 'b', 'c'), 0, 3);
    checker().readToEnd(new Map([[1, 'b']]), 1, 2);
    checker().latestListed(2, 2);
  });
});

test('the OffsetDense checker detects a skipped offset, a repeated offset, and a log start offset that advances although retention is off', () => {
  const checker = new OffsetDense(tally(), {
    partition: 'orders/0',
    mayLosePrefix: false,
  });
  checker.read(3, 3);
  expect(() => checker.read(4, 3)).toThrow(/after 2 comes 4/);
  expect(() => checker.read(2, 3)).toThrow(GuaranteeViolation);
  expect(() => checker.startSeen(1)).toThrow(/starts at 1/);
  new OffsetDense(tally(), {
    partition: 'orders/0',
    mayLosePrefix: true,
  }).startSeen(1);
});

test('the OffsetStable checker detects two different values at the same offset', () => {
  const checker = new OffsetStable(tally(), 'orders/0');
  checker.seen(1, 'a', 'read');
  checker.seen(1, 'a', 'acknowledged');
  expect(() => checker.seen(1, 'b', 'read')).toThrow(/1 was read as "b", was "a"/);
});

test('the NoPhantomRead checker detects a record that was read but never produced, and a record that was read but later disappeared from the log', () => {
  const checker = new NoPhantomRead(tally(), 'orders/0');
  checker.sending(['a', 'b']);
  checker.read(0, 'a');
  checker.readToEnd(log('a'), 0);
  checker.readToEnd(new Map(), 1);
  expect(() => checker.read(1, 'c')).toThrow(/never sent/);
  expect(() => checker.readToEnd(log('b'), 0)).toThrow(/not there any more/);
});

describe('NoDuplicate', () => {
  const checker = (): NoDuplicate => new NoDuplicate(tally(), { partition: 'orders/0', originOf });

  test('detects the same record value at two different offsets', () => {
    const made = checker();
    made.seen(1, 'a');
    made.seen(1, 'a');
    expect(() => made.seen(2, 'a')).toThrow(/at 1 and at 2/);
  });

  test('detects out-of-order records of an idempotent producer, but ignores non-idempotent writers', () => {
    checker().readToEnd(['p1-1-x', 'p2-1-', 'p1-2-x', 'p1-9-', '1-5-0-', '1-4-0-']);
    expect(() => checker().readToEnd(['p1-2-', 'p2-1-', 'p1-1-'])).toThrow(/of p1, 1 is behind 2/);
  });
});

describe('HighWatermarkMonotone', () => {
  const answer = (leaderEpoch: number, highWatermark: number, end = 0) => ({
    leaderEpoch,
    highWatermark,
    end,
  });

  test('detects a high watermark that decreases within a leader epoch, and a fetch that returns a record at or above the high watermark', () => {
    const checker = new HighWatermarkMonotone(tally(), 'orders/0');
    const early = checker.asking();
    checker.answered(checker.asking(), answer(2, 5, 5));
    checker.answered(early, answer(2, 4));
    checker.answered(checker.asking(), answer(1, 3));
    expect(() => checker.answered(checker.asking(), answer(2, 4))).toThrow(/showed 5/);
    expect(() => checker.answered(checker.asking(), answer(3, 4, 5))).toThrow(/served up to 5/);
  });
});

describe('the checker for corrupt batches in fetch responses', () => {
  function batch(): Uint8Array {
    const builder = new BatchBuilder();
    builder.append({
      key: null,
      value: new TextEncoder().encode('a'),
      timestampMs: 1,
    });
    return builder.finish();
  }

  test('detects a batch that has a CRC mismatch or is truncated', () => {
    const checker = new ServedBatchesAreValid(tally());
    checker.served('orders/0', [batch(), batch()]);
    const flipped = batch();
    flipped[flipped.length - 1]! ^= 1;
    expect(() => checker.served('orders/0', [batch(), flipped])).toThrow(/damaged/);
    expect(() => checker.served('orders/0', [batch().subarray(0, 65)])).toThrow(GuaranteeViolation);
  });
});

describe('GroupOffsetMonotone', () => {
  function ledger(): CommitLedger {
    return Object.assign(new CommitLedger('g/0'), {
      tried: 5,
      acknowledged: 4,
    });
  }

  test('detects a committed offset that moved backward, and an offset that the client never tried to commit', () => {
    const checker = new GroupOffsetMonotone(tally());
    checker.fetched(ledger(), 4, 4);
    checker.fetched(ledger(), 5, 4);
    checker.fetched(ledger(), 3, 2);
    expect(() => checker.fetched(ledger(), 3, 4)).toThrow(/committed up to 4 and is 3/);
    expect(() => checker.fetched(ledger(), 0, 4)).toThrow(GuaranteeViolation);
    expect(() => checker.fetched(ledger(), 6, 4)).toThrow(/tried were 5/);
  });

  test('allows a commit with an unknown outcome to be applied late', () => {
    const late = ledger();
    late.mayComeLate.add(2);
    new GroupOffsetMonotone(tally()).fetched(late, 2, 4);
  });
});

test('the GroupDeliversAll checker fails if a consumer group skips a record', () => {
  const options = { partition: 'orders/0', mayLosePrefix: false };
  const checker = new GroupDeliversAll(tally(), options);
  checker.delivered(0);
  checker.delivered(1);
  checker.delivered(0);
  checker.delivered(2);
  expect(checker.deliveredEnd).toBe(3);
  expect(() => checker.delivered(4)).toThrow(/is at 4, and was never given 3/);
  new GroupDeliversAll(tally(), { ...options, mayLosePrefix: true }).delivered(4);
});

test('BoundedQueues detects a queue that exceeds its bound', () => {
  const checker = new BoundedQueues(tally());
  checker.checkBroker(1, [{ name: 'readers', length: 3, lengthMax: 3 }]);
  expect(() => checker.checkBroker(1, [{ name: 'readers', length: 4, lengthMax: 3 }])).toThrow(
    /broker 1 has 4 of readers, at most 3/,
  );
});

test('the liveness checker fails if the cluster is still unhealthy when the recovery deadline after the last fault has passed', () => {
  const checker = new LivenessAfterHeal(tally());
  checker.waited('well', 900, { ms: 1000, problem: 'broker 1 is down' });
  checker.waited('well', 1100, { ms: 1000, problem: undefined });
  expect(() => checker.waited('well', 1001, { ms: 1000, problem: 'broker 1 is down' })).toThrow(
    /not 1000 ms after the last fault: broker 1 is down/,
  );
});

describe('the checker statistics of a run', () => {
  test('name the checkers that were expected to run but never did', () => {
    const tallies = new CoverageCounts();
    const looking = tallies.of('OffsetStable');
    tallies.of('ElectionSafety');
    tallies.of('GroupOffsetMonotone');
    tallies.excuse('GroupOffsetMonotone');
    new OffsetStable(looking, 'orders/0').seen(0, 'a', 'read');
    expect(unusedCheckers(tallies.looks())).toEqual(['ElectionSafety']);
    const two = addCheckCounts(tallies.looks(), tallies.looks());
    expect(two['OffsetStable']).toEqual({ looks: 2, things: 2, due: 2 });
    expect(showCheckCounts(two)[0]).toMatch(/^ElectionSafety +0 +0$/);
  });
});
