// Goal: the events of all brokers combine into one history of which broker led when, and why each
// leadership ended.
import { expect, test } from 'vitest';
import type { BrokerEvent } from '../../../../../src/api/views/history.ts';
import {
  leadershipAt,
  leadershipsOf,
} from '../../../../../src/broker/diagnostics/history/leadership-history.ts';

type Role = readonly [atMs: number, nodeId: number, role: string, term: number, reason: string];

function roles(...rows: readonly Role[]): BrokerEvent[] {
  return rows.map(([atMs, nodeId, role, term, reason]) => ({
    atMs,
    nodeId,
    kind: 'role-changed',
    role,
    term,
    reason,
    ...(role === 'leader' ? { leader: nodeId } : {}),
  }));
}

function endOfFirst(events: readonly BrokerEvent[]): unknown {
  const { untilMs, reason } = leadershipsOf(events.toSorted((a, b) => a.atMs - b.atMs))[0]!;
  return { untilMs, reason };
}

const LED = roles([10, 1, 'leader', 1, 'majority']);
const OTHER_ELECTED = roles(
  [50, 2, 'pre-candidate', 1, 'election-timeout'],
  [51, 2, 'candidate', 2, 'majority-of-pre-votes'],
  [52, 2, 'leader', 2, 'majority'],
);

test('the leadership history of a partition shows the most recently elected leader with no end time', () => {
  const leaderships = leadershipsOf(LED);
  expect(leaderships).toEqual([
    { nodeId: 1, term: 1, fromMs: 10, untilMs: undefined, reason: undefined },
  ]);
  expect(leadershipAt(leaderships, 9)).toBeUndefined();
  expect(leadershipAt(leaderships, 1000)).toBe(leaderships[0]);
});

test('the history shows that an unresponsive leader lost leadership when the next leader started its election', () => {
  expect(endOfFirst([...LED, ...OTHER_ELECTED])).toEqual({
    untilMs: 50,
    reason: 'Broker 2 stopped hearing from broker 1.',
  });
});

test('the leadership history distinguishes a leader that closed its connections from a leader that went silent', () => {
  const missed = (atMs: number, connection: string): BrokerEvent => ({
    ...roles([atMs, 3, 'pre-candidate', 1, 'election-timeout'])[0]!,
    formerLeader: 1,
    connection,
  });
  const reason = 'The connection to broker 1 closed.';
  expect(endOfFirst([...LED, missed(49, 'closed'), ...OTHER_ELECTED])).toMatchObject({ reason });
  // Broker 1 closed a connection at 20 ms, but had reconnected before the election started. So the
  // closed connection must not be reported as the reason for the election.
  const silent = [missed(20, 'closed'), missed(49, 'open')];
  expect(endOfFirst([...LED, ...silent, ...OTHER_ELECTED])).toMatchObject({
    reason: 'Broker 2 stopped hearing from broker 1.',
  });
});

test('a connection that closes after an election does not change its reason', () => {
  const late = {
    ...roles([900, 3, 'pre-candidate', 1, 'election-timeout'])[0]!,
    formerLeader: 1,
    connection: 'closed',
  };
  const events = [...LED, ...OTHER_ELECTED];
  expect(endOfFirst([...events, late])).toEqual(endOfFirst(events));
});

test('the leadership history reports a crash if the leader restarted without a clean shutdown', () => {
  const started = { atMs: 90, nodeId: 1, kind: 'broker-started' };
  expect(endOfFirst([...LED, ...OTHER_ELECTED, started])).toEqual({
    untilMs: 50,
    reason: 'Broker 1 did not shut down cleanly, and probably crashed.',
  });
  const stopping = { atMs: 40, nodeId: 1, kind: 'broker-stopping' };
  expect(endOfFirst([...LED, stopping, ...OTHER_ELECTED, started])).toEqual({
    untilMs: 40,
    reason: 'Broker 1 was stopped.',
  });
});

test('a leader that transferred leadership is not reported as failed', () => {
  const handedOver = roles(
    [50, 2, 'candidate', 2, 'transfer'],
    [51, 1, 'follower', 2, 'higher-term'],
    [52, 2, 'leader', 2, 'majority'],
  );
  expect(endOfFirst([...LED, ...handedOver])).toEqual({
    untilMs: 50,
    reason: 'Broker 1 transferred leadership to broker 2.',
  });
});

test.each([
  ['quorum-lost', 'Broker 1 lost contact with the majority.'],
  ['disk-stalled', 'The disk of broker 1 stalled.'],
  ['removed', 'The partition moved away from broker 1.'],
])('the leadership history shows why a leader stepped down: %s', (why, reason) => {
  const steppedDown = roles([40, 1, 'follower', 1, why]);
  expect(endOfFirst([...LED, ...steppedDown, ...OTHER_ELECTED])).toEqual({ untilMs: 40, reason });
  expect(endOfFirst([...LED, ...steppedDown])).toEqual({ untilMs: 40, reason });
});

test('a leader that cannot be queried is still identified from the events that its followers recorded', () => {
  const heard = { ...roles([12, 3, 'follower', 1, 'leader-heard'])[0]!, leader: 1 };
  const [first] = leadershipsOf([heard, ...OTHER_ELECTED]);
  expect(first).toMatchObject({ nodeId: 1, term: 1, fromMs: 12, untilMs: 50 });
});
