/**
 * The fetch session cache that all clients of a gateway share. It is bounded, and evicts sessions
 * in the same order as Kafka.
 */
import type { OwnReplicas } from '../../cluster/local-broker.ts';
import { BrokerError } from '../../model/errors.ts';
import type { Isolation } from '../../model/isolation-level.ts';
import type { Clock } from '../../platform/clock.ts';
import { FetchSession } from './fetch-session.ts';

export interface FetchSessionLimits {
  readonly fetchSessionsMax: number;
  /** The maximum number of partitions in all sessions together. */
  readonly fetchSessionPartitionsMax: number;
}

interface Entry {
  size: number;
  usedMs: number;
  readonly createdMs: number;
}

/**
 * A session is evicted only if it has been idle for this long, or if it is older than this and a
 * larger session needs its slot.
 */
const KEPT_MS = 120_000;
const ID_MAX = 2 ** 31 - 1;

export class FetchSessions {
  private readonly limits: FetchSessionLimits;
  private readonly clock: Clock;
  /** The cached fetch sessions, least recently used first. */
  private readonly entries = new Map<FetchSession, Entry>();
  private partitions = 0;
  private lastId = 0;

  constructor(limits: FetchSessionLimits, clock: Clock) {
    this.limits = limits;
    this.clock = clock;
  }

  get size(): number {
    return this.entries.size;
  }

  /**
   * Marks the session as used and updates its size. Returns false if it does not fit, in which case
   * the session is over.
   */
  keep(session: FetchSession): boolean {
    const nowMs = this.clock.monotonic();
    const { size } = session;
    const known = this.entries.get(session);
    this.drop(session);
    const { fetchSessionsMax, fetchSessionPartitionsMax } = this.limits;
    while (this.entries.size >= fetchSessionsMax) if (!this.evict(size)) return false;
    while (this.partitions + size > fetchSessionPartitionsMax) if (!this.evict(0)) return false;
    if (session.id === 0) session.id = this.lastId = (this.lastId % ID_MAX) + 1;
    this.entries.set(session, { size, usedMs: nowMs, createdMs: known?.createdMs ?? nowMs });
    this.partitions += size;
    return true;
  }

  drop(session: FetchSession): void {
    this.partitions -= this.entries.get(session)?.size ?? 0;
    this.entries.delete(session);
  }

  /**
   * Evicts the least recently used session if it has been idle for `KEPT_MS`. Otherwise, evicts the
   * smallest session that is older than `KEPT_MS` and smaller than the new one. Returns false if no
   * session qualifies.
   */
  private evict(newSize: number): boolean {
    const beforeMs = this.clock.monotonic() - KEPT_MS;
    const [oldest] = this.entries;
    let gone = oldest !== undefined && oldest[1].usedMs < beforeMs ? oldest[0] : undefined;
    let least = newSize;
    for (const [session, { size, createdMs }] of gone === undefined ? this.entries : []) {
      if (createdMs >= beforeMs || size >= least) continue;
      gone = session;
      least = size;
    }
    if (gone === undefined) return false;
    this.drop(gone);
    gone.end();
    return true;
  }
}

/**
 * A client that abandons this many fetch sessions in a row without using them is not given another
 * session.
 */
const UNUSED_MAX = 3;

/**
 * The fetch session of one connection. A new session replaces the previous one, and a session ends
 * with its connection.
 */
export class ClientFetchSession {
  private readonly sessions: FetchSessions;
  private current: FetchSession | undefined;
  private unused = 0;

  constructor(sessions: FetchSessions) {
    this.sessions = sessions;
  }

  /** Starts a new fetch session. Returns undefined if the client cannot be given one. */
  begin(own: OwnReplicas, hasTopicIds: boolean, isolation: Isolation): FetchSession | undefined {
    if (this.current?.epoch === 1) this.unused += 1;
    this.end();
    if (this.unused >= UNUSED_MAX) return undefined;
    this.current = new FetchSession(own, hasTopicIds, isolation);
    return this.current;
  }

  /**
   * Returns the session for an incremental fetch. If the request does not match the current
   * session, throws a BrokerError that makes the client start a new session.
   */
  next(id: number, epoch: number, hasTopicIds: boolean): FetchSession {
    const { current } = this;
    if (current === undefined || current.isOver || id === 0 || current.id !== id) {
      throw new BrokerError('FETCH_SESSION_ID_NOT_FOUND');
    }
    if (current.hasTopicIds !== hasTopicIds) throw new BrokerError('FETCH_SESSION_TOPIC_ID_ERROR');
    if (current.epoch !== epoch || current.isReading) {
      throw new BrokerError('INVALID_FETCH_SESSION_EPOCH');
    }
    this.unused = 0;
    current.count();
    return current;
  }

  /** Returns the session id for the response, or 0 if the session has ended. */
  answered(session: FetchSession): number {
    if (session !== this.current) return 0;
    if (!session.isOver && session.size > 0 && this.sessions.keep(session)) return session.id;
    this.end();
    return 0;
  }

  end(): void {
    if (this.current === undefined) return;
    this.sessions.drop(this.current);
    this.current.end();
    this.current = undefined;
  }
}
