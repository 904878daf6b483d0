/**
 * Implements BrokerApi over one broker connection, with many requests in flight. It does not depend
 * on a socket implementation, and runs unchanged in Node, browsers and the simulator. It neither
 * retries nor reconnects.
 *
 * Every request ends with a response, a timeout, or the loss of the connection. REQUEST_TIMED_OUT
 * and NETWORK_EXCEPTION can occur after the request was sent, so the outcome of a write is then
 * unknown. Under a quota, writes and fetches first wait for their turn (request-throttle.ts).
 */
import { MalformedBytes } from '../../base/byte-reader.ts';
import type * as api from '../../api/broker-api.ts';
import type { AdminOperation } from '../../api/admin-operation-interface.ts';
import * as requests from '../../api/wire/requests.ts';
import { partitionDescriptionFromWire } from '../../api/wire/replica-description-codec.ts';
import * as responses from '../../api/wire/responses.ts';
import type {
  GroupRequest,
  GroupRequestKind,
  GroupRequestOf,
  GroupResponseOf,
} from '../../api/group/requests.ts';
import type {
  ShareRequestKind,
  ShareRequestOf,
  ShareResponseOf,
} from '../../api/share/requests.ts';
import type {
  TransactionRequestKind,
  TransactionRequestOf,
  TransactionResponseOf,
} from '../../api/transaction/requests.ts';
import { BrokerError } from '../../model/errors.ts';
import type { NodeId } from '../../model/ids.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import type { Clock } from '../../platform/clock.ts';
import type { Connection } from '../../platform/network.ts';
import {
  decodeServerFrame,
  encodeRequest,
  PROTOCOL_VERSION,
  type Request,
  type RequestKind,
  type ServerFrame,
} from '../../protocol/client-frame.ts';
import { installed } from '../lazy-group-codec.ts';
import type { BacklogDetector } from './backlog-detector.ts';
import { helloFromWire, type ServerHello } from './handshake-response.ts';
import {
  DeadConnectionDetector,
  type SilenceListener,
  transferMs,
} from './dead-connection-detector.ts';
import { PendingRequests } from './pending-requests.ts';
import { RequestThrottle } from './request-throttle.ts';
import type { AskShare } from '../share/send-request.ts';
import { splitBatches } from './split-batches.ts';
import type { SubscribeOptions, Subscription } from './partition-subscription.ts';
import { SubscriptionRegistry } from './subscription-registry.ts';
import type { TransactionCodec } from '../transaction-protocol-codec.ts';
import { Views, type Watch, type WatchOptions } from '../views.ts';

export interface BrokerClientOptions {
  readonly clientName: string;
  /**
   * How long to wait for a response, in addition to any wait that the request itself specifies
   * (`timeoutMs`, `waitMsMax`).
   */
  readonly requestTimeoutMs: number;
  /** After this much silence, the client probes the broker (dead-connection-detector.ts). */
  readonly silenceMsMax: number;
  /**
   * The codec for transaction requests. Without it, the `transaction` method rejects every call.
   */
  readonly transactionCodec?: TransactionCodec | undefined;
  /**
   * The function that sends share group requests. Without it, the `share` method rejects every
   * call.
   */
  readonly askShare?: AskShare | undefined;
}

/**
 * The handshake timeout. It can be short, because the broker responds to the handshake without
 * waiting for anything.
 */
const HELLO_MS_MAX = 5000;
/**
 * When a connection has been silent for too long, the client sends a request to check that the
 * broker is alive. This is the timeout for that request, unless `requestTimeoutMs` is shorter.
 */
const PROBE_MS_MAX = 10_000;
const LARGE_BYTES_MIN = 128 * 1024;
const NO_BYTES = new Uint8Array();

type HelloLogin = Pick<NonNullable<Request['hello']>, 'token' | 'willAuthenticate'>;
type ResponseKind = Exclude<RequestKind, 'addCredit'>;
type ResponseOf<Kind extends ResponseKind> = NonNullable<ServerFrame[Kind]>;

