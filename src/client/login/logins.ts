/** The logins of all connections of one `Kafka` object. Implements `kafka.reauthenticate()`. */
import { isGranted } from '../../model/token-permission-restrictions.ts';
import type { Clock } from '../../platform/clock.ts';
import type { FlotillaConnection } from '../connection/open-connection.ts';
import { deferred } from '../deferred.ts';
import { type Mechanism, type Session, SessionEnded } from './sasl-exchange.ts';
import { claimsOf } from './token-claims.ts';

/** Who records are written as. A part that is unknown is undefined. */
interface Writer {
  /** The token's subject and write grants. The users of a site often share one subject. */
  readonly claims: string | undefined;
  /** The name that the broker reports. */
  readonly user?: string | undefined;
  /** `Logins.version` when the token was requested. */
  readonly version: number;
}

export class Logins {
  /** Counts the calls of `reauthenticate`. A login that began before the last one is discarded. */
  version = 0;
  /** Who the unsent records belong to. It follows the tokens, except while `flushing` is set. */
  sender: Writer | undefined;
  /** Set while `reauthenticate` waits for earlier sends. */
  flushing: Promise<unknown> | undefined;
  /**
   * The last credentials that were requested after the last `reauthenticate`, unless a broker has
   * rejected a login since. Renewals replace them before they expire.
   */
  reusable: Mechanism | undefined;
  /**
   * True from a `reauthenticate` that has to wait for an earlier request until the readers are told
   * the session. That wait may last `authenticationTimeout`, and the user may have logged out.
   */
  holdsReaders = false;
  /** The last answer to a request that began after the last `reauthenticate`. */
  private session: Session;
  /** The work of the last `reauthenticate`, which takes over that of earlier calls. */
  private change: Promise<unknown> | undefined;
  /** The last `version` whose session was unknown when the readers were told. */
  private unknownVersion: number | undefined;
  /** The request to the application that is in flight, and the `version` in which it began. */
  private asking: { readonly version: number; readonly answer: Promise<Mechanism> } | undefined;
  private isClosed = false;
  private readonly connections = new Map<FlotillaConnection, ProducerLogin | undefined>();
  private readonly readers = new Set<(session: Session) => void>();
  private readonly backoffs = new Set<() => void>();

  add(connection: FlotillaConnection, producer: ProducerLogin | undefined): void {
    this.connections.set(connection, producer);
    void connection.closed.then(() => this.connections.delete(connection));
  }

  /**
   * Calls `reader` in each `reauthenticate`, once no reader's connection has an earlier token. If
   * the session is unknown then, it calls again with the first answer. The result removes `reader`.
   */
  onSession(reader: (session: Session) => void): () => void {
    this.readers.add(reader);
    return () => void this.readers.delete(reader);
  }

  /**
   * Makes one request to the application at a time, because it may exchange a refresh token that is
   * valid once. Callers share the request in flight, unless it began before the last
   * `reauthenticate` and may return the previous user's token. They then wait for it to end.
   */
  async ask(request: () => Promise<Mechanism>): Promise<Mechanism> {
    while (this.asking) {
      if (this.asking.version === this.version) return this.asking.answer;
      await this.asking.answer.catch(() => undefined);
    }
    if (this.isClosed) throw new SessionEnded('The Kafka object is closed.');
    const { version } = this;
    const { promise: answer, resolve, reject } = deferred<Mechanism>();
    // Set this first, because the application may call the client from `getToken`.
    this.asking = { version, answer };
    try {
      const mechanism = await request();
      if (version === this.version) this.reusable = mechanism;
      this.answered(mechanism.token, version);
      resolve(mechanism);
    } catch (error) {
      if (error instanceof SessionEnded) {
        this.reusable = undefined;
        this.answered(error, version);
      }
      reject(error);
    }
    this.asking = undefined;
    return answer;
  }

  /** The application gets no further request. */
  close(): void {
    this.isClosed = true;
  }

  /**
   * `flushed` resolves when the sends so far have succeeded or failed. `ask` requests a token, which
   * perhaps no connection is about to do.
   */
  async reauthenticate(flushed: Promise<unknown>, ask: () => Promise<unknown>): Promise<void> {
    this.version += 1;
    this.session = undefined;
    this.reusable = undefined;
    if (this.asking) this.holdsReaders = true;
    const producers = this.renewProducers(flushed);
    for (const end of [...this.backoffs]) end();
    this.change = Promise.all([producers, this.renewReaders(ask())]);
    for (let change; change !== this.change;) await (change = this.change);
  }

