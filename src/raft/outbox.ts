/**
 * Collects the output of the Raft core while it handles one input: the effects, in order, and the
 * messages that must not be sent yet.
 *
 * A message is held back until the hard state (term and vote) that it was created under is durable.
 * Raft 5.1 and 5.2 require this for votes, but RequestVote needs it too. Suppose that a candidate
 * sent RequestVote and crashed before its term was durable. It could restart with a shorter log,
 * campaign in the same term, and count votes that were granted for its longer log.
 */
import type { NodeId } from '../model/ids.ts';
import type { DeletedRecords, HardState, LogBase, LogEntry } from '../model/log-entry.ts';
import type { Position } from '../model/log-position.ts';
import type { Effect } from './effects.ts';
import type { Message } from './messages.ts';

interface Withheld {
  readonly to: NodeId;
  readonly message: Message;
  readonly needs: HardState;
}

const NO_EFFECTS: readonly Effect[] = [];

export class Outbox {
  /**
   * The queued effects, or undefined if there are none. Using an empty array for that case would
   * mean allocating one each time the queue is drained, which is extra work for the garbage
   * collector.
   */
  private effects: Effect[] | undefined;
  private appending: LogEntry[] | undefined;
  private waiting: Withheld[] = [];

  get withheldCount(): number {
    return this.waiting.length;
  }

  get isEmpty(): boolean {
    return this.effects === undefined;
  }

  emit(effect: Effect): void {
    // Create the array with its first element, because V8 allocates 17 slots on a push to an empty
    // array. Usually only one effect is queued at a time.
    if (this.effects === undefined) this.effects = [effect];
    else this.effects.push(effect);
  }

  /**
   * Queues a write of the hard state (term and vote). It replaces any such write that is still
   * queued. Skipping the older write is safe, because messages are held back until the latest state
   * is durable.
   */
  persistHardState(hardState: HardState): void {
    this.effects = this.effects?.filter(({ kind }) => kind !== 'persist-hard-state');
    this.emit({ kind: 'persist-hard-state', hardState });
  }

  /**
   * Queues an entry for the log. Entries that are queued between two calls of `drain` are combined
   * into one `append` effect, so that the log writes them together.
   */
  append(entry: LogEntry): void {
    if (this.appending === undefined) {
      this.appending = [entry];
      this.emit({ kind: 'append', entries: this.appending });
    } else this.appending.push(entry);
  }

  truncate(to: Position): void {
    this.appending = undefined;
    this.emit({ kind: 'truncate', to });
  }

  resetLog(
    base: LogBase,
    logStartOffset: number,
    state: Uint8Array,
    deleted?: DeletedRecords,
  ): void {
    this.appending = undefined;
    this.emit({ kind: 'reset-log', base, logStartOffset, state, ...(deleted && { deleted }) });
  }

  /**
   * Holds a message until the hard state that it depends on is durable. To bound the queue, the
   * message replaces any waiting message of the same kind to the same peer. That is safe, because
   * Raft tolerates lost messages.
   */
  withhold(message: Withheld): void {
    this.waiting = this.waiting.filter(
      (other) => other.to !== message.to || other.message.kind !== message.message.kind,
    );
    this.waiting.push(message);
  }

  release(persisted: HardState): void {
    const still: Withheld[] = [];
    for (const item of this.waiting) {
      if (covers(persisted, item.needs)) {
        this.emit({ kind: 'send', to: item.to, message: item.message });
      } else still.push(item);
    }
    this.waiting = still;
  }

  drain(): readonly Effect[] {
    const { effects = NO_EFFECTS } = this;
    this.effects = undefined;
    this.appending = undefined;
    return effects;
  }
}

/**
 * True if the hard state `persisted` is the same as `needed` or is a later one. A server's term
 * only increases, and it votes at most once in a term.
 */
export function covers(persisted: HardState, needed: HardState): boolean {
  if (persisted.currentTerm !== needed.currentTerm) {
    return persisted.currentTerm > needed.currentTerm;
  }
  return persisted.votedFor !== undefined || needed.votedFor === undefined;
}
