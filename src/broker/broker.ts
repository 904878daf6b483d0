/**
 * Implements the broker API for all gateways. It finds the leader for each request, and then either
 * runs the request on a local replica (local-replicas.ts) or forwards it. A request is forwarded at
 * most once.
 */
import { messageOf } from '../base/error-message.ts';
import { describeGroupConfigs } from '../metadata/check-group-configs.ts';
import { ownGroupConfigs } from '../metadata/group-configs.ts';
import { BrokerError } from '../model/errors.ts';
import { offset, term, type NodeId, type Offset, type Uuid } from '../model/ids.ts';
import {
  METADATA_TOPIC,
  partitionKey,
  showTopicPartition,
  type PartitionId,
  type TopicPartition,
} from '../model/topic-partition.ts';
import type { GroupRequestKind, GroupRequestOf, GroupResponseOf } from '../api/group/requests.ts';
import { sleep, withTimeout } from '../platform/timers.ts';
import type {
  TransactionRequestKind,
  TransactionRequestOf,
  TransactionResponseOf,
} from '../api/transaction/requests.ts';
import type { AclAuthorizer } from './access-control/acl/acl-authorizer.ts';
import type * as api from '../api/broker-api.ts';
import type { BrokerHistory } from './diagnostics/history/broker-history.ts';
import { copyRateChange } from '../cluster/reassignments/replication-throttle-rate.ts';
import { definitionOf } from './admin-operations/define-admin-operation.ts';
import { deleteRecords } from '../cluster/replicas/delete-records.ts';
import type { Topic } from '../metadata/entities.ts';
import { existingTopic, rejectRecreated } from '../metadata/topic-lookup.ts';
import { configsChanged, rejectWriteToInternalTopic } from '../cluster/topic-errors.ts';
import { entriesHere } from '../cluster/replicas/remote-entries.ts';
import { RemoteBroker, type ForwardedOperations } from '../cluster/remote-broker.ts';
import { RestoreActivity } from './restore-activity.ts';
import { clusterHealthOf } from './diagnostics/health/compute-cluster-health.ts';
import type { BrokerState } from './diagnostics/health/health-queries.ts';
import type { GroupRouter } from '../features/groups/group-router.ts';
import type { LeaderBalancer } from '../cluster/reassignments/leader-balancer.ts';
import type {
  DeleteRecordsRequest,
  LocalBroker,
  TopicConfigDecision,
} from '../cluster/local-broker.ts';
import { METADATA_PARTITION } from '../cluster/metadata/metadata-partition.ts';
import { LocalReplicas } from './local-replicas.ts';
import { PartitionPlacements } from '../cluster/leaders/partition-placements.ts';
import type { PartitionService } from '../cluster/replicas/partition-service.ts';
import type { ProducerIdAllocator } from '../cluster/metadata/producer-id-allocator.ts';
import { handleBrokerQuery, askBroker, queryEach } from './admin-operations/query-brokers.ts';
import type {
  OperationContext,
  AdminQuery,
  ProgramView,
} from './admin-operations/operation-context.ts';
import { findArchivedTopic, TopicDeletion } from './admin-operations/topic-deletion.ts';
import { flushBeforeDrop } from './admin-operations/flush-archive.ts';
import { rejectProtected } from './admin-operations/reject-protected.ts';
import { ownLoad } from './admin-operations/list-loads.ts';
import { retryUntilAccepted } from './admin-operations/optimistic-retry.ts';
import type { RecentTraffic } from './diagnostics/recent-traffic.ts';
import type { ShareRouter } from '../features/share/share-router.ts';
import type { StreamService } from '../features/streams/durable-streams-interface.ts';
import type { TransactionRouter } from '../features/transactions/transaction-router.ts';
import type { AdminOperation } from '../api/admin-operation-interface.ts';
import {
  IMPORT_MS_MAX,
  importBatches,
  type ImportRequest,
} from '../cluster/replicas/import-batches.ts';
import { PartialBatches } from '../cluster/replicas/partial-batches.ts';
import { clockAheadMs } from '../cluster/time/cluster-time.ts';
import type { Connectivity } from '../cluster/leaders/connectivity.ts';
import type { ClusterContext } from '../cluster/context.ts';
import { WriteForwarder } from '../cluster/replicas/write-forwarder.ts';
import type { Handovers } from '../cluster/leaders/handovers.ts';
import { TopicDescriptions } from '../cluster/leaders/topic-descriptions.ts';
import type { MetadataStatus } from '../cluster/metadata/metadata-gate.ts';
import { isLoopback } from '../config/classify-listener-addresses.ts';

