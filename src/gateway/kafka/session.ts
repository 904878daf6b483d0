/**
 * The session of one Kafka connection. It receives and sends frames without their size prefix and
 * knows nothing about sockets, so the simulator and the tests run the same code.
 *
 *   open --drain--> draining --all requests answered--> ended
 *   open or draining --close, error, slow reader, idle timeout, stop--> ended
 *
 * Requests that do not depend on each other run concurrently (request-order.ts). Responses are sent
 * in arrival order. As in Kafka, an error that the protocol cannot express closes the connection. The
 * session stops reading when too much is in flight or the client does not read its responses.
 */
import { MalformedBytes } from '../../base/byte-reader.ts';
import { messageOf } from '../../base/error-message.ts';
import { topicOf, type Authorizer } from '../../broker/access-control/authorizer-types.ts';
import { audited } from '../../broker/access-control/login-audit-logging.ts';
import { guarded } from '../../broker/access-control/authorize.ts';
import { fetchWhole } from '../../broker/access-control/authorize-keys.ts';
import type { ClientQuotas } from '../../broker/access-control/quotas/client-quotas.ts';
import type { LocalBroker } from '../../cluster/local-broker.ts';
import { sizeOf } from '../../partition/reader.ts';
import type { Clock } from '../../platform/clock.ts';
import { ConnectionGuard, INTERNAL_ERROR } from '../../platform/connection-guard.ts';
import type { Logger } from '../../platform/logger.ts';
import type { ConnectionHandlers } from '../../platform/network.ts';
import {
  decodeRequest,
  encodeResponse,
  type KafkaRequest,
  type UnknownRequest,
} from '../../protocol/kafka/frames.ts';
import { apiNameOf, APIS } from '../../protocol/kafka/api-registry.ts';
import { BrokerError, ERRORS } from '../../model/errors.ts';
import type { Authentication } from '../../model/sasl-authentication-interfaces.ts';
import { initialPrincipal, type Principal } from '../../model/principal.ts';
import { canonicalAddress } from '../../model/ip-address.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import type { ByteBudget } from '../memory/byte-budget.ts';
import { CLOSE } from '../../protocol/websocket-close-codes.ts';
import { SendQueue } from '../memory/send-queue.ts';
import type { RejectionLog } from '../access/rejection-log.ts';
import type { ConnectionEnd } from '../../api/group/requests.ts';
import type { SessionConnection } from '../session-connection-type.ts';
import type { SharedFetches } from '../reading/shared-fetches.ts';
import type { PendingLogins } from '../access/pending-logins.ts';
import { SessionAccess } from '../access/session-access.ts';
import { QuotaThrottle } from '../access/quota-throttle.ts';
import type { ResponseMemory } from '../memory/response-memory.ts';
import { ConnectionMemory, type FetchReservation } from './connection-memory.ts';
import type { Naming } from './advertised-brokers.ts';
import { Disconnect, type CallContext, type ClientFacts } from './handler-types.ts';
import { handleRequest, SERVED } from './handle-request.ts';
import { ClientRecognizer } from './client-recognizer.ts';
import { ClientRedirect, REDIRECT_CLOSE_CODE } from './client-redirect.ts';
import { waitingForController } from './controller-wait.ts';
import { LoginExpired } from './connection-errors.ts';
import { ClientFetchSession, type FetchSessions } from './fetch-session-cache.ts';
import { RetriedRequests } from './retried-requests.ts';
import type { KafkaLimits } from './limits.ts';
import { SaslAuthenticator } from './sasl-authenticator.ts';
import type { KafkaMeter } from './listener-metrics.ts';
import { ReadAhead } from './read-ahead.ts';
import type { ConnectionTransactions, LateRequests } from './late-requests.ts';
import { isLongRequest } from './request-lists.ts';
import { ResponseQueue } from './response-queue.ts';
import { isLongPoll, RequestOrder } from './request-order.ts';
import type { ShareSessions } from './share-sessions.ts';
import { IdleTimeout } from './idle-timeout.ts';
import { WriteOrder } from './write-order.ts';

