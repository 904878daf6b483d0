/**
 * Runs requests on this broker's replicas. The requests come from clients through `Broker`, from
 * other brokers that forward them, and from Kafka clients, which find the leader themselves.
 * Nothing in this file forwards requests to other brokers.
 */
import type { MultiRaftHost } from '../host/multi-raft-host.ts';
import { rejectWriteToStreams } from '../metadata/durable-stream-topics.ts';
import { BrokerError } from '../model/errors.ts';
import type { NodeId, Offset, Uuid } from '../model/ids.ts';
import {
  partitionKey,
  METADATA_TOPIC,
  showTopicPartition,
  type PartitionKey,
  type TopicPartition,
} from '../model/topic-partition.ts';
import type { LogDirectory } from '../model/log-directory-description.ts';
import { endOfEpoch, type EpochEnd } from '../partition/epoch-end-offsets.ts';
import type { KnownProducer } from '../partition/producer-table.ts';
import type { Replica } from '../partition/replica.ts';
import type { TransactionTable } from '../partition/transactions/transaction-table.ts';
import { SEQUENCE_COUNT } from '../record/batch-header.ts';
import type {
  FetchRequest,
  FetchResult,
  GroupCallOptions,
  ListedOffset,
  ProduceReceipt,
  ProduceRequest,
  ReplicaState,
  FollowerProgress,
} from '../api/broker-api.ts';
import { deleteRecordsOf } from '../cluster/replicas/delete-records.ts';
import { rejectWriteToInternalTopic, rejectReadOfScheduleTopic } from '../cluster/topic-errors.ts';
import type {
  DeleteRecordsRequest,
  KnownSequence,
  LeaderCheck,
  OwnListOffsetsRequest,
  OwnReplicas,
  PartitionRead,
  ReaderRights,
  ReadOutcome,
  ReadRequest,
  PersistentReader,
} from '../cluster/local-broker.ts';
import {
  METADATA_PARTITION,
  type MetadataPartition,
} from '../cluster/metadata/metadata-partition.ts';
import type { LeaderBalancer } from '../cluster/reassignments/leader-balancer.ts';
import type { PartitionPlacements } from '../cluster/leaders/partition-placements.ts';
import type { PartitionService } from '../cluster/replicas/partition-service.ts';
import type { TopicSettings } from '../cluster/metadata/topic-settings.ts';
import type { GroupRequestKind, GroupRequestOf, GroupResponseOf } from '../api/group/requests.ts';
import type { ConfigEntry } from '../model/topic-admin-types.ts';
import type {
  TransactionRequestKind,
  TransactionRequestOf,
  TransactionResponseOf,
} from '../api/transaction/requests.ts';
import type { GroupRouter } from '../features/groups/group-router.ts';
import type { ShareRouter } from '../features/share/share-router.ts';
import type { TransactionRouter } from '../features/transactions/transaction-router.ts';
import {
  rejectReadWhileRestoring,
  rejectWhileRestoring,
} from '../cluster/replicas/write-checks.ts';
import { isInSync } from '../partition/in-sync-replicas.ts';
import { logEndOffset, positionPair } from '../partition/kafka-offsets.ts';
import type { MetadataGate } from '../cluster/metadata/metadata-gate.ts';
import { withNext } from '../model/problem.ts';

export interface LocalReplicasOptions {
  readonly self: NodeId;
  readonly tickMs: number;
  readonly dataDirectory: string;
}

export interface LocalReplicasModules {
  readonly host: MultiRaftHost;
  readonly metadata: MetadataPartition;
  readonly places: PartitionPlacements;
  readonly partitions: PartitionService;
  readonly settings: TopicSettings;
  readonly balance: LeaderBalancer;
  readonly groups: GroupRouter;
  readonly transactions: TransactionRouter;
  readonly shares: ShareRouter;
  readonly gate: MetadataGate;
  /** Deletes the records on every reachable replica of the partition. */
  readonly deleteEverywhere: (request: DeleteRecordsRequest) => Promise<Offset>;
}

export class LocalReplicas implements OwnReplicas {
  private readonly options: LocalReplicasOptions;
  private readonly modules: LocalReplicasModules;

  constructor(options: LocalReplicasOptions, modules: LocalReplicasModules) {
    this.options = options;
    this.modules = modules;
  }