export interface BrokerOptions {
  readonly self: NodeId;
  readonly clusterId: Uuid;
  readonly tickMs: number;
  /** How long a request waits while an election is in progress. */
  readonly leaderWaitMs: number;
  readonly transferMsMax: number;
  readonly dataDirectory: string;
  /** The restart command to show in messages. Contains the placeholder `{id}`. */
  readonly restartCommand: string;
}

export interface BrokerModules extends ClusterContext {
  readonly partitions: PartitionService;
  readonly groups: GroupRouter;
  readonly transactions: TransactionRouter;
  readonly shares: ShareRouter;
  readonly scheduling: OperationContext['scheduling'];
  readonly archive: OperationContext['archive'];
  readonly streams: OperationContext['streams'];
  readonly streamService: StreamService;
  readonly producerIds: ProducerIdAllocator;
  readonly handovers: Handovers;
  readonly balance: LeaderBalancer;
  readonly connectivity: OperationContext['connectivity'];
  readonly pendingGrowths: OperationContext['pendingGrowths'];
  readonly recovery: OperationContext['recovery'];
  readonly authorizer: AclAuthorizer;
  readonly history: BrokerHistory;
  readonly traffic: RecentTraffic;
  readonly program: ProgramView | undefined;
  readonly readiness: () => readonly string[];
}

const DESCRIBE_MS_MAX = 1000;
const DELETE_MS_MAX = 5000;
const OWN_CHANGE_MS_MAX = 1000;

export class Broker implements LocalBroker {
  readonly own: LocalReplicas;
  readonly streamService: StreamService;
  readonly context: OperationContext;
  private readonly options: BrokerOptions;
  private readonly modules: BrokerModules;
  private readonly placements: PartitionPlacements;
  private readonly descriptions: TopicDescriptions;
  private readonly partialBatches: PartialBatches;
  private readonly forwarder: WriteForwarder;
  private readonly restoreActivity: RestoreActivity;

  constructor(options: BrokerOptions, modules: BrokerModules) {
    this.options = options;
    this.modules = modules;
    this.streamService = modules.streamService;
    this.placements = new PartitionPlacements(modules);
    this.descriptions = new TopicDescriptions({ ...modules, placements: this.placements });
    this.partialBatches = new PartialBatches(modules.clock);
    this.forwarder = new WriteForwarder(options.self, modules, modules.partitions.waiting);
    this.restoreActivity = new RestoreActivity(modules.clock);
    this.context = this.operationContext();
    const { peers } = modules.host;
    modules.host.onPeerChange(() =>
      modules.partitions.waiting.peersChanged((broker) => peers.isConnected(broker)),
    );
    this.own = new LocalReplicas(options, {
      ...modules,
      places: this.placements,
      deleteEverywhere: (request) => this.deleteRecords(request),
    });
  }

  private operationContext(): OperationContext {
    const { metadata, admin, settings, history, random } = this.modules;
    const { self } = this.options;
    return {
      ...this.modules,
      self,
      history: history.reader,
      leaderTerms: history.replicas.leaderTerms,
      randomBytes: (length) => random.bytes(length),
      describeSettings: () => settings.describeBroker(self),
      describeGroupConfigs: (image, groupId) =>
        describeGroupConfigs(ownGroupConfigs(image, groupId), this.modules.config),
      describeLogs: () => this.own.describeLogs(),
      image: () => metadata.image,
      storedImage: () => metadata.storedImage,
      group: (request) => this.group(request),
      share: (request) => this.share(request),
      caughtUp: () => this.own.metadataCaughtUp(),
      changeMetadata: (change) => admin.change(change),
      changeEntries: (change) => admin.changeEntries(change),
      changeEntriesFrom: (...change) => admin.changeEntriesFrom(...change),
      locate: (tp) => this.placements.locate(tp),
      replicaOf: (tp) => this.own.replicaOf(tp),
      describeReplica: (tp) => this.own.describeReplica(tp),
      deleteRecords: (request) => this.deleteRecords(request, { isFlushed: true }),
      transaction: (request) => this.transaction(request),
      importRecords: (request) => this.importRecords(request),
      restoreActivity: this.restoreActivity,
      queryLeader: async (tp, query, request) =>
        this.askBroker(await this.findLeader(this.placements.locate(tp).id, tp), query, request),
      queryEach: (query, requested, brokers = metadata.image.brokers.map(({ nodeId }) => nodeId)) =>
        queryEach(this.context, brokers, query, requested),
    };
  }

