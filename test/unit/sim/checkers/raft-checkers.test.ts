// Goal: each Raft checker detects a deliberate violation, and accepts valid behavior.
// Method: pass handwritten replica states and events to the checkers.
import { describe, expect, test } from 'vitest';
import { term } from '../../../../src/model/ids.ts';
import type { HardState, LogBase, TermRun } from '../../../../src/model/log-entry.ts';
import { ORIGIN, position, type Position } from '../../../../src/model/log-position.ts';
import { GuaranteeViolation, Tally } from '../../../../src/sim/checkers/checker-base-class.ts';
import { CommittedRuns, type LogView } from '../../../../src/sim/checkers/committed-runs.ts';
import { CoreInvariants } from '../../../../src/sim/checkers/core-invariants.ts';
import { ElectionSafety } from '../../../../src/sim/checkers/election-safety.ts';
import { LeaderAppendOnly } from '../../../../src/sim/checkers/leader-append-only.ts';
import { LeaderCompleteness } from '../../../../src/sim/checkers/leader-completeness.ts';
import { LogMatching } from '../../../../src/sim/checkers/log-matching.ts';
import { MonotonicState, type CoreView } from '../../../../src/sim/checkers/monotonic-state.ts';
import { StateMachineSafety } from '../../../../src/sim/checkers/state-machine-safety.ts';
import type { RaftDescription } from '../../../../src/raft/describe.ts';
import { batchOf } from '../../../support/sim-broker.ts';

const tally = (): Tally => new Tally('it');
const at = (offset: number, ordinal = 0): Position => position(offset, ordinal);
const baseAt = (where: Position, inTerm = 0): LogBase => ({
  position: where,
  term: term(inTerm),
  configuration: { voters: [], learners: [] },
});

/**
 * Builds a log that is committed up to offset `commit`. Each pair in `runs` is a Raft term and the
 * offset at which that term's entries end.
 */
function logOf(runs: readonly [number, number][], commit: number, base = baseAt(ORIGIN)): LogView {
  const made: TermRun[] = runs.map(([inTerm, to], i) => ({
    term: term(inTerm),
    from: at(i === 0 ? base.position.nextOffset : runs[i - 1]![1]),
    to: at(to),
  }));
  return {
    base,
    commitIndex: at(commit),
    currentTerm: runs.at(-1)?.[0] ?? 0,
    termAt: (where) =>
      where.nextOffset === base.position.nextOffset
        ? base.term
        : made.find(({ to }) => where.nextOffset <= to.nextOffset)?.term,
    describe: () => ({ runs: made }),
  };
}

describe('the Election Safety checker', () => {
  test('detects two leaders of one Raft group in the same term', () => {
    const checker = new ElectionSafety(tally());
    checker.elected('g', 3, 1);
    checker.elected('g', 3, 1);
    checker.elected('other', 3, 2);
    checker.elected('g', 4, 2);
    expect(() => checker.elected('g', 3, 2)).toThrow(/1 and 2 lead term 3/);
  });
});

describe('the Leader Append-Only checker', () => {
  const entry = {
    kind: 'term-start',
    prev: ORIGIN,
    end: at(0, 1),
    term: term(3),
  } as const;

  test('detects a leader that truncates, shrinks its log, or appends an entry of another term', () => {
    const checker = new LeaderAppendOnly(tally());
    checker.led('g', at(5), {
      last: at(6),
      term: 3,
      effects: [{ kind: 'append', entries: [entry] }],
    });
    expect(() =>
      checker.led('g', at(5), {
        last: at(6),
        term: 3,
        effects: [{ kind: 'truncate', to: at(4) }],
      }),
    ).toThrow(/takes entries away/);
    expect(() => checker.led('g', at(5), { last: at(4), term: 3, effects: [] })).toThrow(/went/);
    expect(() =>
      checker.led('g', at(5), {
        last: at(6),
        term: 4,
        effects: [{ kind: 'append', entries: [entry] }],
      }),
    ).toThrow(/appends one of 3/);
  });
});

