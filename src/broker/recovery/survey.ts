/** Which brokers this one can reach now, and which partitions have no majority among them. */
import type { ImportStatus, LostPartition, RecoveryPlan } from '../../api/recovery-plan.ts';
import { METADATA_PARTITION } from '../../cluster/metadata/metadata-partition.ts';
import { isFenced } from '../../metadata/fenced-brokers.ts';
import { findSuccessor } from '../../metadata/find-successor.ts';
import { BrokerError } from '../../model/errors.ts';
import type { NodeId } from '../../model/ids.ts';
import { isSamePosition, ORIGIN } from '../../model/log-position.ts';
import {
  METADATA_TOPIC,
  partitionKey,
  type PartitionId,
  type TopicPartition,
} from '../../model/topic-partition.ts';
import { isSameReplica, membersOf } from '../../raft/quorum.ts';
import type { OperationContext } from '../admin-operations/operation-context.ts';
import {
  recoveryQuery,
  type LocalReplica,
  type RecoveryAnswer,
  type RecoveryQuery,
} from './recovery-query.ts';
import { canElectLeader, mostComplete, type SurvivingReplica } from './surviving-replicas.ts';

/** Keeps a query, and the list in a response, well below the size limit of a frame's header. */
export const PARTITIONS_AT_ONCE = 500;

interface Placement extends TopicPartition {
  readonly id: PartitionId;
  readonly brokers: readonly NodeId[];
  /** Those of `brokers` whose replica a move is still adding. */
  readonly added?: readonly NodeId[];
  /** True if a new broker has the address of each of the others, whose disks are therefore gone. */
  readonly isWiped?: boolean;
}

type Finding =
  /** `electing` includes replicas that are still being opened. */
  | { readonly kind: 'serving' | 'electing' | 'empty' }
  | { readonly kind: 'unopened'; readonly broker: NodeId; readonly isPartial: boolean }
  | { readonly kind: 'blocked'; readonly obstacle: string }
  | { readonly kind: 'minority'; readonly replicas: readonly SurvivingReplica[] };

/** `announcedTerm` may be later than that of every surviving replica, if those are new. */
export type Examined = Placement & Finding & { readonly announcedTerm: number };

export class Survey {
  readonly survivors: readonly NodeId[];
  /** The brokers that cannot be reached: `fenced` and `unfenced` together. */
  readonly lost: readonly NodeId[];
  readonly fenced: readonly NodeId[];
  readonly unfenced: readonly NodeId[];
  private readonly broker: OperationContext;
  private readonly archives = new Map<NodeId, ImportStatus>();

  constructor(broker: OperationContext) {
    this.broker = broker;
    const { host } = broker;
    const image = broker.storedImage();
    const { raft } = host.replica(partitionKey(METADATA_PARTITION)) ?? {};
    const members = raft === undefined ? [] : membersOf(raft.configuration);
    const known = [...image.brokers, ...members].map(({ nodeId }) => nodeId);
    const stored = broker.recovery.isUnfinished ? host.peers.removal.survivors : [];
    const awaited = stored.filter((id) => image.brokerState(id) !== 'removed');
    const ids = [...new Set([broker.self, ...known, ...awaited])].toSorted((a, b) => a - b);
    this.survivors = ids.filter((id) => host.peers.isConnected(id));
    this.lost = ids.filter((id) => !host.peers.isConnected(id));
    this.fenced = this.lost.filter((id) => host.peers.isRemoved(id) || isFenced(image, id));
    this.unfenced = this.lost.filter((id) => !this.fenced.includes(id));
  }

  /** The first one is the metadata partition. */
  async examineAll(): Promise<Examined[]> {
    const suspects: Placement[] = [];
    const image = this.broker.storedImage();
    const replaced = this.lost.filter((id) => findSuccessor(image, id) !== undefined);
    for (const { name: topic, topicId, partitions } of image.topics) {
      for (const [partition, replicas] of partitions.entries()) {
        const id = { topicId, partition };
        const brokers = replicas.map(({ nodeId }) => nodeId);
        // A replica that imports from the archive has a leader, but no in-sync replicas.
        const row = this.broker.host.leadership.get(partitionKey(id));
        const hasLeader = row?.leader !== undefined && row.inSync.length > 0;
        if (hasLeader && brokers.every((one) => this.survivors.includes(one))) continue;
        const before = image.move(topicId, partition)?.before ?? replicas;
        const added = replicas.filter((one) => !before.some((old) => isSameReplica(old, one)));
        const isWiped = before.every(({ nodeId }) => replaced.includes(nodeId));
        suspects.push({
          topic,
          partition,
          id,
          brokers,
          isWiped,
          added: added.map(({ nodeId }) => nodeId),
        });
      }
    }
    const examined = [await this.examineMetadata()];
    for (let at = 0; at < suspects.length; at += PARTITIONS_AT_ONCE)
      examined.push(...(await this.examine(suspects.slice(at, at + PARTITIONS_AT_ONCE))));
    return examined;
  }

