/**
 * One JSON socket: its login, its role and its end. Browsers hide the status of a failed upgrade, so
 * every mistake is reported afterward, in a frame. Every error ends the socket.
 *
 *   opening --logged in, topic found--> open --error, shutdown or close--> ending --> ended
 */
import { onAbort } from '../base/abort-signal-listeners.ts';
import { topicOf } from '../broker/access-control/authorizer-types.ts';
import { authenticate } from '../gateway/http/identify-client.ts';
import { checkBrowserRequest } from '../gateway/http/request-handling/browser-policy.ts';
import { ENDED } from '../gateway/http/request-handling/body-reader.ts';
import { ClientCall } from '../gateway/http/request-handling/client-call.ts';
import { STOPPING } from '../gateway/http/request-handling/request-dispatcher.ts';
import { HttpError } from '../gateway/http/response-builders.ts';
import { findOrCreateTopic, writeRulesOf } from '../gateway/http/topics/produce-records-handler.ts';
import { SendQueue } from '../gateway/memory/send-queue.ts';
import { CLOSE } from '../protocol/websocket-close-codes.ts';
import { type JsonUpgrade, TOKEN_PREFIX } from '../gateway/ws/json-upgrade.ts';
import type { ClientSession } from '../gateway/ws/client-session.ts';
import type { Timer } from '../platform/clock.ts';
import { ConnectionGuard } from '../platform/connection-guard.ts';
import type { Address } from '../platform/network.ts';
import { Condition } from '../platform/timers.ts';
import { errorFrame, failureOf } from './failure.ts';
import { Member } from './member.ts';
import { Reader } from './reader.ts';
import { parseSocketUrl, pongFor, type SocketRequest } from './requests.ts';
import type { Role, RoleHost } from './role.ts';
import { Writer } from './writer.ts';

/** Longer than the wait for a failover, whose error says more. */
const OPEN_MS_MAX = 30_000;
const TOO_MANY_LOGINS = new HttpError(
  503,
  'TOO_MANY_LOGINS',
  'Too many clients are waiting for their login, and this one has waited the longest; connect again.',
);

export class JsonSocket implements ClientSession, RoleHost {
  readonly guard: ConnectionGuard;
  readonly modules: RoleHost['modules'];
  readonly remote: Address;
  /** Undefined until the client has logged in. */
  private login: ClientCall | undefined;
  private readonly upgrade: JsonUpgrade;
  private readonly sendQueue: SendQueue;
  private readonly room: Condition;
  private readonly openTimer: Timer;
  private role: Role | undefined;
  private state: 'opening' | 'open' | 'ending' | 'ended' = 'opening';
  /** The socket is paused while it opens, so these are at most what one read has delivered. */
  private readonly early: Uint8Array[] = [];
  private isPaused = false;
  private isGone = false;
  private endPendingLogin: () => void = () => undefined;

  constructor(modules: RoleHost['modules'], upgrade: JsonUpgrade) {
    const { connection } = upgrade;
    this.modules = modules;
    this.remote = connection.remote;
    this.upgrade = upgrade;
    this.guard = new ConnectionGuard(modules.logger, connection.remote.host, () =>
      this.close(new Error('Logged.'), { isLogged: true }),
    );
    const clock = this.guard.clock(modules.clock);
    this.room = new Condition(clock);
    const { memory } = modules.fanOut;
    this.sendQueue = new SendQueue(connection, { clock, memory }, modules.limits, {
      giveUp: (reason, isFinal) => this.giveUp(reason, isFinal),
      flowed: () => this.flowed(() => this.sendQueue.written()),
      tookToSend: (seconds) => modules.meter.tookToSend(seconds),
    });
    this.openTimer = clock.setTimer(OPEN_MS_MAX, () =>
      this.close(new HttpError(504, 'REQUEST_TIMED_OUT', 'The broker could not open the socket.')),
    );
    connection.handle(
      this.guard.handlers({
        frame: (frame) => this.receive(frame),
        written: () => this.flowed(() => this.sendQueue.written()),
        drained: () => this.flowed(() => this.sendQueue.drained()),
        closed: () => this.gone(),
      }),
    );
    this.update();
    this.run()
      .catch((error: unknown) => this.fail(error))
      .catch(this.guard.fail);
  }

