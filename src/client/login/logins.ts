/** The logins of all connections of one `Kafka` object. Implements `kafka.reauthenticate()`. */
import { isGranted } from '../../model/token-permission-restrictions.ts';
import type { Clock } from '../../platform/clock.ts';
import type { FlotillaConnection } from '../connection/open-connection.ts';
import { SessionEnded } from './sasl-exchange.ts';
import { claimsOf } from './token-claims.ts';

/** Who a record is written as. A part that is unknown is undefined. */
interface Writer {
  /** The token's subject and write grants. The users of a site often share one subject. */
  readonly claims: string | undefined;
  /** The name that the broker reports. */
  readonly user?: string | undefined;
  readonly version: number;
}

export class Logins {
  /** Counts the calls of `reauthenticate`. A login that began before the last one is discarded. */
  version = 0;
  /** Set while `reauthenticate` waits for earlier sends. */
  flushing: Promise<unknown> | undefined;
  /** From the last token that the application has returned. */
  private latest: Writer | undefined;
  /** `latest` when `flushing` was set. */
  private earlier: Writer | undefined;
  private readonly connections = new Map<FlotillaConnection, ProducerLogin | undefined>();
  private readonly backoffs = new Set<() => void>();

  /** Who the sends that are waiting were made as. */
  get sender(): Writer | undefined {
    return this.flushing ? this.earlier : this.latest;
  }

  add(connection: FlotillaConnection, producer: ProducerLogin | undefined): void {
    this.connections.set(connection, producer);
    void connection.closed.then(() => this.connections.delete(connection));
  }

  received(token: string | undefined): void {
    const claims = writeClaimsOf(token);
    if (claims) this.latest = { claims, version: this.version };
  }

  /** `flushed` resolves when the sends so far have succeeded or failed. Only producers wait for it. */
  async reauthenticate(
    flushed: Promise<unknown>,
    getToken: () => Promise<string | undefined>,
  ): Promise<void> {
    this.earlier = this.sender;
    const version = (this.version += 1);
    const isUnused = this.connections.size + this.backoffs.size === 0;
    const flushing: Promise<void> = Promise.all([this.flushing, flushed]).then(() => {
      if (this.flushing === flushing) this.flushing = undefined;
    });
    this.flushing = flushing;
    for (const end of [...this.backoffs]) end();
    const others = this.renew(false);
    while (this.flushing !== undefined) await this.flushing;
    await Promise.all([others, this.renew(true)]);
    if (!isUnused || this.latest === undefined || this.latest.version >= version) return;
    // No connection has asked for a token, so the next sends would count as the previous user's.
    const token = await getToken().catch(() => undefined);
    if (version === this.version) this.received(token);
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

  /** A connection that cannot take the new login is closed, and its client opens another one. */
  private async renew(ofProducers: boolean): Promise<void> {
    const due = [...this.connections].filter(([, producer]) => Boolean(producer) === ofProducers);
    await Promise.all(
      due.map(async ([connection]) => {
        if (
          await connection.login?.renew().then(
            () => true,
            () => false,
          )
        )
          return;
        void connection.close();
        await connection.closed;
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
  private writer: Writer | undefined;

  constructor(logins: Logins) {
    this.logins = logins;
  }

  /** Throws if this login would take over earlier sends. The rejection makes them fail. */
  check(token?: string, user?: string): void {
    const { flushing, sender } = this.logins;
    // A producer that has not been able to log in sends for the user that the others have.
    if (sender && sender.version > (this.writer?.version ?? -1)) this.writer = sender;
    const { writer } = this;
    if (flushing && (differ(writer?.claims, writeClaimsOf(token)) || differ(writer?.user, user))) {
      throw new SessionEnded('The login changed before the records were acknowledged.');
    }
  }

  loggedIn(token: string | undefined, user = this.writer?.user): void {
    this.writer = { claims: writeClaimsOf(token), user, version: this.logins.version };
  }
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