export class BrokerClient implements api.BrokerApi {
  /** Resolves with the reason as soon as no more requests can be sent. */
  readonly closed: Promise<string>;
  handshakeMs = 0;
  /** @internal */
  readonly writes: RequestThrottle;
  /** @internal */
  readonly fetches: RequestThrottle;
  /** @internal */
  declare backlog?: BacklogDetector;
  /** @internal Set if the client's credentials were used. `token` is the last one accepted. */
  declare login?: { readonly token: string | undefined; renew(): Promise<void> };
  private readonly clock: Clock;
  private readonly connection: Connection;
  private readonly options: BrokerClientOptions;
  private readonly pending: PendingRequests;
  private readonly subscriptions: SubscriptionRegistry;
  private readonly views: Views;
  private readonly liveness: DeadConnectionDetector;
  /** Resolves when the underlying connection has closed. */
  private readonly gone: Promise<void>;
  private readonly drainListeners = new Set<(withinMs: number) => void>();
  /** How soon the broker will stop, if it has announced that. */
  private drainingMs: number | undefined;
  private serverHello: ServerHello | undefined;
  private closeReason: string | undefined;
  private readonly closure = Promise.withResolvers<string>();

  constructor(connection: Connection, clock: Clock, options: BrokerClientOptions) {
    this.connection = connection;
    this.clock = clock;
    this.options = options;
    this.writes = new RequestThrottle('producer_byte_rate', clock);
    this.fetches = new RequestThrottle('consumer_byte_rate', clock);
    this.pending = new PendingRequests(
      clock,
      (id) => this.subscriptions.has(id) || this.views.has(id),
    );
    this.subscriptions = new SubscriptionRegistry({
      subscribe: (subscribe) => this.send('subscribe', { subscribe }, options.requestTimeoutMs),
      unsubscribe: (subscription) => this.call('unsubscribe', { unsubscribe: { subscription } }),
      post: (request) => this.connection.send(encodeRequest(this.pending.nextId(), request)),
    });
    this.views = new Views({
      watch: (watch) => this.send('watch', { watch }, options.requestTimeoutMs),
      unwatch: (watch) => this.call('unwatch', { unwatch: { watch } }),
    });
    this.closed = this.closure.promise;
    this.gone = new Promise((resolve) => {
      connection.handle({
        frame: (frame) => this.receive(frame),
        alive: () => this.liveness.markAlive(),
        closed: (reason) => {
          this.fail(reason);
          resolve();
        },
      });
    });
    const answerMs = Math.min(PROBE_MS_MAX, options.requestTimeoutMs);
    this.liveness = new DeadConnectionDetector(clock, {
      silenceMs: options.silenceMsMax,
      answerMs,
      probe: () => this.describeCluster().catch(() => undefined),
      giveUp: (silentMs) => this.abandon(`no response for ${silentMs} ms`),
      hasMoved: () => connection.hasMoved?.() === true,
      isAwaited: () => this.pending.size + this.subscriptions.size > 0,
    });
  }

  /**
   * Sends the handshake (hello) request. All other requests must wait for its response. `login`
   * holds the login fields of the handshake.
   */
  async sendHello(clientVersion: string, login?: HelloLogin): Promise<ResponseOf<'hello'>> {
    const version = { protocolVersionMin: PROTOCOL_VERSION, protocolVersionMax: PROTOCOL_VERSION };
    const { clientName } = this.options;
    const notices = { tellOnTheWay: true, tellThrottle: true };
    const hello = { clientName, clientVersion, ...version, ...login, ...notices };
    const startedMs = this.clock.monotonic();
    const response = await this.call('hello', { hello }, HELLO_MS_MAX);
    this.handshakeMs = this.clock.monotonic() - startedMs;
    return response;
  }

  /**
   * Completes the handshake with the broker's final hello response, after which requests may be
   * sent. On a listener that requires authentication, that response comes after the login.
   */
  begin(hello: ResponseOf<'hello'>): ServerHello {
    this.serverHello = helloFromWire(hello);
    return this.serverHello;
  }

  authenticate(
    authenticate: NonNullable<Request['authenticate']>,
  ): Promise<ResponseOf<'authenticate'>> {
    return this.call('authenticate', { authenticate });
  }

  async close(): Promise<void> {
    this.fail('closed by the client');
    this.connection.close('closed by the client');
    await this.gone;
  }

  /** Streams the records of one partition as they are committed; see partition-subscription.ts. */
  subscribe(options: SubscribeOptions): Subscription {
    return this.subscriptions.open(options);
  }

