/**
 * Routes transaction requests from all gateways. A transactional id belongs to one partition of
 * `__transaction_state`, and the leader of that partition is its coordinator. A marker goes to the
 * leader of its target partition.
 */
import type { Topic } from '../../metadata/entities.ts';
import { BrokerError } from '../../model/errors.ts';
import type { NodeId } from '../../model/ids.ts';
import {
  decodeTransactionRequest,
  decodeTransactionResponse,
  encodeTransactionRequest,
  encodeTransactionResponse,
} from '../../api/transaction/codec.ts';
import type {
  ListRequest,
  TransactionListing,
  TransactionRequest,
  TransactionRequestKind,
  TransactionRequestOf,
  TransactionResponse,
  TransactionResponseOf,
} from '../../api/transaction/requests.ts';
import type { PartitionId } from '../../model/topic-partition.ts';
import { checkTransactionalId } from './state/validate-requests.ts';
import {
  CoordinatorRuntime,
  type CoordinatorRuntimeModules,
  type CoordinatorRuntimeOptions,
} from '../../cluster/coordinator/coordinator-runtime.ts';
import { partitionIdForKey } from '../../cluster/coordinator/state-topic.ts';
import type { Connectivity } from '../../cluster/leaders/connectivity.ts';
import {
  handleRequest,
  type CoordinatorRequest,
  type HandlerModules,
} from './handle-coordinator-request.ts';
import type { MarkerSender } from './marker-sender.ts';
import type { TransactionShard } from './transaction-shard.ts';

export interface TransactionRouterOptions extends CoordinatorRuntimeOptions {
  /** The longest time that a coordinator may take to respond. */
  readonly responseMsMax: number;
}

export interface TransactionRouterModules
  extends HandlerModules, CoordinatorRuntimeModules<TransactionShard> {
  readonly markerSender: MarkerSender;
}

type SingleIdRequest = Exclude<CoordinatorRequest, ListRequest>;

export class TransactionRouter {
  readonly runtime: CoordinatorRuntime<TransactionShard>;
  private readonly options: TransactionRouterOptions;
  private readonly modules: TransactionRouterModules;

  constructor(options: TransactionRouterOptions, modules: TransactionRouterModules) {
    this.options = options;
    this.modules = modules;
    this.runtime = new CoordinatorRuntime(options, modules);
  }

  /**
   * Lists the transactions that this broker coordinates and that have not ended. The result
   * includes state changes that are not committed to the log yet.
   */
  listOpen(): TransactionListing[] {
    return this.runtime.shards.flatMap(
      ({ leadership }) => leadership.activeCoordinator?.listOpen() ?? [],
    );
  }

  /**
   * Returns the coordinator of a transactional id. Creates `__transaction_state` if it does not
   * exist yet.
   */
  async findCoordinator(transactionalId: string, connectivity: Connectivity): Promise<NodeId> {
    checkTransactionalId(transactionalId);
    return this.runtime.findCoordinator(
      partitionIdForKey(await this.ensureTopic(), transactionalId),
      connectivity,
    );
  }

  async route<Kind extends TransactionRequestKind>(
    request: TransactionRequestOf<Kind>,
  ): Promise<TransactionResponseOf<Kind>> {
    return (await this.dispatch(request, true)) as TransactionResponseOf<Kind>;
  }

  /**
   * Handles a request without forwarding it, for clients that find coordinators and leaders
   * themselves. A request to list transactions returns only those that this broker coordinates.
   */
  async handle<Kind extends TransactionRequestKind>(
    request: TransactionRequestOf<Kind>,
  ): Promise<TransactionResponseOf<Kind>> {
    return (await this.dispatch(request, false)) as TransactionResponseOf<Kind>;
  }

  /**
   * Handles a request that another broker forwarded. `partition` is the partition of
   * `__transaction_state`, and is ignored for markers.
   */
  async handleForwarded(partition: number, bytes: Uint8Array): Promise<Uint8Array> {
    const request = decodeTransactionRequest(bytes);
    if (request.kind === 'mark' || request.kind === 'abort-hanging') {
      return encodeTransactionResponse(await this.modules.markerSender.handle(request, false));
    }
    const id = this.runtime.partitionId(partition);
    return encodeTransactionResponse(await this.handleOnceLoaded(id, request));
  }

  private async dispatch(
    request: TransactionRequest,
    mayForward: boolean,
  ): Promise<TransactionResponse> {
    if (request.kind === 'mark' || request.kind === 'abort-hanging') {
      return this.modules.markerSender.handle(request, mayForward);
    }
    if (request.kind === 'list') return this.list(request, mayForward);
    checkTransactionalId(request.transactionalId);
    const topic = this.modules.topic.known ?? (await this.topicFor(request));
    const partition = partitionIdForKey(topic, request.transactionalId);
    return mayForward
      ? this.routeTo(partition, request)
      : this.handleOnceLoaded(partition, request);
  }

  /**
   * Returns the `__transaction_state` topic. If the topic does not exist, an `init` request creates
   * it. Any other request fails, because its transactional id cannot be known yet.
   */
  private async topicFor({ kind }: SingleIdRequest): Promise<Topic> {
    const topic = kind === 'init' ? await this.ensureTopic() : await this.modules.topic.find();
    if (topic !== undefined) return topic;
    const isOperator = kind === 'describe' || kind === 'terminate';
    throw new BrokerError(
      isOperator ? 'TRANSACTIONAL_ID_NOT_FOUND' : 'INVALID_PRODUCER_ID_MAPPING',
    );
  }

  private async ensureTopic(): Promise<Topic> {
    const { topic } = this.modules;
    return (await topic.find()) ?? topic.ensure();
  }

  private async list(request: ListRequest, mayForward: boolean): Promise<TransactionResponse> {
    const topic = await this.modules.topic.find();
    const lists = (topic?.partitions ?? []).map(async (_, partition) => {
      const id = { topicId: topic!.topicId, partition };
      if (!mayForward && !this.runtime.isCoordinator(id)) return [];
      const response = await (mayForward
        ? this.routeTo(id, request)
        : this.handleOnceLoaded(id, request));
      return (response as TransactionResponseOf<'list'>).transactions;
    });
    return { kind: 'list', transactions: (await Promise.all(lists)).flat() };
  }

  private routeTo(id: PartitionId, request: CoordinatorRequest): Promise<TransactionResponse> {
    return this.runtime.route(id, {
      local: () => this.handleOnceLoaded(id, request),
      forward: async (coordinator) =>
        decodeTransactionResponse(
          await coordinator.transaction(id.partition, encodeTransactionRequest(request)),
        ),
      timeoutMs: this.options.responseMsMax,
    });
  }

  private async handleOnceLoaded(
    id: PartitionId,
    request: CoordinatorRequest,
  ): Promise<TransactionResponse> {
    const { leadership } = await this.runtime.loadedShard(id);
    return handleRequest(leadership, request, this.modules);
  }
}
