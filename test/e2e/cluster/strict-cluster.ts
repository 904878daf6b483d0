/**
 * Starts a test broker on which clients have no permissions. The broker has one topic and one
 * group, so that tests can check that clients cannot discover them.
 */
import type { BrokerApi } from '../../../src/api/broker-api.ts';
import type { Uuid } from '../../../src/model/ids.ts';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import type { RestartableBroker } from '../../../src/testing/restartable-broker.ts';

export interface Names {
  readonly topic: string;
  readonly group: string;
}

/** The names of a topic and a group that exist, but that clients have no permission to see. */
export const HIDDEN: Names = { topic: 'hidden-topic', group: 'hidden-group' };
/** Resources that do not exist. */
export const NOWHERE: Names = { topic: 'absent-topic', group: 'absent-group' };

export type StrictCluster = TestCluster & { readonly hiddenId: Uuid };

export async function startStrictCluster(): Promise<StrictCluster> {
  const cluster = await startCluster({
    brokers: 1,
    topics: { [HIDDEN.topic]: 1 },
    config: { 'anonymous.access': 'acl' },
  });
  // Call the broker object directly, which bypasses the permission checks.
  const broker: BrokerApi = (cluster.brokers[0] as RestartableBroker).node!.broker;
  const offset = { topic: HIDDEN.topic, partition: 0, offset: 0, metadata: '' };
  const groupId = HIDDEN.group;
  const member = { memberId: '', generationId: -1 };
  const request = { kind: 'commit-offsets', groupId, ...member, offsets: [offset] } as const;
  await broker.group(request, { waitsForCoordinator: true });
  const [topic] = await broker.describeTopics([HIDDEN.topic]);
  return Object.assign(cluster, { hiddenId: topic!.topicId! });
}