  /**
   * Handles the requests that other brokers forward to this one. They run on a local replica and
   * are never forwarded again.
   */
  readonly forwarded: ForwardedOperations = {
    produce: (request) => this.own.produce(request),
    connectionClosed: (origin) => this.modules.partitions.waiting.closed(origin),
    importRecords: (request) => this.importHere(request),
    fetch: (request) => this.own.fetch(request),
    listOffsets: (request) => this.own.listOffsets(request),
    describeReplica: (tp) => this.own.describeReplica(tp),
    changeMetadata: (request) => this.modules.admin.changeHere(request),
    transferLeadership: (tp, to, leaderEpoch) => this.transferHere(tp, to, leaderEpoch),
    group: (...requested) => this.modules.groups.handleForwarded(...requested),
    transaction: (...requested) => this.modules.transactions.handleForwarded(...requested),
    share: (call) => this.modules.shares.handleForwarded(call),
    callEnded: async (call) => this.modules.groups.forwardedCallEnded(call),
    deleteRecords: (tp, before) => this.own.deleteRecordsHere(tp, before),
    question: (request) => handleBrokerQuery(this.context, request),
    entries: (id, stretch) => entriesHere(this.modules.host, id, stretch),
  };

  describeCluster(): Promise<api.ClusterDescription> {
    const { metadata, host, lookup } = this.modules;
    const image = metadata.storedImage;
    const brokers = image.brokers.map((broker) => ({
      nodeId: broker.nodeId,
      host: broker.host,
      httpPort: broker.httpPort,
      peerPort: broker.peerPort,
      ...(broker.kafkaPort === undefined ? {} : { kafkaPort: broker.kafkaPort }),
      ...(broker.listeners === undefined ? {} : { listeners: broker.listeners }),
      isConnected: host.peers.isConnected(broker.nodeId),
      ...(broker.rack === undefined ? {} : { rack: broker.rack }),
      ...(image.brokerState(broker.nodeId) === 'draining' ? { isDraining: true } : {}),
    }));
    return Promise.resolve({
      clusterId: this.options.clusterId,
      nodeId: this.options.self,
      controller: lookup.known(METADATA_PARTITION),
      brokers: brokers.toSorted((a, b) => a.nodeId - b.nodeId),
    });
  }

  describeTopics(
    names?: readonly string[],
    options?: api.DescribeTopicsOptions,
  ): Promise<api.TopicDescription[]> {
    return this.descriptions.topics(names, options);
  }

  /** Not async: a suspended function would keep the batch in memory until the response arrives. */
  produce(request: api.ProduceRequest): Promise<api.ProduceReceipt> {
    try {
      return this.route(request);
    } catch (error) {
      return Promise.reject(error);
    }
  }

  private route(request: api.ProduceRequest): Promise<api.ProduceReceipt> {
    rejectWriteToInternalTopic(request.topic);
    const { clock, lookup } = this.modules;
    const { id } = this.placements.locate(request);
    const receivedMs = request.trace === true ? clock.monotonic() : undefined;
    const sendTo = (leader: NodeId): Promise<api.ProduceReceipt> =>
      leader === this.options.self
        ? this.own.produce(request, receivedMs)
        : this.forwarder.forward(request, id, leader);
    const known = lookup.known(id);
    return known === undefined ? this.findLeader(id, request).then(sendTo) : sendTo(known);
  }

