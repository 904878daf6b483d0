// Tests that a produce request that is waiting for a commit gets the correct outcome: committed,
// never written, or unknown. The tests build the different logs that can result from a leader
// change, and check the response for each.
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { BrokerError } from '../../../src/model/errors.ts';
import { nodeId, term, uuid, type Term } from '../../../src/model/ids.ts';
import type { LogBase } from '../../../src/model/log-entry.ts';
import {
  comparePositions,
  ORIGIN,
  position,
  type Position,
} from '../../../src/model/log-position.ts';
import { PendingAcks, type CommittedLog } from '../../../src/partition/pending-acks.ts';

const CONFIGURATION = {
  voters: [{ nodeId: nodeId(1), directoryId: uuid('AAAAAAAAAAAAAAAAAAAAAQ') }],
  learners: [],
};

interface LogShape {
  readonly commitIndex: Position;
  readonly ends?: readonly (readonly [Position, Term])[];
  readonly base?: Position;
  readonly synced?: number | undefined;
}

function logOf({ commitIndex, ends = [], base = ORIGIN, synced }: LogShape): CommittedLog {
  const logBase: LogBase = { position: base, term: term(0), configuration: CONFIGURATION };
  return {
    base: logBase,
    commitIndex,
    termAt: (at) => ends.find(([end]) => comparePositions(end, at) === 0)?.[1],
    replicasSyncedAt: () => synced,
  };
}

function waiting(
  end: Position,
  options: { replicasMin?: number; deadlineMs?: number; mayRepeat?: boolean } = {},
) {
  const acks = new PendingAcks(ELECTION_TICKS_MAX);
  const outcomes: string[] = [];
  acks.add({
    end,
    term: term(2),
    deadlineMs: options.deadlineMs ?? 1000,
    replicasMin: options.replicasMin ?? 1,
    mayRepeat: options.mayRepeat ?? true,
    committed: () => outcomes.push('committed'),
    refused: (error) => outcomes.push(error.errorName),
  });
  return { acks, outcomes };
}

const END = position(10, 0);
const ELECTION_TICKS_MAX = 5;

describe('a produce request that waits for its batch to be committed', () => {
  test('waits while the commit index is below the end of the batch', () => {
    const { acks, outcomes } = waiting(END);
    acks.settle(logOf({ commitIndex: position(9, 3), ends: [[END, term(2)]] }));
    expect(outcomes).toEqual([]);
    expect(acks.size).toBe(1);
  });

  test('succeeds if the committed log has its batch, even when this replica is no longer the leader', () => {
    const { acks, outcomes } = waiting(END);
    acks.settle(logOf({ commitIndex: position(12, 0), ends: [[END, term(2)]], synced: undefined }));
    expect(outcomes).toEqual(['committed']);
    expect(acks.size).toBe(0);
  });

  test('fails with NOT_LEADER_OR_FOLLOWER when a different entry is committed at the log position of its batch', () => {
    const { acks, outcomes } = waiting(END);
    acks.settle(logOf({ commitIndex: position(12, 0), ends: [[END, term(3)]] }));
    expect(outcomes).toEqual(['NOT_LEADER_OR_FOLLOWER']);
  });

  test('fails with NOT_LEADER_OR_FOLLOWER once a new leader commits an entry at a lower offset than the batch', () => {
    const { acks, outcomes } = waiting(END);
    const termStart = position(9, 1);
    acks.settle(logOf({ commitIndex: position(9, 0), ends: [[position(9, 0), term(2)]] }));
    expect(outcomes).toEqual([]);
    acks.settle(logOf({ commitIndex: termStart, ends: [[termStart, term(3)]] }));
    expect(outcomes).toEqual(['NOT_LEADER_OR_FOLLOWER']);
    expect(acks.size).toBe(0);
  });

  test('fails with an unknown outcome when a snapshot replaces the part of the log that held its batch', () => {
    const { acks, outcomes } = waiting(END);
    acks.settle(logOf({ commitIndex: position(50, 0), base: position(50, 0) }));
    expect(outcomes).toEqual(['REQUEST_TIMED_OUT']);
  });

  test('fails with REQUEST_TIMED_OUT at its deadline, and not earlier', () => {
    const { acks, outcomes } = waiting(END, { deadlineMs: 500 });
    acks.expire(499);
    expect(outcomes).toEqual([]);
    acks.expire(500);
    expect(outcomes).toEqual(['REQUEST_TIMED_OUT']);
  });

  test.each([true, false])(
    'times out early when commits stall, but only if its batch is idempotent (idempotent: %s)',
    (mayRepeat) => {
      const { acks, outcomes } = waiting(END, { mayRepeat });
      const before = position(9, 0);
      for (let tick = 1; tick < 10; tick += 1) acks.ticked(false, before);
      acks.ticked(false, position(9, 1));
      for (let tick = 1; tick < 10; tick += 1) acks.ticked(false, position(9, 1));
      acks.ticked(true, position(9, 1));
      for (let tick = 1; tick < 10; tick += 1) acks.ticked(false, position(9, 1));
      expect(outcomes).toEqual([]);
      acks.ticked(false, position(9, 1));
      expect(outcomes).toEqual(mayRepeat ? ['REQUEST_TIMED_OUT'] : []);
      acks.ticked(false, position(9, 1));
      expect(acks.size).toBe(mayRepeat ? 0 : 1);
    },
  );

  test('keeps waiting on the leader if a majority has the batch but min.insync.replicas requires more replicas', () => {
    const { acks, outcomes } = waiting(END, { replicasMin: 3 });
    const committed = { commitIndex: END, ends: [[END, term(2)]] as const };
    acks.settle(logOf({ ...committed, synced: 2 }));
    expect(outcomes).toEqual([]);
    acks.settle(logOf({ ...committed, synced: 3 }));
    expect(outcomes).toEqual(['committed']);
  });

  test('fails with an unknown outcome when the replica stops', () => {
    const { acks, outcomes } = waiting(END);
    acks.abandon();
    expect(outcomes).toEqual(['REQUEST_TIMED_OUT']);
    acks.settle(logOf({ commitIndex: END, ends: [[END, term(2)]] }));
    expect(outcomes).toHaveLength(1);
  });
});

