/**
 * The session of one WebSocket client. It receives and sends frames and knows nothing about
 * sockets, so the simulator and the tests run the same code.
 *
 *   greeting --hello--> open --drain--> draining --all requests answered--> ended
 *   any state --close, error, slow reader, stop--> ended
 *
 * If the listener requires a login (login.ts), an open session accepts no other requests until the
 * client has logged in.
 *
 * Requests reach the broker in arrival order, and responses are sent as soon as they are ready.
 * When too much is in flight or the client does not read, the session stops reading instead of
 * rejecting requests that were already sent. Subscription pushes are interleaved with the responses
 * (subscriptions.ts). Only a client that ignores its quota gets rejections (byte-rate-throttle.ts).
 */
import { BoundedQueue } from '../../base/bounded-queue.ts';
import { MalformedBytes } from '../../base/byte-reader.ts';
import type { BrokerApi } from '../../api/broker-api.ts';
import type { Authorizer } from '../../broker/access-control/authorizer-types.ts';
import type { ClientQuotas } from '../../broker/access-control/quotas/client-quotas.ts';
import { isScheduleRequest } from '../../broker/admin-operations/dispatch.ts';
import { guardedApi } from '../../broker/access-control/authorize.ts';
import { partitionFromWire } from '../../api/wire/requests.ts';
import * as responses from '../../api/wire/responses.ts';
import { BrokerError, ERRORS } from '../../model/errors.ts';
import type { Offset } from '../../model/ids.ts';
import { UNNAMED_LISTENER } from '../../model/advertised-listeners.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import { initialPrincipal, type Principal } from '../../model/principal.ts';
import type { Authentication } from '../../model/sasl-authentication-interfaces.ts';
import { sizeOf } from '../../partition/reader.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import { ConnectionGuard, INTERNAL_ERROR } from '../../platform/connection-guard.ts';
import type { Logger } from '../../platform/logger.ts';
import type { ConnectionHandlers } from '../../platform/network.ts';
import { withTimeout } from '../../platform/timers.ts';
import {
  encodeResponse,
  type ClientFrame,
  type Envelope,
  type RequestKind,
} from '../../protocol/client-frame.ts';
import {
  messageInPieces,
  wholeMessage,
  type ClientMessage,
} from '../../protocol/fragmented-client-message.ts';
import { recordsCountAt } from '../../record/batch-header.ts';
import { BudgetedFetches } from './budgeted-fetches.ts';
import { checkVersion, introduction } from './handshake-response.ts';
import { decodeRequest } from './decode-request.ts';
import { InFlightRequests } from './in-flight-requests.ts';
import { type Allowance, type SessionLimits } from './limits.ts';
import type { ByteBudget } from '../memory/byte-budget.ts';
import { STRAIGHT, type ClientRoute } from '../advertised-broker-addresses.ts';
import { CLOSE } from '../../protocol/websocket-close-codes.ts';
import { brokerFor } from '../access/console-access.ts';
import { Login } from './login.ts';
import {
  errorFrame,
  handleOperation,
  handleProduce,
  type ResponseChunks,
} from './execute-request.ts';
import { asBrokerError, isOfLogin, NO_LOGIN, REFUSALS } from './session-errors.ts';
import { SendQueue } from '../memory/send-queue.ts';
import { SessionAccess } from '../access/session-access.ts';
import { ShareCalls } from './share-calls.ts';
import { QuotaThrottle } from '../access/quota-throttle.ts';
import type { SessionMeter } from './session-metrics.ts';
import type { Fetcher } from '../reading/fan-out.ts';
import type { SharedViews } from '../views/shared-views.ts';
import type { PendingLogins } from '../access/pending-logins.ts';
import { ByteRateThrottle, type ThrottledSession } from './byte-rate-throttle.ts';
import { Subscriptions, type SubscriptionSession } from './subscriptions.ts';
import { Watches, type WatchingSession } from './watches.ts';
import type { ConnectionEnd } from '../../api/group/requests.ts';
import type { SessionConnection } from '../session-connection-type.ts';

