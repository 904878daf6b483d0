import { between, type Decision } from '../simulation-action-types.ts';
import type { Chapter, Scenario } from '../scenario.ts';
import type { TutorialCluster } from '../tutorial-cluster.ts';
import { areCaughtUp, campaign, committed, isLeader, termsOf } from './raft-state-predicates.ts';

const OTHERS = [2, 3, 4, 5];
const START = { term: 1, log: [1] };

const setup = {
  servers: 5,
  start: { 1: START, 2: START, 3: START, 4: START, 5: START },
  isGuided: true,
  entriesMax: 1,
  seed: 1,
};

/** Steps (a) and (b) of Figure 8 in the Raft paper. */
const beginning: readonly Chapter[] = [
  {
    title: '(a) An entry on two servers',
    text: 'Server 1 leads term 2 and writes entry 2. Then its network fails: only server 2 gets the entry.',
    source: 'Raft, Figure 8',
    during: (world) => (isLeader(world, 1) ? cutOnce(world, 1, [3, 4, 5]) : campaign(world, 1)),
    isOver: (world) => termsOf(world, 2).length === 2,
  },
  {
    title: '(b) A different entry at the same index',
    text: 'Server 1 stops. Server 5 wins term 3 with the votes of servers 3 and 4, and writes its own entry 2. Before any other server receives it, server 5 stops too.',
    source: 'Raft, Figure 8',
    begin: () => [{ kind: 'stop', server: 1 }, ...between('join', [1], OTHERS)],
    during: (world) => {
      if (!isLeader(world, 5)) return campaign(world, 5);
      return [...cutOnce(world, 5, [1, 2, 3, 4]), { kind: 'stop', server: 5 }];
    },
    isOver: (world) => world.server(5).raft === undefined,
  },
];

/**
 * Step (c): the entry from term 2 reaches server 3, so a majority has it, but it is not committed.
 */
const counting: Chapter = {
  title: '(c) On a majority, but not committed',
  text: 'Server 1 returns, learns of term 3, wins term 4, and replicates its old entry 2 to server 3. Three of five have it now. The leader still does not commit it: it counts replicas only for entries of its own term. The next chapter shows why.',
  source: 'Raft, 5.4.2',
  begin: () => [{ kind: 'start', server: 1 }, ...between('join', [5], [1, 2, 3, 4])],
  during: (world) => {
    if (!isLeader(world, 1)) return campaign(world, 1);
    return termsOf(world, 3).length === 2 && matchOf(world, 3) === 2
      ? cutOnce(world, 1, [3, 4])
      : cutOnce(world, 1, [4]);
  },
  isOver: (world) => world.cuts.length === 2,
  rest: 45,
};

export const figure8: Scenario = {
  id: 'figure-8',
  title: 'Figure 8',
  summary:
    'An entry that is stored on a majority is still lost, so counting replicas is not enough.',
  setup,
  chapters: [
    ...beginning,
    counting,
    {
      title: '(d) The entry is overwritten',
      text: 'Server 1 stops again and server 5 returns. Its last entry is from term 3, newer than those of servers 3 and 4, so they vote for it. Its entry 2 replaces the old one everywhere. If the old one had been committed, a client would have lost a record.',
      source: 'Raft, Figure 8',
      begin: (world) => [
        { kind: 'stop', server: 1 },
        { kind: 'start', server: 5 },
        ...between('join', [1], OTHERS),
        ...lose(world),
      ],
      during: (world) => (isLeader(world, 5) ? [] : campaign(world, 5)),
      isOver: (world) => areCaughtUp(world, OTHERS),
      rest: 40,
    },
  ],
};

export const figure8Saved: Scenario = {
  id: 'figure-8-e',
  title: 'Figure 8, the safe outcome',
  summary:
    'An entry from the leader’s own term reaches a majority, which commits the entries before it.',
  setup,
  chapters: [
    ...beginning,
    {
      title: '(e) An entry from the current term',
      text: 'Server 1 returns and wins term 4. This time its network stays up. Its new entry 3 reaches a majority, and is committed by counting. Everything before it is committed with it, including entry 2.',
      source: 'Raft, 5.4.2',
      begin: () => [{ kind: 'start', server: 1 }, ...between('join', [5], [1, 2, 3, 4])],
      during: (world) => (isLeader(world, 1) ? [] : campaign(world, 1)),
      isOver: (world) => committed(world, 1) === 3,
    },
    {
      title: 'Server 5 cannot win',
      text: 'Server 1 stops and server 5 returns. A majority now has an entry from term 4, and rejects a candidate whose last entry is from term 3. Only a server with all committed entries can win.',
      source: 'Raft, 5.4.1',
      begin: (world) => [{ kind: 'stop', server: 1 }, { kind: 'start', server: 5 }, ...lose(world)],
      during: (world) => (world.server(5).hardState.currentTerm < 4 ? campaign(world, 5) : []),
      isOver: (world) => world.server(5).hardState.currentTerm >= 4,
      rest: 10,
    },
    {
      title: 'Another server wins',
      text: 'Server 2 has everything that is committed. It wins, and its log replaces the entry that server 5 wrote in term 3.',
      source: 'Raft, 5.4.3',
      during: (world) => (isLeader(world, 2) ? [] : campaign(world, 2)),
      isOver: (world) => areCaughtUp(world, OTHERS),
      rest: 40,
    },
  ],
};

function cutOnce(
  world: TutorialCluster,
  id: number,
  others: readonly number[],
): ReturnType<typeof between> {
  const isCut = (other: number): boolean =>
    world.cuts.some((cut) => cut.includes(id) && cut.includes(other));
  return between(
    'cut',
    [id],
    others.filter((other) => !isCut(other)),
  );
}

/**
 * Drops all messages in flight when server 5 restarts, so that it receives nothing that was sent
 * before its restart.
 */
function lose(world: TutorialCluster): readonly Decision[] {
  return world.flights.map(({ id }) => ({ kind: 'drop', message: id }));
}

function matchOf(world: TutorialCluster, id: number): number {
  const follower = world.leader?.raft?.followers().find(({ nodeId }) => nodeId === id);
  return follower === undefined ? 0 : (world.leader!.log.indexOf(follower.match) ?? 0);
}
