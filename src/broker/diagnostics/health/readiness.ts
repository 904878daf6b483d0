/**
 * Lists the reasons why a broker is not ready, one sentence each. The list is empty if it is ready.
 */
import type { MultiRaftHost } from '../../../host/multi-raft-host.ts';
import { partitionKey } from '../../../model/topic-partition.ts';
import type { LeaderLookup } from '../../../cluster/leaders/leader-lookup.ts';
import { METADATA_PARTITION } from '../../../cluster/metadata/metadata-partition.ts';
import type { AssignedPartitions } from '../../../cluster/replicas/assigned-partitions.ts';
import type { MetadataGate } from '../../../cluster/metadata/metadata-gate.ts';

export interface ReadinessModules {
  readonly host: MultiRaftHost;
  readonly lookup: Pick<LeaderLookup, 'known'>;
  readonly gate: Pick<MetadataGate, 'reason'>;
  readonly wanted: Pick<AssignedPartitions, 'all'>;
  readonly isRegistered: boolean;
  /** True if this broker connects to other brokers without TLS. */
  readonly callsPlain: boolean;
}

export function readinessOf({
  host,
  lookup,
  gate,
  wanted,
  isRegistered,
  callsPlain,
}: ReadinessModules): readonly string[] {
  const reasons: string[] = [];
  const { refusal, isolation } = host.peers;
  if (lookup.known(METADATA_PARTITION) === undefined) {
    // A refusal may be old, or come from a stray process, so it only explains a missing leader.
    if (refusal !== undefined) reasons.push(`The other brokers reject this one: ${refusal}.`);
    else if (isolation !== undefined) {
      const isHungUpOn = callsPlain && isolation.isHungUp;
      const hint = isHungUpOn
        ? '; either they have no data yet, which their /readyz explains, or they require TLS and peer.ssl is off here'
        : '';
      reasons.push(`This broker cannot reach any of the others (${isolation.reason}${hint}).`);
    }
    reasons.push('The metadata partition has no leader.');
  }
  const fault = host.failures.of(partitionKey(METADATA_PARTITION));
  if (fault !== undefined)
    reasons.push(`The metadata partition has failed on this broker: ${fault}.`);
  // Report a failure of the store that holds Raft terms and votes. The replicas cannot be relied on
  // to report it: a replica notices the failure only when it has to vote, and its report disappears
  // if the replica is deleted.
  const { votesFault, votesBlocker, filesBlocker, diskBlocker } = host;
  if (votesFault !== undefined)
    reasons.push(`This broker cannot store its votes: ${votesFault}; restart it.`);
  if (votesBlocker !== undefined) reasons.push(`Votes cannot be stored yet: ${votesBlocker}.`);
  if (filesBlocker !== undefined) reasons.push(`This broker is waiting: ${filesBlocker}.`);
  if (diskBlocker !== undefined)
    reasons.push(`No partition on this broker accepts writes: ${diskBlocker}.`);
  if (!isRegistered) reasons.push('This broker is not registered with the cluster yet.');
  if (reasons.length === 0 && gate.reason !== undefined) reasons.push(`${gate.reason}.`);
  for (const [key, spec] of wanted.all) {
    const name = `${spec.topic}/${spec.id.partition}`;
    const damage = host.failures.of(key);
    // Skip a partition that failed because of the disk problem that was already reported above.
    if (damage !== undefined && damage === diskBlocker) continue;
    if (damage !== undefined) reasons.push(`${name} has failed on this broker: ${damage}.`);
    else if (host.replica(key) === undefined) reasons.push(`${name} is still opening.`);
    else if (lookup.known(spec.id) === undefined) reasons.push(`${name} has no leader.`);
  }
  return reasons;
}
