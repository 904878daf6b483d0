/**
 * Computes cluster health from this broker's point of view. A problem keeps its kind and subject
 * while it lasts, so neither may name an example or a figure.
 */
import type { NodeId } from '../../../model/ids.ts';
import {
  partitionKey,
  METADATA_TOPIC,
  showTopicPartition,
  type TopicPartition,
} from '../../../model/topic-partition.ts';
import type { MultiRaftHost } from '../../../host/multi-raft-host.ts';
import type { MetadataImage } from '../../../metadata/metadata-image.ts';
import type { ClusterHealth, HealthProblem } from '../../../api/broker-api.ts';
import { METADATA_PARTITION } from '../../../cluster/metadata/metadata-partition.ts';
import { pendingVoterChanges } from '../../../cluster/metadata/pending-voter-changes.ts';
import { findSuccessor } from '../../../metadata/find-successor.ts';
import {
  Moves,
  unhealthyPartitions,
  underReplicated,
  withoutLeader,
} from './unhealthy-partitions.ts';
import { placementsOf, eligibleBrokersOf } from '../../../metadata/plan-automatic-reassignments.ts';
import { crowdedPlacements } from '../../../metadata/plan-replica-balancing.ts';
import { brokersByMachine } from '../../../metadata/rack-aware-placement.ts';
import { showPartitions } from '../../../api/views/group-diagnostic-finding.ts';
import type { Asked, HealthQueries } from './health-queries.ts';
import { absenceReasons } from './absent-brokers.ts';
import { faultReason, reasonsOf, stateReasons } from './broker-problems.ts';
import type { LargeTopic } from './full-disk.ts';
import { brokerSubject } from '../../../model/problem.ts';

const REASONS_MAX = 20;
const NO_METADATA = 'The metadata partition has no leader.';
const IF_LOST =
  'If all brokers have new addresses, see `broker relocate --help`. If a majority is lost for good, `cluster recover --dry-run` shows what a recovery would keep.';
const RECOVERING =
  'A recovery is under way. The brokers finish it by themselves while all survivors run, and new brokers wait for it.';
const LEFT_OUT =
  'If a replica had failed during the last recovery, its partition stays without a leader until you repair the replica and recover again.';
const SHOW_METADATA = `npx flotilla raft describe ${METADATA_TOPIC}/0`;

export async function clusterHealthOf(
  image: MetadataImage,
  host: MultiRaftHost,
  questions: HealthQueries,
): Promise<ClusterHealth> {
  const { brokers } = image;
  const { connectivity, isRecovering } = questions;
  const away = brokers
    .filter((broker) => !host.peers.isConnected(broker.nodeId))
    .toSorted((a, b) => a.nodeId - b.nodeId);
  const successorOf = (id: NodeId): NodeId | undefined => {
    const next = image.brokerState(id) === 'draining' ? findSuccessor(image, id) : undefined;
    return next && !host.peers.isRemoved(next.nodeId) ? next.nodeId : undefined;
  };
  const unhealthy = unhealthyPartitions(image, host, connectivity);
  // If brokers are down, their absence explains the leaderless partitions. In that case, only
  // suggest starting those brokers, and suggest no command for the partitions.
  const isExplained = away.length > 0;
  const reasons: HealthProblem[] = isRecovering
    ? [{ kind: 'recovering', subject: 'cluster', text: RECOVERING }]
    : [];
  reasons.push(...withoutLeader(unhealthy, { isExplained }));
  const isFenced = (id: NodeId): boolean => host.peers.isRemoved(id);
  // With no other broker away, the command cannot fence anybody.
  if (!isRecovering && away.every(({ nodeId }) => isFenced(nodeId))) {
    if (unhealthy.some(({ hasLeader, missing }) => !hasLeader && missing.some(isFenced)))
      reasons.push({
        kind: 'recovery-incomplete',
        subject: 'cluster',
        text: LEFT_OUT,
        next: 'npx flotilla cluster recover',
      });
  }
  reasons.push(...absenceReasons(away, host.peers, { ...questions, successorOf }));
  const outOfSync = new OutOfSync(away.map(({ nodeId }) => nodeId));
  const controller =
    connectivity.unlinkedLeader(METADATA_PARTITION) ??
    host.leadership.get(partitionKey(METADATA_PARTITION));
  if (controller?.leader === undefined) {
    // A broker that has never found its cluster says why.
    const [why = NO_METADATA] = questions.gate.status === 'starting' ? questions.notReady() : [];
    if (why !== NO_METADATA)
      reasons.unshift({ kind: 'no-cluster', subject: brokerSubject(questions.self), text: why });
    const isMajorityAway = away.length > 0 && 2 * away.length >= brokers.length && !isRecovering;
    reasons.push({
      kind: 'no-controller',
      subject: 'cluster',
      text: isMajorityAway ? `${NO_METADATA} ${IF_LOST}` : NO_METADATA,
      ...(!isExplained && { next: SHOW_METADATA }),
    });
    const nodeIds = brokers.map(({ nodeId }) => nodeId);
    outOfSync.add(nodeIds, { topic: METADATA_TOPIC, partition: 0 });
  } else {
    const present = brokers.filter((broker) => host.peers.isConnected(broker.nodeId));
    reasons.push(...(await metadataFaults(present, questions)));
    for (const text of pendingVoterChanges(host, image, questions.votersMax))
      reasons.push({ kind: 'voter-change', subject: 'cluster', text, next: SHOW_METADATA });
  }
  if (!questions.gate.isCutOff) {
    for (const { nodeId } of brokers.filter((broker) => connectivity.isBehind(broker.nodeId))) {
      // A failed replica was reported above, with its cause.
      if ((await questions.metadataFaultOf(nodeId)) !== undefined) continue;
      const text = `Broker ${nodeId} lacks the latest metadata, so it sends its clients to other brokers.`;
      reasons.push({
        kind: 'metadata-behind',
        subject: brokerSubject(nodeId),
        text,
        next: SHOW_METADATA,
      });
    }
  }
  for (const { tp, missing } of unhealthy) outOfSync.add(missing, tp);
  reasons.push(...(await outOfSync.faults(questions)));
  const others = brokers.filter(({ nodeId }) => !outOfSync.isExplained(nodeId));
  const { problems, warnings } = await stateReasons(
    others,
    outOfSync.withFullDisk,
    image,
    questions,
  );
  reasons.push(...problems);
  reasons.push(...rackReasons(image));
  const copies = await underReplicated(
    unhealthy,
    (nodeId) => outOfSync.isExplained(nodeId),
    brokersByMachine(brokers),
    Math.max(0, REASONS_MAX - reasons.length),
    new Moves(image, host, questions),
  );
  reasons.push(...copies.reasons);
  const shown = reasons.slice(0, REASONS_MAX);
  const left = reasons.length - shown.length + copies.left;
  if (left > 0) shown.push({ kind: 'more', subject: 'cluster', text: `And ${left} more.` });
  return {
    isHealthy: reasons.length === 0,
    reasons: shown.map(({ text }) => text),
    ...(shown.length > 0 && { commands: shown.map(({ next = '' }) => next), problems: shown }),
    ...(warnings.length > 0 && { warnings: warnings.slice(0, REASONS_MAX) }),
    brokersConnected: brokers.length - away.length,
    brokersKnown: brokers.length,
    partitions: image.partitionCount,
    partitionsWithoutLeader: unhealthy.filter(({ hasLeader }) => !hasLeader).length,
    partitionsUnderReplicated: unhealthy.filter(({ hasLeader }) => hasLeader).length,
  };
}