export interface KafkaSessionModules {
  /** The broker without permission checks. */
  readonly broker: LocalBroker;
  /** If undefined, every client may do everything. */
  readonly authorizer?: Authorizer | undefined;
  /** The client quotas to enforce. If undefined, clients are not throttled. */
  readonly quotas?: ClientQuotas | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly meter: KafkaMeter;
  readonly limits: KafkaLimits;
  /** The fields from `fetches` through `rejections` are shared by all sessions of a gateway. */
  readonly fetches: SharedFetches;
  readonly budget: ByteBudget;
  readonly memory: ResponseMemory;
  readonly fetchSessions: FetchSessions;
  readonly shareSessions: ShareSessions;
  readonly lateRequests: LateRequests;
  readonly pendingLogins: PendingLogins;
  readonly missingTopics: CallContext['missingTopics'];
  /** Logs rejected requests. */
  readonly rejections: Pick<RejectionLog, 'tell'>;
  readonly autoCreatesTopics: boolean;
  readonly diskSpace?: CallContext['diskSpace'] | undefined;
}

/**
 * The listener that a client connected to, with its security settings. `nodeOf` returns the address
 * to advertise to this client for each broker.
 */
export interface KafkaClientRoute {
  readonly nodeOf: Naming;
  /** The name of the listener. */
  readonly listener: string;
  /** Authenticates the listener's clients. Undefined if the listener requires no login. */
  readonly authentication?: Authentication | undefined;
  /** True if the connection uses TLS. */
  readonly isEncrypted?: boolean | undefined;
}

/** A request in progress. */
interface Task {
  /** The size of the request. */
  readonly bytes: number;
  /**
   * 1 if this request is only waiting for records or for other group members, otherwise 0. The
   * session sums these values to count its waiting requests.
   */
  readonly waits: number;
  /** The memory that a fetch has reserved for its response. */
  readonly room?: () => FetchReservation | undefined;
  readonly failed: (error: unknown) => void;
  /** Called last, so that no request starts after one that has closed the connection. */
  readonly finished?: () => void;
}

const SIZE_BYTES = 4;
/**
 * The combined size of the API key, API version and correlation id. A shorter frame cannot be a
 * request.
 */
const HEADER_BYTES_MIN = 8;

export class KafkaSession implements ConnectionHandlers {
  readonly guard: ConnectionGuard;
  readonly redirect: ClientRedirect;
  private readonly modules: KafkaSessionModules;
  private readonly connection: SessionConnection;
  private readonly nodeOf: Naming;
  private readonly access: SessionAccess<LocalBroker>;
  private readonly login: SaslAuthenticator;
  private endPendingLogin: () => void = () => undefined;
  private readonly throttle: QuotaThrottle;
  private readonly sendQueue: SendQueue;
  private readonly order: RequestOrder;
  private readonly replies: ResponseQueue;
  private readonly responses: ConnectionMemory;
  private readonly client: ClientFacts;
  private readonly retried: RetriedRequests;
  private readonly controllerWait: Parameters<typeof waitingForController>[2];
  private readonly reads: ReadAhead;
  private readonly fetchSession: ClientFetchSession;
  private readonly transactions: ConnectionTransactions;
  private readonly recognizer = new ClientRecognizer();
  private readonly disconnected = new AbortController();
  private readonly writeOrder = new WriteOrder(this.disconnected.signal);
  private readonly leaving = new AbortController();
  private state: 'open' | 'draining' | 'ended' = 'open';
  private drainReason = STOPPING;
  private isPaused = false;
  private requests = 0;
  /**
   * The number of in-flight requests that are only waiting for records or for other group members.
   * Such requests can safely be dropped without a response.
   */
  private waits = 0;
  /** These hold far more memory than their bytes, so the session stops reading at the second. */
  private longRequests = 0;
  private requestBytes = 0;
  private lastRequestBytes = 0;
  private readonly idleTimeout: IdleTimeout;
  private readonly proceed = (): void => this.guard.run(() => this.updateFlow());
  private readonly notifyEnded: () => void;