export interface SessionModules {
  /**
   * The broker API without permission checks. The session adds the checks for its client
   * (`SessionAccess`).
   */
  readonly broker: BrokerApi;
  /** Resolves when the broker has all metadata that was committed before the call. */
  readonly metadataCaughtUp?: (() => Promise<void>) | undefined;
  /** If undefined, every client may do everything. */
  readonly authorizer?: Authorizer | undefined;
  /** If undefined, clients are not throttled. */
  readonly quotas?: ClientQuotas | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly meter: SessionMeter;
  readonly limits: SessionLimits;
  /** Limits the total request bytes that all sessions of a gateway hold at once. */
  readonly budget: ByteBudget;
  readonly fanOut: Fetcher;
  /**
   * The JSON views that clients can subscribe to for live updates (watches.ts), if there are
   * any.
   */
  readonly views?: SharedViews | undefined;
  /** Limits the subscriptions of all sessions together. */
  readonly allowance: Allowance;
  /** The gateway's connections that have not logged in yet. */
  readonly pendingLogins: PendingLogins;
  readonly serverVersion: string;
  /** True if the console may make changes (the `console.writes` setting). */
  readonly consoleWrites?: boolean;
  /**
   * The name of the listener that the client connected to, and the URL path prefix that a proxy
   * added, if any. They determine which broker addresses the client is given.
   */
  readonly clientRoute?: ClientRoute;
  /** Authenticates the listener's clients. Undefined if the listener requires no login. */
  readonly authentication?: Authentication | undefined;
  /** True if the connection uses TLS. */
  readonly isEncrypted?: boolean;
  /** The principal that the upgrade request authenticated, if any. */
  readonly principal?: Principal | undefined;
}

/**
 * The maximum number of frames to buffer while the session has paused reading. A paused socket can
 * still deliver 64 KiB. Even at one byte per frame, that data fits within this limit.
 */
const HELD_FRAMES_MAX = 65_536;
/**
 * The session announces a message of at least this size before sending it. A browser sees nothing
 * until a whole message has arrived, so on a slow link it could otherwise conclude that the broker
 * is dead. Smaller messages arrive within four seconds even on the slowest links.
 */
const PROGRESS_NOTICE_BYTES_MIN = 32 * 1024;
/**
 * While the session cannot answer a client's probe, it sends a notice after each interval of this
 * length in which it sent nothing else. Otherwise the client would switch to another broker.
 */
const BUSY_NOTICE_MS = 500;
/** A broker that cannot reach the controller answers from its own metadata after this long. */
const CATCH_UP_MS_MAX = 500;
const STOPPING = 'the broker is stopping';
/** The requests that readers send in bulk when they start or stop. See start-pacer.ts. */
const PACED: ReadonlySet<RequestKind> = new Set([
  'describeTopics',
  'listOffsets',
  'subscribe',
  'unsubscribe',
]);

