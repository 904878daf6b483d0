import type { Scenario } from '../scenario.ts';
import type { TutorialCluster } from '../tutorial-cluster.ts';
import { areCaughtUp, campaign, isLeader } from './raft-state-predicates.ts';

const OLD = [1, 2, 3];
const NEW = [3, 4, 5];

export const membership: Scenario = {
  id: 'membership',
  title: 'Membership change',
  summary:
    'Servers 4 and 5 replace 1 and 2, without ever allowing two independent majorities (joint consensus).',
  setup: { servers: 5, voters: OLD, isGuided: true, seed: 1 },
  chapters: [
    {
      title: 'Three members',
      text: 'Servers 1, 2 and 3 are the members, and server 1 leads them. Servers 4 and 5 are new and have empty logs.',
      source: 'Raft, 6',
      during: (world) => {
        if (!isLeader(world, 1)) return campaign(world, 1);
        const { length } = world.server(1).log.entries;
        return length < 3 ? [{ kind: 'append', server: 1 }] : [];
      },
      isOver: (world) => world.server(1).log.entries.length === 3 && areCaughtUp(world, OLD),
      rest: 10,
    },
    {
      title: 'Learners first',
      text: 'The leader adds the new servers as learners. They receive the log but cannot vote. If they became voters immediately, with empty logs, nothing could be committed until they had caught up.',
      source: 'Dissertation, 4.2.1',
      begin: () => [{ kind: 'members', voters: OLD, learners: [4, 5] }],
      isOver: (world) => areCaughtUp(world, [1, 2, 3, 4, 5]),
    },
    {
      title: 'Old and new together',
      text: 'The leader writes the joint configuration (Co,n). Each server uses it as soon as it has the entry. Until the change is complete, every decision needs two majorities: one of the old members and one of the new.',
      source: 'Raft, 6',
      begin: () => [{ kind: 'members', voters: NEW, learners: [] }],
      isOver: (world) => isConfiguration(world, 'new'),
      rest: 0,
    },
    {
      title: 'The new members alone',
      text: 'The joint configuration is committed, so the leader writes the new one (Cnew). Server 1 is not in it: it still leads, but does not count itself. When the entry is committed, it asks a new member to start an election, and steps down.',
      source: 'Raft, 6',
      isOver: (world) => NEW.some((id) => isLeader(world, id)) && areCaughtUp(world, NEW),
      rest: 40,
    },
  ],
};

function isConfiguration(world: TutorialCluster, kind: 'new'): boolean {
  const { oldVoters, voters } = world.configuration;
  return kind === 'new' && oldVoters === undefined && voters.some(({ nodeId }) => nodeId === 5);
}