  /** `route.ended` is called once, when the connection closes. */
  constructor(
    modules: KafkaSessionModules,
    connection: SessionConnection,
    route: KafkaClientRoute & { readonly ended: () => void },
  ) {
    const guard = new ConnectionGuard(modules.logger, connection.remote.host, () =>
      this.end(INTERNAL_ERROR, CLOSE.serverError),
    );
    const clock = guard.clock(modules.clock);
    const { limits } = modules;
    this.guard = guard;
    this.modules = modules;
    this.connection = connection;
    const { listener, authentication, isEncrypted = false } = route;
    this.nodeOf = route.nodeOf;
    const { remote, certifiedName } = connection;
    const origin = { host: remote.host, door: 'kafka', listener } as const;
    this.access = new SessionAccess(modules, initialPrincipal(origin, certifiedName), guarded);
    const logins = authentication && audited(authentication, modules.authorizer?.audit);
    this.login = new SaslAuthenticator(
      { ...origin, isEncrypted },
      {
        clock,
        limits,
        authentication: logins,
        become: (principal) => this.completeLogin(principal),
        removed: guard.wrap(() => this.end('the user was removed', CLOSE.loginExpired)),
      },
    );
    this.throttle = new QuotaThrottle(
      { ...modules, clock },
      {
        principal: () => this.access.principal,
        proceed: this.proceed,
      },
    );
    this.notifyEnded = route.ended;
    this.client = { host: canonicalAddress(remote.host), softwareName: '', fetches: 0 };
    this.retried = new RetriedRequests({
      broker: this.access.broker,
      leaderOf: (tp) => modules.broker.connectivity().leaderOf(tp),
      clock,
      gone: this.disconnected.signal,
    });
    this.controllerWait = { clock, leaving: this.leaving.signal };
    this.redirect = new ClientRedirect({
      clock,
      connectivity: () => modules.broker.connectivity(),
      drain: (reason) => this.drain(reason),
      end: (reason) => this.end(reason, REDIRECT_CLOSE_CODE),
    });
    const { rights } = this.access;
    // All sessions use the same `SharedFetches` object, but their clients have different
    // permissions. So check this client's permissions before passing a fetch on to that object.
    const fetches: Pick<SharedFetches, 'fetch'> = {
      fetch: (request) => fetchWhole(rights, request, (allowed) => modules.fetches.fetch(allowed)),
    };
    const mayRead = (tp: TopicPartition): boolean => rights.allows('read', topicOf(tp));
    this.reads = new ReadAhead({
      clock,
      fail: guard.fail,
      fetches,
      mayRead,
      memory: modules.memory,
      bytesLeast: limits.fetchBytesLeast,
    });
    this.fetchSession = new ClientFetchSession(modules.fetchSessions);
    this.transactions = modules.lateRequests.open({
      clock,
      leaving: this.leaving.signal,
      isPaused: () => this.isPaused,
      user: () => this.access.principal.name,
    });
    const queueLimits = { ...limits, pushBytesMax: 0 };
    this.sendQueue = new SendQueue(connection, { clock, memory: modules.memory }, queueLimits, {
      flowed: this.proceed,
      giveUp: (reason) => this.end(reason, CLOSE.tryAgainLater),
      tookToSend: (seconds) => modules.meter.tookToSend(seconds),
    });
    this.order = new RequestOrder(modules.broker.own);
    this.replies = new ResponseQueue(this.sendQueue);
    this.responses = new ConnectionMemory({
      limits,
      memory: modules.memory,
      unsentBytes: () => this.replies.heldBytes + this.sendQueue.unsentBytes,
      cutShort: () => modules.meter.cutShort(),
    });
    const { isUnauthenticated } = this.login;
    this.idleTimeout = new IdleTimeout(
      { ...modules, clock },
      {
        isUnauthenticated,
        isWaiting: () => this.requests > 0 || connection.isReceivingFrame === true,
        end: (reason, code) => this.end(reason, code),
      },
    );
    if (isUnauthenticated) this.receiveUnauthenticated();
    connection.handle(guard.handlers(this));
  }