export class Session implements ConnectionHandlers, SubscriptionSession, WatchingSession {
  readonly guard: ConnectionGuard;
  private readonly modules: SessionModules;
  private readonly connection: SessionConnection;
  private readonly access: SessionAccess<BrokerApi>;
  private readonly login: Login;
  /** Pauses subscriptions and views. */
  private readonly throttle: QuotaThrottle;
  /** Pauses reading, for `request_percentage`. */
  private readonly requestThrottle: QuotaThrottle;
  private readonly writes: ByteRateThrottle | undefined;
  private readonly fetches: ByteRateThrottle | undefined;
  private readonly sendQueue: SendQueue;
  private readonly inFlight: InFlightRequests;
  private readonly subscriptions: Subscriptions;
  private readonly watches: Watches;
  private readonly budgetedFetches: BudgetedFetches;
  private readonly shares: ShareCalls;
  private readonly disconnected = new AbortController();
  private readonly pendingFrames = new BoundedQueue<ClientMessage>(HELD_FRAMES_MAX);
  private state: 'greeting' | 'open' | 'draining' | 'ended' = 'greeting';
  private isPaused = false;
  /** True while a request waits for the `StartPacer`. Later requests wait behind it. */
  private isPaced = false;
  private clientName = '';
  private sendsProgressNotices = false;
  private sendsThrottleNotices = false;
  private noticeTimer: Timer | undefined;
  private hasSent = false;
  private readonly helloTimer: Timer;
  private endPendingLogin: () => void = () => undefined;
  private readonly proceed = (): void => this.guard.run(() => this.resumeReading());
  private readonly catchUp = async (): Promise<void> => {
    const caughtUp = this.modules.metadataCaughtUp?.().catch(() => undefined);
    if (caughtUp) await withTimeout(this.modules.clock, CATCH_UP_MS_MAX, caughtUp, () => undefined);
  };

  constructor(modules: SessionModules, connection: SessionConnection) {
    this.modules = modules;
    this.connection = connection;
    this.guard = new ConnectionGuard(modules.logger, connection.remote.host, () =>
      this.end(CLOSE.serverError, INTERNAL_ERROR),
    );
    const clock = this.guard.clock(modules.clock);
    const { budget, limits, isEncrypted = false } = modules;
    const { memory } = modules.fanOut;
    this.budgetedFetches = new BudgetedFetches(memory, this.lifetime);
    this.inFlight = new InFlightRequests(limits, {
      clock,
      budget,
      relieved: this.proceed,
      closed: this.lifetime,
    });
    const { listener = UNNAMED_LISTENER.http } = modules.clientRoute ?? {};
    const { remote, certifiedName } = connection;
    const client = initialPrincipal({ host: remote.host, door: 'http', listener }, certifiedName);
    const known = modules.principal ?? (certifiedName === undefined ? undefined : client);
    this.access = new SessionAccess(modules, known ?? client, guardedApi);
    this.login = new Login(
      { ...client, isEncrypted },
      {
        clock,
        limits,
        authentication: modules.authentication,
        setPrincipal: (principal) => this.setPrincipal(principal),
        over: this.guard.wrap((reason) => this.end(CLOSE.loginExpired, reason)),
      },
      known,
    );
    const { quotas } = modules;
    const principal = (): Principal => this.access.principal;
    const resumePushes = (): void => this.subscriptions.resume();
    this.throttle = new QuotaThrottle({ quotas, clock }, { principal, proceed: resumePushes });
    this.requestThrottle = new QuotaThrottle(
      { quotas, clock },
      { principal, proceed: this.proceed },
    );
    const throttled: ThrottledSession | undefined = quotas && {
      quotas,
      clock,
      client: () => ({
        user: principal().name,
        clientId: this.clientName,
        grants: principal().grants,
      }),
      takesNotices: () => this.sendsThrottleNotices && this.state !== 'ended',
      notify: (throttle) => this.send(encodeResponse(0, { throttle })),
    };
    this.writes = throttled && new ByteRateThrottle('producer_byte_rate', throttled);
    this.fetches = throttled && new ByteRateThrottle('consumer_byte_rate', throttled);
    const { broker, rights } = this.access;
    this.subscriptions = new Subscriptions({ ...modules, clock, broker, access: rights }, this);
    const { clientRoute = STRAIGHT, views } = modules;
    const viewer = () => ({
      broker,
      clientRoute,
      access: this.access.rights,
      principal: this.access.principal,
    });
    this.watches = new Watches({ clock, limits, views, viewer }, this);
    this.shares = new ShareCalls({
      signal: this.disconnected.signal,
      host: remote.host,
      waitMsMax: limits.waitMsMax,
      fetchShare: (bytes) => memory.shareOf(this.fetchShare(bytes)),
    });
    this.sendQueue = new SendQueue(connection, { clock, memory }, limits, {
      flowed: this.guard.wrap(() => this.written()),
      giveUp: (reason) => this.end(CLOSE.tryAgainLater, reason),
      tookToSend: (seconds) => modules.meter.tookToSend(seconds),
    });
    this.helloTimer = clock.setTimer(limits.helloMsMax, () => {
      const missing = this.state === 'greeting' ? 'hello' : 'login';
      this.end(CLOSE.policy, `no ${missing} within ${limits.helloMsMax} ms`);
    });
    if (this.login.isUnauthenticated) this.receiveUnauthenticated();
    connection.handle(this.guard.handlers(this));
  }

