import type { Scenario } from '../scenario.ts';
import { areCaughtUp } from './raft-state-predicates.ts';

export const election: Scenario = {
  id: 'election',
  title: 'Election',
  summary: 'Three servers elect a leader, lose it, and elect another.',
  setup: { servers: 3, seed: 138 },
  chapters: [
    {
      title: 'No leader yet',
      text: 'All servers start as followers and wait to hear from a leader. The arc around each is its election timer. Each timeout is random, so that one expires first.',
      source: 'Raft, 5.2',
      isOver: (world) => [...world.servers.values()].some(({ raft }) => raft?.role !== 'follower'),
      rest: 0,
    },
    {
      title: 'The pre-vote',
      text: 'Before it disrupts the cluster, the server asks whether it could win, with a PreVote (P). No term changes yet, so a server that was disconnected for a while cannot depose a healthy leader when it returns.',
      source: 'Dissertation, 9.6',
      isOver: (world) => [...world.servers.values()].some(({ raft }) => raft?.role === 'candidate'),
      rest: 0,
    },
    {
      title: 'The vote',
      text: 'Now it starts a new term, votes for itself and requests votes (V). Each server votes once per term, and writes its vote to disk before it responds. Two of three are a majority.',
      source: 'Raft, 5.2',
      isOver: (world) => world.leader !== undefined,
      rest: 0,
    },
    {
      title: 'The first entry',
      text: 'The leader starts its term by appending an empty entry, a no-op. Once a majority has it, the leader knows what is committed. Heartbeats (♥) pass that on to the followers and reset their timers.',
      source: 'Raft, 5.3 and 8',
      isOver: (world) => areCaughtUp(world, [1, 2, 3]),
    },
    {
      title: 'The leader stops',
      text: 'The heartbeats stop, so the followers’ timers keep running. The first one to expire starts the next election. Two of the three servers are enough to elect a leader.',
      source: 'Raft, 5.2',
      begin: (world) => [{ kind: 'stop', server: world.leader!.id }],
      isOver: (world) =>
        world.leader !== undefined &&
        areCaughtUp(
          world,
          [...world.servers.values()].filter(({ raft }) => raft).map(({ id }) => id),
        ),
    },
    {
      title: 'The old leader returns',
      text: 'The old leader restarts from the state on its disk. It hears from a leader with a higher term, becomes its follower, and receives the entry that it missed.',
      source: 'Raft, 5.1',
      begin: (world) =>
        [...world.servers.values()]
          .filter(({ raft }) => raft === undefined)
          .map(({ id }) => ({ kind: 'start', server: id })),
      isOver: (world) => areCaughtUp(world, [1, 2, 3]),
      rest: 40,
    },
  ],
};
