// Goal: the chaos checker finds each kind of violation, and reports nothing for a valid history.
// Method: small handwritten histories, each valid except for one defect.
import { describe, expect, it } from 'vitest';
import { checkHistory } from '../../../suites/chaos/checker/check.ts';
import { runsOf, type Event, type Happening, type Run } from '../../../suites/chaos/history.ts';

const LOG = 'numbers/0';
const OTHER_LOG = 'numbers/1';
const GROUP = 'group';

const sent = (first: number, count = 1, process = 'producer', log = LOG): Happening => ({
  kind: 'sent',
  process,
  log,
  first,
  count,
});
const acknowledged = (
  first: number,
  offset: number | undefined,
  count = 1,
  process = 'producer',
): Happening => ({
  kind: 'acknowledged',
  process,
  log: LOG,
  first,
  count,
  ...(offset === undefined ? {} : { offset }),
});
const refused = (first: number): Happening => ({
  kind: 'refused',
  process: 'producer',
  log: LOG,
  first,
  count: 1,
  error: 'INVALID_TIMESTAMP',
});
const unknown = (first: number): Happening => ({
  kind: 'unknown',
  process: 'producer',
  log: LOG,
  first,
  count: 1,
  error: 'REQUEST_TIMED_OUT',
});
const polled = (process: string, ...runs: Run[]): Happening => ({
  kind: 'polled',
  process,
  log: LOG,
  runs,
});
const groupPolled = (process: string, ...runs: Run[]): Happening => ({
  kind: 'polled',
  process,
  group: GROUP,
  log: LOG,
  runs,
});
const run = (offset: number, ...ids: number[]): Run => ({ offset, ids });
const readToEnd = (reader: string, end: number): Happening => ({
  kind: 'read-to-end',
  reader,
  log: LOG,
  start: 0,
  end,
});
const committed = (offset: number): Happening => ({
  kind: 'committed',
  group: GROUP,
  log: LOG,
  offset,
});
const asked: Happening = { kind: 'commits-asked', process: 'watch', group: GROUP };
const told = (offset: number | null): Happening => ({
  kind: 'commit-told',
  process: 'watch',
  group: GROUP,
  log: LOG,
  offset,
});

/**
 * Runs the checker on a history of these events, and returns the distinct kinds of violation that
 * it finds.
 */
function found(...happenings: Happening[]): string[] {
  const history: Event[] = happenings.map((happening, atMs) => ({ ...happening, atMs }));
  return [...new Set(checkHistory(history).map(({ kind }) => kind))].sort();
}

/**
 * A valid history in which two records are written and then read. Tests append faulty events to it.
 */
const SOUND: readonly Happening[] = [
  sent(10, 2),
  acknowledged(10, 0, 2),
  polled('final', run(0, 10, 11)),
];

describe('the checker accepts', () => {
  it('records that were sent, acknowledged and read', () => {
    expect(found(...SOUND, readToEnd('final', 2))).toEqual([]);
  });

  it('a record with an unknown outcome that is in the log, is missing, or arrives late', () => {
    expect(found(...SOUND, sent(12), unknown(12), readToEnd('final', 2))).toEqual([]);
    expect(found(...SOUND, sent(12), unknown(12), polled('final', run(2, 12)))).toEqual([]);
    expect(found(sent(12), unknown(12), ...SOUND, polled('final', run(2, 12)))).toEqual([]);
  });

  it('a record that was acknowledged without an offset and is later read', () => {
    expect(found(sent(1), acknowledged(1, undefined), polled('final', run(0, 1)))).toEqual([]);
  });

  it('a reader whose offset moves back because of a new assignment or a seek in one partition', () => {
    const all: Happening = { kind: 'positioned', process: 'final' };
    expect(found(...SOUND, all, polled('final', run(0, 10)))).toEqual([]);
    const one: Happening = { kind: 'positioned', process: 'final', log: LOG, offset: 1 };
    expect(found(...SOUND, one, polled('final', run(1, 11)))).toEqual([]);
  });

  it('acknowledgments that arrive in a different order than their records were sent', () => {
    const happenings = [sent(1), sent(2), acknowledged(2, 1), acknowledged(1, 0)];
    expect(found(...happenings, polled('final', run(0, 1, 2)))).toEqual([]);
  });

  it('an outdated committed offset in the response to a fetch that began before the latest commit', () => {
    const happenings = [groupPolled('member', run(0, 10, 11)), committed(1), asked, committed(2)];
    expect(found(...SOUND, ...happenings, told(1), asked, told(2))).toEqual([]);
  });
});

describe('the checker reports a lost write for', () => {
  it('an acknowledged record that no consumer received, although a later record was consumed', () => {
    const happenings = [sent(1), acknowledged(1, 0), sent(2), polled('final', run(1, 2))];
    expect(found(...happenings)).toEqual(['lost-write']);
  });

  it('a record that a consumer received but that is missing from the final read of the whole log', () => {
    const happenings = [
      sent(1),
      sent(2),
      polled('reader', run(0, 1, 2)),
      polled('final', run(1, 2)),
    ];
    expect(found(...happenings, readToEnd('final', 2))).toEqual(['lost-write']);
  });
});