  /** Aborted when the session has ended, for whatever reason. */
  get lifetime(): AbortSignal {
    return this.disconnected.signal;
  }

  frame(frame: Uint8Array): void {
    this.receive(wholeMessage(frame));
  }

  /**
   * Handles a frame that the connection delivers as a list of fragments instead of as one buffer.
   */
  pieces(pieces: readonly Uint8Array[]): void {
    this.receive(messageInPieces(pieces));
  }

  /** Part of a frame has arrived, or a ping. */
  alive(): void {
    this.busy();
  }

  drained(): void {
    this.sendQueue.drained();
    this.flowed();
  }

  written(): void {
    this.sendQueue.written();
    this.flowed();
  }

  private flowed(): void {
    if (this.state === 'ended') return;
    this.subscriptions.resume();
    if (this.isPaused) this.resumeReading();
  }

  closed(reason: string): void {
    this.sendQueue.stop();
    if (this.state === 'ended') return;
    this.modules.logger.debug('client-gone', { reason, remote: this.connection.remote });
    this.leave(this.connection.isLost ? 'silent' : 'closed');
  }

  /** Tells the client that the broker is stopping, and closes the connection once all its requests are answered. */
  drain(withinMs: number): void {
    this.subscriptions.filtered.flushProgress(this.guard.wrap(() => this.startDraining(withinMs)));
  }

  private startDraining(withinMs: number): void {
    if (this.state === 'open') {
      this.state = 'draining';
      this.send(encodeResponse(0, { draining: { withinMs } }));
      this.writes?.stop();
      this.fetches?.stop();
    } else if (this.state === 'greeting') this.stop();
    this.stopWhenDrained();
  }

  /** Closes the connection because the broker is stopping. Requests in flight get no response. */
  stop(): void {
    this.end(CLOSE.goingAway, STOPPING);
  }

  /**
   * Called when the client has to wait for responses: a large message from it is still arriving,
   * reading is paused, or a rejection is delayed.
   */
  busy(): void {
    if (!this.sendsProgressNotices || this.noticeTimer !== undefined) return;
    if (this.state === 'ended') return;
    this.hasSent = false;
    this.noticeTimer = this.guard.clock(this.modules.clock).setTimer(BUSY_NOTICE_MS, () => {
      this.noticeTimer = undefined;
      // A client that does not read must not make the send queue grow.
      if (!this.hasSent && this.sendQueue.unsentBytes === 0) {
        this.send(encodeResponse(0, { onTheWay: {} }));
      }
      if (this.isPaused || this.writes?.isDelaying || this.fetches?.isDelaying) this.busy();
    });
  }

  // The subscription scheduler uses the following methods to push records to this client
  // (subscriptions.ts).

  hasCapacityWith(bytes: number): boolean {
    return !this.throttle.isWaiting && this.hasBufferSpace(bytes);
  }

  hasBufferSpace(bytes: number): boolean {
    return this.sendQueue.hasCapacityWith(bytes);
  }

  get quotaBytesPerSecond(): number {
    return this.throttle.readBytes(this.clientName, 1000);
  }

  awaitCapacity(): void {
    // If the client is only waiting because of its quota, it is not a slow reader. In that case, do
    // not start the timer that disconnects slow readers.
    if (!this.throttle.isWaiting) this.sendQueue.awaitCapacity();
  }

