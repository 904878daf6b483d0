/**
 * Says why the metadata quorum could not lose a broker yet, although all brokers run. Both
 * `cluster health` and the readiness probe use it, because scripts wait for either one before they
 * take the next host away.
 */
import type { MultiRaftHost } from '../../host/multi-raft-host.ts';
import { fencedBrokers, unfencedBrokers } from '../../metadata/fenced-brokers.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import type { NodeId } from '../../model/ids.ts';
import { partitionKey } from '../../model/topic-partition.ts';
import { METADATA_PARTITION } from './metadata-partition.ts';
import { wantedVoters } from './metadata-voters.ts';

/** The smallest quorum that can lose a voter. */
const VOTERS_MIN = 3;

/** `leaving` are brokers that are not removed yet, but will be. */
export function pendingVoterChanges(
  host: MultiRaftHost,
  image: MetadataImage,
  votersMax: number,
  leaving: readonly NodeId[] = [],
): string[] {
  const replica = host.replica(partitionKey(METADATA_PARTITION));
  if (replica === undefined || replica.role === 'failed') return [];
  // A change counts only once it is committed.
  const quorums = replica.raft
    .describe()
    .configurations.flatMap(({ configuration: { voters, oldVoters = [] } }) => [voters, oldVoters])
    .filter((voters) => voters.length > 0);
  const ids = new Set(quorums.flat().map(({ nodeId }) => nodeId));
  const reasons = [...ids]
    .filter((id) => leaving.includes(id) || image.brokerState(id) === 'removed')
    .map((id) => `Broker ${id} has not been replaced as a metadata voter yet.`);
  if (fencedBrokers(image).length === 0) return reasons;
  // A recovery leaves only the survivors as voters.
  const brokers = unfencedBrokers(image).map((broker) => {
    return { ...broker, isLost: !host.peers.isConnected(broker.nodeId) };
  });
  const mayGrow = quorums.some(
    (voters) =>
      wantedVoters(voters, brokers, Math.min(votersMax, VOTERS_MIN)).length > voters.length,
  );
  return mayGrow ? [...reasons, 'The new brokers are not metadata voters yet.'] : reasons;
}