describe('the checker reports missing data for', () => {
  it('an acknowledged record that lies past the end of the final read', () => {
    expect(found(...SOUND, sent(12), acknowledged(12, 2), readToEnd('final', 2))).toEqual([
      'unseen',
    ]);
  });

  it('a record that was read earlier but is beyond the log end in the final read', () => {
    expect(found(...SOUND, sent(12), polled('reader', run(2, 12)), readToEnd('final', 2))).toEqual([
      'unseen',
    ]);
  });

  it('a record that was acknowledged without an offset and that no consumer ever polled', () => {
    expect(found(...SOUND, sent(12), acknowledged(12, undefined))).toEqual(['unseen']);
  });

  it('an offset at which no reader found a record', () => {
    expect(found(...SOUND, readToEnd('final', 3))).toEqual(['unseen']);
  });

  it('a record that a consumer group never received, although the group read to the end of the log', () => {
    const happenings = [groupPolled('member', run(0, 10)), readToEnd(GROUP, 2)];
    expect(found(...SOUND, ...happenings)).toEqual(['lost-write']);
  });
});

describe('the checker also detects', () => {
  it('a duplicate: one record at two offsets', () => {
    expect(found(...SOUND, polled('final', run(2, 10)))).toEqual(['duplicate']);
  });

  it('an inconsistent offset: two records polled or acknowledged at the same offset', () => {
    expect(found(...SOUND, sent(12), polled('other', run(1, 12)))).toEqual(['inconsistent-offset']);
    expect(found(sent(12), ...SOUND, acknowledged(12, 1))).toContain('inconsistent-offset');
  });

  it('that a consumer received a record whose send was rejected (an aborted read)', () => {
    expect(found(...SOUND, sent(12), refused(12), polled('final', run(2, 12)))).toEqual([
      'aborted-read',
    ]);
    expect(found(...SOUND, sent(12), polled('final', run(2, 12)), refused(12))).toEqual([
      'aborted-read',
    ]);
  });

  it('a record that was consumed from a partition before any producer had sent it there', () => {
    expect(found(...SOUND, polled('final', run(2, 99)))).toEqual(['aborted-read']);
    expect(found(...SOUND, polled('final', run(2, 12)), sent(12))).toEqual(['aborted-read']);
    const elsewhere = sent(12, 1, 'producer', OTHER_LOG);
    expect(found(...SOUND, elsewhere, polled('final', run(2, 12)))).toEqual(['aborted-read']);
  });

  it('a record that was sent after another record was acknowledged, but has a lower offset', () => {
    const happenings = [sent(1), acknowledged(1, 1), sent(2, 1, 'b'), acknowledged(2, 0, 1, 'b')];
    expect(found(...happenings, polled('final', run(0, 2, 1)))).toEqual(['out-of-order']);
  });

  it('records of one producer that are not in the order sent', () => {
    const happenings = [sent(1), sent(2), acknowledged(2, 0), acknowledged(1, 1)];
    expect(found(...happenings, polled('final', run(0, 2, 1)))).toEqual(['out-of-order']);
  });

  it('a reader that skips offsets or goes backward between two polls', () => {
    const happenings = [sent(1, 4), polled('all', run(0, 1, 2, 3, 4))];
    const skip = [polled('reader', run(0, 1)), polled('reader', run(2, 3))];
    expect(found(...happenings, ...skip)).toEqual(['poll-skip']);
    const back = [polled('reader', run(0, 1, 2)), polled('reader', run(1, 2))];
    expect(found(...happenings, ...back)).toEqual(['nonmonotonic-poll']);
  });

  it('a reader that does not start at the offset where it was positioned', () => {
    const start: Happening = { kind: 'positioned', process: 'reader', log: LOG, offset: 0 };
    expect(found(...SOUND, start, polled('reader', run(1, 11)))).toEqual(['poll-skip']);
  });

  it('a poll whose records skip offsets or go backward', () => {
    const happenings = [sent(1, 4), polled('all', run(0, 1, 2, 3, 4))];
    expect(found(...happenings, polled('reader', run(0, 1), run(2, 3)))).toEqual([
      'internal-poll-skip',
    ]);
    expect(found(...happenings, polled('reader', run(1, 2), run(0, 1)))).toEqual([
      'internal-nonmonotonic-poll',
    ]);
  });

  it("a group's committed offset that disappears or moves backward", () => {
    const happenings = [...SOUND, groupPolled('member', run(0, 10, 11)), committed(2)];
    expect(found(...happenings, asked, told(1))).toEqual(['commit-went-back']);
    expect(found(...happenings, asked, told(null))).toEqual(['commit-went-back']);
    const other = [asked, told(7), asked, told(6)];
    expect(found(...SOUND, ...other)).toEqual(['commit-went-back']);
  });

  it('a committed offset that skips records that no group member has polled', () => {
    expect(found(...SOUND, groupPolled('member', run(0, 10)), committed(2))).toEqual([
      'commit-of-unread',
    ]);
  });
});

describe('a batch', () => {
  it('of polled records is split into runs of consecutive offsets', () => {
    const records = [4, 5, 7, 6].map((offset) => ({ offset, id: offset * 10 }));
    expect(runsOf(records)).toEqual([run(4, 40, 50), run(7, 70), run(6, 60)]);
    expect(runsOf([])).toEqual([]);
  });
});