  push(frame: ResponseChunks, batches: readonly Uint8Array[]): void {
    this.modules.meter.pushed(batches.reduce((sum, batch) => sum + recordsCountAt(batch), 0));
    this.chargeRead(frame);
    this.send(frame);
  }

  get hasUnsentFrames(): boolean {
    return this.sendQueue.unsentBytes > 0;
  }

  notify(frame: ResponseChunks): void {
    this.send(frame);
  }

  chargeRead(frame: ResponseChunks): void {
    this.throttle.use(this.clientName, 'consumer_byte_rate', sizeOf(frame));
  }

  stalled(id: number, cause: unknown, stalledMs: number): void {
    const why = asBrokerError(cause).message;
    const reported = new BrokerError(
      'LEADER_NOT_AVAILABLE',
      `No leader has responded to this broker for ${Math.round(stalledMs)} ms; it keeps trying. ${why}`,
    );
    const error = responses.errorResponseToWire(this.note('subscribe', reported));
    const subscriptionStalled = { error, stalledMs: Math.round(stalledMs) };
    this.send(encodeResponse(id, { subscriptionStalled }));
  }

  ended(id: number, cause: unknown, nextOffset: Offset): void {
    const error = responses.errorResponseToWire(this.note('subscribe', cause));
    this.send(encodeResponse(id, { subscriptionEnded: { error, nextOffset } }));
  }

  // Sends the client an update of an HTTP API response that it has subscribed to (see
  // watches.ts).

  canSendView(isCharged: boolean): boolean {
    return isCharged ? this.hasCapacityWith(0) : this.sendQueue.hasCapacityWith(0);
  }

  sendView(frame: ResponseChunks): void {
    this.send(frame);
  }

  /** Logs and counts the error, and returns a version that is safe to send to the client. */
  note(kind: Envelope['kind'], cause: unknown): BrokerError {
    const error = asBrokerError(cause);
    if (error.errorName === 'UNKNOWN_SERVER_ERROR' && cause !== error) {
      this.modules.logger.error('request-failed', { kind, error: cause });
    }
    this.modules.meter.failed(error.errorName);
    return error;
  }

  private receive(message: ClientMessage): void {
    if (this.state === 'ended') return;
    this.modules.meter.received(message.size);
    if (!this.isPaused && !this.isFull()) return this.read(message);
    if (this.pendingFrames.offer(message)) this.updateFlow();
    else this.end(CLOSE.tryAgainLater, 'too many requests at once');
  }

  private read(message: ClientMessage): void {
    if (!this.login.mayReceive(message.size)) {
      return this.end(CLOSE.policy, 'too much data before the login');
    }
    let envelope: Envelope;
    try {
      envelope = message.envelope();
    } catch (error) {
      if (!(error instanceof MalformedBytes)) throw error;
      return this.end(CLOSE.protocolError, error.message);
    }
    const { correlationId, kind } = envelope;
    const { inFlight, subscriptions, watches } = this;
    if (
      inFlight.has(correlationId) ||
      subscriptions.has(correlationId) ||
      watches.has(correlationId)
    ) {
      return this.end(CLOSE.protocolError, `correlation id ${correlationId} is already in use`);
    }
    if ((kind === 'hello') !== (this.state === 'greeting')) {
      const fault = kind === 'hello' ? 'a second hello' : 'the first frame must be a hello';
      return this.end(CLOSE.protocolError, fault);
    }
    if (kind === 'refused') {
      return this.fail(kind, correlationId, REFUSALS[envelope.why]);
    }
    if (this.login.isUnauthenticated && !isOfLogin(kind))
      return this.fail(kind, correlationId, NO_LOGIN);
    if (PACED.has(kind) && !this.modules.fanOut.starts.admit())
      this.beginLater(kind, correlationId, message);
    else this.begin(kind, correlationId, message);
    this.updateFlow();
  }