  topicName(topicId: Uuid): string | undefined {
    return this.modules.metadata.image.topicById(topicId)?.name;
  }

  /**
   * `receivedMs` is the time at which the request reached this broker. It is used for latency
   * tracing.
   */
  produce(request: ProduceRequest, receivedMs?: number): Promise<ProduceReceipt> {
    if (this.modules.gate.isClosed) return this.appendWhileBehind(request, receivedMs);
    return this.append(request, receivedMs);
  }

  /** The topic may have been deleted, or its configs may have changed. */
  private async appendWhileBehind(
    request: ProduceRequest,
    receivedMs?: number,
  ): Promise<ProduceReceipt> {
    const { gate, places } = this.modules;
    const stale = gate.error()!;
    if (gate.couldCommitAlone(places.locate(request).replicas)) throw stale;
    return this.append(request, receivedMs).catch((error: unknown) => {
      const isFinal = error instanceof BrokerError && !error.retriable && error.written !== 'maybe';
      throw isFinal ? stale : error;
    });
  }

  private append(request: ProduceRequest, receivedMs?: number): Promise<ProduceReceipt> {
    const { partitions, settings } = this.modules;
    try {
      rejectWriteToInternalTopic(request.topic);
      rejectWriteToStreams(this.modules.metadata.image.topic(request.topic));
      const { replica, topicId } = this.find(request);
      const { image } = this.modules.metadata;
      rejectWhileRestoring(image, topicId);
      return partitions.produce(replica, settings.writeRules(topicId), request, receivedMs);
    } catch (error) {
      return Promise.reject(error);
    }
  }

  async fetch(request: FetchRequest): Promise<FetchResult> {
    this.rejectUnreadable(request.topic);
    return this.modules.partitions.fetch(this.find(request).replica, request);
  }

  async fetchKnown(request: FetchRequest): Promise<FetchResult | undefined> {
    this.rejectUnreadable(request.topic);
    const { host, partitions, places } = this.modules;
    const replica = host.replica(partitionKey(places.locate(request).id));
    return replica && partitions.fetchKnown(replica, request);
  }

  read(request: ReadRequest): Promise<readonly ReadOutcome[]> {
    return this.modules.partitions.readPartitions(request, (read) => {
      this.rejectUnreadable(read.topic);
      return this.leader(read);
    });
  }

  openReader(rights?: ReaderRights): PersistentReader {
    return this.modules.partitions.openReader((read) => this.leaderOf(read), rights);
  }

  async listOffsets({ at, ...tp }: OwnListOffsetsRequest): Promise<ListedOffset> {
    const { partitions } = this.modules;
    const replica = this.leader(tp);
    if (at.kind === 'tier') return partitions.findTierOffset(replica, at.offset);
    if (at.kind === 'latest-timestamp')
      return partitions.findLatestTimestamp(replica, tp.readCommitted);
    return partitions.listOffsets(replica, { ...tp, at });
  }

  async endOfEpoch(tp: TopicPartition & LeaderCheck, epoch: number): Promise<EpochEnd | undefined> {
    return endOfEpoch(this.leader(tp), epoch);
  }

  /** Rejects unless the local replica is the leader. */
  async requireReadable(tp: TopicPartition): Promise<void> {
    this.find(tp).replica.refuseUnlessReadable();
  }

  /**
   * Deletes the records before an offset from the local replica only, whether or not it is the
   * leader.
   */
  async deleteRecordsHere(
    tp: TopicPartition & { readonly topicId: Uuid },
    before: Offset,
  ): Promise<Offset> {
    return deleteRecordsOf(this.find(tp).replica, before);
  }

  async describeProducers(tp: TopicPartition): Promise<readonly KnownSequence[]> {
    const replica = this.leader(tp);
    replica.refuseUnlessReadable();
    const { producers } = replica;
    return producers?.known().map((one) => knownSequence(one, producers.transactions)) ?? [];
  }

  async describeReplica(tp: TopicPartition): Promise<ReplicaState> {
    const { replica } = this.find(tp);
    const state = describeReplica(replica, this.options.tickMs);
    if (state.fault === undefined) return state;
    const needsRestart =
      state.role === 'failed' && replica.key === partitionKey(METADATA_PARTITION);
    const advice = this.adviceFor(replica.key) || (needsRestart && 'start it again');
    return advice ? { ...state, fault: `${state.fault}; ${advice}` } : state;
  }

