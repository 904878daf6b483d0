/**
 * Copies the entries that a recovery is about to remove from a follower's log. Raft normally
 * truncates only entries that were never committed. After a recovery, the leader may lack
 * acknowledged records, and this replica may have their last copy.
 *
 * A recovery shows in the jump of the term. The leader's message is dropped until the copy is
 * durable, and the leader sends it again.
 */
import { messageOf } from '../base/error-message.ts';
import type { Term } from '../model/ids.ts';
import { earlier, isAtOrBefore, isBefore, later, type Position } from '../model/log-position.ts';
import { RECOVERY_TERMS } from '../model/recovery-term.ts';
import type { Clock } from '../platform/clock.ts';
import type { Logger } from '../platform/logger.ts';
import type { Message } from '../raft/messages.ts';
import type { RaftNode } from '../raft/raft-node.ts';

export interface SetAsideModules {
  readonly clock: Clock;
  readonly logger: Logger;
  /** Copies the log after `from`, and resolves when the copy is durable. */
  readonly setAside?: (from: Position, term: Term) => Promise<void>;
}

type LogView = Pick<RaftNode, 'base' | 'commitIndex' | 'lastPosition' | 'termAt'>;

const RETRY_MS = 10_000;

export class SetAside {
  private readonly modules: SetAsideModules;
  /** The range that was copied, and the term of its last entry. */
  private copied: { from: Position; to: Position; lastTerm: Term } | undefined;
  private nextAttemptMs = -Infinity;

  constructor(modules: SetAsideModules) {
    this.modules = modules;
  }

  /** True if the message would remove entries that have not been copied yet. */
  blocks(raft: LogView, message: Message): boolean {
    if (message.term < RECOVERY_TERMS) return false;
    const { clock, logger, setAside } = this.modules;
    const to = raft.lastPosition;
    const lastTerm = raft.termAt(to)!;
    if (setAside === undefined || message.term - lastTerm < RECOVERY_TERMS) return false;
    const from = firstRemoved(raft, message);
    if (from === undefined || from.nextOffset >= to.nextOffset) return false;
    const { copied } = this;
    if (copied?.lastTerm === lastTerm && isAtOrBefore(to, copied.to)) {
      if (isAtOrBefore(copied.from, from)) return false;
    }
    if (clock.monotonic() < this.nextAttemptMs) return true;
    this.nextAttemptMs = Infinity;
    setAside(from, message.term).then(
      () => {
        this.copied = { from, to, lastTerm };
        this.nextAttemptMs = -Infinity;
      },
      (error: unknown) => {
        this.nextAttemptMs = clock.monotonic() + RETRY_MS;
        logger.error('records-not-set-aside', { reason: messageOf(error) });
      },
    );
    return true;
  }
}

/** Returns the position after which the message would remove entries, or an earlier one. */
function firstRemoved(raft: LogView, message: Message): Position | undefined {
  const { commitIndex, lastPosition } = raft;
  if (message.kind === 'install-snapshot') {
    const { position, term } = message.base;
    const isKept = isAtOrBefore(position, commitIndex) || raft.termAt(position) === term;
    return isKept ? undefined : raft.base.position;
  }
  if (message.kind !== 'append-entries') return undefined;
  const { prevLogIndex, prevLogTerm, entries } = message;
  const isAccepted =
    isBefore(prevLogIndex, commitIndex) || raft.termAt(prevLogIndex) === prevLogTerm;
  if (!isAccepted) return undefined;
  const conflict = entries.find(
    ({ prev, end, term }) =>
      isBefore(commitIndex, end) &&
      isBefore(prev, lastPosition) &&
      raft.termAt(earlier(end, lastPosition)) !== term,
  );
  return conflict && later(conflict.prev, commitIndex);
}