  private beginLater(kind: RequestKind, correlationId: number, message: ClientMessage): void {
    this.isPaced = true;
    const begin = (): void => {
      this.isPaced = false;
      if (this.state === 'ended') return;
      this.begin(kind, correlationId, message);
      this.resumeReading();
      this.stopWhenDrained();
    };
    this.modules.fanOut.starts.wait(this.guard.wrap(begin));
  }

  private begin(kind: RequestKind, correlationId: number, message: ClientMessage): void {
    this.modules.meter.requested(kind);
    let fetchBytes = 0;
    let countsAs = kind;
    let quota: ByteRateThrottle | undefined;
    let rejection: Promise<never> | undefined;
    let partition: TopicPartition | undefined;
    let response: Promise<ResponseChunks>;
    const startedMs = this.modules.clock.monotonic();
    try {
      const frame = decodeRequest(kind, message, this.modules.limits);
      // `addCredit` is the only request that gets no response when it succeeds.
      if (kind === 'addCredit') return this.subscriptions.addCredit(frame);
      fetchBytes = this.admitFetch(frame);
      if (frame.produce) partition = partitionFromWire(frame.produce);
      const share = kind === 'share' ? this.shares.admit(frame.share!) : undefined;
      if (share?.kind === 'fetch') [countsAs, fetchBytes] = ['fetch', share.bytesMax];
      quota = this.quotaFor(countsAs, frame);
      rejection = quota?.check();
      if (rejection !== undefined) response = rejection;
      else if (kind === 'share')
        response = this.shares.answer(this.broker(), correlationId, share!);
      else response = this.dispatch(kind, frame);
    } catch (error) {
      return this.fail(kind, correlationId, error);
    }
    // Read `size` here, so that the callbacks below do not capture `message`. Otherwise the message
    // would stay in memory even after its bytes no longer count toward the in-flight limits.
    let { size } = message;
    if (rejection !== undefined) {
      // Only the correlation id is kept until the rejection is sent.
      [size, fetchBytes, partition] = [0, 0, undefined];
      if (quota!.isDelaying) this.busy();
    }
    // A write is charged before its response, so that pipelined writes cannot exceed the quota.
    const writtenBytes = countsAs === 'fetch' ? 0 : size;
    if (writtenBytes > 0) quota?.charge(writtenBytes);
    this.inFlight.add(correlationId, { kind: countsAs, frameBytes: size, fetchBytes, partition });
    if (this.requestThrottle.hasQuotas) {
      const takenMs = this.modules.clock.monotonic() - startedMs;
      this.requestThrottle.use(this.clientName, 'request_percentage', takenMs);
    }
    response
      .then(
        (chunks) => {
          if (countsAs === 'fetch') quota?.charge(sizeOf(chunks));
          this.finish(correlationId, () => this.succeed(kind, correlationId, chunks));
        },
        (error: unknown) => {
          const isUnwritten = ERRORS[asBrokerError(error).errorName].written === 'no';
          if (writtenBytes > 0 && isUnwritten) quota?.refund(writtenBytes);
          this.finish(correlationId, () => this.fail(kind, correlationId, error));
        },
      )
      .catch(this.guard.fail);
  }

  private quotaFor(kind: RequestKind, frame: ClientFrame): ByteRateThrottle | undefined {
    if (kind === 'fetch') return this.fetches;
    if (kind === 'produce') return this.writes;
    const mayCount = kind === 'administer' && this.throttle.hasQuotas;
    return mayCount && isScheduleRequest(frame.administer!) ? this.writes : undefined;
  }

