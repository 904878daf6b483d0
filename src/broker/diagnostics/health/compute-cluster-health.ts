/**
 * Computes cluster health from this broker's point of view. Each problem is reported as a "reason":
 * one sentence that explains why the cluster is unhealthy.
 */
import type { LeaderBlocker, UncompactedPartition } from '../../../api/views/brokers.ts';
import { countOf } from '../../../base/format-units.ts';
import { shellOperand } from '../../../base/shell-quoting.ts';
import { discardAdvice } from '../../../model/discard-advice.ts';
import type { NodeId } from '../../../model/ids.ts';
import {
  partitionKey,
  METADATA_TOPIC,
  showTopicPartition,
  type TopicPartition,
} from '../../../model/topic-partition.ts';
import {
  ADVICE_SEPARATOR,
  clockReasonPrefix,
  faultReasonPrefix,
} from '../../../model/parsed-messages.ts';
import type { MultiRaftHost } from '../../../host/multi-raft-host.ts';
import type { MetadataImage } from '../../../metadata/metadata-image.ts';
import type { Growth } from '../../../metadata/internal-topic-growth.ts';
import type { ClusterHealth, HealthWarning } from '../../../api/broker-api.ts';
import type { Connectivity } from '../../../cluster/leaders/connectivity.ts';
import { METADATA_PARTITION } from '../../../cluster/metadata/metadata-partition.ts';
import { pendingVoterChanges } from '../../../cluster/metadata/pending-voter-changes.ts';
import { findSuccessor } from '../../../metadata/find-successor.ts';
import type { Overdue } from '../../../features/scheduling/requests.ts';
import {
  Moves,
  showBrokers,
  unhealthyPartitions,
  underReplicated,
  withoutLeader,
  type Reason,
  type ReplicaQueries,
} from './unhealthy-partitions.ts';
import {
  fillingDiskWarnings,
  fullDiskReasons,
  type FillingDisk,
  type LargeTopic,
} from './full-disk.ts';
import type { ArchiveStatus } from '../../../api/archive-status.ts';
import {
  deletedTopicOf,
  hasArchive,
  isRestoring,
  restoreMarkOf,
  RESTORING,
} from '../../../metadata/archive-entries.ts';
import { undoCommandOf } from '../../../metadata/deleted-topics.ts';
import { placementsOf, eligibleBrokersOf } from '../../../metadata/plan-automatic-reassignments.ts';
import { crowdedPlacements } from '../../../metadata/plan-replica-balancing.ts';
import { brokersByMachine, type LocatedBroker } from '../../../metadata/rack-aware-placement.ts';
import { showPartitions } from '../../../api/views/group-diagnostic-finding.ts';
import { isLoopback } from '../../../config/classify-listener-addresses.ts';
import type { MetadataGate } from '../../../cluster/metadata/metadata-gate.ts';

const REASONS_MAX = 20;
const OVERDUE_MS_MAX = 5 * 60_000;
const NO_METADATA = 'The metadata partition has no leader.';
const IF_LOST =
  'If all brokers have new addresses, see `broker relocate --help`. If a majority is lost for good, `cluster recover --dry-run` shows what a recovery would keep.';
const RECOVERING =
  'A recovery is under way. The brokers finish it by themselves while all survivors run, and new brokers wait for it.';
const LEFT_OUT =
  'If a replica had failed during the last recovery, its partition stays without a leader until you repair the replica and recover again.';
const SHOW_METADATA = `npx flotilla raft describe ${METADATA_TOPIC}/0`;

interface Asked {
  readonly nodeId: NodeId;
}

/**
 * The functions through which the health check gets information about this broker and the other
 * brokers.
 */
