// Goal: `broker discard` goes ahead unasked only if the cluster confirms that it needs nothing, and
// never accepts a broker that may be a member.
// Method: a table of what the directory and the cluster say.
import { expect, it } from 'vitest';
import type { BrokerEntry } from '../../../../src/api/views/brokers.ts';
import { judge, otherHolders, type ClusterView } from '../../../../src/cli/broker/discard-rules.ts';
import type { DirectoryContents } from '../../../../src/host/files/inspect-directory.ts';
import { nodeId, uuid } from '../../../../src/model/ids.ts';

const ID = nodeId(3);
const OWN = uuid('AAAAAAAAAAAAAAAAAAAABA');
const OTHER = uuid('AAAAAAAAAAAAAAAAAAAADA');
const IDS = { clusterId: OWN, nodeId: ID, directoryId: OWN, formatId: OWN };
const INTACT: DirectoryContents = {
  meta: { ...IDS, formatVersion: 7, voters: [] },
  damage: undefined,
  knowsRemoval: false,
  hasSparedLogs: false,
  replicas: [{ topic: 'orders', partition: 0, topicId: OWN, offsets: { first: 0, end: 5 } }],
};
const SILENT: ClusterView = { kind: 'unknown', reason: 'No broker responds.' };
const LEFT = { state: 'removed', departure: 'left' } as const;
const DAMAGED = { damage: 'hard-state is damaged' };

function cluster(entry: Partial<BrokerEntry>, rest = {}): ClusterView {
  const member = { ...IDS, state: 'active', level: 1, replicas: 1, host: '', peerPort: 1 } as const;
  const brokers = [{ ...member, ...entry }];
  return { kind: 'known', ...IDS, brokers, hasController: true, hasAllLeaders: true, ...rest };
}

it.each<[string, string, Partial<DirectoryContents>, ClusterView]>([
  ['unneeded', 'has left without learning of it', {}, cluster(LEFT)],
  ['refuse', 'is a member', {}, cluster({})],
  ['refuse', 'is draining', {}, cluster({ state: 'draining' })],
  ['refuse', 'is still a metadata voter', {}, cluster({ state: 'removed', departure: 'leaving' })],
  ['refuse', 'may be a member of a silent cluster', {}, SILENT],
  ['refuse', 'has left only another cluster', {}, cluster(LEFT, { clusterId: OTHER })],
  [
    'refuse',
    'is unknown to a broker without a controller',
    {},
    cluster({}, { brokers: [], hasController: false }),
  ],
  ['ask', 'was fenced without learning of it', {}, cluster({ departure: 'fenced' })],
  ['ask', 'was fenced and replaced', {}, cluster({ state: 'removed', departure: 'fenced' })],
  ['ask', 'was removed, as an older broker says', {}, cluster({ state: 'removed' })],
  ['ask', 'has left a cluster that lacks leaders', {}, cluster(LEFT, { hasAllLeaders: false })],
  ['ask', 'has left, with logs set aside', { hasSparedLogs: true }, cluster(LEFT)],
  ['ask', 'alone knows of its removal', { knowsRemoval: true }, SILENT],
  ['ask', 'is a damaged member', DAMAGED, cluster({})],
  ['ask', 'has lost its identity', { ...DAMAGED, meta: undefined }, SILENT],
  ['ask', 'was formatted again', { replicas: [] }, cluster({})],
  ['ask', 'is registered with another directory', {}, cluster({ directoryId: OTHER })],
])('says %s if the broker %s', (kind, _, contents, view) => {
  expect(judge(ID, { ...INTACT, ...contents }, view).kind).toBe(kind);
});

it('accepts only a damaged broker without its id', () => {
  expect(judge(undefined, INTACT, cluster(LEFT)).kind).toBe('refuse');
  expect(judge(undefined, { ...INTACT, ...DAMAGED }, cluster({})).kind).toBe('ask');
});

it('does not count the replica of a fenced broker as another copy', () => {
  const replicas = [1, 2, 3].map(nodeId);
  expect(otherHolders(replicas, nodeId(1), cluster({}))).toEqual([2, 3]);
  expect(otherHolders(replicas, nodeId(1), cluster({ departure: 'fenced' }))).toEqual([2]);
});