describe('the Log Matching checker', () => {
  const entry = { prev: at(3), prevTerm: 1, end: at(4), term: 2, content: 77 };

  test('detects two entries with the same position and term but different content or predecessors', () => {
    const checker = new LogMatching(tally());
    checker.appended('g', entry);
    checker.appended('g', { ...entry });
    checker.appended('other', { ...entry, content: 78 });
    checker.appended('g', { ...entry, term: 3, content: 78 });
    expect(() => checker.appended('g', { ...entry, content: 78 })).toThrow(/\(4,0\)\^2/);
    expect(() => checker.appended('g', { ...entry, prevTerm: 2 })).toThrow(GuaranteeViolation);
    expect(() => checker.appended('g', { ...entry, prev: at(2) })).toThrow(GuaranteeViolation);
  });
});

describe('the Log Matching checker, on logs with compaction gaps', () => {
  const gap = {
    prev: at(3),
    prevTerm: 1,
    end: at(5),
    term: 2,
    content: 'gap',
    isGap: true,
  } as const;

  function appended(): LogMatching {
    const checker = new LogMatching(tally());
    checker.appended('g', { prev: at(3), prevTerm: 1, end: at(4), term: 2, content: 77 });
    checker.appended('g', { prev: at(4), prevTerm: 2, end: at(5), term: 2, content: 78 });
    checker.appended('g', { prev: at(5), prevTerm: 2, end: at(5, 1), term: 2, content: 'marker' });
    checker.appended('g', { prev: at(5, 1), prevTerm: 2, end: at(9), term: 2, content: 79 });
    return checker;
  }

  test('fails if a gap does not line up exactly with previously appended record batches', () => {
    const checker = appended();
    checker.appended('g', gap);
    checker.appended('g', { ...gap, prev: at(4), prevTerm: 2 });
    checker.appended('g', { ...gap, prev: at(5, 1), prevTerm: 2, end: at(9) });
    for (const wrong of [
      { ...gap, end: at(9) },
      { ...gap, prev: at(2) },
      { ...gap, end: at(8) },
      { ...gap, term: 3 },
    ]) {
      expect(() => checker.appended('g', wrong)).toThrow(/something else than batches/);
    }
  });

  test('detects a record in a rewritten batch that was not in the original', () => {
    const [both, first, other] = [['a', 'b'], ['a'], ['c', 'b']].map((values) =>
      batchOf(...values),
    );
    const entry = { prev: at(0), prevTerm: 0, end: at(2), term: 1 };
    const checker = new LogMatching(tally());
    checker.appended('g', { ...entry, content: 1, batch: both });
    expect(() => checker.appended('g', { ...entry, content: 2, batch: first })).toThrow(
      GuaranteeViolation,
    );
    checker.compacted.add('g');
    checker.appended('g', { ...entry, content: 2, batch: first });
    expect(() => checker.appended('g', { ...entry, content: 3, batch: other })).toThrow(
      GuaranteeViolation,
    );
  });
});

