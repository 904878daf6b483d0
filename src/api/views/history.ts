/** The history of partitions and groups, as brokers record and report it. */
import type { TopicPartition } from '../../model/topic-partition.ts';
import type { SilentBroker } from './brokers.ts';

export interface HistoryEvent {
  readonly atMs: number;
  readonly kind: string;
  /** The partition that the event concerns, as a PartitionKey. */
  readonly partition?: string;
  readonly term?: number;
  readonly role?: string;
  readonly leader?: number;
  readonly reason?: string;
  /** The broker that this broker voted for in `term`. */
  readonly votedFor?: number;
  /** The leader that the broker followed before it started campaigning. */
  readonly formerLeader?: number;
  /** The state of the connection to `formerLeader` when the broker started campaigning. */
  readonly connection?: string;
  /** The target of a leadership transfer. */
  readonly to?: number;
  readonly outcome?: string;
  readonly voters?: readonly number[];
  readonly learners?: readonly number[];
  /** The range of offsets that a truncation removed. `endOffset` is exclusive. */
  readonly startOffset?: number;
  readonly endOffset?: number;
  readonly groupId?: string;
  readonly memberId?: string;
  readonly clientId?: string;
  readonly clientHost?: string;
  readonly generationId?: number;
  /**
   * `members` is the number of members in a new generation. `partitions` is the number of
   * partitions that are new to the group. `offsets` is the number of committed offsets that have
   * expired or will expire soon.
   */
  readonly members?: number;
  readonly partitions?: number;
  readonly offsets?: number;
  /**
   * For a group without consumers, the earliest time at which any of its committed offsets can
   * expire.
   */
  readonly expireAtMs?: number;
  /**
   * The reason why the member was removed from the group. For example, 'left' means that it left on
   * its own, and 'session' means that its session timed out. `Loss` in features/groups/state/coordinator-result.ts
   * lists all values.
   *
   * `heardAtMs` is the time of that member's last request.
   */
  readonly loss?: string;
  readonly heardAtMs?: number;
  /** With the loss 'left': the reason that the member gave. */
  readonly memberReason?: string;
  /** With the loss 'rejoin': 'join' or 'revocation'. */
  readonly awaited?: string;
  /**
   * When the member's connection ended. The `connection` field gives the cause: 'closed' if the
   * member closed it, or 'silent' if the member stopped responding.
   */
  readonly connectionEndedAtMs?: number;
}

/** An event, with the broker that recorded it. */
export interface BrokerEvent extends HistoryEvent {
  readonly nodeId: number;
}

export interface Leadership {
  readonly nodeId: number;
  readonly term: number;
  readonly fromMs: number;
  /** When the leadership ended. Undefined for the current leadership. */
  readonly untilMs: number | undefined;
  /** One sentence on why the leadership ended. */
  readonly reason: string | undefined;
}

export interface JoinedHistory {
  /** The events of all brokers, the oldest first. */
  readonly events: readonly BrokerEvent[];
  /** Brokers that could not be queried. Their events are missing. */
  readonly notAsked: readonly SilentBroker[];
}

export interface GroupHistory extends JoinedHistory {
  readonly groupId: string;
}

export interface PartitionHistory extends TopicPartition, JoinedHistory {
  /**
   * Which broker was the leader at the requested time. Set only if the request gave a time.
   * `leadership` is undefined if there was no leader then.
   */
  readonly at?: { readonly atMs: number; readonly leadership: Leadership | undefined };
  readonly leaderships: readonly Leadership[];
}
