import type { Scenario } from '../scenario.ts';
import { areCaughtUp, campaign, isLeader } from './raft-state-predicates.ts';

export const logRepair: Scenario = {
  id: 'log-repair',
  title: 'Log repair',
  summary: 'A new leader brings four diverging logs in line with its own (Figure 7).',
  setup: {
    servers: 5,
    start: {
      1: { term: 7, log: [1, 1, 1, 4, 4, 5, 5, 6, 6, 6] },
      2: { term: 7, log: [1, 1, 1, 4, 4, 5, 5, 6, 6] },
      3: { term: 7, log: [1, 1, 1, 4] },
      4: { term: 7, vote: 4, log: [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7] },
      5: { term: 7, log: [1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3] },
    },
    isGuided: true,
    entriesMax: 4,
    seed: 1,
  },
  chapters: [
    {
      title: 'Diverging logs',
      text: 'The numbers are terms. Server 2 is missing one entry, and server 3 is missing many. Server 4 led term 7 and wrote two entries that no other server received. Server 5 led terms 2 and 3, crashed, and missed the rest.',
      source: 'Raft, Figure 7',
      isOver: () => true,
      rest: 60,
    },
    {
      title: 'Who can become the leader',
      text: 'Server 1 starts an election. Server 4 rejects it, because its own last entry is from a later term. The others grant their votes, and four of five are enough. Every server that can win has all committed entries.',
      source: 'Raft, 5.4.1',
      during: (world) => campaign(world, 1),
      isOver: (world) => isLeader(world, 1),
      rest: 0,
    },
    {
      title: 'Finding where the logs match',
      text: 'For each follower, the leader tracks nextIndex, shown as an arrow. It starts at the end of the log. A follower that does not have the entry before the arrow rejects the request (✗), and the arrow moves back. Flotilla skips a whole term at a time. Server 4 matches at once, and drops its two extra entries.',
      source: 'Raft, 5.3',
      // It ends after the rejections have moved the arrows, and before server 5 deletes its entries.
      isOver: () => true,
      rest: 28,
    },
    {
      title: 'Conflicting entries are deleted',
      text: 'From that point, the leader sends its own entries, and each follower deletes those that conflict with them. Nothing committed is lost, because the deleted entries were never committed.',
      source: 'Raft, 5.3',
      isOver: (world) => areCaughtUp(world, [1, 2, 3, 4, 5]),
      rest: 40,
    },
  ],
};
