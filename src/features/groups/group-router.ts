/**
 * Routes consumer group requests from all gateways. A group belongs to one partition of
 * `__consumer_offsets`, and the leader of that partition is its coordinator.
 */
import { BrokerError } from '../../model/errors.ts';
import type { NodeId, Uuid } from '../../model/ids.ts';
import { decodeGroupResponse, encodeGroupResponse } from '../../api/group/codec.ts';
import { decodeForwarded, encodeForwarded } from './request-key-limits.ts';
import { checkGroupId } from './state/validate-requests.ts';
import type {
  GroupRequest,
  GroupRequestKind,
  GroupRequestOf,
  GroupResponse,
  GroupResponseOf,
} from '../../api/group/requests.ts';
import type { PartitionId } from '../../model/topic-partition.ts';
import type { TransactionMarker } from '../../model/transaction-types.ts';
import type { GroupCallOptions } from '../../api/broker-api.ts';
import {
  CoordinatorRuntime,
  type CoordinatorRuntimeModules,
  type CoordinatorRuntimeOptions,
} from '../../cluster/coordinator/coordinator-runtime.ts';
import { partitionIdForKey } from '../../cluster/coordinator/state-topic.ts';
import type { Connectivity } from '../../cluster/leaders/connectivity.ts';
import type { RemoteBroker } from '../../cluster/remote-broker.ts';
import { DisconnectWatcher } from './disconnect-watcher.ts';
import { ForwardedCalls } from './forwarded-calls.ts';
import type { HandlerModules } from './handle-request.ts';
import { handleWithRestores } from './restoring-topics.ts';
import { fanOut, isMultiGroupRequest, type Coordinators } from './multi-group-requests.ts';
import type { GroupShard } from './group-shard.ts';
import type { TopicCleaner } from './topic-cleaner.ts';
import type { MetadataPartition } from '../../cluster/metadata/metadata-partition.ts';
import type { LogEnds } from '../../cluster/replicas/log-ends.ts';

export interface GroupRouterOptions extends CoordinatorRuntimeOptions {
  /** The longest time that a join or sync waits for the other members. */
  readonly membersWaitMsMax: number;
  /**
   * The longest time that the coordinator may take to commit the records of a request. It is part
   * of the timeout for forwarded requests.
   */
  readonly commitMsMax: number;
}

export interface GroupRouterModules extends HandlerModules, CoordinatorRuntimeModules<GroupShard> {
  readonly metadata: MetadataPartition;
  readonly logs: Pick<LogEnds, 'stop'>;
  readonly cleaner: TopicCleaner;
}

/**
 * Extra time for the network round trip, which is added to the timeout of a request that is
 * forwarded to the coordinator. It is not added for JoinGroup and SyncGroup, whose timeout is
 * `membersWaitMsMax`.
 */
const ROUND_TRIP_MS = 5000;

const ALL_TOPICS = (): boolean => true;

export class GroupRouter {
  readonly runtime: CoordinatorRuntime<GroupShard>;
  private readonly options: GroupRouterOptions;
  private readonly modules: GroupRouterModules;
  private readonly disconnects = new DisconnectWatcher((request) => this.route(request));
  private readonly calls: ForwardedCalls;
  /** Topic ids by name, as of the last change of the metadata. */
  private topics: ReadonlyMap<string, Uuid> = new Map();
  private partitionCount = 0;

  constructor(options: GroupRouterOptions, modules: GroupRouterModules) {
    this.options = options;
    this.modules = modules;
    this.runtime = new CoordinatorRuntime(options, modules);
    const { host } = modules;
    this.calls = new ForwardedCalls({
      self: options.self,
      isConnected: (broker) => host.peers.isConnected(broker),
    });
    host.onPeerChange(() => this.calls.peersChanged());
  }

  stopMeasuringLag(): void {
    this.modules.logs.stop();
  }

