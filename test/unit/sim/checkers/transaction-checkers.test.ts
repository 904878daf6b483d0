// Goal: each transaction checker detects the violation that it is meant to catch, and accepts valid
// behavior. Method: handwritten transaction histories and broker responses.
import { describe, expect, test } from 'vitest';
import { CoverageCounts } from '../../../../src/sim/checkers/coverage-counts.ts';
import type { LedgerEntry } from '../../../../src/sim/checkers/transactions/transaction-history.ts';
import { TransactionCheckers } from '../../../../src/sim/checkers/transactions/transaction-checkers.ts';

/**
 * Returns checkers whose history has one transaction for each of the `outcomes`. Transaction n
 * wrote two records with the key `k`, at offsets 2n and 2n + 1. It also sent a consumer offset for
 * group `g`.
 */
function after(...outcomes: readonly LedgerEntry['told'][]) {
  const checkers = new TransactionCheckers(new CoverageCounts(), {
    hasTransactions: true,
    hasCompaction: true,
  });
  const { ledger } = checkers;
  for (const [serial, told] of outcomes.entries()) {
    const transaction = Object.assign(ledger.begin(), { told, serial });
    for (const offset of [2 * transaction.serial, 2 * transaction.serial + 1]) {
      ledger.recordsIn('p').set(offset, { transaction, key: 'k', value: `v${offset}` });
    }
    ledger.sendersTo('g').push(transaction);
  }
  const read = (
    from: number,
    next: number,
    offsets: readonly number[],
    isCompacted = false,
  ): void =>
    checkers.read({ partition: 'p', from, next, records: recordsAt(offsets), isCompacted });
  return { checkers, read };
}

function recordsAt(offsets: readonly number[]) {
  return offsets.map((offset) => ({ offset, key: 'k', value: `v${offset}` }));
}

describe('the transaction atomicity checker (TransactionAtomicity)', () => {
  test("requires all or none of a transaction's records to be visible if its commit request got no response", () => {
    after('asked to commit').read(0, 2, [0, 1]);
    after('asked to commit').read(0, 2, []);
    expect(() => after('asked to commit').read(0, 2, [0])).toThrow(
      /^TransactionAtomicity: .* shows at 0/,
    );
  });

  test('allows a committed record to be missing only if compaction removed it', () => {
    after('committed').read(0, 2, [1], true);
    expect(() => after('committed').read(0, 2, [1])).toThrow(
      /^TransactionAtomicity: .* was committed/,
    );
  });

  test('detects a reported commit or abort that contradicts what readers have already seen', () => {
    const passed = after('open');
    passed.read(0, 2, []);
    const told =
      ({ checkers }: typeof passed, outcome: 'committed' | 'aborted') =>
      () =>
        checkers.allOrNothing.told(checkers.ledger.entries[0]!, outcome);
    expect(told(passed, 'committed')).toThrow(/^TransactionAtomicity: .* did not get 0/);
    const seen = after('asked to commit');
    seen.read(0, 1, [0]);
    expect(told(seen, 'aborted')).toThrow(/^TransactionAtomicity: .* was aborted/);
  });
});

describe('the NoAbortedRead checker', () => {
  test.each(['open', 'aborted'] as const)(
    'detects the read of a record whose transaction has not committed (here it is %s)',
    (told) => {
      expect(() => after(told).read(0, 1, [0])).toThrow(
        new RegExp(`^NoAbortedRead: .* is ${told}`),
      );
    },
  );

  test('detects the read of a record whose write was never acknowledged', () => {
    expect(() => after('committed').read(0, 3, [0, 1, 2])).toThrow(/^NoAbortedRead: .* receipt/);
  });
});

test('a checker reports a violation if an open transaction blocks the last stable offset for too long', () => {
  const { stableOffsetMoves } = after().checkers;
  stableOffsetMoves.waited(1000, 'p is held');
  stableOffsetMoves.waited(60_000, undefined);
  expect(() => stableOffsetMoves.waited(60_000, 'p is held')).toThrow(/^StableOffsetAdvances/);
});

describe('the AtomicOffsetCommit checker', () => {
  test('detects an offset fetch that returns an aborted offset, or a stale offset that is not marked as unstable', () => {
    const { offsetsAgree } = after('committed', 'committed', 'aborted').checkers;
    const committed = offsetsAgree.asking('g');
    offsetsAgree.fetched('g', { offset: 1 }, committed);
    offsetsAgree.fetched('g', { offset: 0, isUnstable: true }, committed);
    expect(() => offsetsAgree.fetched('g', { offset: 0 }, committed)).toThrow(/1 has committed/);
    expect(() => offsetsAgree.fetched('g', { offset: 2 }, committed)).toThrow(/has not committed/);
  });

  test('detects a group offset that is visible while the records of its transaction are not', () => {
    const { checkers, read } = after('asked to commit');
    checkers.offsetsAgree.fetched('g', { offset: 0 }, -1);
    expect(() => read(0, 2, [])).toThrow(/shows at the offset of g/);
  });
});

test('the CommittedLastValues checker detects a key whose last committed value is missing or was replaced by an aborted record', () => {
  const { lastValues } = after('committed', 'aborted').checkers;
  lastValues.compare('p', 1, recordsAt([1]));
  expect(() => lastValues.compare('p', 1, [])).toThrow(/^CommittedLastValues: k of p is null/);
  expect(() => lastValues.compare('p', 1, recordsAt([0]))).toThrow(/v1 was committed/);
});
