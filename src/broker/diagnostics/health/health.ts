/** Is the cluster well, as this broker sees it; each reason is one sentence. */
import { shellOperand } from '../../../base/shell-word.ts';
import type { NodeId } from '../../../model/ids.ts';
import {
  partitionKey,
  METADATA_TOPIC,
  showTopicPartition,
  type TopicPartition,
} from '../../../model/topic-partition.ts';
import type { Host } from '../../../host/host.ts';
import type { MetadataImage } from '../../../metadata/image.ts';
import { absenceReasons } from './absence-reasons.ts';
import type { ClusterHealth } from '../../api.ts';
import { clockReasons } from './clock-differences.ts';
import { METADATA_PARTITION } from '../../metadata/metadata-partition.ts';
import type { LeaderBlocker, UncompactedPartition } from '../../operations/list-loads.ts';
import { rackReasons } from './rack-reasons.ts';
import {
  Moves,
  unhealthyPartitions,
  withoutCopies,
  withoutLeader,
  type Reason,
  type ReplicaQuestions,
} from './unhealthy-partitions.ts';

const REASONS_MAX = 20;
const NO_METADATA = 'The metadata partition has no leader.';
const SHOW_METADATA = `npx flotilla raft describe ${METADATA_TOPIC}/0`;

interface Asked {
  readonly nodeId: NodeId;
}

/** What other brokers are asked. */
export interface HealthQuestions extends ReplicaQuestions {
  /** The command that starts this broker again, for people. */
  readonly startOf: (nodeId: NodeId) => string;
  /** Why a replica does not take part. */
  readonly faultOf: (nodeId: NodeId, tp: TopicPartition) => Promise<string | undefined>;
  /** Why the replica of the metadata partition has failed. Undefined also when the broker does not answer. */
  readonly metadataFaultOf: (nodeId: NodeId) => Promise<string | undefined>;
  /** Undefined when the broker does not answer. */
  readonly stateOf: (nodeId: NodeId) => Promise<BrokerState | undefined>;
  /** Why this broker is not ready, the cause first. */
  readonly notReady: () => readonly string[];
}

export interface BrokerState {
  /** Why a partition that it leads takes no records. */
  readonly obstacle?: LeaderBlocker | undefined;
  /** Why a partition there cannot be compacted. */
  readonly uncompacted?: UncompactedPartition | undefined;
  readonly clockAheadMs?: number | undefined;
}

export async function clusterHealthOf(
  image: MetadataImage,
  host: Host,
  questions: HealthQuestions,
): Promise<ClusterHealth> {
  const { brokers } = image;
  const away = brokers
    .filter((broker) => !host.peers.isConnected(broker.nodeId))
    .toSorted((a, b) => a.nodeId - b.nodeId);
  const unwell = unhealthyPartitions(image, host);
  // Whoever is told how to start the brokers that are away needs no other command first.
  const isExplained = away.length > 0;
  const reasons = withoutLeader(unwell, { isExplained });
  reasons.push(...absenceReasons(away, host.peers, questions));
  const outOfSync = new OutOfSync(away.map(({ nodeId }) => nodeId));
  if (host.leadership.get(partitionKey(METADATA_PARTITION))?.leader === undefined) {
    // A broker that knows no cluster yet has no more to say than why.
    const [text = NO_METADATA] = brokers.length === 0 ? questions.notReady() : [];
    const isCause = text === NO_METADATA && !isExplained;
    reasons.push({ text, ...(isCause && { command: SHOW_METADATA }) });
    const nodeIds = brokers.map(({ nodeId }) => nodeId);
    outOfSync.add(nodeIds, { topic: METADATA_TOPIC, partition: 0 });
  } else {
    const present = brokers.filter((broker) => host.peers.isConnected(broker.nodeId));
    reasons.push(...(await metadataFaults(present, questions)));
  }
  for (const { tp, missing } of unwell) outOfSync.add(missing, tp);
  reasons.push(...(await outOfSync.faults(questions.faultOf)));
  const others = brokers.filter(({ nodeId }) => !outOfSync.isExplained(nodeId));
  reasons.push(...(await stateReasons(others, questions)));
  reasons.push(...rackReasons(image));
  const copies = await withoutCopies(
    unwell,
    (nodeId) => outOfSync.isExplained(nodeId),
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
    brokersConnected: brokers.length - away.length,
    brokersKnown: brokers.length,
    partitions: image.partitionCount,
    partitionsWithoutLeader: unwell.filter(({ hasLeader }) => !hasLeader).length,
    partitionsUnderReplicated: unwell.filter(({ hasLeader }) => hasLeader).length,
  };
}