  private dispatch(
    kind: Exclude<RequestKind, 'addCredit' | 'share'>,
    frame: ClientFrame,
  ): Promise<ResponseChunks> {
    const { limits, clientRoute } = this.modules;
    switch (kind) {
      case 'produce':
        return handleProduce(this.broker(), frame, limits, this.inFlight.origin);
      case 'hello':
        return this.handleHello(frame);
      case 'authenticate':
        return this.authenticate(frame);
      case 'subscribe':
        this.throttle.subscribed(this.clientName);
        return this.subscriptions.subscribe(frame.correlationId, frame.subscribe!);
      case 'unsubscribe':
        this.subscriptions.unsubscribe(frame);
        return Promise.resolve(encodeResponse(frame.correlationId, { unsubscribe: {} }));
      case 'watch':
        this.throttle.subscribed(this.clientName);
        return this.watches.watch(frame.correlationId, frame.watch!);
      case 'unwatch':
        this.watches.unwatch(frame.unwatch!.watch ?? 0);
        return Promise.resolve(encodeResponse(frame.correlationId, { unwatch: {} }));
      default: {
        const { host } = this.connection.remote;
        return handleOperation(this.broker(), kind, frame, {
          limits,
          clock: this.modules.clock,
          signal: this.lifetime,
          host,
          clientRoute,
          catchUp: this.catchUp,
          readers: this.subscriptions.filtered,
          fetches: this.budgetedFetches,
        });
      }
    }
  }

  private broker(): BrokerApi {
    return brokerFor(this.clientName, this.access.broker, this.modules.consoleWrites);
  }

  /**
   * Caps the size of a fetch at the connection's limit on bytes in flight. Returns the number of
   * bytes to count against that limit.
   */
  private admitFetch(frame: ClientFrame): number {
    const { fetch } = frame;
    if (!fetch) return 0;
    const bytesMax = this.fetchShare(fetch.bytesMax ?? 0);
    fetch.bytesMax = bytesMax;
    fetch.bytesMin = Math.min(fetch.bytesMin ?? 0, bytesMax);
    fetch.waitMsMax = Math.min(fetch.waitMsMax ?? 0, this.modules.limits.waitMsMax);
    return bytesMax;
  }

  private fetchShare(wantedBytes: number): number {
    const quotaBytes = this.throttle.readBytes(this.clientName);
    return this.inFlight.fetchShare(Math.min(wantedBytes, quotaBytes), this.sendQueue.unsentBytes);
  }

  private async handleHello(frame: ClientFrame): Promise<ResponseChunks> {
    checkVersion(frame);
    this.state = 'open';
    const { clientName, clientVersion, tellOnTheWay, tellThrottle } = frame.hello!;
    this.clientName = clientName ?? '';
    this.sendsProgressNotices = tellOnTheWay === true;
    this.sendsThrottleNotices = tellThrottle === true;
    this.modules.logger.debug('client-hello', {
      client: shorten(clientName),
      version: shorten(clientVersion),
      remote: this.connection.remote,
    });
    await this.login.acceptHello(frame.hello!);
    if (!this.login.isUnauthenticated) this.helloTimer.cancel();
    return encodeResponse(frame.correlationId, { hello: await this.describeBroker() });
  }

  private async authenticate(frame: ClientFrame): Promise<ResponseChunks> {
    const data = await this.login.authenticate(frame.authenticate!);
    const authenticate = this.login.isOver
      ? { data, hello: await this.describeBroker() }
      : { data };
    return encodeResponse(frame.correlationId, { authenticate });
  }

  private describeBroker(): ReturnType<typeof introduction> {
    return introduction({ ...this.modules, broker: this.access.broker, login: this.login });
  }

  private receiveUnauthenticated(): void {
    const { limits, pendingLogins } = this.modules;
    this.connection.limitFrames?.(limits.unauthenticatedBytesMax);
    this.endPendingLogin = pendingLogins.enter(() =>
      this.end(CLOSE.tryAgainLater, 'too many clients have not logged in'),
    );
  }

  private setPrincipal(principal: Principal): void {
    this.access.principal = principal;
    this.subscriptions.filtered.principalChanged();
    this.endPendingLogin();
    this.helloTimer.cancel();
    this.connection.limitFrames?.(Infinity);
  }