  replicaOf(tp: TopicPartition): Replica {
    return this.find(tp).replica;
  }

  async transferLeadership(tp: TopicPartition, to: NodeId, leaderEpoch?: number): Promise<void> {
    const { replica } = this.find(tp);
    const hasChanged = leaderEpoch !== undefined && leaderEpoch !== replica.raft.currentTerm;
    // A repeated request finds its own result. The error is not FENCED_LEADER_EPOCH, which clients
    // would retry.
    if (hasChanged && replica.isLeader && to !== this.options.self) {
      throw new BrokerError(
        'INVALID_REQUEST',
        `${replica.options.name} has had another election in the meantime, so its leadership was not moved.`,
      );
    }
    await replica.transferLeadership(to);
    if (to === this.options.self) this.modules.balance.keep(replica);
  }

  describeLogs(): LogDirectory {
    const { host, metadata } = this.modules;
    const logs = [...host.allReplicas()].flatMap((replica) => logOf(replica, metadata) ?? []);
    return { path: this.options.dataDirectory, logs };
  }

  metadataCaughtUp(): Promise<void> {
    return this.modules.gate.catchUp();
  }

  async deleteRecords(request: DeleteRecordsRequest): Promise<Offset> {
    await this.requireReadable(request);
    return this.modules.deleteEverywhere(request);
  }

  describeNewTopic(_: string, configs: Readonly<Record<string, string>>): readonly ConfigEntry[] {
    return this.modules.settings.describeNew(configs);
  }

  describeConfig(): readonly ConfigEntry[] {
    return this.modules.settings.describeBroker(this.options.self);
  }

  checkTopicConfig(name: string, changes: Readonly<Record<string, string | null>>): void {
    this.modules.settings.check(name, changes);
  }

  group<Kind extends GroupRequestKind>(
    request: GroupRequestOf<Kind>,
    options: GroupCallOptions = {},
  ): Promise<GroupResponseOf<Kind>> {
    return this.modules.groups.handle(request, options);
  }

  transaction<Kind extends TransactionRequestKind>(
    request: TransactionRequestOf<Kind>,
  ): Promise<TransactionResponseOf<Kind>> {
    return this.modules.transactions.handle(request);
  }

  readonly share: OwnReplicas['share'] = (request, options) =>
    this.modules.shares.handle(request, options);

  /**
   * Returns the local replica that serves a read. If the read includes a topic id, that id must
   * match the topic name. This prevents reading from a topic that was deleted and recreated under
   * the same name.
   */
  private leaderOf(read: PartitionRead): Replica {
    this.rejectUnreadable(read.topic);
    const { topicId } = read;
    const isGone = topicId !== undefined && this.topicName(topicId) !== read.topic;
    if (isGone) throw new BrokerError('UNKNOWN_TOPIC_ID');
    return this.leader(read);
  }

  private rejectUnreadable(topic: string): void {
    rejectReadOfScheduleTopic(topic);
    rejectReadWhileRestoring(this.modules.metadata.image, topic);
  }

  private leader(tp: TopicPartition & LeaderCheck): Replica {
    const { replica } = this.find(tp);
    rejectOtherEpoch(replica, tp);
    return replica;
  }

  /** Throws NOT_LEADER_OR_FOLLOWER if this broker has no replica of the partition. */
  private find(tp: TopicPartition & { readonly topicId?: Uuid | undefined }): {
    replica: Replica;
    topicId: Uuid;
  } {
    const { id } = this.modules.places.locate(tp);
    const { host } = this.modules;
    const key = partitionKey(id);
    const replica = host.replica(key);
    if (replica !== undefined) return { replica, topicId: id.topicId };
    const damage = host.failures.ofOpening(key);
    if (damage !== undefined) {
      const text = `This replica of ${showTopicPartition(tp)} has failed: ${damage}`;
      const next = this.adviceFor(key);
      throw new BrokerError('KAFKA_STORAGE_ERROR', next ? withNext(text, next) : text);
    }
    throw new BrokerError(
      'NOT_LEADER_OR_FOLLOWER',
      `This broker has no replica of ${showTopicPartition(tp)} yet.`,
    );
  }