  cleanTopics(): void {
    void this.modules.cleaner.cleanIfDue(this.runtime.shards);
  }

  pruneLagHistory(): void {
    this.modules.lagHistory.prune();
  }

  /**
   * Notifies the group coordinators of deleted topics and changed partition counts. Call this after
   * each metadata change and before the next one. That way, the deletion of a topic is noticed even
   * if a topic with the same name is then created.
   */
  metadataChanged(): void {
    this.modules.cleaner.metadataChanged();
    const { image } = this.modules.metadata;
    const topics = new Map(image.topics.map(({ name, topicId }) => [name, topicId]));
    const deleted: string[] = [];
    for (const [name, topicId] of this.topics) if (topics.get(name) !== topicId) deleted.push(name);
    const partitionCount = image.topics.reduce((sum, { partitions }) => sum + partitions.length, 0);
    const hasGrown = partitionCount !== this.partitionCount;
    this.topics = topics;
    this.partitionCount = partitionCount;
    if (deleted.length === 0 && !hasGrown) return;
    for (const shard of this.runtime.shards) {
      shard.topicsDeleted(deleted);
      shard.activeCoordinator?.topicsChanged();
    }
  }

  /**
   * Returns the broker that coordinates the group. Returns undefined while the coordinator is being
   * elected, or if `__consumer_offsets` has not been created yet.
   */
  knownCoordinator(groupId: string): NodeId | undefined {
    const partition = this.knownPartitionOf(groupId);
    return partition && this.modules.lookup.known(partition);
  }

  async findCoordinator(groupId: string, connectivity: Connectivity): Promise<NodeId> {
    return this.runtime.findCoordinator(await this.partitionOf(groupId), connectivity);
  }

  /**
   * Sends a request to the group's coordinator, on whichever broker that is. Once the coordinator
   * is known, requests reach it in the order of the calls.
   */
  async route<Kind extends GroupRequestKind>(
    request: GroupRequestOf<Kind>,
    options: GroupCallOptions = {},
  ): Promise<GroupResponseOf<Kind>> {
    this.disconnects.track(request, options);
    const response = isMultiGroupRequest(request)
      ? await fanOut(await this.allCoordinators(options), request)
      : await this.routeTo(
          this.knownPartitionOf(request.groupId) ?? (await this.partitionOf(request.groupId)),
          request,
          options,
        );
    return response as GroupResponseOf<Kind>;
  }

  /**
   * Handles a request locally, for clients that find coordinators themselves. Requests for several
   * or all groups cover only the groups that this broker coordinates.
   */
  async handle<Kind extends GroupRequestKind>(
    request: GroupRequestOf<Kind>,
    options: GroupCallOptions = {},
  ): Promise<GroupResponseOf<Kind>> {
    this.disconnects.track(request, options);
    const response = isMultiGroupRequest(request)
      ? await fanOut(this.localCoordinators(), request)
      : await this.handleOnceLoaded(this.knownPartitionOf(request.groupId), request, {
          mayDescribe: ALL_TOPICS,
          ...options,
        });
    return response as GroupResponseOf<Kind>;
  }

  /**
   * Handles a request that another broker forwarded. `call` is an optional id for the request. The
   * forwarding broker uses that id to cancel the request if its client disconnects.
   */
  async handleForwarded(partition: number, bytes: Uint8Array, call?: string): Promise<Uint8Array> {
    const request = decodeForwarded(bytes);
    const id = this.runtime.partitionId(partition);
    const handle = (options: GroupCallOptions) => this.handleOnceLoaded(id, request, options);
    const response =
      call === undefined
        ? await handle({})
        : await this.calls.serve(call, (signal) => handle({ signal }));
    return encodeGroupResponse(response);
  }

  /** Resolves when the marker is committed on this broker's partition of `__consumer_offsets`. */
  async endTransaction(partition: PartitionId, marker: TransactionMarker): Promise<void> {
    const { leadership } = await this.runtime.loadedShard(partition);
    await leadership.requireActive().handle({ kind: 'end-transaction', marker });
  }

