import { describe, expect, it } from 'vitest';
import { axisFor, stretchesOf } from '../../../../src/console/raft-diagram/log-position-axis.ts';
import type {
  LogPicture,
  MessagePicture,
  RaftPicture,
  ServerPicture,
} from '../../../../src/console/raft-diagram/diagram-model.ts';
import { arc, layOutRing, pointOfMessage } from '../../../../src/console/raft-diagram/ring.ts';
import {
  describeMessage,
  describeServer,
} from '../../../../src/console/raft-diagram/accessible-descriptions.ts';

function server(id: number, log: LogPicture, more: Partial<ServerPicture> = {}): ServerPicture {
  return { id, name: `${id}`, role: 'follower', log, ...more };
}

function shortLog(terms: readonly number[], commit: number): LogPicture {
  const entries = terms.map((term) => ({ term, label: 'x' }));
  return { start: 0, end: terms.length, commit, epochs: [], entries };
}

function pictureOf(...servers: ServerPicture[]): RaftPicture {
  return { servers, messages: [] };
}

describe('the horizontal axis of a diagram that draws each log entry separately', () => {
  it('gives every entry the same width', () => {
    const axis = axisFor(pictureOf(server(1, shortLog([1, 1, 2], 1))), 300);
    expect([axis.kind, axis.first]).toEqual(['entries', 0]);
    expect(axis.x(2) - axis.x(1)).toBe(axis.x(1) - axis.x(0));
  });

  it('starts at a later entry when the whole log does not fit', () => {
    const axis = axisFor(pictureOf(server(1, shortLog(Array<number>(40).fill(1), 1))), 300);
    expect(axis.first).toBe(26);
    expect(axis.x(40)).toBeLessThanOrEqual(300);
  });
});

describe('the horizontal axis of a diagram of long logs', () => {
  const epochs = [
    { term: 1, start: 0 },
    { term: 5, start: 40_000_000 },
    { term: 6, start: 40_000_003 },
  ];
  const ahead = { start: 0, end: 40_000_007, commit: 40_000_005, epochs };
  const behind = { start: 0, end: 40_000_002, commit: 40_000_002, epochs: epochs.slice(0, 2) };

  it('gives a range of three records a visible width, even in a log of forty million records', () => {
    const axis = axisFor(pictureOf(server(1, ahead), server(2, behind)), 300);
    const marks = [0, 40_000_000, 40_000_002, 40_000_003, 40_000_005, 40_000_007];
    const xs = marks.map((mark) => axis.x(mark));
    expect(axis.kind).toBe('epochs');
    expect([xs[0], xs.at(-1)]).toEqual([0, 300]);
    for (const [i, x] of xs.slice(1).entries()) expect(x - xs[i]!).toBeGreaterThan(10);
  });

  it('places a higher offset further to the right, and places an offset beyond the log end at the right edge', () => {
    const axis = axisFor(pictureOf(server(1, ahead)), 300);
    expect(axis.x(10_000_000)).toBeGreaterThan(axis.x(5_000_000));
    expect(axis.x(99_000_000)).toBe(300);
  });

  it('draws the oldest leader epochs as one range if the log has many epochs', () => {
    const many = Array.from({ length: 40 }, (_, i) => ({ term: i + 1, start: i * 10 }));
    const log = { start: 15, end: 400, commit: 400, epochs: many };
    const stretches = stretchesOf(log, [log]);
    expect(stretches).toHaveLength(11);
    expect(stretches[0]).toEqual({ term: undefined, from: 15, to: 300 });
    expect(stretches[1]).toEqual({ term: 31, from: 300, to: 310 });
  });

  it('places offset 0 at the left edge if the log is empty', () => {
    const axis = axisFor(pictureOf(server(1, { start: 0, end: 0, epochs: [] })), 300);
    expect(axis.x(0)).toBe(0);
  });
});

describe('the circular diagram', () => {
  it.each([1, 2, 3, 5, 7, 9])('fits %i servers on a phone screen without overlap', (count) => {
    const ids = Array.from({ length: count }, (_, i) => i + 1);
    const ring = layOutRing(ids, 328);
    const places = [...ring.places.values()];
    for (const [i, a] of places.entries()) {
      expect(a.x - ring.radius).toBeGreaterThan(0);
      expect(a.x + ring.radius).toBeLessThan(ring.width);
      for (const b of places.slice(i + 1)) {
        expect(Math.hypot(a.x - b.x, a.y - b.y)).toBeGreaterThan(2 * ring.radius + 10);
      }
    }
  });

  it('keeps a request and its response from overlapping', () => {
    const ring = layOutRing([1, 2, 3], 360);
    const message = { id: 1, kind: 'RequestVote', from: 1, to: 2, term: 1, share: 0.5, label: '?' };
    const there = pointOfMessage(ring, message);
    const back = pointOfMessage(ring, { ...message, from: 2, to: 1 });
    expect(Math.hypot(there.x - back.x, there.y - back.y)).toBeGreaterThan(16);
  });

  it('draws an election timer as no arc at 0% and as a full circle at 100%', () => {
    expect(arc({ x: 0, y: 0 }, 10, 0)).toBe('');
    expect(arc({ x: 0, y: 0 }, 10, Number.NaN)).toBe('');
    expect(arc({ x: 0, y: 0 }, 10, 0.25)).toBe('M 0 -10 A 10 10 0 0 1 10 0');
    expect(arc({ x: 0, y: 0 }, 10, 1)).toMatch(/M 0 -10 .* 0 -10$/);
  });
});

describe('the text descriptions of the diagram', () => {
  const leader = server(1, shortLog([1, 2], 1), {
    role: 'leader',
    term: 2,
    vote: 1,
    followers: [{ id: 2, match: 1, next: 1 }],
  });
  const candidate = server(2, shortLog([1], 1), {
    name: 'two',
    role: 'candidate',
    term: 3,
    vote: 2,
    votes: { granted: [2], needed: 2 },
    timer: 0.5,
  });
  const picture = pictureOf(leader, candidate);

  it('describe everything that is drawn for a server', () => {
    expect(describeServer(leader, picture)).toBe(
      'Server 1: leader, term 2, voted for 1, log 0 to 2, committed up to 1, server two matches up to 1, next is 2.',
    );
    expect(describeServer(candidate, picture)).toBe(
      'Server two: candidate, term 3, votes 1 of 2, election timer at 50 %, log 0 to 1, committed up to 1.',
    );
  });

  it('describe a message and whether it was lost', () => {
    const message: MessagePicture = {
      id: 1,
      kind: 'AppendEntries',
      from: 1,
      to: 2,
      term: 2,
      share: 0.5,
      label: '+1',
      text: 'one entry',
    };
    expect(describeMessage(message, picture)).toBe(
      'AppendEntries from 1 to two, term 2: one entry',
    );
    const answer = { ...message, isReply: true, isLost: true, text: undefined };
    expect(describeMessage(answer, picture)).toBe(
      'Response to AppendEntries from 1 to two, term 2, lost',
    );
  });
});