describe('many waiting producers', () => {
  interface Batch {
    readonly end: number;
    readonly term: number;
    readonly replicasMin: number;
  }
  const batches: fc.Arbitrary<Batch[]> = fc.array(
    fc.record({
      end: fc.integer({ min: 1, max: 20 }),
      term: fc.integer({ min: 1, max: 4 }),
      replicasMin: fc.integer({ min: 1, max: 3 }),
    }),
    { maxLength: 30 },
  );
  const steps = fc.array(
    fc.record({
      added: batches,
      commit: fc.nat(8),
      termStep: fc.nat(2),
      everywhere: fc.nat(20),
    }),
    { maxLength: 6 },
  );

  test('each get the same produce result as they would if no other producer were waiting', async () => {
    await fc.assert(
      fc.property(steps, (moves) => {
        const together = new PendingAcks(ELECTION_TICKS_MAX);
        const alone: PendingAcks[] = [];
        const [some, others]: [string[], string[]] = [[], []];
        const ends: [Position, Term][] = [];
        let [commit, latest] = [0, 1];
        for (const { added, commit: step, termStep, everywhere } of moves) {
          for (const { end, term: own, replicasMin } of added) {
            const at = alone.length;
            const told = (outcomes: string[]) => ({
              // Generate only realistic batches. A batch that ends beyond the commit index is new,
              // so it gets the current term. Any other batch stands for a retry of a committed
              // batch, so its term is random.
              end: position(end, 0),
              term: term(end > commit ? latest : own),
              replicasMin,
              deadlineMs: 1000,
              mayRepeat: true,
              committed: () => (outcomes[at] = 'committed'),
              refused: (error: BrokerError) => (outcomes[at] = error.errorName),
            });
            together.add(told(some));
            alone.push(new PendingAcks(ELECTION_TICKS_MAX));
            alone[at]!.add(told(others));
          }
          latest += termStep;
          for (let end = commit + 1; end <= commit + step; end += 1) {
            ends.push([position(end, 0), term(latest)]);
          }
          commit += step;
          const log: CommittedLog = {
            ...logOf({ commitIndex: position(commit, 0), ends }),
            replicasSyncedAt: (end) => (end.nextOffset <= everywhere ? 3 : 2),
          };
          together.settle(log);
          for (const one of alone) one.settle(log);
          expect(some).toEqual(others);
          expect(together.size).toBe(alone.reduce((sum, { size }) => sum + size, 0));
        }
      }),
    );
  });
});