  /**
   * Returns a hint to replace this broker if it has lost its metadata log, and an empty string
   * otherwise. The hint is omitted while there is no metadata leader, because replacing a broker
   * requires one.
   *
   * The broker cannot simply restart with an empty metadata log. It would keep its directory id, so
   * Raft would treat it as the same voter even though its log is gone.
   */
  private adviceFor(key: PartitionKey): string {
    const { host } = this.modules;
    if (key !== partitionKey(METADATA_PARTITION) || !host.failures.lostLogs.has(key)) return '';
    if (host.leadership.get(key)?.leader === undefined) return '';
    return `add a new broker, then replace this one with: npx flotilla broker replace ${this.options.self} NEW_ID`;
  }
}

function knownSequence(
  { batches, committed, seenMs }: KnownProducer,
  { open, markers }: TransactionTable,
): KnownSequence {
  const { producerId, producerEpoch, baseSequence, count } = batches[committed - 1]!;
  const lastSequence = (baseSequence + count - 1) % SEQUENCE_COUNT;
  const [openTransaction, marker] = [open.get(producerId), markers.get(producerId)];
  return {
    producerId,
    lastSequence,
    seenMs,
    producerEpoch:
      openTransaction?.producerEpoch ?? Math.max(producerEpoch, marker?.producerEpoch ?? 0),
    ...(marker && { coordinatorEpoch: marker.coordinatorEpoch }),
    ...(openTransaction && { openTransaction }),
  };
}

/**
 * Describes a replica's log. Returns undefined if the topic was deleted, in which case the replica
 * is about to be deleted too.
 */
function logOf(
  replica: Replica,
  { image }: MetadataPartition,
): LogDirectory['logs'][number] | undefined {
  const { topicId, partition } = replica.options.id;
  const isMetadata = replica.key === partitionKey(METADATA_PARTITION);
  const topic = isMetadata ? METADATA_TOPIC : image.topicById(topicId)?.name;
  if (topic === undefined) return undefined;
  const lag = Math.max(replica.highWatermark - replica.logEndOffset, 0);
  const { log, isLeader } = replica;
  return { topic, partition, sizeBytes: log.sizeBytes, lag, isLeader };
}

function rejectOtherEpoch(replica: Replica, tp: TopicPartition & LeaderCheck): void {
  const { currentLeaderEpoch } = tp;
  if (currentLeaderEpoch === undefined) return;
  replica.refuseUnlessReadable();
  const { currentTerm } = replica.raft;
  if (currentLeaderEpoch === currentTerm) return;
  throw new BrokerError(
    currentLeaderEpoch < currentTerm ? 'FENCED_LEADER_EPOCH' : 'UNKNOWN_LEADER_EPOCH',
    `The leader epoch of ${showTopicPartition(tp)} is ${currentTerm}, not ${currentLeaderEpoch}.`,
  );
}

/** Describes a replica's state for clients. */
function describeReplica(replica: Replica, tickMs: number): ReplicaState {
  const { raft, log } = replica;
  const state: ReplicaState = {
    role: replica.role,
    term: raft.currentTerm,
    votedFor: raft.votedFor,
    leader: raft.hasLeaderContact ? raft.leader : undefined,
    logStartOffset: log.logStartOffset,
    logEnd: positionPair(raft.lastPosition),
    syncedEnd: positionPair(raft.durable),
    commitIndex: positionPair(raft.commitIndex),
    highWatermark: replica.highWatermark,
    ...(replica.obstacle === undefined ? {} : { fault: replica.obstacle }),
  };
  return replica.isLeader ? { ...state, followers: describeFollowers(replica, tickMs) } : state;
}

function describeFollowers(replica: Replica, tickMs: number): FollowerProgress[] {
  const end = replica.logEndOffset;
  return replica.raft.followers().map((follower) => ({
    nodeId: follower.nodeId,
    progress: follower.progress,
    match: positionPair(follower.match),
    next: positionPair(follower.next),
    inFlightBytes: follower.inFlightBytes,
    lag: end - logEndOffset(follower.match),
    lastContactMs: Number.isFinite(follower.ticksSinceContact)
      ? follower.ticksSinceContact * tickMs
      : undefined,
    isInSync: isInSync(follower, replica.options),
    ...(Number.isFinite(follower.ticksSinceCaughtUp)
      ? { lastCaughtUpMs: follower.ticksSinceCaughtUp * tickMs }
      : {}),
    ...(follower.isVoter ? {} : { isLearner: true, copiedBytes: follower.copiedBytes }),
  }));
}