/**
 * Reports failed replicas of the metadata partition. Such a replica is not repaired automatically,
 * so the report includes the affected broker's advice on how to fix it.
 */
function metadataFaults(
  brokers: readonly Asked[],
  questions: HealthQueries,
): Promise<HealthProblem[]> {
  return reasonsOf(brokers, async (nodeId) => {
    const fault = await questions.metadataFaultOf(nodeId);
    if (fault === undefined) return undefined;
    const text = `Broker ${nodeId}: ${fault.replace(/\.$/, '')}.`;
    return { kind: 'metadata-failed', subject: brokerSubject(nodeId), text };
  });
}

/**
 * Finds out why brokers have out-of-sync replicas. Each broker is asked about just one of its
 * out-of-sync replicas. One is enough, because a disk failure affects every replica on that disk.
 */
class OutOfSync {
  readonly withFullDisk = new Map<NodeId, readonly LargeTopic[]>();
  private readonly examples = new Map<NodeId, TopicPartition>();
  private readonly away: ReadonlySet<NodeId>;
  private readonly explained = new Set<NodeId>();

  constructor(away: readonly NodeId[]) {
    this.away = new Set(away);
  }

  /** True if another reason already explains why the broker is unreachable or unhealthy. */
  isExplained(nodeId: NodeId): boolean {
    return this.away.has(nodeId) || this.explained.has(nodeId);
  }

  add(nodeIds: readonly NodeId[], tp: TopicPartition): void {
    for (const nodeId of nodeIds) {
      if (!this.away.has(nodeId) && !this.examples.has(nodeId)) this.examples.set(nodeId, tp);
    }
  }

  async faults({ faultOf, stateOf }: HealthQueries): Promise<HealthProblem[]> {
    const asked = Array.from(this.examples, async ([nodeId, tp]) => {
      const [fault, state] = await Promise.all([faultOf(nodeId, tp), stateOf(nodeId)]);
      if (fault === undefined) return [];
      this.explained.add(nodeId);
      if (state?.fullDisk !== undefined) this.withFullDisk.set(nodeId, state.fullDisk);
      return [faultReason(nodeId, { partition: showTopicPartition(tp), reason: fault }, state)];
    });
    return (await Promise.all(asked)).flat();
  }
}

/** Reports partitions that have two replicas in one rack although another rack could take one of them. */
function rackReasons(image: MetadataImage): HealthProblem[] {
  // Report nothing until every broker has a rack. Operators set `broker.rack` in a rolling restart
  // and wait for a healthy cluster after each broker, so reporting a violation halfway through
  // would block the restart.
  if (image.brokers.some(({ rack }) => rack === undefined)) return [];
  const crowded = crowdedPlacements(placementsOf(image), eligibleBrokersOf(image, new Set()));
  if (crowded.length === 0) return [];
  const names = showPartitions(crowded.map(showTopicPartition));
  return [
    {
      kind: 'rack-shared',
      subject: 'cluster',
      text: `Replicas of ${names} share a rack, so a failure of that rack can lose acknowledged records.`,
      next: 'npx flotilla cluster balance',
    },
  ];
}