export interface HealthQueries extends ReplicaQueries {
  readonly self: NodeId;
  readonly gate: Pick<MetadataGate, 'status' | 'isCutOff'>;
  readonly connectivity: Pick<Connectivity, 'isBehind' | 'isReached' | 'unlinkedLeader'>;
  /** The command that restarts the given broker, to show in messages. */
  readonly startOf: (nodeId: NodeId) => string;
  /** Why a replica is not taking part in replication. */
  readonly faultOf: (nodeId: NodeId, tp: TopicPartition) => Promise<string | undefined>;
  /**
   * Returns why the broker's replica of the metadata partition has failed. Undefined if it has not
   * failed, or if the broker does not respond.
   */
  readonly metadataFaultOf: (nodeId: NodeId) => Promise<string | undefined>;
  /** Queries a broker's state. Resolves with undefined if the broker does not respond. */
  readonly stateOf: (nodeId: NodeId) => Promise<BrokerState | undefined>;
  /** Why this broker is not ready, root cause first. */
  readonly notReady: () => readonly string[];
  readonly isRecovering: boolean;
  /** The `metadata.voters` setting. */
  readonly votersMax: number;
}

export interface BrokerState {
  /**
   * Set if this broker is the leader of a partition but rejects writes to it. Names the partition
   * and the reason.
   */
  readonly obstacle?: LeaderBlocker | undefined;
  /** The broker's largest topics, if its disk is full. */
  readonly fullDisk?: readonly LargeTopic[] | undefined;
  readonly fillingDisk?: FillingDisk | undefined;
  /** Set if a partition on this broker cannot be compacted. Names the partition and the reason. */
  readonly uncompacted?: UncompactedPartition | undefined;
  readonly archive?: ArchiveStatus | undefined;
  readonly overdue?: Overdue | undefined;
  readonly clockAheadMs?: number | undefined;
  /** The directory with the records that a recovery has removed from this broker's logs. */
  readonly setAside?: string | undefined;
  /** Why the last step of a recovery has failed, if this broker is taking the steps. */
  readonly recoveryDelay?: string | undefined;
  /** True if no restore has used this broker for a while. */
  readonly isRestoreIdle?: boolean | undefined;
  /**
   * Only the controller reports these, because its version and settings decide what will happen.
   * Otherwise a rolling restart could wait for replicas that an older controller never adds.
   */
  readonly pendingGrowths?: readonly Growth[] | undefined;
}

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
  const reasons: Reason[] = isRecovering ? [{ text: RECOVERING }] : [];
  reasons.push(...withoutLeader(unhealthy, { isExplained }));
  const isFenced = (id: NodeId): boolean => host.peers.isRemoved(id);
  // With no other broker away, the command cannot fence anybody.
  if (!isRecovering && away.every(({ nodeId }) => isFenced(nodeId))) {
    if (unhealthy.some(({ hasLeader, missing }) => !hasLeader && missing.some(isFenced)))
      reasons.push({ text: LEFT_OUT, command: 'npx flotilla cluster recover' });
  }
  reasons.push(...absenceReasons(away, host.peers, { ...questions, successorOf }));
  const outOfSync = new OutOfSync(away.map(({ nodeId }) => nodeId));
  const controller =
    connectivity.unlinkedLeader(METADATA_PARTITION) ??
    host.leadership.get(partitionKey(METADATA_PARTITION));
  if (controller?.leader === undefined) {
    // A broker that has never found its cluster says why.
    const [why = NO_METADATA] = questions.gate.status === 'starting' ? questions.notReady() : [];
    if (why !== NO_METADATA) reasons.unshift({ text: why });
    const isMajorityAway = away.length > 0 && 2 * away.length >= brokers.length && !isRecovering;
    reasons.push({
      text: isMajorityAway ? `${NO_METADATA} ${IF_LOST}` : NO_METADATA,
      ...(!isExplained && { command: SHOW_METADATA }),
    });
    const nodeIds = brokers.map(({ nodeId }) => nodeId);
    outOfSync.add(nodeIds, { topic: METADATA_TOPIC, partition: 0 });
  } else {
    const present = brokers.filter((broker) => host.peers.isConnected(broker.nodeId));
    reasons.push(...(await metadataFaults(present, questions)));
    for (const text of pendingVoterChanges(host, image, questions.votersMax))
      reasons.push({ text, command: SHOW_METADATA });
  }
  if (!questions.gate.isCutOff) {
    for (const { nodeId } of brokers.filter((broker) => connectivity.isBehind(broker.nodeId))) {
      // A failed replica was reported above, with its cause.
      if ((await questions.metadataFaultOf(nodeId)) !== undefined) continue;
      const text = `Broker ${nodeId} lacks the latest metadata, so it sends its clients to other brokers.`;
      reasons.push({ text, command: SHOW_METADATA });
    }
  }
  for (const { tp, missing } of unhealthy) outOfSync.add(missing, tp);
  reasons.push(...(await outOfSync.faults(questions.faultOf)));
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
  if (left > 0) shown.push({ text: `And ${left} more.` });
  return {
    isHealthy: reasons.length === 0,
    reasons: shown.map(({ text }) => text),
    ...(shown.length === 0 ? {} : { commands: shown.map(({ command = '' }) => command) }),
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
function metadataFaults(brokers: readonly Asked[], questions: HealthQueries): Promise<Reason[]> {
  return reasonsOf(brokers, async (nodeId) => {
    const fault = await questions.metadataFaultOf(nodeId);
    if (fault === undefined) return undefined;
    const text = `Broker ${nodeId}: ${fault.replace(/\.$/, '')}.`;
    return includesAdvice(fault) ? { text } : { text, command: SHOW_METADATA };
  });
}

/**
 * Queries each broker for problems that the partition state does not show. For example, a leader
 * with a full disk rejects writes, but it stays in sync and remains the leader so that it can serve
 * reads.
 */
async function stateReasons(
  brokers: readonly Asked[],
  outOfSyncAndFull: readonly NodeId[],
  image: MetadataImage,
  { stateOf }: HealthQueries,
): Promise<{ problems: Reason[]; warnings: HealthWarning[] }> {
  const filling = new Map<NodeId, FillingDisk>();
  const ahead = new Map<NodeId, number>();
  const archives = new Map<NodeId, ArchiveStatus | undefined>();
  const growths: Reason[] = [];
  const copies: Reason[] = [];
  const delays = new Set<string>();
  const overdue: Overdue[] = [];
  const withoutRestore = new Set<NodeId>();
  const disks = new Map<NodeId, readonly LargeTopic[]>();
  for (const nodeId of outOfSyncAndFull) disks.set(nodeId, (await stateOf(nodeId))?.fullDisk ?? []);
  const obstacles = await reasonsOf(brokers, async (nodeId) => {
    // Ask twice, so that one pause of a busy broker does not make the cluster unhealthy.
    const state = (await stateOf(nodeId)) ?? (await stateOf(nodeId));
    if (state === undefined) {
      return {
        text: `Broker ${nodeId} did not respond, so its disk, clock and backup were not checked.`,
        command: 'npx flotilla doctor',
      };
    }
    archives.set(nodeId, state.archive);
    const { obstacle, uncompacted, clockAheadMs, pendingGrowths = [] } = state;
    growths.push(...pendingGrowths.map(growthReason));
    if (state.setAside !== undefined) copies.push(setAsideReason(nodeId, state.setAside));
    if (state.recoveryDelay !== undefined) delays.add(state.recoveryDelay);
    if (state.isRestoreIdle === true) withoutRestore.add(nodeId);
    if (state.fullDisk !== undefined) disks.set(nodeId, state.fullDisk);
    // The reason for a full disk may already have a command, which also frees space.
    const largest = state.fullDisk?.[0];
    if (state.fillingDisk !== undefined && (largest?.limit ?? largest?.expiredBefore) === undefined)
      filling.set(nodeId, state.fillingDisk);
    if (state.overdue !== undefined) overdue.push(state.overdue);
    if (clockAheadMs !== undefined) ahead.set(nodeId, clockAheadMs);
    // Report the reason for rejected writes first, because a full disk also explains why compaction
    // fails.
    if (obstacle !== undefined) return faultReason(nodeId, obstacle);
    return uncompacted && compactionReason(nodeId, uncompacted);
  });
  const problems = [
    ...Array.from(delays, (text) => ({ text })),
    ...obstacles,
    ...fullDiskReasons(disks),
    ...copies,
    ...growths,
    ...overdueReasons(overdue),
    ...clockReasons(ahead, image.brokers),
    ...archiveReasons(archives, image),
    ...(withoutRestore.size === brokers.length ? stoppedRestoreReasons(image) : []),
  ];
  return { problems, warnings: fillingDiskWarnings(filling) };
}

async function reasonsOf(
  brokers: readonly Asked[],
  ask: (nodeId: NodeId) => Promise<Reason | undefined>,
): Promise<Reason[]> {
  const answers = await Promise.all(brokers.map(({ nodeId }) => ask(nodeId)));
  return answers.filter((reason) => reason !== undefined);
}

function faultReason(nodeId: NodeId, { partition, reason }: LeaderBlocker): Reason {
  const text = `${faultReasonPrefix(nodeId)}${partition}: ${reason.replace(/\.$/, '')}.`;
  return includesAdvice(reason)
    ? { text }
    : { text, command: `npx flotilla raft describe ${shellOperand(partition)}` };
}

function setAsideReason(nodeId: NodeId, directory: string): Reason {
  return {
    text: `A recovery removed records from broker ${nodeId}, which kept them in ${directory}; export those that you need, then delete that directory.`,
    command: `npx flotilla log export --data ${shellOperand(`${directory}/1`)} --topic TOPIC`,
  };
}

/** A running restore is no fault, and must not hold up a rolling restart. */
function stoppedRestoreReasons(image: MetadataImage): Reason[] {
  const [first, ...others] = image.topics.filter((topic) => isRestoring(image, topic));
  if (first === undefined) return [];
  const more = others.length === 0 ? '' : ` and ${countOf(others.length, 'other topic')}`;
  const text = `The topic ${first.name}${more} cannot be read or written until the restore is complete, and no records have arrived for a while; if it has stopped, run it again.`;
  const [, sourceId = '', atMs] = restoreMarkOf(image, RESTORING, first.name)!.source.split('/');
  const isUndo = atMs === undefined && deletedTopicOf(image, sourceId)?.upload?.name === first.name;
  return [{ text, ...(isUndo && { command: undoCommandOf(sourceId) }) }];
}

function overdueReasons(all: readonly Overdue[]): Reason[] {
  const [worst] = all.toSorted((a, b) => b.ms - a.ms);
  if (worst === undefined || worst.ms < OVERDUE_MS_MAX) return [];
  const text = `A scheduled record for ${worst.topic} is ${Math.floor(worst.ms / 60_000)} min overdue; the brokers' logs say why.`;
  return [{ text, command: `npx flotilla scheduled list ${shellOperand(worst.topic)}` }];
}

function growthReason({ topic, replicationFactor }: Growth): Reason {
  return {
    text: `The topic ${topic} has fewer than ${replicationFactor} replicas; the controller adds them when enough brokers are reachable.`,
    command: `npx flotilla topic describe ${shellOperand(topic)}`,
  };
}

function compactionReason(
  nodeId: NodeId,
  { partition, reason, others }: UncompactedPartition,
): Reason {
  const more = others === 0 ? '' : ` and ${others} more`;
  const text = `Broker ${nodeId} cannot compact ${partition}${more}: ${reason.replace(/\.$/, '')}.`;
  const topic = partition.slice(0, partition.lastIndexOf('/'));
  return { text, command: `npx flotilla topic describe ${shellOperand(topic)}` };
}

/**
 * True if the reason already includes advice after a semicolon, in the form "the problem; how to
 * fix it".
 */
function includesAdvice(reason: string): boolean {
  return reason.includes(ADVICE_SEPARATOR);
}

/**
 * Finds out why brokers have out-of-sync replicas. Each broker is asked about just one of its
 * out-of-sync replicas. One is enough, because a disk failure affects every replica on that disk.
 */
class OutOfSync {
  readonly withFullDisk: NodeId[] = [];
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

  async faults(faultOf: HealthQueries['faultOf']): Promise<Reason[]> {
    const asked = Array.from(this.examples, async ([nodeId, tp]) => {
      const fault = await faultOf(nodeId, tp);
      if (fault === undefined) return [];
      this.explained.add(nodeId);
      if (/the disk of .* is full/.test(fault)) this.withFullDisk.push(nodeId);
      return [faultReason(nodeId, { partition: showTopicPartition(tp), reason: fault })];
    });
    return (await Promise.all(asked)).flat();
  }
}

/**
 * Lists the brokers' problems with the archive. `archives` has the status of each broker that
 * responded, which is undefined if the broker does not use the archive.
 */
function archiveReasons(
  archives: ReadonlyMap<NodeId, ArchiveStatus | undefined>,
  image: MetadataImage,
): Reason[] {
  const isNeeded =
    [...archives.values()].some((status) => status !== undefined) ||
    (hasArchive(image) &&
      image.topics.some(({ configs }) => /true/i.test(configs.get('remote.storage.enable') ?? '')));
  if (!isNeeded) return [];
  return [...archives]
    .toSorted(([a], [b]) => a - b)
    .flatMap(([nodeId, status]) => {
      if (status === undefined) {
        return {
          text: `Broker ${nodeId} does not use the archive; set remote.storage.url on every broker.`,
        };
      }
      const { problem } = status;
      return problem === undefined ? [] : { ...problem, text: `Broker ${nodeId} ${problem.text}.` };
    });
}

// Detects clock skew between brokers by comparing the times that they report.

/**
 * The largest clock skew at which the cluster still counts as healthy. A smaller skew does little
 * harm, so reporting it is left to `flotilla doctor`.
 */
const APART_MS_MAX = 60_000;

/**
 * Reports machines whose clocks differ too much from the median clock, each by its first broker
 * that responded. `ahead` says how many ms each broker's clock is ahead of the local one. The
 * median is the reference because the local clock might itself be wrong. If half of the machines
 * disagree with the other half, there is no reference.
 */
export function clockReasons(
  ahead: ReadonlyMap<NodeId, number>,
  brokers: readonly LocatedBroker[],
): Reason[] {
  const ordered = brokersByMachine(brokers.filter(({ nodeId }) => ahead.has(nodeId)))
    .map(([first]) => [first!, ahead.get(first!)!] as const)
    .toSorted(([, a], [, b]) => a - b);
  const [usual, usualMs] = ordered[(ordered.length - 1) >> 1] ?? [];
  if (usual === undefined || usualMs === undefined) return [];
  const showMinutes = (ms: number): string => `${Math.round(Math.abs(ms) / 60_000)} min`;
  const [other, otherMs] = ordered[ordered.length >> 1]!;
  if (otherMs - usualMs > APART_MS_MAX) {
    const both = [usual, other].toSorted((a, b) => a - b).join(' and ');
    const text =
      `The clocks of brokers ${both} are ${showMinutes(otherMs - usualMs)} apart, and no majority decides which is right, ` +
      'so retention and scheduled records wait for the earlier one; synchronize all machines with the same NTP servers.';
    return [{ text }];
  }
  return ordered.flatMap(([nodeId, ms]) => {
    const apartMs = ms - usualMs;
    if (Math.abs(apartMs) <= APART_MS_MAX) return [];
    const how = `${showMinutes(apartMs)} ${apartMs > 0 ? 'ahead of' : 'behind'}`;
    return [
      {
        text:
          `${clockReasonPrefix(nodeId)}is ${how} that of broker ${usual}, but retention, tokens and certificates need the right time; ` +
          'synchronize both machines with the same NTP servers.',
      },
    ];
  });
}

/** Reports partitions that have two replicas in one rack although another rack could take one of them. */
function rackReasons(image: MetadataImage): Reason[] {
  // Report nothing until every broker has a rack. Operators set `broker.rack` in a rolling restart
  // and wait for a healthy cluster after each broker, so reporting a violation halfway through
  // would block the restart.
  if (image.brokers.some(({ rack }) => rack === undefined)) return [];
  const crowded = crowdedPlacements(placementsOf(image), eligibleBrokersOf(image, new Set()));
  if (crowded.length === 0) return [];
  const names = showPartitions(crowded.map(showTopicPartition));
  return [
    {
      text: `Replicas of ${names} share a rack, so a failure of that rack can lose acknowledged records.`,
      command: 'npx flotilla cluster balance',
    },
  ];
}

/** Explains why brokers are unreachable, and how to bring each of them back. */
export function absenceReasons(
  away: readonly LocatedBroker[],
  peers: Pick<MultiRaftHost['peers'], 'absences' | 'insecurityOf' | 'isRemoved' | 'unanswered'> & {
    readonly removal: Pick<MultiRaftHost['peers']['removal'], 'rivals'>;
  },
  questions: Pick<HealthQueries, 'self' | 'startOf' | 'connectivity' | 'isRecovering'> & {
    /** The broker that is replacing this one at its address. */
    readonly successorOf: (nodeId: NodeId) => NodeId | undefined;
  },
): Reason[] {
  const { self, startOf, connectivity, isRecovering, successorOf } = questions;
  const reasons: Reason[] = [];
  const { absences } = peers;
  for (const reason of absences.values()) {
    reasons.push({ text: `${reason.charAt(0).toUpperCase()}${reason.slice(1)}.` });
  }
  // A replacement copies from the others, so it has to wait for any of them that is only down.
  const isGone = ({ nodeId }: Asked): boolean =>
    peers.isRemoved(nodeId) || successorOf(nodeId) !== undefined;
  const isOnlyDown = (broker: Asked): boolean =>
    !isGone(broker) &&
    !absences.has(broker.nodeId) &&
    peers.insecurityOf(broker.nodeId) === undefined &&
    !connectivity.isReached(broker.nodeId);
  const down = brokersByMachine(away.filter(isOnlyDown));
  for (const { nodeId, host } of away.toSorted((a, b) => Number(isGone(a)) - Number(isGone(b)))) {
    if (absences.has(nodeId)) continue;
    const successor = successorOf(nodeId);
    const conflict = peers.removal.rivals.has(nodeId)
      ? ' It was recovered separately, and may have acknowledged other records at the same offsets.'
      : '';
    if (successor !== undefined) {
      reasons.push({
        text: `Broker ${successor} has the address of broker ${nodeId}, and has not finished replacing it.${conflict}`,
        ...(!isRecovering && { command: `npx flotilla broker replace ${nodeId} ${successor}` }),
      });
      continue;
    }
    if (peers.isRemoved(nodeId)) {
      const lost = `Broker ${nodeId} was declared lost, and has not been replaced.${conflict}`;
      reasons.push(
        isRecovering
          ? { text: lost }
          : {
              text: `${lost} If its disk still exists, ${discardAdvice(nodeId)}, which first shows what to save with \`log export\`. Then start a broker in its place; without seeds, join it and then replace the old one.`,
              command: `npx flotilla broker replace ${nodeId} NEW-ID`,
            },
      );
      continue;
    }
    const insecurity = peers.insecurityOf(nodeId);
    // Include the host in the message, because the suggested command for starting the broker has to
    // be run on that machine.
    const place = isLoopback(host) ? '' : ` on ${host}`;
    const machine = down.find((ids) => ids.includes(nodeId));
    if (machine !== undefined) {
      // One command usually starts all brokers of a machine.
      const command = startOf(nodeId);
      const ids = machine.filter((id) => startOf(id) === command);
      const who = `Broker${ids.length === 1 ? '' : 's'} ${showBrokers(ids, 'and')}`;
      if (ids[0] === nodeId) reasons.push({ text: `${who}${place} cannot be reached.`, command });
    } else if (insecurity === undefined) {
      reasons.push({
        text: `Broker ${nodeId}${place} is running, but broker ${self} has no link to it, so transactions may wait; check the network between their peer ports.`,
      });
    } else reasons.push({ text: `Broker ${nodeId}${place} cannot be reached: ${insecurity}` });
  }
  for (const [nodeId, { host: name, port }] of peers.unanswered) {
    reasons.push({
      text:
        `Broker ${nodeId} is registered at ${name}:${port}, where the other brokers cannot reach it, so it may not reconnect after a network failure; ` +
        `correct advertised.host or advertised.peer.port of broker ${nodeId}, and put addresses that only clients can use in advertised.listeners and advertised.http.listeners.`,
    });
  }
  return reasons;
}
