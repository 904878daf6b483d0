import type { Scenario } from '../scenario.ts';
import { areCaughtUp } from './raft-state-predicates.ts';

const START = { term: 1, vote: 1, log: [1, 1] };

export const splitVote: Scenario = {
  id: 'split-vote',
  title: 'Split vote',
  summary: 'Two candidates split the votes, and random timeouts decide which one retries first.',
  setup: {
    servers: 5,
    start: { 1: START, 2: START, 3: START, 4: START, 5: START },
    isGuided: true,
    seed: 3,
  },
  chapters: [
    {
      title: 'Two timeouts at once',
      text: 'Server 1, the leader, has stopped. The timers of servers 2 and 5 expire at the same moment. Both ask whether they could win, and both hear yes, because a PreVote is not binding.',
      source: 'Raft, 5.2',
      begin: () => [
        { kind: 'stop', server: 1 },
        { kind: 'time-out', server: 2 },
        { kind: 'time-out', server: 5 },
      ],
      isOver: (world) => [2, 5].every((id) => world.server(id).raft?.role === 'candidate'),
      rest: 0,
    },
    {
      title: 'Two candidates in one term',
      text: 'Each votes for itself and asks the others. A server gives its vote to the first that asks: server 3 hears from its neighbour 2 first, and server 4 from its neighbour 5.',
      source: 'Raft, 5.2',
      isOver: (world) => !world.flights.some(({ kind }) => kind === 'RequestVote'),
      rest: 0,
    },
    {
      title: 'No winner',
      text: 'Each has two votes, but three of five are needed. No server can vote twice in a term, so the term ends without a leader. That is safe, but it costs time.',
      source: 'Raft, 5.2',
      isOver: () => true,
      rest: 40,
    },
    {
      title: 'Random timeouts break the tie',
      text: 'Each server picked a new random timeout. The first to time out collects the votes before the others wake up. If there were another tie, they would repeat this.',
      source: 'Raft, 9.3',
      begin: () => [{ kind: 'release-timers' }],
      isOver: (world) => areCaughtUp(world, [2, 3, 4, 5]),
      rest: 40,
    },
  ],
};
