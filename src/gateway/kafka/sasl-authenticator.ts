/**
 * SASL authentication of a Kafka client, on listeners that require it.
 *
 *   unauthenticated --SaslHandshake--> in exchange --SaslAuthenticate, one or more--> authenticated
 *   authenticated --SaslHandshake, SaslAuthenticate--> re-authenticated (KIP-368)
 *   any state --failure--> rejected; the connection closes after the response
 *
 * After a v0 handshake, the SASL messages are raw frames without a request header.
 */
import { frameHeader } from '../../base/frame-assembler.ts';
import { BrokerError, ERRORS } from '../../model/errors.ts';
import type {
  Authentication,
  ClientOrigin,
  SaslExchange,
} from '../../model/sasl-authentication-interfaces.ts';
import type { Principal } from '../../model/principal.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import type { ApiName, ResponseDraft } from '../../protocol/kafka/api-registry.ts';
import { CLOSE } from '../../protocol/websocket-close-codes.ts';
import { Disconnect, LoginExpired } from './connection-errors.ts';
import { NO_ERROR } from './error-codes.ts';
import type { KafkaLimits } from './limits.ts';

export interface SaslAuthenticatorModules {
  readonly clock: Clock;
  readonly limits: Pick<KafkaLimits, 'unauthenticatedBytesMax'>;
  /** Verifies the client's credentials. Undefined if the listener requires no login. */
  readonly authentication: Authentication | undefined;
  /** Called when the client has authenticated as this principal. */
  readonly become: (principal: Principal) => void;
  /** Called when the client's user has been deleted. */
  readonly removed: () => void;
}

type Retry = <T>(step: () => Promise<T>) => Promise<T>;

interface Attempt {
  readonly mechanism: string;
  readonly exchange: SaslExchange;
  readonly isBare: boolean;
  isAnswering: boolean;
}

interface Known {
  readonly name: string;
  readonly mechanism: string;
  /** When the login expires, by the monotonic clock. */
  readonly untilMs: number;
}

const UNAUTHENTICATED_SHARE: ReadonlySet<ApiName> = new Set<ApiName>([
  'ApiVersions',
  'SaslHandshake',
  'SaslAuthenticate',
]);
const CLOSE_DELAY_MS = 1000;
const EMPTY = new Uint8Array(0);

export class SaslAuthenticator {
  private readonly client: ClientOrigin;
  private readonly modules: SaslAuthenticatorModules;
  private attempt: Attempt | undefined;
  private known: Known | undefined;
  /** If set, the connection is closed for this reason once all responses are sent. */
  private rejection: string | undefined;
  private unauthenticatedBytes = 0;
  private deferredClose: Timer | undefined;
  private hasWaitedToClose = false;
  private endWatch: (() => void) | undefined;

  constructor(client: ClientOrigin, modules: SaslAuthenticatorModules) {
    this.client = client;
    this.modules = modules;
  }

  stop(): void {
    this.endWatch?.();
    this.deferredClose?.cancel();
  }

  /**
   * Calls `close` a little later, once, if a login is in progress. kafkajs takes a connection that
   * closes during the exchange for a wrong password, and its consumer stops for good.
   */
  defers(close: () => void): boolean {
    if (this.attempt === undefined || this.hasWaitedToClose) return false;
    this.deferredClose ??= this.modules.clock.setTimer(CLOSE_DELAY_MS, () => {
      this.hasWaitedToClose = true;
      close();
    });
    return true;
  }

  get isUnauthenticated(): boolean {
    return this.modules.authentication !== undefined && this.known === undefined;
  }

  get rejectedBecause(): string | undefined {
    return this.rejection;
  }

  /** True if the next frame is a raw SASL message. */
  get takesBareMessage(): boolean {
    return this.attempt?.isBare ?? false;
  }

  /**
   * Throws a Disconnect if the client may not send this request now. `bytes` is the request size.
   */
  check(api: ApiName | undefined, bytes: number): void {
    if (this.modules.authentication === undefined) return;
    this.count(bytes);
    if (api !== undefined && UNAUTHENTICATED_SHARE.has(api)) return;
    const what = api ?? 'a request';
    if (this.known === undefined) throw new Disconnect(`${what} before the client has logged in`);
    if (this.modules.clock.monotonic() >= this.known.untilMs) {
      throw new LoginExpired(`${what} after the login has expired; the client has to log in again`);
    }
  }

  /** Throws if an unauthenticated client has sent too many bytes. */
  count(bytes: number): void {
    if (!this.isUnauthenticated) return;
    const { unauthenticatedBytesMax } = this.modules.limits;
    this.unauthenticatedBytes += bytes;
    if (this.unauthenticatedBytes <= unauthenticatedBytesMax) return;
    throw new Disconnect(`the client has sent ${unauthenticatedBytesMax} bytes and not logged in`);
  }