  frame(frame: Uint8Array): void {
    if (this.state !== 'open') return;
    this.modules.meter.received(frame.length + SIZE_BYTES);
    // After a failed login, ignore further requests. The connection closes once the error has been
    // sent.
    if (this.login.rejectedBecause !== undefined) return;
    this.idleTimeout.markActive();
    try {
      if (this.login.takesBareMessage) this.readBareMessage(frame);
      else this.read(frame);
    } catch (error) {
      if (!(error instanceof MalformedBytes) && !(error instanceof Disconnect)) throw error;
      // If the login has expired, finish the requests in flight before closing the connection.
      // Those writes were authorized, and the client would resend them if it got no responses.
      if (error instanceof LoginExpired) return this.drain(error.message);
      this.refused(error);
      this.end(error.message, error instanceof Disconnect ? error.code : CLOSE.protocolError);
    }
  }

  /**
   * Logs why a request was rejected, as Kafka does, because the protocol often has no response that
   * could tell the client why.
   */
  refused(why: Error): void {
    const { remote } = this.connection;
    const { message: reason } = why;
    if (this.login.isUnauthenticated) {
      // Rate-limit this log message, because any unauthenticated client can trigger it repeatedly.
      return this.modules.rejections.tell(`${remote.host} ${reason}`, {
        remote: remote.host,
        reason,
      });
    }
    const { softwareName: software } = this.client;
    const client = `${remote.host}:${remote.port}`;
    this.modules.logger.warn('kafka-request-refused', { client, software, reason });
  }

  written(): void {
    this.sendQueue.written();
    if (this.isPaused) this.updateFlow();
  }

  drained(): void {
    this.sendQueue.drained();
    this.updateFlow();
  }

  closed(reason: string): void {
    if (this.state === 'ended') return this.sendQueue.stop();
    this.modules.logger.debug('kafka-client-gone', { reason, remote: this.connection.remote });
    try {
      this.leave(this.connection.isLost ? 'silent' : 'closed');
    } finally {
      this.notifyEnded();
      this.sendQueue.stop();
    }
  }

  /** Stops reading, and closes the connection once the requests already read have been answered. */
  drain(reason = STOPPING): void {
    if (this.state !== 'open') return;
    if (this.login.defers(() => this.drain(reason))) return;
    this.state = 'draining';
    this.drainReason = reason;
    this.leaving.abort();
    this.updateFlow();
    this.stopWhenDrained();
  }

  stop(): void {
    this.end(this.drainReason, CLOSE.goingAway);
  }

  private read(frame: Uint8Array): void {
    if (frame.length < HEADER_BYTES_MIN) throw new MalformedBytes('a request without a header');
    // Check the login state before decoding, so that an unauthenticated client's requests are never
    // decoded unless they are needed to log in.
    this.login.check(apiNameOf((frame[0]! << 8) | frame[1]!), frame.length);
    const isProduce = frame[0] === 0 && frame[1] === APIS.Produce.key;
    const { frameBytesMax, requestBytesMax } = this.modules.limits;
    const bytesMax = isProduce ? frameBytesMax : requestBytesMax;
    if (frame.length > bytesMax) {
      const what = isProduce ? 'a Produce request' : 'a request without records';
      throw new Disconnect(
        `${what} has ${frame.length} bytes; the maximum is ${bytesMax}`,
        CLOSE.tooBig,
      );
    }
    const request = decodeRequest(frame);
    if (request.kind === 'unknown') this.handleUnknown(request);
    else this.begin(request, frame.length);
    this.updateFlow();
  }

  /**
   * Handles a request with an unsupported API key or version. For ApiVersions, the broker responds
   * with the versions of that API that it supports (KIP-511). Any other such request closes the
   * connection.
   */
  private handleUnknown({ key, version, correlationId }: UnknownRequest): void {
    if (key !== APIS.ApiVersions.key) {
      const reason = `a request of API ${key} in version ${version}, which is not supported`;
      throw new Disconnect(key === UPDATE_FEATURES_KEY ? NO_UPDATE_FEATURES : reason);
    }
    const { min, max } = APIS.ApiVersions.announced;
    const response = encodeResponse(
      { name: 'ApiVersions', version: 0, correlationId },
      {
        errorCode: ERRORS.UNSUPPORTED_VERSION.code,
        apiKeys: [{ apiKey: key, minVersion: min, maxVersion: max }],
      },
    );
    this.replies.open()(this.frameOf(response));
  }