  private async importRecords(request: ImportRequest): Promise<void> {
    const leader = await this.findLeader(this.placements.locate(request).id, request);
    if (leader === this.options.self) return this.importHere(request);
    return this.remote(leader, IMPORT_MS_MAX).importRecords(request);
  }

  private async importHere(request: ImportRequest): Promise<void> {
    const { metadata, clock, archive } = this.modules;
    const replica = this.own.replicaOf(request);
    archive()?.throttleImport(replica);
    return importBatches(replica, request, {
      image: metadata.image,
      clock,
      parts: this.partialBatches,
    });
  }

  async fetch(request: api.FetchRequest): Promise<api.FetchResult> {
    const { id } = this.placements.locate(request);
    const leader = this.modules.lookup.known(id) ?? (await this.findLeader(id, request));
    if (leader !== this.options.self) return this.remote(leader, request.waitMsMax).fetch(request);
    return this.own.fetch(request);
  }

  async listOffsets(request: api.ListOffsetsRequest): Promise<api.ListedOffset> {
    const { id } = this.placements.locate(request);
    const leader = await this.findLeader(id, request);
    if (leader !== this.options.self)
      return this.remote(leader, DESCRIBE_MS_MAX).listOffsets(request);
    return this.own.listOffsets(request);
  }

  async createTopic(request: api.CreateTopicRequest): Promise<api.CreatedTopic> {
    // The client may have heard of a deletion before this broker has.
    if (request.isAutomatic && this.modules.archive() && this.context.image().topic(request.name))
      await this.context.caughtUp();
    return this.applied(this.modules.admin.createTopic(request));
  }

  async deleteTopic(name: string, topicId?: string): Promise<void> {
    await this.findExpected(name, topicId);
    await rejectProtected(this.context, name, 'delete');
    const archived = await findArchivedTopic(this.context, name);
    if (archived === undefined) return this.applied(this.modules.admin.deleteTopic(name, topicId));
    rejectRecreated(archived, topicId);
    await this.applied(new TopicDeletion(this.context, archived).run());
  }

  async addPartitions(
    name: string,
    partitionCount: number,
    options?: api.AddPartitionsOptions,
  ): Promise<void> {
    await this.findExpected(name, options?.topicId);
    return this.applied(this.modules.admin.addPartitions(name, partitionCount, options));
  }

  describeTopicConfig(name: string, options?: api.DescribeOptions): Promise<api.ConfigEntry[]> {
    return this.descriptions.configs(name, options);
  }

  async alterTopicConfig(
    name: string,
    changes: Readonly<Record<string, string | null>>,
    { topicId, configs = {} }: api.ExpectedTopic = {},
  ): Promise<void> {
    const { admin, settings } = this.modules;
    const topic = await this.findExpected(name, topicId);
    const isCompared = topic !== undefined && Object.keys(configs).length > 0;
    if (isCompared) {
      const entries = await this.describeTopicConfig(name);
      const isChanged = ({ name: config, value }: api.ConfigEntry): boolean =>
        Object.hasOwn(configs, config) && configs[config] !== value;
      if (entries.some(isChanged)) throw configsChanged(name);
    }
    if (settings.mayDropRecords(name, changes)) await this.prepareDrop(name, changes);
    if (!isCompared) return this.applied(admin.alterTopicConfig(name, changes, topicId));
    if (!(await this.applied(admin.alterTopicConfigFrom(name, changes, topic.configs, topicId))))
      throw configsChanged(name);
  }

  /**
   * Refuses a change to a recreated topic before anything is uploaded or closed. The controller checks
   * again, unless it is of an older version. Returns undefined without a `topicId`.
   */
  private async findExpected(
    name: string,
    topicId: string | undefined,
  ): Promise<Topic | undefined> {
    if (topicId === undefined) return undefined;
    await this.context.caughtUp();
    return existingTopic(this.context.image(), name, topicId);
  }

  private async prepareDrop(
    name: string,
    changes: Readonly<Record<string, string | null>>,
  ): Promise<void> {
    await rejectProtected(this.context, name, new Map(Object.entries(changes)));
    await flushBeforeDrop(this.context, name);
  }