  /**
   * Subscribes to an HTTP API path, such as `/v1/topics`, and delivers its JSON response whenever
   * the response changes (client/views.ts). Throws if the connection has
   * ended.
   */
  watch(options: WatchOptions): Watch {
    return this.views.open(options);
  }

  /**
   * Calls the listener once when the broker announces its shutdown, or immediately if it already
   * has. Requests in flight still get a response if they finish in time; new requests should go to
   * another broker. Returns a function that removes the listener.
   */
  onDraining(listener: (withinMs: number) => void): () => void {
    if (this.drainingMs === undefined) this.drainListeners.add(listener);
    else listener(this.drainingMs);
    return () => this.drainListeners.delete(listener);
  }

  onSilence(listener: SilenceListener): void {
    this.liveness.watch(listener);
  }

  /** @internal The detector is passed in to keep it out of the `core` build, which has no room. */
  useBacklogDetector(detector: BacklogDetector): void {
    this.backlog = this.pending.clock = detector;
  }

  isSilent(): boolean {
    return this.liveness.isSilent();
  }

  async describeCluster(): Promise<api.ClusterDescription> {
    return responses.clusterDescriptionFromWire(
      await this.call('describeCluster', { describeCluster: {} }),
    );
  }

  async describeTopics(
    names?: readonly string[],
    options?: api.DescribeTopicsOptions,
  ): Promise<api.TopicDescription[]> {
    const describeTopics = requests.describeTopicsRequestToWire(names);
    if (options?.only?.length === 0) describeTopics.countsOnly = true;
    if (options?.allowStale) describeTopics.allowStale = true;
    return responses.topicDescriptionsFromWire(
      await this.call('describeTopics', { describeTopics }),
    );
  }

  /** The records are not copied, so they must not change until the produce response arrives. */
  async produce(request: api.ProduceRequest): Promise<api.ProduceReceipt> {
    const produce = requests.produceRequestToWire(request);
    return responses.produceReceiptFromWire(
      await this.writes.run(
        request.records,
        () => this.call('produce', { produce }, this.timeoutMs(request.timeoutMs)),
        request.topic,
      ),
    );
  }

  async fetch(request: api.FetchRequest): Promise<api.FetchResult> {
    const fetch = requests.fetchRequestToWire(request);
    const answer = await this.fetches.run(NO_BYTES, () =>
      this.call('fetch', { fetch }, this.timeoutMs(request.waitMsMax)),
    );
    return responses.fetchHeaderFromWire(answer, splitBatches(answer.records ?? NO_BYTES));
  }

  async listOffsets(request: api.ListOffsetsRequest): Promise<api.ListedOffset> {
    const listOffsets = requests.listOffsetsRequestToWire(request);
    return responses.listedOffsetFromWire(await this.call('listOffsets', { listOffsets }));
  }

  async createTopic(request: api.CreateTopicRequest): Promise<api.CreatedTopic> {
    const createTopic = requests.createTopicRequestToWire(request);
    return responses.createdTopicFromWire(await this.call('createTopic', { createTopic }));
  }

  async deleteTopic(name: string, topicId = ''): Promise<void> {
    await this.call('deleteTopic', { deleteTopic: { name, topicId } });
  }

  async addPartitions(
    name: string,
    partitionCount: number,
    { topicId = '' }: api.AddPartitionsOptions = {},
  ): Promise<void> {
    const addPartitions = { ...requests.addPartitionsRequestToWire(name, partitionCount), topicId };
    await this.call('addPartitions', { addPartitions });
  }

  async describeTopicConfig(
    name: string,
    options?: api.DescribeOptions,
  ): Promise<api.ConfigEntry[]> {
    return responses.configEntriesFromWire(
      await this.call('describeTopicConfig', { describeTopicConfig: { name, ...options } }),
    );
  }

  async alterTopicConfig(
    name: string,
    changes: Readonly<Record<string, string | null>>,
    { topicId = '', configs = {} }: api.ExpectedTopic = {},
  ): Promise<void> {
    const alterTopicConfig = {
      ...requests.alterTopicConfigRequestToWire(name, changes),
      topicId,
      configs,
    };
    await this.call('alterTopicConfig', { alterTopicConfig });
  }

  async describePartition(tp: TopicPartition): Promise<api.PartitionDescription> {
    const describePartition = requests.partitionToWire(tp);
    return partitionDescriptionFromWire(
      await this.call('describePartition', { describePartition }),
    );
  }