  get call(): ClientCall {
    return this.login!;
  }

  get hasOwnDeadline(): boolean {
    return this.role?.hasOwnDeadline === true;
  }

  get hasRoom(): boolean {
    return this.isGone || this.sendQueue.hasCapacityWith(0);
  }

  roomChanged(): Promise<unknown> {
    this.sendQueue.awaitCapacity();
    return this.room.wait();
  }

  send(frames: readonly string[]): void {
    if (!this.isGone && this.state !== 'ended') {
      const bytes = this.sendQueue.send([Buffer.from(`${frames.join('\n')}\n`)]);
      this.modules.meter.sent(bytes - frames.length);
    }
    this.update();
  }

  sendRecords(lines: string, authorize: () => void): Promise<void> {
    const bytes = Buffer.byteLength(lines) - (lines.split('\n').length - 1);
    const sent = this.call.sendTo(this.sendQueue, lines, authorize);
    return sent.then(() => this.modules.meter.sent(bytes));
  }

  update(): void {
    const { state, role, sendQueue } = this;
    if (state === 'ended') return;
    this.modules.memory.hold(this, role?.heldBytes ?? 0);
    const shouldPause = state === 'opening' || (state === 'open' && role!.isFull === true);
    if (shouldPause && !this.hasRoom) sendQueue.awaitCapacity();
    if (shouldPause === this.isPaused) return;
    this.isPaused = shouldPause;
    if (shouldPause) this.upgrade.connection.pause();
    else this.upgrade.connection.resume();
  }

  fail(error: unknown, isSent = false, ackMsMax = 0): void {
    if (this.state === 'opening') return this.close(error);
    if (this.state !== 'open') return;
    this.state = 'ending';
    const finished = Promise.resolve(this.role!.finish?.(ackMsMax));
    this.call.abort(error);
    this.room.notifyAll();
    this.update();
    // Closing allows the client only a moment to read what is left.
    const until = (): boolean => this.isGone || this.sendQueue.unsentBytes === 0;
    finished
      .then(() => this.room.wait({ until, timeoutMs: this.modules.limits.stallMsMax }))
      .then(() => this.close(error, { isSent }))
      .catch(this.guard.fail);
  }

  /** A member gets half of the time for its acknowledgements, and the rest for its last commit. */
  drain(withinMs: number): void {
    this.fail(STOPPING, false, withinMs / 2);
  }

  stop(): void {
    this.close(STOPPING);
  }

  private async run(): Promise<void> {
    const { modules, upgrade, guard } = this;
    const { request, listener, offers } = upgrade;
    checkBrowserRequest(request, listener, modules.rejections);
    const wanted = parseSocketUrl(request.url ?? '', modules.clock.now());
    // A reader's socket opens when its position is fixed, so it misses no later write.
    if (wanted.kind !== 'reader') this.upgrade.respond();
    const token = offers.find((offer) => offer.startsWith(TOKEN_PREFIX));
    if (token) request.headers.authorization = `Bearer ${token.slice(TOKEN_PREFIX.length)}`;
    if (listener.authentication) {
      const evict = guard.wrap(() => this.close(TOO_MANY_LOGINS));
      this.endPendingLogin = modules.pendingLogins.enter(evict);
    }
    const principal = await authenticate(
      request,
      listener,
      ', or offer the subprotocols json and bearer.TOKEN',
    );
    this.endPendingLogin();
    if (this.state === 'ended') return;
    const waitForQuota = (timeoutMs: number, signal: AbortSignal): Promise<unknown> =>
      this.room.wait({ until: () => false, timeoutMs, signal });
    const call = new ClientCall({ ...modules, waitForQuota }, { listener, guard }, principal);
    this.login = call;
    call.endWithLogin();
    onAbort(
      call.signal,
      guard.wrap(() => this.fail(call.signal.reason)),
    );
    await this.play(wanted);
  }

