/** The logins of all connections of one `Kafka` object. Implements `kafka.reauthenticate()`. */
import { isGranted } from '../../model/token-permission-restrictions.ts';
import type { Clock } from '../../platform/clock.ts';
import type { FlotillaConnection } from '../connection/open-connection.ts';
import { type Mechanism, type Session, SessionEnded } from './sasl-exchange.ts';
import { claimsOf } from './token-claims.ts';
import type { TokenOwner } from './token-owner.ts';

/** Who records are written as. A part that is unknown is undefined. */
interface Writer {
  /** The token's subject and write grants. The users of a site often share one subject. */
  readonly claims: string | undefined;
  /** The name that the broker reports. */
  readonly user?: string | undefined;
  /** `Logins.version` when the token was requested. */
  readonly version: number;
}

type Ask = (owner?: TokenOwner) => Promise<unknown>;

interface Reader {
  readonly tell: (session: Session) => void;
  /** The last `Logins.version` whose session was unknown when the reader was told. */
  unknownVersion?: number | undefined;
}

export class Logins {
  /** Counts the calls of `reauthenticate`. A login that began before the last one is discarded. */
  version = 0;
  /** Who the unsent records belong to. It follows the tokens, except while `flushing` is set. */
  sender: Writer | undefined;
  /** Set while `reauthenticate` waits for earlier sends. */
  flushing: Promise<unknown> | undefined;
  /**
   * True from a `reauthenticate` until the readers are told their sessions. Each call of `getToken`
   * may last `authenticationTimeout`, and the user may have logged out.
   */
  holdsReaders = false;
  /** The last answer to a request that began after the last `reauthenticate`. */
  private session: Session;
  /** The work of the last `reauthenticate`, which takes over that of earlier calls. */
  private change: Promise<unknown> | undefined;
  private isAsking = false;
  private readonly others: (() => void)[] = [];
  private readonly newReaders: (() => void)[] = [];
  private isClosed = false;
  private readonly connections = new Map<FlotillaConnection, ProducerLogin | undefined>();
  private readonly readers = new Map<TokenOwner, Reader>();
  private readonly backoffs = new Set<() => void>();

  add(connection: FlotillaConnection, producer: ProducerLogin | undefined): void {
    this.connections.set(connection, producer);
    void connection.closed.then(() => this.connections.delete(connection));
  }

  /**
   * Calls `tell` with the owner's session in each `reauthenticate`, once no reader's connection has
   * an earlier token. If the session is unknown then, it calls again once it is known.
   * The result ends the calls.
   */
  onSession(owner: TokenOwner, tell: Reader['tell']): () => void {
    this.readers.set(owner, { tell });
    return () => void this.readers.delete(owner);
  }

  /**
   * Makes one request to the application at a time, because it may exchange a refresh token that is
   * valid once. A request whose `signal` aborts before its turn is not made. The first requests of
   * reads take turns with all others, so that a burst of reads holds up no send or renewal.
   */
  async ask(
    request: () => Promise<Mechanism>,
    owner: TokenOwner,
    signal?: AbortSignal,
  ): Promise<Mechanism> {
    const { newReaders, others } = this;
    const [queue, otherQueue] =
      this.readers.has(owner) && !owner.last ? [newReaders, others] : [others, newReaders];
    if (this.isAsking) await new Promise<void>((resolve) => queue.push(resolve));
    this.isAsking = true;
    const { version } = this;
    try {
      if (this.isClosed) throw new SessionEnded('The Kafka object is closed.');
      if (signal?.aborted) throw signal.reason;
      const mechanism = await (owner.run?.(request) ?? request());
      owner.reusable = mechanism;
      this.answered(owner, mechanism.token, version);
      return mechanism;
    } catch (error) {
      if (error instanceof SessionEnded && !this.isClosed) {
        owner.reusable = undefined;
        this.answered(owner, error, version);
      }
      throw error;
    } finally {
      const next = otherQueue.shift() ?? queue.shift();
      if (next) next();
      else this.isAsking = false;
    }
  }

  /** The application gets no further request. */
  close(): void {
    this.isClosed = true;
  }

  /**
   * `flushed` resolves when the sends so far have succeeded or failed. `ask` requests a token for a
   * reader or, without one, for the caller. Perhaps no connection is about to do that.
   */
  async reauthenticate(flushed: Promise<unknown>, ask: Ask): Promise<void> {
    this.version += 1;
    this.session = undefined;
    this.holdsReaders = true;
    const producers = this.renewProducers(flushed);
    for (const end of [...this.backoffs]) end();
    this.change = Promise.all([producers, this.renewReaders(ask)]);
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

  private answered(owner: TokenOwner, answer: Session, version: number): void {
    owner.last = { version, answer };
    const writer = writerOf(answer, version);
    if (!writer && !(answer instanceof SessionEnded)) return;
    this.sender ??= writer;
    // An answer to an earlier request may be the previous user's.
    if (version !== this.version) return;
    this.session = answer;
    if (writer && !this.flushing) this.sender = writer;
    for (const [one, reader] of [...this.readers]) {
      if (reader.unknownVersion === version && this.sessionOf(one)) this.tell(one, reader);
    }
  }

  private async renewReaders(ask: Ask): Promise<void> {
    const { version, readers } = this;
    await Promise.allSettled([ask(), this.renew(false)]);
    for (const owner of [...readers.keys()]) {
      const isDue = version === this.version && readers.has(owner) && !this.sessionOf(owner);
      if (isDue) await ask(owner).catch(() => undefined);
    }
    if (version !== this.version) return;
    this.holdsReaders = false;
    for (const [owner, reader] of [...readers]) this.tell(owner, reader);
  }

  /** A page has one user, so any token tells its tables which rows to drop. */
  private sessionOf({ run, last }: TokenOwner): Session {
    if (!run) return this.session;
    return last?.version === this.version ? last.answer : undefined;
  }

  private tell(owner: TokenOwner, reader: Reader): void {
    const session = this.sessionOf(owner);
    reader.unknownVersion = session ? undefined : this.version;
    reader.tell(session);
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