  /** Responds to a request. If the session has already ended, the response is dropped. */
  private finish(correlationId: number, respond: () => void): void {
    this.inFlight.remove(correlationId);
    if (this.state === 'ended') return;
    respond();
    this.resumeReading();
    this.stopWhenDrained();
  }

  private succeed(kind: RequestKind, correlationId: number, response: ResponseChunks): void {
    this.send(response);
    if (kind === 'subscribe') this.subscriptions.run(correlationId);
    if (kind === 'watch') this.watches.run(correlationId);
  }

  private stopWhenDrained(): void {
    const isIdle = this.inFlight.promised === 0 && this.pendingFrames.size === 0 && !this.isPaced;
    if (this.state !== 'draining' || !isIdle || this.shares.mayHoldRecords) return;
    this.stop();
  }

  private fail(kind: Envelope['kind'], correlationId: number, cause: unknown): void {
    this.send(errorFrame(correlationId, this.note(kind, cause)));
    // An unauthenticated client gets only one login attempt.
    if (this.login.isUnauthenticated && isOfLogin(kind)) this.end(CLOSE.policy, 'the login failed');
  }

  private send(response: ResponseChunks): void {
    if (this.state === 'ended') return;
    this.hasSent = true;
    const bytes = this.sendsProgressNotices ? sizeOf(response) : 0;
    if (bytes >= PROGRESS_NOTICE_BYTES_MIN)
      this.sendQueue.send(encodeResponse(0, { onTheWay: { bytes } }));
    this.modules.meter.sent(this.sendQueue.send(response));
  }

  /**
   * Processes the frames that were buffered while the session was at its limits, and resumes
   * reading from the connection if the limits allow it.
   */
  private resumeReading(): void {
    while (this.state !== 'ended' && !this.isFull()) {
      const message = this.pendingFrames.poll();
      if (message === undefined) break;
      this.read(message);
    }
    this.updateFlow();
  }

  private isFull(): boolean {
    const { inFlight, sendQueue, login, requestThrottle } = this;
    if (this.isPaced) return true;
    return (
      inFlight.isFull || sendQueue.isCongested || login.isUndecided || requestThrottle.isWaiting
    );
  }

  private updateFlow(): void {
    if (this.state === 'ended') return;
    const shouldPause = this.pendingFrames.size > 0 || this.isFull();
    if (shouldPause && this.inFlight.isOverBudget) this.modules.budget.wait(this.proceed);
    if (shouldPause && this.inFlight.isFull) this.inFlight.watch();
    if (shouldPause) this.busy();
    if (shouldPause === this.isPaused) return;
    this.isPaused = shouldPause;
    if (shouldPause) this.connection.pause();
    else this.connection.resume();
  }

  /** The session ends at once, so that nothing starts whose response the client might not get. */
  private end(code: number, reason: string): void {
    if (this.state === 'ended') return;
    // The connection must close even if the cleanup throws.
    this.guard.run(() => this.leave());
    this.modules.meter.ended(code);
    this.modules.logger.debug('client-closed', { code, reason, remote: this.connection.remote });
    this.guard.run(() => this.sendQueue.close(() => this.connection.close(reason, code)));
  }

  private leave(how?: ConnectionEnd): void {
    this.state = 'ended';
    this.endPendingLogin();
    this.disconnected.abort(how);
    this.helloTimer.cancel();
    this.noticeTimer?.cancel();
    this.login.stop();
    this.throttle.stop();
    this.requestThrottle.stop();
    this.writes?.stop();
    this.fetches?.stop();
    this.subscriptions.stop();
    this.watches.stop();
    this.modules.budget.cancel(this.proceed);
    while (this.pendingFrames.poll() !== undefined);
  }
}

function shorten(text: string | null | undefined): string {
  return (text ?? '').slice(0, 100);
}
