import { between } from '../simulation-action-types.ts';
import type { Scenario } from '../scenario.ts';
import { areCaughtUp, campaign, committed, isLeader } from './raft-state-predicates.ts';

const ALL = [1, 2, 3, 4, 5];

export const partition: Scenario = {
  id: 'partition',
  title: 'Network partition',
  summary: 'A leader is cut off with a minority, and does not know that it has been replaced.',
  setup: { servers: 5, isGuided: true, seed: 1 },
  chapters: [
    {
      title: 'A leader and its followers',
      text: 'Server 1 leads term 1. A client sends it a record. Three of five servers soon have it, so it is committed, and the client gets its acknowledgement.',
      source: 'Raft, 5.3',
      during: (world) => {
        if (!isLeader(world, 1)) return campaign(world, 1);
        const { length } = world.server(1).log.entries;
        return length === 1 ? [{ kind: 'append', server: 1 }] : [];
      },
      isOver: (world) => world.server(1).log.entries.length === 2 && areCaughtUp(world, ALL),
    },
    {
      title: 'The network splits',
      text: 'Servers 1 and 2 can reach each other, and so can servers 3, 4 and 5. Server 1 still believes that it is the leader, and accepts a record. Only two servers receive it, so it is never acknowledged.',
      source: 'Raft, 5.3',
      begin: () => [...between('cut', [1, 2], [3, 4, 5]), { kind: 'append', server: 1 }],
      isOver: (world) => world.server(2).log.entries.length === 3,
      rest: 15,
    },
    {
      title: 'Two leaders, two terms',
      text: 'The majority hears from no leader and elects server 4 in term 2. For a while there are two leaders, but never two in one term. A record that server 4 accepts is committed.',
      source: 'Raft, 5.2',
      during: (world) => {
        if (!isLeader(world, 4)) return campaign(world, 4);
        const { length } = world.server(4).log.entries;
        return length === 3 ? [{ kind: 'append', server: 4 }] : [];
      },
      isOver: (world) => world.server(4).log.entries.length === 4 && committed(world, 4) === 4,
      rest: 5,
    },
    {
      title: 'The old leader steps down',
      text: 'Server 1 has not heard from a majority for too long. It steps down, so that its clients look for another leader instead of waiting.',
      source: 'Dissertation, 6.2',
      isOver: (world) => !isLeader(world, 1),
    },
    {
      title: 'One cluster again',
      text: 'The network heals. Servers 1 and 2 see the higher term and follow server 4. The record that was never acknowledged is replaced by those from term 2.',
      source: 'Raft, 5.1 and 5.3',
      begin: () => between('join', [1, 2], [3, 4, 5]),
      isOver: (world) => areCaughtUp(world, ALL),
      rest: 40,
    },
  ],
};
