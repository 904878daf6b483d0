/**
 * What an HTTP request and a JSON WebSocket have in common: a client's permissions and quotas, for
 * as long as its request or its socket lasts.
 */
import type { BrokerApi } from '../../../api/broker-api.ts';
import type { Access, Authorizer } from '../../../broker/access-control/authorizer-types.ts';
import { guardedApi } from '../../../broker/access-control/authorize.ts';
import { BrokerError } from '../../../model/errors.ts';
import type { Principal } from '../../../model/principal.ts';
import type { Clock } from '../../../platform/clock.ts';
import type { ConnectionGuard } from '../../../platform/connection-guard.ts';
import type { SendQueue } from '../../memory/send-queue.ts';
import { SessionAccess } from '../../access/session-access.ts';
import type { ListenerContext } from '../../ws/client-session.ts';
import { ENDED } from './body-reader.ts';
import { RequestQuota, type QuotaModules } from './request-quota.ts';

export interface ClientCallModules extends QuotaModules {
  /**
   * Direct access to the broker API. Calls through this object are not checked against the client's
   * permissions.
   */
  readonly broker: BrokerApi;
  readonly authorizer?: Authorizer | undefined;
  readonly clock: Clock;
}

export class ClientCall {
  readonly listener: ListenerContext;
  readonly principal: Principal;
  readonly clock: Clock;
  readonly access: Access;
  readonly quota: RequestQuota;
  protected readonly cleanups: (() => void)[] = [];
  private readonly session: SessionAccess<BrokerApi>;
  /**
   * The controller behind `signal`. It is created on first use, because an AbortSignal is expensive
   * and most writes need none.
   */
  private lifetime: AbortController | undefined;
  private abortReason: unknown;

  constructor(
    modules: ClientCallModules,
    { listener, guard }: { readonly listener: ListenerContext; readonly guard: ConnectionGuard },
    principal: Principal,
  ) {
    this.principal = principal;
    this.listener = listener;
    this.clock = guard.clock(modules.clock);
    this.session = new SessionAccess(modules, principal, guardedApi);
    this.access = this.session.rights;
    this.quota = new RequestQuota(modules, principal, this);
  }

  /** The broker API, wrapped so that every call checks this client's permissions. */
  get broker(): BrokerApi {
    return this.session.broker;
  }

  /**
   * Aborted when the client disconnects. For a long-lived call, it is also aborted at shutdown and
   * when the client's login ends.
   */
  get signal(): AbortSignal {
    this.lifetime ??= new AbortController();
    if (this.abortReason !== undefined) this.lifetime.abort(this.abortReason);
    return this.lifetime.signal;
  }

  abort(reason: unknown): void {
    this.abortReason ??= reason;
    this.lifetime?.abort(reason);
  }

  /**
   * Sends the text once the client's quota allows it. This must not be async, or it would keep the
   * text in memory while it waits.
   */
  sendTo(sendQueue: SendQueue, text: string, authorize: () => void): Promise<void> {
    // On a JSON socket, an empty frame would begin a message that may never end.
    const frame = text === '' ? undefined : sendQueue.park([Buffer.from(text)]);
    return this.quota.throttleChunk(frame?.bytes ?? 0, authorize).then(() => {
      this.signal.throwIfAborted();
      if (frame) sendQueue.send(frame);
    });
  }

  /** Releases everything that the call holds. */
  finish(): void {
    this.abort(ENDED);
    for (const cleanup of this.cleanups.splice(0)) cleanup();
  }

  /** Aborts the call when its login expires or its user is removed. */
  endWithLogin(): void {
    const { clock, principal, listener, cleanups } = this;
    const logOut = (reason: string) => (): void =>
      this.abort(new BrokerError('SASL_AUTHENTICATION_FAILED', reason));
    const unwatch = listener.authentication?.onUserGone?.(
      principal,
      logOut('The user was removed.'),
    );
    if (unwatch !== undefined) cleanups.push(unwatch);
    if (principal.expiresAtMs === undefined) return;
    const leftMs = Math.max(0, principal.expiresAtMs - clock.now());
    const expiry = clock.setTimer(leftMs, logOut('The login has expired.'));
    cleanups.push(() => expiry.cancel());
  }
}