describe('the State Machine Safety and Leader Completeness checkers', () => {
  function checkers() {
    const partitions = new Map<string, CommittedRuns>();
    const safety = new StateMachineSafety(tally(), partitions);
    return { safety, completeness: new LeaderCompleteness(tally(), partitions) };
  }

  test('accept logs that agree', () => {
    const { safety, completeness } = checkers();
    safety.committed('g', 1, logOf([[1, 5]], 3));
    safety.committed('g', 2, logOf([[1, 3]], 2));
    safety.committed(
      'g',
      2,
      logOf(
        [
          [1, 5],
          [2, 8],
        ],
        7,
      ),
    );
    safety.committed('g', 3, logOf([[2, 9]], 7, baseAt(at(6), 2)));
    completeness.elected(
      'g',
      2,
      logOf(
        [
          [1, 5],
          [2, 8],
          [3, 9],
        ],
        7,
      ),
    );
    // Broker 3 lacks some committed entries, but that is not a violation. A leader needs only the
    // entries that were committed before its term, and this is term 1.
    completeness.elected('g', 3, { ...logOf([[1, 2]], 0), currentTerm: 1 });
  });

  test('detect two replicas that commit entries with different terms at the same log position', () => {
    const { safety } = checkers();
    safety.committed('g', 1, logOf([[1, 5]], 5));
    expect(() =>
      safety.committed(
        'g',
        2,
        logOf(
          [
            [1, 4],
            [2, 6],
          ],
          6,
        ),
      ),
    ).toThrow(/was committed of term 1/);
    expect(() => safety.committed('g', 2, logOf([[2, 4]], 4))).toThrow(/has term 2/);
  });

  test('detect a log whose start position was never committed', () => {
    const { safety } = checkers();
    safety.committed('g', 1, logOf([[1, 5]], 5));
    expect(() => safety.committed('g', 2, logOf([[1, 9]], 8, baseAt(at(7), 1)))).toThrow(/begins/);
  });

  test('detect a leader that lacks an entry committed in an earlier term', () => {
    const { safety, completeness } = checkers();
    safety.committed('g', 1, logOf([[1, 5]], 5));
    const short = { ...logOf([[1, 4]], 0), currentTerm: 2 };
    expect(() => completeness.elected('g', 2, short)).toThrow(/lacks \(5,0\)/);
    const other = {
      ...logOf(
        [
          [1, 3],
          [2, 6],
        ],
        0,
      ),
      currentTerm: 3,
    };
    expect(() => completeness.elected('g', 2, other)).toThrow(/lacks/);
  });
});

describe('the MonotonicState checker', () => {
  function core(changes: Partial<CoreView> = {}): CoreView {
    const hardState: HardState = { currentTerm: term(3), votedFor: 1 as never };
    return {
      currentTerm: 3,
      votedFor: 1,
      persistedHardState: hardState,
      durable: at(5),
      base: baseAt(at(2), 1),
      commitIndex: at(4),
      lastPosition: at(6),
      termAt: () => 2,
      ...changes,
    };
  }

  test.each<[string, Partial<CoreView>]>([
    ['a term that decreases', { currentTerm: 2 }],
    ['a commit position that decreases', { commitIndex: at(3) }],
    ['a log base that moves backward', { base: baseAt(at(1), 1) }],
  ])('detects the following violation on a replica that has not restarted: %s', (_, changes) => {
    const checker = new MonotonicState(tally());
    checker.opened('r', core());
    checker.changed('r', core());
    expect(() => checker.changed('r', core(changes))).toThrow(GuaranteeViolation);
  });

  test.each<[string, Partial<CoreView>]>([
    ['the loss of a stored term', { currentTerm: 2 }],
    ['the loss of a stored vote', { votedFor: undefined }],
    ['a stored vote that has changed', { votedFor: 2 }],
    ['the loss of a synced entry', { termAt: () => undefined }],
    ['a synced entry that was replaced', { termAt: () => 1 }],
  ])('detects durable state that was lost or changed in a crash (here %s)', (_, changes) => {
    const checker = new MonotonicState(tally());
    checker.opened('r', core());
    checker.changed('r', core());
    expect(() => checker.opened('r', core(changes))).toThrow(/starts with/);
  });

  test('reports no violation if the commit position goes back after a restart, or if the log is reset', () => {
    const checker = new MonotonicState(tally());
    checker.opened('r', core());
    checker.opened('r', core({ commitIndex: at(2), currentTerm: 4, votedFor: undefined }));
    checker.resetting('r');
    checker.opened('r', core({ currentTerm: 4, base: baseAt(at(9), 3), termAt: () => undefined }));
    checker.excuse('r');
    checker.opened('r', core({ currentTerm: 1, votedFor: undefined }));
  });
});

test('the CoreInvariants checker fails if the state of a Raft replica violates an invariant in src/raft/invariants.ts', () => {
  const checker = new CoreInvariants(tally());
  const describe = (): RaftDescription =>
    ({
      runs: [],
      configurations: [],
      base: baseAt(ORIGIN),
      lastPosition: at(1),
      lastTerm: term(0),
    }) as never;
  const look = (): void => {
    for (let turn = 0; turn < 64; turn += 1) checker.turned('r', { describe });
  };
  expect(look).toThrow(/the runs reach the end of the log/);
});