  async examineMetadata(): Promise<Examined> {
    const { host, self, storedImage } = this.broker;
    const brokers = [...this.survivors, ...this.lost];
    const placement = { topic: METADATA_TOPIC, partition: 0, id: METADATA_PARTITION, brokers };
    const metadata = (await this.examine([placement]))[0]!;
    // A broker that has just joined would take itself for the only survivor.
    if (metadata.kind !== 'blocked' && storedImage().brokers.length === 0) {
      throw new BrokerError(
        'LEADER_NOT_AVAILABLE',
        `Broker ${self} has not received the cluster metadata yet; run the recovery against a broker that still has its disk.`,
      );
    }
    // A broker that joined while this one was down has newer metadata, and perhaps newer records.
    if (metadata.kind === 'minority' && host.peers.unknownPeer !== undefined) {
      throw new BrokerError(
        'POLICY_VIOLATION',
        `The metadata of broker ${self} is too old to list every survivor; run the recovery against broker ${host.peers.unknownPeer}.`,
      );
    }
    return metadata;
  }

  private async examine(placements: readonly Placement[]): Promise<Examined[]> {
    const describes = placements.map(({ id }) => id);
    const answers = await this.askAll({ lost: this.lost, describes });
    return placements.map((placement, index) => {
      const found = this.survivors
        .map((id, place) => [id, answers[place]!.described[index]!] as const)
        .filter(([id]) => placement.brokers.includes(id));
      const announcedTerm = Math.max(...answers.map(({ terms }) => terms?.[index] ?? 0));
      return { ...placement, ...findingOf(placement, found), announcedTerm };
    });
  }

  /** Lists the rows that lose most right after the metadata, because only the first are sent. */
  planOf(examined: readonly Examined[], isUnfinished: boolean): RecoveryPlan {
    const { survivors, lost, fenced } = this;
    const rank = ({ topic, isPartial, broker, endOffset, obstacle }: LostPartition): number => {
      if (topic === METADATA_TOPIC) return 0;
      if (isPartial) return 1;
      return obstacle === undefined && (broker === undefined || endOffset === 0) ? 2 : 3;
    };
    const rows = examined.flatMap((one) => rowOf(one) ?? []).toSorted((a, b) => rank(a) - rank(b));
    const archives = Array.from(this.archives, ([broker, status]) => ({ broker, ...status }));
    return {
      survivors,
      lost,
      partitions: rows.slice(0, PARTITIONS_AT_ONCE),
      partitionCount: rows.length,
      recovered: [],
      isUnfinished,
      ...(fenced.length > 0 && { fenced }),
      ...(archives.length > 0 && { archives }),
    };
  }

  /** Has every survivor store the fence, and which brokers remain. */
  async fence(lost: readonly NodeId[], archiveWaitMs?: number): Promise<void> {
    const survivors = [...this.survivors, ...this.lost].filter((id) => !lost.includes(id));
    await this.askAll({ lost, fences: true, survivors, archiveWaitMs });
  }

  askAll(query: RecoveryQuery): Promise<RecoveryAnswer[]> {
    return Promise.all(this.survivors.map((id) => this.ask(id, query)));
  }

  async ask(to: NodeId, query: RecoveryQuery): Promise<RecoveryAnswer> {
    const [result] = await this.broker.queryEach(recoveryQuery, query, [to]);
    if (result === undefined || !('own' in result)) {
      throw new BrokerError(
        'REQUEST_TIMED_OUT',
        `Broker ${to} did not respond: ${result?.problem}`,
      );
    }
    const { connected, archive } = result.own;
    if (archive !== undefined) this.archives.set(to, archive);
    if (connected === undefined) return result.own;
    // A broker that this one was about to give up has just joined or started.
    throw new BrokerError(
      this.lost.includes(connected) ? 'REQUEST_TIMED_OUT' : 'POLICY_VIOLATION',
      `Broker ${connected} is not lost: broker ${to} is connected to it.`,
    );
  }
}

function findingOf(
  { brokers, added = [] }: Placement,
  found: readonly (readonly [NodeId, LocalReplica])[],
): Finding {
  if (found.length === 0) return { kind: 'empty' };
  const replicas = found.flatMap(([, one]) => (one.kind === 'open' ? one.replica : []));
  if (canElectLeader(replicas)) {
    return { kind: replicas.some(({ isServing }) => isServing) ? 'serving' : 'electing' };
  }
  // A replica that has failed or is not open may be the most complete one, unless its log is lost.
  for (const [broker, one] of found) {
    if (one.kind === 'not-open') {
      const voters = found.filter(([id]) => !added.includes(id)).length;
      return 2 * found.length > brokers.length && 2 * voters > brokers.length - added.length
        ? { kind: 'electing' }
        : { kind: 'unopened', broker, isPartial: voters === 0 };
    }
    if (one.kind === 'failed' && (!one.isLost || replicas.length === 0)) {
      return {
        kind: 'blocked',
        obstacle: `its replica on broker ${broker} has failed: ${one.reason}`,
      };
    }
  }
  return { kind: 'minority', replicas };
}

export function rowOf(examined: Examined): LostPartition | undefined {
  const tp = { topic: examined.topic, partition: examined.partition };
  if (examined.kind === 'empty') return tp;
  if (examined.kind === 'unopened')
    return { ...tp, broker: examined.broker, ...(examined.isPartial && { isPartial: true }) };
  if (examined.kind === 'blocked') return { ...tp, obstacle: examined.obstacle };
  if (examined.kind !== 'minority') return undefined;
  const { id, last, mayCampaign, openTransactions } = mostComplete(examined.replicas);
  const isNothingLeft = examined.isWiped === true && isSamePosition(last.position, ORIGIN);
  return {
    ...tp,
    broker: id.nodeId,
    endOffset: last.position.nextOffset,
    ...(!mayCampaign && !isNothingLeft && { isPartial: true }),
    ...(openTransactions && { openTransactions }),
  };
}