  async transferLeadership(tp: TopicPartition, to: NodeId, leaderEpoch?: number): Promise<void> {
    const transferLeadership = requests.transferLeadershipRequestToWire(tp, to, leaderEpoch);
    await this.call('transferLeadership', { transferLeadership });
  }

  async clusterHealth(): Promise<api.ClusterHealth> {
    return responses.clusterHealthFromWire(await this.call('clusterHealth', { clusterHealth: {} }));
  }

  /**
   * Sends an admin request that the caller has already encoded (cluster.proto), and returns the
   * encoded response.
   */
  async administer(request: Uint8Array): Promise<Uint8Array> {
    return this.call('administer', { administer: request });
  }

  ask<Request, Answer>(
    operation: AdminOperation<Request, Answer>,
    request: Request,
  ): Promise<Answer> {
    return operation.askOver((bytes) => this.administer(bytes), request);
  }

  async initProducerId(): Promise<api.ProducerIdentity> {
    return responses.producerIdentityFromWire(
      await this.call('initProducerId', { initProducerId: {} }),
    );
  }

  async group<Kind extends GroupRequestKind>(
    request: GroupRequestOf<Kind>,
  ): Promise<GroupResponseOf<Kind>> {
    const codec = installed.codec ?? (await import('../group-codec.ts')).installGroupCodec();
    const group = codec.encode(request);
    const answer = await this.call('group', { group }, this.timeoutMs(membersWaitMsOf(request)));
    const response = codec.decode(answer);
    if (response.kind === request.kind) return response as GroupResponseOf<Kind>;
    throw this.closeOnViolation(`expected a ${request.kind} response, not ${response.kind}`);
  }

  async transaction<Kind extends TransactionRequestKind>(
    request: TransactionRequestOf<Kind>,
  ): Promise<TransactionResponseOf<Kind>> {
    const codec = this.options.transactionCodec;
    if (codec === undefined) {
      throw new BrokerError('UNSUPPORTED_VERSION', 'Transactions need flotilla/client.');
    }
    const transaction = codec.encode(request);
    const response = codec.decode(await this.call('transaction', { transaction }));
    if (response.kind === request.kind) return response as TransactionResponseOf<Kind>;
    throw this.closeOnViolation(`expected a ${request.kind} response, not ${response.kind}`);
  }

  async share<Kind extends ShareRequestKind>(
    request: ShareRequestOf<Kind>,
  ): Promise<ShareResponseOf<Kind>> {
    const { askShare } = this.options;
    if (askShare !== undefined) return askShare(this, request);
    throw new BrokerError('UNSUPPORTED_VERSION', 'Share groups need flotilla/client.');
  }

  shareBytes(share: Uint8Array, waitMs: number): Promise<Uint8Array> {
    return this.call('share', { share }, this.timeoutMs(waitMs));
  }

  uncork(): void {
    this.connection.uncork?.();
  }

  async findCoordinator(groupId: string): Promise<api.BrokerDescription> {
    return responses.brokerFromWire(
      await this.call('findCoordinator', { findCoordinator: { groupId } }),
    );
  }

  private timeoutMs(ownMs: number): number {
    return this.options.requestTimeoutMs + Math.max(ownMs, 0);
  }

  /** Sends synchronously, so requests go out in call order. */
  private async call<Kind extends ResponseKind>(
    kind: Kind,
    request: Pick<Request, Kind>,
    timeoutMs = this.options.requestTimeoutMs,
  ): Promise<ResponseOf<Kind>> {
    return this.send(kind, request, timeoutMs).answer;
  }

  private send<Kind extends ResponseKind>(
    kind: Kind,
    request: Pick<Request, Kind>,
    timeoutMs: number,
  ): { readonly id: number; readonly answer: Promise<ResponseOf<Kind>> } {
    if (this.closeReason !== undefined) throw lost(this.closeReason);
    const id = this.pending.nextId();
    const chunks = encodeRequest(id, request);
    const bytes = sizeOf(chunks);
    this.checkSize(bytes);
    const answer = this.pending
      .add(id, timeoutMs + this.sendingMs(bytes), bytes)
      .then((frame): ResponseOf<Kind> => {
        const body = frame[kind];
        if (!body)
          throw this.closeOnViolation(
            `the broker answered ${kind} with ${frame.response ?? 'nothing'}`,
          );
        return body;
      });
    this.connection.send(chunks);
    return { id, answer };
  }