  private async play(wanted: SocketRequest): Promise<void> {
    const { modules, call } = this;
    const { topic } = wanted;
    call.access.check(wanted.kind === 'writer' ? 'write' : 'read', topicOf({ topic }));
    if (wanted.kind === 'reader') {
      const reader = new Reader(this, wanted);
      await reader.run(() => this.open(reader));
      return this.fail(ENDED);
    }
    // A producer would retry an unknown topic in silence.
    const { partitions } = await findOrCreateTopic(call, topic, modules);
    const rules = await writeRulesOf(topic, modules);
    call.signal.throwIfAborted();
    if (wanted.kind === 'member') {
      const member = new Member(this, wanted);
      this.open(member);
      return member.run();
    }
    const writer = new Writer(this, { topic, partitionCount: partitions.length, ...rules });
    this.role = writer;
    await writer.start();
    this.open(writer);
  }

  private open(role: Role): void {
    if (this.state === 'ended') return;
    this.role = role;
    this.state = 'open';
    this.openTimer.cancel();
    this.upgrade.respond();
    for (const frame of this.early.splice(0)) this.take(frame);
    if (this.isGone) this.fail(ENDED);
    this.update();
  }

  private receive(frame: Uint8Array): void {
    this.modules.meter.received(frame.length);
    if (this.state === 'opening') this.early.push(frame);
    else if (this.state !== 'ended') this.take(frame);
  }

  private take(frame: Uint8Array): void {
    try {
      const pong = pongFor(frame);
      if (pong === undefined) this.role!.frame(frame);
      else this.send([pong]);
    } catch (error) {
      this.fail(error);
    }
    if (this.role instanceof Writer) this.update();
  }

  private flowed(notify: () => void): void {
    notify();
    if (this.sendQueue.unsentBytes === 0 || this.isPaused) this.update();
    if (this.hasRoom) this.room.notifyAll();
  }

  /** The frames of a client that has closed without waiting for its receipts are still written. */
  private gone(): void {
    this.isGone = true;
    this.sendQueue.stop();
    this.room.notifyAll();
    if (this.state !== 'opening' || this.early.length === 0) this.fail(ENDED);
  }

  /** A member that works on its records does not read, and needs no second timeout. */
  private giveUp(reason: string, isFinal: boolean): void {
    if (this.hasOwnDeadline && !isFinal) return;
    this.close(new HttpError(503, 'SLOW_READER', `${reason}.`));
  }

  /** `ENDED` is the normal end. */
  close(error: unknown, { isSent = false, isLogged = false } = {}): void {
    if (this.state === 'ended') return;
    this.state = 'ended';
    const { modules, sendQueue } = this;
    const { connection } = this.upgrade;
    const { message, code } =
      error === ENDED ? { message: '', code: CLOSE.normal } : failureOf(error);
    if (code === CLOSE.serverError && !isLogged) {
      modules.logger.error('connection-failed', { remote: connection.remote.host, error });
    }
    this.upgrade.respond();
    if (!this.isGone) modules.meter.ended(code);
    sendQueue.close((isBetweenFrames) => {
      if (this.isGone) return;
      if (isBetweenFrames && !isSent && error !== ENDED) {
        connection.send([Buffer.from(`${errorFrame(error)}\n`)]);
      }
      connection.close(message, code);
    });
    this.openTimer.cancel();
    this.endPendingLogin();
    modules.memory.remove(this);
    this.login?.finish();
    this.role?.closed?.();
    this.room.notifyAll();
  }
}
