import { invariant } from '../base/invariant.ts';
import type { ReplicaId } from '../model/log-entry.ts';

/** The fixed options of a Raft group. Times are in ticks of the host; the defaults suit a tick of 20 ms. */
export interface RaftOptions {
  readonly self: ReplicaId;
  /**
   * Returns a random number from [electionTicksMin, electionTicksMax]. The host supplies it because
   * the core has no source of randomness.
   */
  readonly drawElectionTicks: () => number;
  /**
   * The lower bound of the randomized election timeout. After a message from the leader, a server
   * ignores vote requests from other candidates for this many ticks (leader stickiness). Default
   * 30.
   */
  readonly electionTicksMin?: number;
  /**
   * The upper bound of the randomized election timeout. It is also the timeout for CheckQuorum,
   * stalled disk detection, leadership transfers and snapshot retries. Default 60.
   */
  readonly electionTicksMax?: number;
  /**
   * The heartbeat interval, in ticks. The host counts the ticks, and sets `isHeartbeatDue` at this
   * interval. Default 5.
   */
  readonly heartbeatTicks?: number;
  /** Maximum size of one AppendEntries. A single larger entry is still sent. Default 1 MiB. */
  readonly appendBytesMax?: number;
  /** A follower's window: the bytes sent but not yet acknowledged. Default 8 MiB. */
  readonly inflightBytesMax?: number;
  /** The maximum number of messages sent to a follower but not yet acknowledged. Default 256. */
  readonly inflightMessagesMax?: number;
  /**
   * If true, the leader sends a lightweight heartbeat instead of an empty AppendEntries to
   * followers that are caught up (idle-heartbeat.ts). The host must support this. Default false.
   */
  readonly usesIdleHeartbeats?: boolean;
  /**
   * If true, the leader tells its followers about a new commit index at the next tick. If false,
   * the followers learn of it with the next entries or heartbeat. Default true.
   */
  readonly sendsCommitsEagerly?: boolean;
  /**
   * Receives trace events. Tests compare them with stored traces, and use them to see which code
   * branches ran. If this option is not set, no events are created.
   */
  readonly trace?: (event: TraceEvent) => void;
}

/**
 * `mark` is a stable name for the code branch that was taken, such as `append-entries/conflict`.
 * `text` describes it for people, in the form "cause -> effect".
 */
export interface TraceEvent {
  readonly mark: string;
  readonly text: string;
}

export type RaftSettings = Required<Omit<RaftOptions, 'trace'>> & Pick<RaftOptions, 'trace'>;

export function raftSettings(options: RaftOptions): RaftSettings {
  const settings: RaftSettings = {
    electionTicksMin: 30,
    electionTicksMax: 60,
    heartbeatTicks: 5,
    appendBytesMax: 1024 * 1024,
    inflightBytesMax: 8 * 1024 * 1024,
    inflightMessagesMax: 256,
    usesIdleHeartbeats: false,
    sendsCommitsEagerly: true,
    ...options,
  };
  invariant(settings.heartbeatTicks > 0, 'heartbeats are at least a tick apart');
  invariant(
    settings.heartbeatTicks * 2 <= settings.electionTicksMin,
    'one lost heartbeat starts no election',
  );
  invariant(
    settings.electionTicksMin <= settings.electionTicksMax,
    'the election timeout has a lower and an upper bound',
  );
  invariant(settings.appendBytesMax > 0, 'the size limit of an AppendEntries is positive');
  invariant(settings.inflightBytesMax > 0, 'the limit on bytes in flight is positive');
  invariant(settings.inflightMessagesMax > 0, 'the limit on messages in flight is positive');
  return settings;
}