  /** Like Kafka, responds with the throttle time, and reads no more until it has passed (KIP-219). */
  private begin(request: KafkaRequest, bytes: number): void {
    this.modules.meter.requested(request.name);
    const isLong = isLongRequest(request);
    if (isLong) this.longRequests += 1;
    const { throttle } = this;
    const clientId = request.clientId ?? '';
    const isFetch = request.name === 'Fetch' || request.name === 'ShareFetch';
    let throttleMs = isFetch ? throttle.fetched(clientId, 0) : 0;
    // A write is charged before its response, so that pipelined writes cannot exceed the quota.
    if (request.name === 'Produce') throttleMs = throttle.produced(clientId, bytes);
    let room: FetchReservation | undefined;
    const open = () =>
      (room ??= this.responses.openReservation(() => throttle.readBytes(clientId)));
    const context = this.contextOf(request, throttleMs > 0, open);
    const answered = this.order.run(request, () => {
      const startedMs = this.modules.clock.monotonic();
      const response = handleRequest(request, context, (answerBytes): number => {
        if (isFetch && throttleMs === 0) throttleMs = throttle.fetched(clientId, answerBytes);
        return Math.max(throttleMs, throttle.use(clientId, 'request_percentage', takenMs));
      });
      const takenMs = this.modules.clock.monotonic() - startedMs;
      return response;
    });
    const settled = isLong ? answered.finally(() => (this.longRequests -= 1)) : answered;
    this.follow(settled, {
      bytes,
      waits: isLongPoll(request) ? 1 : 0,
      room: () => room,
      failed: (error) => this.fail(request, error),
      finished: () => this.order.finished(request),
    });
  }

  private readBareMessage(frame: Uint8Array): void {
    this.login.count(frame.length);
    this.follow(this.login.handleRawFrame(frame), {
      bytes: frame.length,
      waits: 0,
      failed: (error) => this.fail({ name: 'SaslHandshake', version: 0 }, error),
    });
    this.updateFlow();
  }

  private follow(
    answered: Promise<Uint8Array[] | undefined>,
    { bytes, waits, room, failed, finished }: Task,
  ): void {
    const reply = this.replies.open();
    this.requests += 1;
    this.waits += waits;
    this.requestBytes += bytes;
    this.lastRequestBytes = bytes;
    this.modules.budget.take(bytes);
    const finish = (respond: () => void): void => {
      this.requests -= 1;
      this.waits -= waits;
      this.requestBytes -= bytes;
      room?.()?.close();
      this.modules.budget.giveBack(bytes);
      if (this.state === 'ended') return finished?.();
      respond();
      const { rejectedBecause } = this.login;
      if (rejectedBecause !== undefined && this.requests === 0)
        this.end(rejectedBecause, CLOSE.policy);
      this.updateFlow();
      this.stopWhenDrained();
      finished?.();
    };
    answered
      .then(
        (response) => finish(() => reply(response ? this.frameOf(response) : 'none')),
        (error: unknown) => finish(() => failed(error)),
      )
      .catch(this.guard.fail);
  }

  private receiveUnauthenticated(): void {
    const { limits, pendingLogins } = this.modules;
    this.connection.limitFrames?.(limits.unauthenticatedFrameBytesMax);
    this.endPendingLogin = pendingLogins.enter(() =>
      this.end('too many clients have not logged in', CLOSE.tryAgainLater),
    );
  }

  private completeLogin(principal: Principal): void {
    const isFirst = this.access.principal.shownBy === 'none';
    this.access.principal = principal;
    if (!isFirst) return;
    this.endPendingLogin();
    this.connection.limitFrames?.(this.modules.limits.frameBytesMax);
    this.idleTimeout.begun();
  }

