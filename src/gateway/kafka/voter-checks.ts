/**
 * Shared code for AddRaftVoter and RemoveRaftVoter. Neither request changes anything, because
 * Flotilla chooses the voters of the metadata partition itself and would undo a manual change
 * within a second (cluster/metadata/quorum-reconciler.ts).
 *
 * The response says whether the voters are already as requested. If they are not, it names the
 * command or setting that would change them.
 */
import type { PartitionDescription } from '../../api/broker-api.ts';
import type { BrokerEntry } from '../../api/views/brokers.ts';
import { listBrokers } from '../../broker/admin-operation-registry.ts';
import { BrokerError } from '../../model/errors.ts';
import type { NodeId } from '../../model/ids.ts';
import { METADATA_TOPIC } from '../../model/topic-partition.ts';
import type { CallContext } from './handler-types.ts';

/** Kafka error codes that only these two requests use. */
export const INCONSISTENT_CLUSTER_ID = 104;
export const DUPLICATE_VOTER = 126;
export const VOTER_NOT_FOUND = 127;

export interface VoterRejection {
  readonly errorCode: number;
  readonly errorMessage: string;
}

export interface RequestedVoter {
  /** The broker's entry in the cluster metadata. Undefined if the cluster has no such broker. */
  readonly entry: BrokerEntry | undefined;
  readonly isVoter: boolean;
}

/**
 * Looks up a broker and whether it is a voter of the metadata partition. Rejects with
 * LEADER_NOT_AVAILABLE while the voters are unknown.
 */
export async function findVoter(id: number, { broker }: CallContext): Promise<RequestedVoter> {
  const { brokers } = await broker.ask(listBrokers, {});
  const described = await broker.describePartition({ topic: METADATA_TOPIC, partition: 0 });
  const voters = votersOf(described);
  if (voters === undefined) throw new BrokerError('LEADER_NOT_AVAILABLE');
  const entry = brokers.find(({ nodeId, state }) => nodeId === id && state !== 'removed');
  return { entry, isVoter: entry !== undefined && voters.has(entry.nodeId) };
}

/**
 * Returns the partition's voters as its leader reports them, or undefined while no leader is
 * reachable.
 */
export function votersOf({ leader, replicas }: PartitionDescription): Set<NodeId> | undefined {
  const leading = replicas.find(({ nodeId }) => nodeId === leader);
  if (leading?.isReachable !== true || leading.followers === undefined) return undefined;
  const voters = leading.followers.filter(({ isLearner }) => isLearner !== true);
  return new Set([leading.nodeId, ...voters.map(({ nodeId }) => nodeId)]);
}

export async function rejectOtherCluster(
  requested: string | null,
  { broker }: CallContext,
): Promise<VoterRejection | undefined> {
  const { clusterId } = await broker.describeCluster();
  if (requested === null || requested === clusterId) return undefined;
  return {
    errorCode: INCONSISTENT_CLUSTER_ID,
    errorMessage: `This is cluster ${clusterId}, not ${requested.slice(0, 100)}.`,
  };
}
