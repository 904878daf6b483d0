/**
 * The share sessions of a gateway (KIP-932), one per group and member. A session tracks the
 * partitions that its member fetches from this broker, and the epoch of its requests. When the
 * connection that opened a session closes, the session ends and the broker releases the member's
 * acquired records.
 */
import { BrokerError } from '../../model/errors.ts';
import type { Uuid } from '../../model/ids.ts';
import { memberKey, type ShareMember } from '../../api/share/requests.ts';

export const OPENING_EPOCH = 0;
export const CLOSING_EPOCH = -1;
const EPOCH_MAX = 0x7fff_ffff;

export interface ShareSessionLimits {
  /** The `group.share.max.share.sessions` setting. */
  readonly shareSessionsMax: number;
  /** The maximum number of partitions in one session. */
  readonly shareSessionPartitionsMax: number;
  readonly shareSessionPartitionsOfAllMax: number;
}

export interface SessionPartition {
  readonly topicId: Uuid;
  readonly partition: number;
}

export function keyOfPartition({ topicId, partition }: SessionPartition): string {
  return `${topicId}:${partition}`;
}

export interface ShareSession {
  readonly member: ShareMember;
  readonly partitions: ReadonlyMap<string, SessionPartition>;
  /**
   * Aborted when the session ends. The signal is passed in calls to the broker, which also uses it
   * to tell sessions apart.
   */
  readonly signal: AbortSignal;
}

interface Entry extends ShareSession {
  readonly partitions: Map<string, SessionPartition>;
  readonly lifetime: AbortController;
  /** Aborted when the connection that opened the session closes. */
  readonly gone: AbortSignal;
  nextEpoch: number;
}

export class ShareSessions {
  private readonly limits: ShareSessionLimits;
  private readonly entries = new Map<string, Entry>();
  private readonly ofConnections = new WeakMap<AbortSignal, Set<Entry>>();
  private partitionCount = 0;

  constructor(limits: ShareSessionLimits) {
    this.limits = limits;
  }

  get size(): number {
    return this.entries.size;
  }

  /**
   * Opens a share session. If the member already has a session on the same connection, it keeps its
   * acquired records and can still acknowledge them, as in Kafka.
   */
  open(member: ShareMember, gone: AbortSignal): ShareSession {
    const before = this.entries.get(memberKey(member));
    if (before?.gone === gone) {
      this.change(before, [], [...before.partitions.values()]);
      before.nextEpoch = OPENING_EPOCH + 1;
      return before;
    }
    if (before !== undefined) this.end(before);
    const { shareSessionsMax } = this.limits;
    if (this.entries.size >= shareSessionsMax) {
      throw new BrokerError(
        'SHARE_SESSION_LIMIT_REACHED',
        `This broker has ${shareSessionsMax} share sessions, the maximum that group.share.max.share.sessions allows.`,
      );
    }
    const lifetime = new AbortController();
    const entry: Entry = {
      member,
      lifetime,
      gone,
      signal: lifetime.signal,
      partitions: new Map(),
      nextEpoch: OPENING_EPOCH + 1,
    };
    this.entries.set(memberKey(member), entry);
    this.openedBy(gone).add(entry);
    return entry;
  }

  /**
   * Validates a request's session epoch, and advances the epoch that the session expects next. If
   * `epoch` is `CLOSING_EPOCH`, the session is returned unchanged, and the caller must end it.
   */
  next(member: ShareMember, epoch: number): ShareSession {
    const entry = this.entries.get(memberKey(member));
    if (epoch === OPENING_EPOCH) throw new BrokerError('INVALID_SHARE_SESSION_EPOCH');
    if (entry === undefined) throw new BrokerError('SHARE_SESSION_NOT_FOUND');
    if (epoch === CLOSING_EPOCH) return entry;
    if (epoch !== entry.nextEpoch) throw new BrokerError('INVALID_SHARE_SESSION_EPOCH');
    entry.nextEpoch = epoch === EPOCH_MAX ? OPENING_EPOCH + 1 : epoch + 1;
    return entry;
  }

  /**
   * Updates the partitions of a share session. If a partition is in both `added` and `removed`, it
   * is removed. A client lists a partition in both when it acknowledges the last records of a
   * partition that it is dropping.
   */
  change(
    session: ShareSession,
    added: readonly SessionPartition[],
    removed: readonly SessionPartition[],
  ): void {
    const { partitions } = session as Entry;
    this.partitionCount -= partitions.size;
    for (const { topicId, partition } of added) {
      const one = { topicId, partition };
      partitions.set(keyOfPartition(one), one);
    }
    for (const one of removed) partitions.delete(keyOfPartition(one));
    this.partitionCount += partitions.size;
    const { shareSessionPartitionsMax: most, shareSessionPartitionsOfAllMax } = this.limits;
    if (partitions.size <= most && this.partitionCount <= shareSessionPartitionsOfAllMax) return;
    this.end(session);
    throw partitions.size > most
      ? new BrokerError('INVALID_REQUEST', `A share session has at most ${most} partitions.`)
      : new BrokerError('SHARE_SESSION_LIMIT_REACHED');
  }

  end(session: ShareSession): void {
    const entry = this.entries.get(memberKey(session.member));
    if (entry !== session) return;
    this.entries.delete(memberKey(entry.member));
    this.ofConnections.get(entry.gone)?.delete(entry);
    this.partitionCount -= entry.partitions.size;
    entry.lifetime.abort(entry.gone.reason);
  }

  private openedBy(gone: AbortSignal): Set<Entry> {
    const known = this.ofConnections.get(gone);
    if (known !== undefined) return known;
    const entries = new Set<Entry>();
    this.ofConnections.set(gone, entries);
    gone.addEventListener('abort', () => entries.forEach((entry) => this.end(entry)));
    return entries;
  }
}