  /** @internal */
  get isClosed(): boolean {
    return this.closeReason !== undefined;
  }

  get bufferedBytes(): number {
    return this.connection.bufferedBytes;
  }

  /**
   * Extra time for sending the request. On a slow link, sending a large request takes longer than
   * waiting for its response.
   */
  private sendingMs(requestBytes: number): number {
    const bytes = this.bufferedBytes + requestBytes;
    return bytes < LARGE_BYTES_MIN ? 0 : transferMs(bytes);
  }

  /**
   * Throws if the request exceeds the broker's frame size limit. Sending it would make the broker
   * close the connection, and all other requests in flight would fail.
   */
  private checkSize(bytes: number): void {
    const bytesMax = this.serverHello?.limits.frameBytesMax;
    if (bytesMax === undefined || bytes <= bytesMax) return;
    throw new BrokerError(
      'MESSAGE_TOO_LARGE',
      `The request has ${bytes} bytes; this broker accepts at most ${bytesMax}.`,
    );
  }

  private receive(bytes: Uint8Array): void {
    let frame: ServerFrame;
    try {
      frame = decodeServerFrame(bytes);
    } catch (error) {
      if (!(error instanceof MalformedBytes)) throw error;
      this.closeOnViolation(error.message);
      return;
    }
    const { correlationId, error, draining, onTheWay, throttle } = frame;
    if (onTheWay && correlationId && this.pending.size) {
      // A keep-alive does not show that requests reach the broker, so discard its bytes too.
      if (!this.connection.showsOnlyFrames) this.connection.hasMoved?.();
      return;
    }
    this.liveness.markAlive();
    this.backlog?.received(frame);
    if (error) return this.pending.reject(correlationId, responses.errorResponseFromWire(error));
    if (throttle) {
      const throttled = throttle.isRead ? this.fetches : this.writes;
      return throttled.update(throttle.waitMs ?? 0, throttle.bytesPerSecond ?? 0);
    }
    if (draining) return this.drain(draining.withinMs ?? 0);
    if (onTheWay) {
      // A transport that shows partial messages needs no estimate of the transfer time.
      if (this.connection.showsOnlyFrames === true) this.liveness.expect(onTheWay.bytes ?? 0);
      return;
    }
    const fault = this.subscriptions.receive(frame) ?? this.views.receive(frame);
    if (fault !== undefined) this.closeOnViolation(fault);
    else this.pending.resolve(correlationId, frame);
  }

  private drain(withinMs: number): void {
    this.drainingMs = withinMs;
    for (const listener of this.drainListeners) listener(withinMs);
    this.drainListeners.clear();
  }

  /**
   * Closes the connection after a protocol violation, because nothing else from this broker can be
   * trusted.
   */
  private closeOnViolation(fault: string): BrokerError {
    const reason = `the broker violated the protocol: ${fault}`;
    this.abandon(reason);
    return lost(reason);
  }

  private abandon(reason: string): void {
    this.fail(reason);
    this.connection.close(reason);
  }

  private fail(reason: string): void {
    if (this.closeReason !== undefined) return;
    this.closeReason = reason;
    this.liveness.stop();
    this.drainListeners.clear();
    this.pending.rejectAll(lost(reason));
    this.writes.stop();
    this.fetches.stop();
    this.subscriptions.endAll(lost(reason));
    this.views.endAll(lost(reason));
    this.closure.resolve(reason);
  }
}

function sizeOf(chunks: readonly Uint8Array[]): number {
  return chunks.reduce((sum, chunk) => sum + chunk.length, 0);
}

/**
 * The extra time that the client allows for a SyncGroup response. The coordinator responds only
 * after the group leader has sent the assignment, which can take as long as the slowest JoinGroup.
 */
const SYNC_MS_MAX = 300_000;

function membersWaitMsOf(request: GroupRequest): number {
  if (request.kind === 'join') return request.rebalanceTimeoutMs;
  if (request.kind === 'consumer-heartbeat') return request.waitMs ?? 0;
  return request.kind === 'sync' ? SYNC_MS_MAX : 0;
}

export function lost(reason: string): BrokerError {
  return new BrokerError('NETWORK_EXCEPTION', `The connection to the broker ended: ${reason}.`);
}
