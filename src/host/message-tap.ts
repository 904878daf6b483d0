/**
 * Captures the latest Raft messages that this broker sent, for users who are watching a partition.
 * A partition's messages are kept only while a viewer keeps polling for them. For partitions
 * without a viewer, the only overhead is a quick check per message.
 */
import type { SeenMessage } from '../api/views/raft-group.ts';
import type { NodeId, Term } from '../model/ids.ts';
import type { Position } from '../model/log-position.ts';
import type { PartitionKey } from '../model/topic-partition.ts';
import { positionPair } from '../partition/kafka-offsets.ts';
import type { Clock } from '../platform/clock.ts';
import type { AppendEntriesResponse, Message } from '../raft/messages.ts';

/**
 * The heartbeat of an idle partition (raft/idle-heartbeat.ts) and its response. Both are sent in batches with
 * those of other partitions.
 */
export type IdleHeartbeat =
  | { readonly kind: 'beat'; readonly term: Term; readonly commitIndex: Position }
  | { readonly kind: 'beat-answer'; readonly term: Term; readonly hasAgreed: boolean };

const KEPT_MAX = 200;
const PARTITIONS_MAX = 32;
/**
 * How long messages keep being captured after a viewer last asked for them. This is longer than a
 * viewer's polling interval.
 */
const CAPTURE_MS = 10_000;

interface Watch {
  untilMs: number;
  readonly messages: SeenMessage[];
}

export class MessageTap {
  private readonly clock: Clock;
  private readonly self: NodeId;
  private readonly onPoll: (key: PartitionKey) => void;
  private readonly watches = new Map<PartitionKey, Watch>();
  private sequence = 0;

  /** `onPoll` is called whenever a viewer polls for a partition's messages. */
  constructor(clock: Clock, self: NodeId, onPoll: (key: PartitionKey) => void = () => {}) {
    this.clock = clock;
    this.self = self;
    this.onPoll = onPoll;
  }

  isWatched(key: PartitionKey): boolean {
    return this.watches.size > 0 && (this.watches.get(key)?.untilMs ?? 0) >= this.clock.monotonic();
  }

  sent(
    key: PartitionKey,
    to: NodeId,
    message: Message | IdleHeartbeat,
    isConnected: boolean,
  ): void {
    if (this.watches.size === 0) return;
    const poll = this.watches.get(key);
    if (poll === undefined) return;
    if (this.clock.monotonic() > poll.untilMs) {
      this.watches.delete(key);
      return;
    }
    this.sequence += 1;
    if (poll.messages.length >= KEPT_MAX) poll.messages.shift();
    poll.messages.push({
      sequence: this.sequence,
      atMs: Math.floor(this.clock.now()),
      from: this.self,
      to,
      kind: message.kind,
      term: message.term,
      ...(isConnected ? {} : { isLost: true }),
      ...contentOf(message),
    });
  }

  /**
   * Returns the captured messages, oldest first. The first call returns none and starts the
   * capture.
   */
  poll(key: PartitionKey): readonly SeenMessage[] {
    const nowMs = this.clock.monotonic();
    const known = this.watches.get(key);
    for (const [other, { untilMs }] of this.watches) {
      if (untilMs < nowMs) this.watches.delete(other);
    }
    const messages = known !== undefined && known.untilMs >= nowMs ? known.messages : [];
    // Keep the map in least-recently-polled order, so that the first entry can be evicted.
    this.watches.delete(key);
    if (this.watches.size >= PARTITIONS_MAX) this.watches.delete(this.watches.keys().next().value!);
    this.watches.set(key, { untilMs: nowMs + CAPTURE_MS, messages });
    this.onPoll(key);
    return [...messages];
  }

  /** The number of partitions being watched. */
  get size(): number {
    return this.watches.size;
  }
}

type Content = Omit<SeenMessage, 'sequence' | 'atMs' | 'from' | 'to' | 'kind' | 'term'>;

function contentOf(message: Message | IdleHeartbeat): Content {
  switch (message.kind) {
    case 'request-vote': {
      const { isPreVote, lastLogIndex, lastLogTerm } = message;
      return { isPreVote, position: positionPair(lastLogIndex), positionTerm: lastLogTerm };
    }
    case 'request-vote-response':
      return { isPreVote: message.isPreVote, isGranted: message.voteGranted };
    case 'append-entries': {
      const { prevLogIndex, prevLogTerm, leaderCommit, entries } = message;
      return {
        position: positionPair(prevLogIndex),
        positionTerm: prevLogTerm,
        commitIndex: positionPair(leaderCommit),
        entries: entries.length,
        bytes: entries.reduce((sum, one) => sum + (one.kind === 'batch' ? one.bytes.length : 0), 0),
      };
    }
    case 'append-entries-response':
      return resultOf(message.result);
    case 'install-snapshot': {
      const { position, term } = message.base;
      return { position: positionPair(position), positionTerm: term, bytes: message.state.length };
    }
    case 'beat':
      return { commitIndex: positionPair(message.commitIndex) };
    case 'beat-answer':
      return { isGranted: message.hasAgreed };
    default:
      return {};
  }
}

function resultOf(result: AppendEntriesResponse['result']): Content {
  if (result.kind === 'success')
    return { isGranted: true, position: positionPair(result.matchIndex) };
  const { position, term } = result.hint;
  return { isGranted: false, position: positionPair(position), positionTerm: term };
}
