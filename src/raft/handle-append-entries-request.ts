/** The follower's side of replication: AppendEntries (Raft 5.3, Figure 2). */
import { invariant } from '../base/invariant.ts';
import { partOf } from '../model/compaction-gap-entry.ts';
import type { NodeId } from '../model/ids.ts';
import {
  earlier,
  isBefore,
  isSamePosition,
  later,
  ORIGIN,
  showPosition,
  type Position,
} from '../model/log-position.ts';
import type { AppendEntriesRequest, AppendEntriesResponse } from './messages.ts';
import { appendEntry, follow } from './role-transitions.ts';
import { hasLeftOutEntries } from './disk-backpressure.ts';
import { isResetting, moveCommitIndex, send, type RaftState } from './state.ts';
import type { PositionAndTerm } from '../model/term-runs.ts';

/**
 * Handles an AppendEntries request of the current term. The caller has already updated this node's
 * term and rejected requests from older terms.
 */
export function handleAppendEntriesRequest(
  raft: RaftState,
  from: NodeId,
  request: AppendEntriesRequest,
): void {
  if (!isWellFormed(request)) {
    raft.settings.trace?.({
      mark: 'append-entries/malformed',
      text: `AppendEntries of ${from} contradicts itself -> drop`,
    });
    return;
  }
  follow(raft, from);
  if (isResetting(raft)) {
    raft.settings.trace?.({
      mark: 'append-entries/resetting',
      text: `AppendEntries of ${from} while the log is being reset -> drop`,
    });
    return;
  }
  if (!isPrevAccepted(raft, request)) {
    if (hasLeftOutEntries(raft)) acknowledge(raft, from, request.readContext);
    else rejectAppendEntries(raft, from, request);
    return;
  }
  const end = request.entries.at(-1)?.end ?? request.prevLogIndex;
  storeEntries(raft, request);
  raft.verified = later(raft.verified, end);
  // Advance the commit index no further than the end of this request's entries. Later entries in
  // the local log may come from another leader, and the current leader may be about to replace
  // them.
  moveCommitIndex(raft, earlier(request.leaderCommit, end));
  const isDurable = !isBefore(raft.durable, end);
  if (request.entries.length === 0 || isDurable) acknowledge(raft, from, request.readContext);
}

/**
 * Sends a successful AppendEntries response. Its `matchIndex` is the highest position that matches
 * the leader's log and is also synced to disk.
 *
 * If a request carries entries that are not synced yet, this function is called only after the
 * sync. That way the request gets one response rather than two.
 */
export function acknowledge(raft: RaftState, leader: NodeId, readContext: number): void {
  const { role } = raft;
  invariant(role.kind === 'follower', 'only a follower acknowledges');
  const matchIndex = earlier(raft.verified, raft.durable);
  role.acknowledged = later(role.acknowledged, matchIndex);
  role.reportedHasSpace = raft.hasRoom;
  answer(raft, leader, readContext, { kind: 'success', matchIndex });
}

function answer(
  raft: RaftState,
  to: NodeId,
  readContext: number,
  result: AppendEntriesResponse['result'],
): void {
  const { currentTerm: term } = raft;
  const response = { kind: 'append-entries-response', term, readContext, result } as const;
  send(raft, to, raft.hasRoom ? response : { ...response, lacksRoom: true });
}

/**
 * Called when more of this follower's log has been synced to disk. Notifies the leader if that
 * raises the follower's match position.
 */
export function acknowledgeDurable(raft: RaftState): void {
  const { role } = raft;
  if (role.kind !== 'follower' || role.leader === undefined) return;
  const matchIndex = earlier(raft.verified, raft.durable);
  if (isBefore(role.acknowledged, matchIndex)) acknowledge(raft, role.leader, 0);
}

/**
 * Rejects an AppendEntries request. The response carries this server's current term, so that a
 * leader with an older term steps down (Raft 5.1). It also includes a hint: the highest position at
 * which this log can still match the leader's. The hint lets the leader skip a whole term at a
 * time.
 */
export function rejectAppendEntries(
  raft: RaftState,
  from: NodeId,
  request: {
    readonly prevLogIndex: Position;
    readonly prevLogTerm: PositionAndTerm['term'];
    readonly readContext: number;
  },
): void {
  const { prevLogIndex, prevLogTerm, readContext } = request;
  const { base } = raft.log;
  const asked = { position: prevLogIndex, term: prevLogTerm };
  const hint = raft.log.greatestBoundary(asked) ?? { position: base.position, term: base.term };
  raft.settings.trace?.({
    mark: 'append-entries/rejected',
    text: `prev ${showPosition(prevLogIndex)}^${prevLogTerm} of ${from} is not in the log -> reject, hint ${showPosition(hint.position)}^${hint.term}`,
  });
  answer(raft, from, readContext, { kind: 'rejected', prevLogIndex, prevLogTerm, hint });
}

/**
 * Raft's consistency check: a follower accepts entries only if its log has the term prevLogTerm at
 * prevLogIndex (Figure 2).
 *
 * The check is skipped below the commit index, because the leader is guaranteed to have every
 * committed entry. This also covers positions before the log start, whose terms are no longer
 * known.
 */
function isPrevAccepted(raft: RaftState, request: AppendEntriesRequest): boolean {
  return (
    isBefore(request.prevLogIndex, raft.commitIndex) ||
    raft.log.termAt(request.prevLogIndex) === request.prevLogTerm
  );
}

/**
 * Raft, Figure 2: the follower truncates its log at the first entry whose term differs from the
 * leader's, and appends the entries that it lacks.
 *
 * Entries here have no index, and one entry can span many offsets. So we find the last position at
 * which the two logs agree, and compare the terms of the next entry in each. Different terms mean a
 * conflict.
 *
 * The leader can also send a gap entry, which stands for a range of offsets removed by compaction.
 * If our log already has the start of that range, we append only the rest.
 */
function storeEntries(raft: RaftState, request: AppendEntriesRequest): void {
  const { log } = raft;
  let agreed = later(request.prevLogIndex, raft.commitIndex);
  for (const entry of request.entries) {
    while (isBefore(agreed, entry.end)) {
      const ownRun = log.terms.runAfter(agreed);
      if (ownRun === undefined) {
        appendEntry(raft, partOf(entry, agreed, entry.end) ?? entry);
        agreed = entry.end;
      } else if (ownRun.term === entry.term) {
        agreed = earlier(entry.end, ownRun.to);
      } else {
        truncateConflict(raft, agreed);
      }
    }
  }
}

function truncateConflict(raft: RaftState, to: Position): void {
  invariant(!isBefore(to, raft.commitIndex), 'what is committed is never truncated');
  const { log } = raft;
  raft.settings.trace?.({
    mark: 'append-entries/conflict',
    text: `conflict after ${showPosition(to)} -> truncate ${showPosition(log.lastPosition)}^${log.lastTerm} to it`,
  });
  log.truncate(to);
  raft.durable = earlier(raft.durable, to);
  raft.outbox.truncate(to);
}

/**
 * True if each entry starts where the previous one ends, beginning at prevLogIndex, and the
 * entries' terms never decrease or exceed the leader's term.
 */
function isWellFormed(request: AppendEntriesRequest): boolean {
  let { prevLogIndex: at, prevLogTerm: term } = request;
  if (isSamePosition(at, ORIGIN) && term !== 0) return false;
  for (const entry of request.entries) {
    if (!isSamePosition(entry.prev, at) || !isBefore(at, entry.end)) return false;
    if (entry.term < term || entry.term > request.term) return false;
    at = entry.end;
    term = entry.term;
  }
  return term <= request.term;
}