  /**
   * Waits briefly until this broker has applied a change that the controller made for it, so that
   * the client's next request sees the change. The change has succeeded either way.
   */
  private async applied<T>(change: Promise<T>): Promise<T> {
    const result = await change;
    const { clock, lookup } = this.modules;
    if (lookup.known(METADATA_PARTITION) === this.options.self) return result;
    const caughtUp = this.own.metadataCaughtUp().catch(() => undefined);
    await withTimeout(clock, OWN_CHANGE_MS_MAX, caughtUp, () => undefined);
    return result;
  }

  changeTopicConfig(name: string, decide: TopicConfigDecision): Promise<void> {
    const { metadata, settings, admin } = this.modules;
    return retryUntilAccepted(`The configs of ${name} change`, this.context.caughtUp, async () => {
      const changes = decide(settings.describe(name));
      const { configs } = metadata.image.topic(name)!;
      if (settings.mayDropRecords(name, changes)) await this.prepareDrop(name, changes);
      return admin.alterTopicConfigFrom(name, changes, configs);
    });
  }

  async describePartition(tp: TopicPartition): Promise<api.PartitionDescription> {
    const { id, replicas } = this.placements.locate(tp);
    const { handovers, host } = this.modules;
    if (!handovers.isEmpty) await handovers.of(partitionKey(id));
    const row = host.leadership.get(partitionKey(id));
    // Query the leader first, because its response matters most. This broker limits its pending
    // requests to other brokers, so the later queries might be rejected.
    const requested = new Map<NodeId, Promise<api.ReplicaDescription>>();
    const isLeader = (nodeId: NodeId): number => Number(nodeId === row?.leader);
    for (const nodeId of replicas.toSorted((a, b) => isLeader(b) - isLeader(a))) {
      requested.set(nodeId, this.describeReplicaOf(nodeId, tp));
    }
    const described = await Promise.all(replicas.map((nodeId) => requested.get(nodeId)!));
    return {
      topic: tp.topic,
      partition: tp.partition,
      topicId: id.topicId,
      leader: row?.leader,
      leaderEpoch: row?.term ?? term(0),
      replicas: described,
    };
  }

  private async describeReplicaOf(
    nodeId: NodeId,
    tp: TopicPartition,
  ): Promise<api.ReplicaDescription> {
    try {
      return { nodeId, isReachable: true, ...(await this.stateOfReplica(nodeId, tp)) };
    } catch (error) {
      return {
        nodeId,
        isReachable: false,
        reason: messageOf(error),
      };
    }
  }

  private stateOfReplica(nodeId: NodeId, tp: TopicPartition): Promise<api.ReplicaState> {
    if (nodeId === this.options.self) return this.own.describeReplica(tp);
    return this.remote(nodeId, DESCRIBE_MS_MAX).describeReplica(tp);
  }

  async transferLeadership(tp: TopicPartition, to: NodeId, leaderEpoch?: number): Promise<void> {
    const { id, replicas } = this.placements.locate(tp);
    if (!replicas.includes(to)) {
      throw new BrokerError(
        'INVALID_REPLICA_ASSIGNMENT',
        `Broker ${to} has no replica of ${showTopicPartition(tp)}; its replicas are on ${replicas.join(', ')}.`,
      );
    }
    const leader = await this.findLeader(id, tp);
    if (leader !== this.options.self) {
      return this.remote(leader, this.options.transferMsMax).transferLeadership(
        tp,
        to,
        leaderEpoch,
      );
    }
    return this.transferHere(tp, to, leaderEpoch);
  }

  private async transferHere(tp: TopicPartition, to: NodeId, leaderEpoch?: number): Promise<void> {
    await this.own.transferLeadership(tp, to, leaderEpoch);
    await this.awaitLeader(this.placements.locate(tp).id, to, tp);
    // Notify the new leader that it was chosen explicitly, so that the preferred leader rebalance
    // (leader-balancer.ts) does not move the leadership away from it again.
    if (to !== this.options.self) {
      const reported = this.remote(to, this.options.transferMsMax).transferLeadership(tp, to);
      reported.catch(() => undefined);
    }
  }

