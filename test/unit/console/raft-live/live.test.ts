// Goal: the partition page accurately shows the current and past state that its brokers report.
import { expect, test } from 'vitest';
import type { BrokerEvent } from '../../../../src/api/views/history.ts';
import type { RaftGroup, RaftServer, SeenMessage } from '../../../../src/api/views/raft-group.ts';
import { MessageAnimation } from '../../../../src/console/raft-live/message-animation.ts';
import { headlineOf } from '../../../../src/console/raft-live/leader-summary.ts';
import { pictureOfGroup } from '../../../../src/console/raft-live/live-diagram.ts';
import { listedMessages } from '../../../../src/console/raft-live/message-text.ts';
import { historyPointsOf } from '../../../../src/console/raft-live/partition-history-timeline.ts';
import { nodeId, offset, term } from '../../../../src/model/ids.ts';

type Server = Extract<RaftServer, { readonly isReachable: true }>;

function server(id: number, more: Partial<Server> = {}): Server {
  return {
    nodeId: id,
    isReachable: true,
    role: 'follower',
    term: term(7),
    votedFor: nodeId(2),
    leader: nodeId(2),
    isVoter: true,
    votes: [],
    fault: null,
    office: null,
    logStartOffset: offset(10),
    highWatermark: offset(90),
    commitIndex: [90, 0],
    logEnd: [95, 1],
    syncedEnd: [95, 1],
    epochs: [{ term: term(3), startOffset: 10 }],
    electionTimer: { elapsedMs: 200, timeoutMs: 800 },
    ...more,
  };
}

const AWAY: RaftServer = { nodeId: 1, isReachable: false, reason: 'Broker 1 cannot be reached.' };
const LEADER = server(2, {
  role: 'leader',
  electionTimer: null,
  office: { sinceMs: 5, reason: 'The connection to broker 1 closed.' },
});

function groupOf(...servers: RaftServer[]): RaftGroup {
  return { topic: 'orders', partition: 0, servers, messages: [] };
}

const headline = (...servers: RaftServer[]) => headlineOf(groupOf(...servers), String).text;

test("a partition's summary line says which broker is the leader, since when and why, or why there is no leader", () => {
  expect(headline(AWAY, LEADER, server(3))).toBe(
    'Broker 2 has been the leader since 5 in term 7, because the connection to broker 1 closed.',
  );
  const first = { ...LEADER, office: { sinceMs: 5 } };
  expect(headline(first, server(3))).toBe('Broker 2 has been the leader since 5 in term 7.');
  const deposed = server(1, { role: 'leader', term: term(6) });
  expect(headline(deposed, LEADER)).toContain('Broker 2 has been the leader');
  expect(headline(AWAY, server(2), server(3, { role: 'candidate' }))).toBe(
    'There is no leader; broker 3 is requesting votes.',
  );
  expect(headline(AWAY, { ...AWAY, nodeId: 3 }, server(2))).toBe(
    'No leader was found: 2 of 3 replicas cannot be reached, and a leader needs a majority.',
  );
});

test('the live Raft diagram shows the timers, votes and logs of the reachable brokers', () => {
  const candidate = server(3, {
    role: 'candidate',
    votes: [
      { nodeId: nodeId(3), isGranted: true },
      { nodeId: nodeId(2), isGranted: false },
    ],
  });
  const { servers } = pictureOfGroup(groupOf(AWAY, server(2), candidate), []);
  expect(servers).toMatchObject([
    { id: 1, role: 'unknown' },
    { id: 2, timer: 0.25, vote: 2, log: { start: 10, commit: 90, end: 95 } },
    { id: 3, votes: { granted: [3], needed: 2 } },
  ]);
});

function beat(sequence: number, atMs: number): SeenMessage {
  const [from, to] = [nodeId(1), nodeId(2)];
  return { sequence, atMs, from, to, kind: 'beat', term: term(1) };
}

test('each Raft message is animated once, and messages that are too old are not animated', () => {
  const flights = new MessageAnimation();
  flights.add([beat(1, 1000), beat(2, 9000)], 0);
  expect(flights.at(300)).toHaveLength(1);
  expect(flights.at(2000)).toEqual([]);
  expect(flights.isEmpty).toBe(true);
  flights.add([beat(2, 9000), beat(3, 9100)], 3000);
  expect(flights.at(3300)).toMatchObject([
    { from: 1, to: 2, kind: 'AppendEntries', isReply: false },
  ]);
  // After a broker restarts, its message sequence numbers start again at 1. Such a message must
  // still be animated.
  flights.add([beat(1, 9200)], 5000);
  expect(flights.at(5300)).toHaveLength(1);
});

test('the message list collapses repeats and omits idle heartbeats', () => {
  const vote = { kind: 'request-vote-response', isPreVote: false, isGranted: true } as const;
  const answers = [1, 2, 3].map((sequence) => ({ ...beat(sequence, sequence), ...vote }));
  expect(listedMessages([...answers, beat(4, 4)])).toMatchObject([
    { sequence: 3, times: 3, words: 'Response to RequestVote: yes' },
  ]);
});

test('the animation shows only a small sample when a thousand Raft messages arrive at once', () => {
  const flights = new MessageAnimation();
  flights.add(
    Array.from({ length: 1000 }, (_, at) => beat(at, at)),
    0,
  );
  expect(flights.at(260).length).toBeLessThan(5);
});

test("a partition's Raft events are grouped into points on a timeline, and each point has the resulting state of every server", () => {
  const role = (atMs: number, id: number, more: Partial<BrokerEvent>): BrokerEvent => ({
    atMs,
    nodeId: id,
    kind: 'role-changed',
    ...more,
  });
  const events = [
    role(1, 1, { role: 'leader', term: 1, leader: 1, votedFor: 1 }),
    role(2, 2, { role: 'follower', term: 1, leader: 1, votedFor: 1 }),
    role(9, 2, { role: 'pre-candidate', term: 1, formerLeader: 1, connection: 'closed' }),
    role(9, 3, { role: 'follower', term: 2, reason: 'higher-term', votedFor: 2 }),
    role(10, 2, { role: 'leader', term: 2, leader: 2, votedFor: 2 }),
    { atMs: 20, nodeId: 1, kind: 'broker-started' },
  ];
  const moments = historyPointsOf(events, [1, 2, 3]);
  expect(moments.map(({ atMs }) => atMs)).toEqual([1, 2, 9, 10, 20]);
  expect(moments.map(({ servers }) => servers.map((one) => one.role).join(' '))).toEqual([
    'leader unknown unknown',
    'leader follower unknown',
    'unknown pre-candidate follower',
    'unknown leader follower',
    'follower leader follower',
  ]);
  expect(moments[3]!.servers[2]).toMatchObject({ term: 2, vote: 2 });
  expect(moments[2]!.words).toEqual([
    'Broker 2 starts a pre-vote: the connection to broker 1 closed.',
    'Broker 3 learns of an election in term 2, and votes for broker 2.',
  ]);
});