/** A replica of the metadata does not heal by itself, so its broker says what helps. */
function metadataFaults(brokers: readonly Asked[], questions: HealthQuestions): Promise<Reason[]> {
  return reasonsOf(brokers, async (nodeId) => {
    const fault = await questions.metadataFaultOf(nodeId);
    if (fault === undefined) return undefined;
    const text = `Broker ${nodeId}: ${fault.replace(/\.$/, '')}.`;
    return saysWhatHelps(fault) ? { text } : { text, command: SHOW_METADATA };
  });
}

/** A leader counts as in sync when its disk is full, too, and stays in office for the readers. */
async function stateReasons(
  brokers: readonly Asked[],
  { stateOf }: HealthQuestions,
): Promise<Reason[]> {
  const ahead = new Map<NodeId, number>();
  const obstacles = await reasonsOf(brokers, async (nodeId) => {
    const { obstacle, uncompacted, clockAheadMs } = (await stateOf(nodeId)) ?? {};
    if (clockAheadMs !== undefined) ahead.set(nodeId, clockAheadMs);
    // A full disk says why nothing is compacted either.
    if (obstacle !== undefined) return faultReason(nodeId, obstacle);
    return uncompacted && compactionReason(nodeId, uncompacted);
  });
  return [...obstacles, ...clockReasons(ahead)];
}

async function reasonsOf(
  brokers: readonly Asked[],
  ask: (nodeId: NodeId) => Promise<Reason | undefined>,
): Promise<Reason[]> {
  const answers = await Promise.all(brokers.map(({ nodeId }) => ask(nodeId)));
  return answers.filter((reason) => reason !== undefined);
}

function faultReason(nodeId: NodeId, { partition, reason }: LeaderBlocker): Reason {
  const text = `Broker ${nodeId}, ${partition}: ${reason.replace(/\.$/, '')}.`;
  return saysWhatHelps(reason)
    ? { text }
    : { text, command: `npx flotilla raft describe ${shellOperand(partition)}` };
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

/** As in "the disk is full; free some room there". */
function saysWhatHelps(reason: string): boolean {
  return reason.includes('; ');
}

/** Keeps one replica per broker that is out of sync: a fault of a disk is the same for all replicas on it. */
class OutOfSync {
  private readonly examples = new Map<NodeId, TopicPartition>();
  private readonly away: ReadonlySet<NodeId>;
  private readonly explained = new Set<NodeId>();

  constructor(away: readonly NodeId[]) {
    this.away = new Set(away);
  }

  /** Somebody knows already why it does not answer, or what is wrong there. */
  isExplained(nodeId: NodeId): boolean {
    return this.away.has(nodeId) || this.explained.has(nodeId);
  }

  add(nodeIds: readonly NodeId[], tp: TopicPartition): void {
    for (const nodeId of nodeIds) {
      if (!this.away.has(nodeId) && !this.examples.has(nodeId)) this.examples.set(nodeId, tp);
    }
  }

  async faults(faultOf: HealthQuestions['faultOf']): Promise<Reason[]> {
    const asked = Array.from(this.examples, async ([nodeId, tp]) => {
      const fault = await faultOf(nodeId, tp);
      if (fault === undefined) return [];
      this.explained.add(nodeId);
      return [faultReason(nodeId, { partition: showTopicPartition(tp), reason: fault })];
    });
    return (await Promise.all(asked)).flat();
  }
}