  /** Returns a clock whose timers also fire when `reauthenticate` is called. */
  backoffClock(clock: Clock): Clock {
    return {
      now: () => clock.now(),
      monotonic: () => clock.monotonic(),
      setTimer: (delayMs, fire) => {
        const cancel = (): void => {
          timer.cancel();
          this.backoffs.delete(end);
        };
        const end = (): void => (cancel(), fire());
        const timer = clock.setTimer(delayMs, end);
        this.backoffs.add(end);
        return { cancel };
      },
    };
  }

  private answered(answer: Session, version: number): void {
    const writer = writerOf(answer, version);
    if (!writer && !(answer instanceof SessionEnded)) return;
    this.sender ??= writer;
    // An answer to an earlier request may be the previous user's.
    if (version !== this.version) return;
    this.session = answer;
    if (writer && !this.flushing) this.sender = writer;
    if (this.unknownVersion === version) this.tellReaders();
  }

  private async renewReaders(asked: Promise<unknown>): Promise<void> {
    const { version } = this;
    await Promise.allSettled([asked, this.renew(false)]);
    if (version === this.version) this.tellReaders();
  }

  private tellReaders(): void {
    this.holdsReaders = false;
    this.unknownVersion = this.session ? undefined : this.version;
    for (const reader of [...this.readers]) reader(this.session);
  }

  private async renewProducers(flushed: Promise<unknown>): Promise<void> {
    const { version } = this;
    await (this.flushing = Promise.all([this.flushing, flushed]).then(() => undefined));
    if (version !== this.version) return;
    this.flushing = undefined;
    // Without a token, this call may as well be the same user's, whose page is not yet back online.
    this.sender = writerOf(this.session, version) ?? this.sender;
    await this.renew(true);
  }

  /** A connection that cannot take the new login is closed, and its client opens another one. */
  private async renew(ofProducers: boolean): Promise<void> {
    const due = [...this.connections].filter(([, producer]) => Boolean(producer) === ofProducers);
    await Promise.all(
      due.map(async ([connection]) => {
        await connection.login?.renew().catch(() => void connection.close());
        if (connection.isClosed) await connection.closed;
      }),
    );
  }
}

/**
 * Keeps a producer's earlier sends from going out as another user. The application has changed its
 * user before it calls `reauthenticate`, so a producer that has to reconnect for those sends already
 * gets the new token. It must still accept one of the same user, as when a page is back online.
 */
export class ProducerLogin {
  private readonly logins: Logins;
  /** It outranks the token of another connection, which may have seen the new user first. */
  private own: Writer | undefined;

  constructor(logins: Logins) {
    this.logins = logins;
  }

  /** Throws if this login would take over earlier sends. The rejection makes them fail. */
  check(token: string | undefined, user?: string): void {
    const { flushing, sender } = this.logins;
    const writer = sender && sender.version !== this.own?.version ? sender : this.own;
    if (flushing && (differ(writer?.claims, writeClaimsOf(token)) || differ(writer?.user, user))) {
      throw new SessionEnded('The login changed before the records were acknowledged.');
    }
  }

  loggedIn(token: string | undefined, user = this.own?.user): void {
    const { sender } = this.logins;
    const claims = writeClaimsOf(token);
    // A renewal with the previous user's token may finish late.
    if (claims === sender?.claims) this.own = { claims, user, version: sender?.version ?? 0 };
  }
}

function writerOf(session: Session, version: number): Writer | undefined {
  const claims = typeof session === 'string' && writeClaimsOf(session);
  return claims ? { claims, version } : undefined;
}

function differ(a: string | undefined, b: string | undefined): boolean {
  return a !== undefined && b !== undefined && a !== b;
}

function writeClaimsOf(token: string | undefined): string | undefined {
  const claims = claimsOf(token);
  const grants = claims?.grants
    ?.filter((grant) => isGranted([grant], 'write', { kind: 'any-topic' }))
    .map(({ topic, key, keyPrefix }) => JSON.stringify([topic, key, keyPrefix]));
  return claims && JSON.stringify([claims.subject, grants?.sort()]);
}