  handshake(version: number, mechanism: string): ResponseDraft<'SaslHandshake'> {
    const { authentication } = this.modules;
    const mechanisms = authentication?.mechanisms(this.client) ?? [];
    const reject = (error: 'ILLEGAL_SASL_STATE' | 'UNSUPPORTED_SASL_MECHANISM', why: string) => {
      if (authentication !== undefined) this.rejection = why;
      return { errorCode: ERRORS[error].code, mechanisms };
    };
    // As in Kafka, a listener without authentication returns an error but keeps the connection
    // open.
    if (authentication === undefined)
      return reject('ILLEGAL_SASL_STATE', 'no login is needed here');
    if (this.attempt !== undefined)
      return reject('ILLEGAL_SASL_STATE', 'a handshake arrived during authentication');
    if (this.known !== undefined && this.known.mechanism !== mechanism) {
      return reject('ILLEGAL_SASL_STATE', 'a new login has to use the same mechanism');
    }
    const exchange = authentication.begin(mechanism, this.client);
    if (exchange === undefined) {
      return reject(
        'UNSUPPORTED_SASL_MECHANISM',
        'the client requested a mechanism that is not enabled',
      );
    }
    this.attempt = { mechanism, exchange, isBare: version === 0, isAnswering: false };
    return { errorCode: NO_ERROR, mechanisms };
  }

  async authenticate(
    message: Uint8Array,
    retry?: Retry,
  ): Promise<ResponseDraft<'SaslAuthenticate'>> {
    const { attempt } = this;
    if (attempt === undefined) {
      const why = 'SaslAuthenticate is only for a client that has chosen a mechanism';
      if (this.modules.authentication !== undefined) this.rejection = why;
      return rejectionOf(new BrokerError('ILLEGAL_SASL_STATE', `${why}.`));
    }
    try {
      const authBytes = await this.response(attempt, message, retry);
      const isLoggedIn = this.attempt !== attempt;
      const sessionLifetimeMs = isLoggedIn ? this.lifetimeMs() : 0;
      return { errorCode: NO_ERROR, authBytes, sessionLifetimeMs };
    } catch (error) {
      if (!(error instanceof BrokerError)) throw error;
      // For a retriable error, close the connection instead of responding. Clients treat an
      // authentication error response as fatal, but they reconnect if the connection closes.
      if (error.retriable) throw new Disconnect(error.message, CLOSE.tryAgainLater);
      this.rejection = error.message;
      return rejectionOf(error);
    }
  }

  /**
   * Handles a SASL message that arrives as a raw frame. A raw response has no error field, so a
   * failed authentication rejects the returned promise.
   */
  async handleRawFrame(message: Uint8Array): Promise<Uint8Array[]> {
    const reply = await this.response(this.attempt!, message);
    return [frameHeader(reply.length), reply];
  }

  private async response(
    attempt: Attempt,
    message: Uint8Array,
    retry?: Retry,
  ): Promise<Uint8Array> {
    if (attempt.isAnswering)
      throw new Disconnect('a SASL message arrived before the response to the previous one');
    attempt.isAnswering = true;
    const answer = () => attempt.exchange.answer(message);
    const { reply, principal } = await (retry ? retry(answer) : answer());
    attempt.isAnswering = false;
    if (principal !== undefined) this.completeLogin(attempt, principal);
    return reply;
  }

  private completeLogin({ mechanism }: Attempt, principal: Principal): void {
    const { authentication, clock, become, removed } = this.modules;
    const { name, expiresAtMs = Infinity } = principal;
    if (this.known !== undefined && this.known.name !== name) {
      throw new BrokerError(
        'SASL_AUTHENTICATION_FAILED',
        'A connection cannot change its user; open a new connection to log in as another user.',
      );
    }
    this.attempt = undefined;
    this.known = { name, mechanism, untilMs: clock.monotonic() + expiresAtMs - clock.now() };
    this.endWatch?.();
    this.endWatch = authentication?.onUserGone?.(principal, removed);
    become(principal);
  }

  /**
   * Returns the remaining session lifetime to report to the client. As in Kafka, 0 means that the
   * login never expires.
   */
  private lifetimeMs(): number {
    const leftMs = this.known!.untilMs - this.modules.clock.monotonic();
    return leftMs === Infinity ? 0 : Math.max(1, Math.floor(leftMs));
  }
}

function rejectionOf({ code, message }: BrokerError): ResponseDraft<'SaslAuthenticate'> {
  return { errorCode: code, errorMessage: message, authBytes: EMPTY };
}