  forwardedCallEnded(call: string): void {
    this.calls.cancel(call);
  }

  private routeTo(
    partition: PartitionId,
    request: GroupRequest,
    options: GroupCallOptions,
  ): Promise<GroupResponse> {
    const { membersWaitMsMax, commitMsMax } = this.options;
    const waitsForMembers = request.kind === 'join' || request.kind === 'sync';
    const heldMs =
      request.kind === 'consumer-heartbeat'
        ? Math.min(Math.max(request.waitMs ?? 0, 0), membersWaitMsMax)
        : 0;
    const signal = waitsForMembers || heldMs > 0 ? options.signal : undefined;
    return this.runtime.route(partition, {
      local: () =>
        options.waitsForCoordinator === true
          ? this.handleOnceLoaded(partition, request, options)
          : handleWithRestores(this.runtime.shard(partition), request, this.modules, options),
      forward: (coordinator) => this.forward(coordinator, partition, request, signal),
      timeoutMs: waitsForMembers ? membersWaitMsMax : heldMs + commitMsMax + ROUND_TRIP_MS,
    });
  }

  /**
   * Forwards a request to the broker that hosts the group's coordinator. Aborting `signal` cancels
   * the request on that broker.
   */
  private async forward(
    coordinator: RemoteBroker,
    { partition }: PartitionId,
    request: GroupRequest,
    signal: AbortSignal | undefined,
  ): Promise<GroupResponse> {
    const bytes = encodeForwarded(request);
    const send = (call?: string) => coordinator.group(partition, bytes, call);
    const response =
      signal === undefined
        ? await send()
        : await this.calls.forward(signal, send, (call) => coordinator.callEnded(call));
    return decodeGroupResponse(response);
  }

  private async handleOnceLoaded(
    partition: PartitionId | undefined,
    request: GroupRequest,
    options: GroupCallOptions,
  ): Promise<GroupResponse> {
    if (partition === undefined) throw new BrokerError('NOT_COORDINATOR');
    return handleWithRestores(
      await this.runtime.loadedShard(partition),
      request,
      this.modules,
      options,
    );
  }

  /**
   * Returns the group's partition of `__consumer_offsets`, or undefined if that topic does not
   * exist yet.
   */
  private knownPartitionOf(groupId: string): PartitionId | undefined {
    checkGroupId(groupId);
    const { known } = this.modules.topic;
    return known === undefined ? undefined : partitionIdForKey(known, groupId);
  }

  /**
   * Returns the group's partition of `__consumer_offsets`, and creates that topic if it does not
   * exist yet.
   */
  async partitionOf(groupId: string): Promise<PartitionId> {
    return (
      this.knownPartitionOf(groupId) ??
      partitionIdForKey(await this.modules.topic.ensure(), groupId)
    );
  }

  private async allCoordinators(options: GroupCallOptions): Promise<Coordinators> {
    const topic = await this.modules.topic.find();
    return {
      partitionCount: topic?.partitions.length ?? 0,
      ask: (partition, request) =>
        this.routeTo({ topicId: topic!.topicId, partition }, request, options),
    };
  }

  /**
   * Sends requests only to the coordinators on this broker. A request to list groups gets an empty
   * list for each `__consumer_offsets` partition that another broker coordinates.
   */
  private localCoordinators(): Coordinators {
    const { known } = this.modules.topic;
    return {
      partitionCount: known?.partitions.length ?? 0,
      ask: async (number, request) => {
        const partition = { topicId: known!.topicId, partition: number };
        const isLocal = this.runtime.isCoordinator(partition);
        if (request.kind === 'list' && !isLocal) return { kind: 'list', groups: [] };
        return this.handleOnceLoaded(partition, request, {});
      },
    };
  }
}