  /** The default command names this broker's files, so it cannot start another on the same host. */
  private startCommandOf(nodeId: NodeId): string {
    const { self, restartCommand } = this.options;
    const { image } = this.modules.metadata;
    const hosts = [nodeId, self].map((id) => image.broker(id)?.host ?? '');
    const isNeighbor = nodeId !== self && (hosts[0] === hosts[1] || hosts.every(isLoopback));
    const startsOne = /^npx flotilla broker start(?!.*(?:--brokers|\{id\}))/.test(restartCommand);
    return isNeighbor && startsOne
      ? 'npx flotilla broker start --config FILE --data DIRECTORY'
      : restartCommand.replaceAll('{id}', String(nodeId));
  }

  async clusterHealth(): Promise<api.ClusterHealth> {
    const { metadata, host, gate, handovers, connectivity } = this.modules;
    if (!handovers.isEmpty) await handovers.ended();
    return clusterHealthOf(metadata.storedImage, host, {
      self: this.options.self,
      gate,
      connectivity,
      startOf: (nodeId) => this.startCommandOf(nodeId),
      faultOf: async (nodeId, tp) => {
        const described = await this.describeReplicaOf(nodeId, tp);
        return described.isReachable ? described.fault : described.reason;
      },
      metadataFaultOf: (nodeId) => this.metadataFaultOf(nodeId),
      stateOf: (nodeId) => this.stateOf(nodeId),
      notReady: this.modules.readiness,
      isRecovering: this.modules.recovery.isUnfinished,
      votersMax: this.modules.config.metadataVoters,
      replicasOf: async (tp) => (await this.describePartition(tp)).replicas,
    });
  }

  /**
   * Returns why the broker's metadata replica has failed. Returns undefined if the replica is
   * healthy or the broker does not respond.
   */
  async metadataFaultOf(nodeId: NodeId): Promise<string | undefined> {
    try {
      const metadata = { topic: METADATA_TOPIC, partition: 0 };
      const { role, fault } = await this.stateOfReplica(nodeId, metadata);
      if (role !== 'failed' || fault === undefined) return fault;
      return `it no longer receives metadata updates, so it hands its partitions to other brokers: ${fault}`;
    } catch (error) {
      const hasFailed = error instanceof BrokerError && error.errorName === 'KAFKA_STORAGE_ERROR';
      return hasFailed ? error.message : undefined;
    }
  }

  private async stateOf(nodeId: NodeId): Promise<BrokerState | undefined> {
    const { machineClock } = this.modules;
    const askedMs = machineClock.now();
    const load = await askBroker(this.context, nodeId, ownLoad, {}).catch(() => undefined);
    if (load === undefined) return undefined;
    const { obstacle, uncompacted, archive, timeMs, pendingGrowths, setAside, overdue } = load;
    const ahead = clockAheadMs(timeMs, { askedMs, answeredMs: machineClock.now() });
    return {
      obstacle,
      fullDisk: load.fullDisk,
      fillingDisk: load.fillingDisk,
      recoveryDelay: load.recoveryDelay,
      isRestoreIdle: load.isRestoreIdle,
      uncompacted,
      archive,
      pendingGrowths,
      setAside,
      overdue,
      clockAheadMs: ahead,
    };
  }

  ask<Request, Answer>(
    operation: AdminOperation<Request, Answer>,
    request: Request,
  ): Promise<Answer> {
    return definitionOf(operation).execute(this.context, request);
  }

  askBroker<Requested, Own>(
    to: NodeId,
    query: AdminQuery<Requested, Own>,
    requested: Requested,
  ): Promise<Own> {
    return askBroker(this.context, to, query, requested);
  }

  initProducerId(): Promise<api.ProducerIdentity> {
    const refusal = this.modules.stateMemory.refusal('producers');
    // Producers count as idle after a while, so the client should try again.
    if (refusal === undefined) return this.modules.producerIds.take();
    return Promise.reject(new BrokerError('COORDINATOR_LOAD_IN_PROGRESS', refusal));
  }

  group<Kind extends GroupRequestKind>(
    request: GroupRequestOf<Kind>,
    options?: api.GroupCallOptions,
  ): Promise<GroupResponseOf<Kind>> {
    return this.modules.groups.route(request, options);
  }