  private contextOf(
    request: KafkaRequest,
    isThrottled: boolean,
    openReservation: () => FetchReservation,
  ): CallContext {
    const { limits, autoCreatesTopics, missingTopics, diskSpace } = this.modules;
    return {
      api: request,
      broker: waitingForController(this.access.broker, request, this.controllerWait),
      access: this.access.rights,
      limits,
      autoCreatesTopics,
      missingTopics,
      diskSpace,
      client: this.client,
      workarounds: this.recognizer.workaroundsFor(request, this.client.softwareName),
      login: this.login,
      served: SERVED,
      nodeOf: this.nodeOf,
      retried: this.retried,
      writeOrder: this.writeOrder,
      reads: this.reads,
      redirect: this.redirect,
      fetchSession: this.fetchSession,
      shareSessions: this.modules.shareSessions,
      transactions: this.transactions,
      now: () => this.modules.clock.now(),
      refused: (why) => this.refused(why),
      nextTurn: () => this.modules.clock.nextTurn?.(),
      gone: this.disconnected.signal,
      leaving: this.leaving.signal,
      isThrottled,
      openReservation,
    };
  }

  private fail({ name, version }: Pick<KafkaRequest, 'name' | 'version'>, error: unknown): void {
    if (!(error instanceof Disconnect) && !(error instanceof BrokerError)) {
      this.modules.logger.error('kafka-request-failed', { api: name, version, error });
    }
    const code = error instanceof Disconnect ? error.code : CLOSE.serverError;
    this.end(messageOf(error), code);
  }

  /** Strips the size prefix, because the connection adds its own. */
  private frameOf(response: readonly Uint8Array[]): readonly Uint8Array[] {
    this.modules.meter.sent(sizeOf(response));
    return [response[0]!.subarray(SIZE_BYTES), ...response.slice(1)];
  }

  private updateFlow(): void {
    if (this.state === 'ended') return;
    const { limits, budget } = this.modules;
    const isOverBudget = budget.isExhaustedFor(this.requestBytes, this.lastRequestBytes);
    const shouldPause =
      this.state === 'draining' ||
      this.replies.openCount >= limits.requestsInFlightMax ||
      this.requestBytes >= limits.bytesInFlightMax ||
      this.longRequests > 1 ||
      this.sendQueue.isCongested ||
      this.throttle.isWaiting ||
      isOverBudget;
    if (isOverBudget) budget.wait(this.proceed);
    if (shouldPause === this.isPaused) return;
    this.isPaused = shouldPause;
    if (shouldPause) this.connection.pause();
    else this.connection.resume();
  }

  private stopWhenDrained(): void {
    // The session can stop if only long polls remain (fetches, JoinGroup and SyncGroup), because
    // those can be dropped safely. But if a completed response is still queued behind one of them,
    // wait until that response has been sent.
    const isAnswered = this.requests === this.waits && this.replies.heldBytes === 0;
    if (this.state === 'draining' && isAnswered) this.stop();
  }

  private end(reason: string, code: number = CLOSE.normal): void {
    if (this.state === 'ended') return;
    // The connection must close even if the cleanup throws.
    this.guard.run(() => {
      this.leave();
      this.modules.meter.ended();
      this.modules.logger.debug('kafka-client-closed', { reason, remote: this.connection.remote });
    });
    const close = (): void => {
      // A shutdown waits for this call.
      this.guard.run(this.notifyEnded);
      this.connection.close(reason, code);
    };
    this.guard.run(() => this.sendQueue.close(close));
  }

  private leave(how?: ConnectionEnd): void {
    this.state = 'ended';
    this.order.close();
    this.endPendingLogin();
    this.leaving.abort();
    this.disconnected.abort(how);
    this.idleTimeout.stop();
    this.login.stop();
    this.reads.stop();
    this.fetchSession.end();
    this.throttle.stop();
    this.modules.budget.cancel(this.proceed);
  }
}

const UPDATE_FEATURES_KEY = 57;
const NO_UPDATE_FEATURES =
  'UpdateFeatures is not supported; to finish an upgrade, run: npx flotilla cluster upgrade --finalize';
const STOPPING = 'the broker is stopping';