  async findCoordinator(groupId: string): Promise<api.BrokerDescription> {
    return this.describeCoordinator(
      await this.modules.groups.findCoordinator(groupId, this.connectivity()),
    );
  }

  transaction<Kind extends TransactionRequestKind>(
    request: TransactionRequestOf<Kind>,
  ): Promise<TransactionResponseOf<Kind>> {
    return this.modules.transactions.route(request);
  }

  readonly share: api.ShareApi['share'] = (request, options) =>
    this.modules.shares.route(request, options);

  async findTransactionCoordinator(transactionalId: string): Promise<api.BrokerDescription> {
    return this.describeCoordinator(
      await this.modules.transactions.findCoordinator(transactionalId, this.connectivity()),
    );
  }

  private async describeCoordinator(nodeId: NodeId): Promise<api.BrokerDescription> {
    const { brokers } = await this.describeCluster();
    const coordinator = brokers.find((broker) => broker.nodeId === nodeId);
    if (coordinator === undefined) throw new BrokerError('COORDINATOR_NOT_AVAILABLE');
    return coordinator;
  }

  connectivity(): Connectivity {
    return this.modules.connectivity;
  }

  metadataStatus(): MetadataStatus {
    return this.modules.gate.status;
  }

  lostMsAgo(nodeId: NodeId): number | undefined {
    return this.modules.host.peers.lostMsAgo(nodeId);
  }

  async limitCopies(rate: number | undefined): Promise<void> {
    await this.modules.admin.changeEntries(copyRateChange(this.options.self, rate));
  }

  async deleteRecords(request: DeleteRecordsRequest, { isFlushed = false } = {}): Promise<Offset> {
    rejectWriteToInternalTopic(request.topic);
    const { id, replicas } = this.placements.locate(request);
    this.modules.settings.rejectDeletion(id.topicId, request.topic);
    await rejectProtected(this.context, request.topic, 'trim');
    const { self } = this.options;
    const { peers } = this.modules.host;
    const tp = { ...request, topicId: id.topicId };
    // Look up the end first, so that the upload includes every record that is deleted.
    const { offset: end } = await this.listOffsets({ ...request, at: { kind: 'latest' } });
    if (!isFlushed) await flushBeforeDrop(this.context, request.topic, [request.partition]);
    const leader = await this.findLeader(id, request);
    return deleteRecords(request, {
      leader,
      others: replicas.filter((nodeId) => nodeId !== leader && peers.isConnected(nodeId)),
      end: end!,
      logEnd: async () => {
        const described = await this.describeReplicaOf(leader, request);
        return described.isReachable ? offset(described.logEnd[0]) : end!;
      },
      deleteOn: (nodeId, before) =>
        nodeId === self
          ? this.own.deleteRecordsHere(tp, before)
          : this.deleteRecordsThere(nodeId, tp, before),
    });
  }

  deleteRecordsThere(
    nodeId: NodeId,
    tp: TopicPartition & { readonly topicId: Uuid },
    before: Offset,
  ): Promise<Offset> {
    return this.remote(nodeId, DELETE_MS_MAX).deleteRecords(tp, before);
  }

  private findLeader(id: PartitionId, tp: TopicPartition): Promise<NodeId> {
    return this.modules.lookup.find(id, this.options.leaderWaitMs, showTopicPartition(tp));
  }

  private async awaitLeader(id: PartitionId, wanted: NodeId, tp: TopicPartition): Promise<void> {
    const { clock, host } = this.modules;
    const deadline = clock.monotonic() + this.options.transferMsMax;
    while (host.leadership.get(partitionKey(id))?.leader !== wanted) {
      if (clock.monotonic() >= deadline) {
        throw new BrokerError(
          'REQUEST_TIMED_OUT',
          `Broker ${wanted} did not take over ${showTopicPartition(tp)} in time.`,
        );
      }
      await sleep(clock, this.options.tickMs);
    }
  }

  private remote(peer: NodeId, timeoutMs: number): RemoteBroker {
    return new RemoteBroker(this.modules.host.peers, peer, timeoutMs);
  }
}
