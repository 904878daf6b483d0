/**
 * Checks the five safety properties in Figure 3 of the Raft paper across all servers of a simulated
 * Raft group. Also checks that no server acknowledges anything before it is durable.
 *
 * To keep long runs fast, each property is checked only on the events that could violate it. For
 * example, Log Matching is checked whenever an entry is appended: all entries with the same
 * position and term must have the same content and the same predecessor.
 */
import { invariant } from '../../src/base/invariant.ts';
import type { LogEntry } from '../../src/model/log-entry.ts';
import {
  isAtOrBefore,
  isBefore,
  showPosition,
  type Position,
} from '../../src/model/log-position.ts';
import type { Effect } from '../../src/raft/effects.ts';
import type { Message } from '../../src/raft/messages.ts';
import type { RaftNode } from '../../src/raft/raft-node.ts';
import { isQuorum } from '../../src/raft/quorum.ts';
import { Tally } from '../../src/sim/checkers/checker-base-class.ts';
import { ElectionSafety } from '../../src/sim/checkers/election-safety.ts';
import { LogMatching } from '../../src/sim/checkers/log-matching.ts';
import { termAt, type LogContent, type RaftDisk } from './raft-disk.ts';
import type { RaftServer } from './raft-world.ts';

/**
 * The checkers need the name of a Raft group. A RaftWorld has only one group, so any name will do.
 */
const GROUP = 'the group';

export class RaftProperties {
  private readonly electionSafety = new ElectionSafety(new Tally('Election Safety'));
  private readonly logMatching = new LogMatching(new Tally('Log Matching'));
  private readonly committedFrom = new Map<string, LogEntry>();
  /** The lowest term in which any server considered the entry committed. */
  private readonly termOfCommit = new Map<string, number>();
  private readonly servers: ReadonlyMap<number, RaftServer>;
  /**
   * True if the test scripts the messages of the other servers. Those servers store no entries, so
   * the check that a majority has stored each committed entry is skipped.
   */
  private readonly arePeersPlayed: boolean;

  constructor(servers: ReadonlyMap<number, RaftServer>, arePeersPlayed: boolean) {
    this.servers = servers;
    this.arePeersPlayed = arePeersPlayed;
  }

  get committedCount(): number {
    return this.committedFrom.size;
  }

  /** Called for every entry added to any log. `prevTerm` is the term of the preceding entry. */
  appended(entry: LogEntry, prevTerm: number): void {
    const { prev, end, term } = entry;
    const content = `${entry.kind} ${contentOf(entry)}`;
    const named = { prev, prevTerm, end, term, content };
    this.logMatching.appended(GROUP, entry.kind === 'gap' ? { ...named, isGap: true } : named);
  }

  effect(server: RaftServer, effect: Effect): void {
    if (effect.kind === 'send') this.sent(server, effect.to, effect.message);
    if (effect.kind === 'role-changed' && effect.role === 'leader') this.elected(server);
    if (effect.kind === 'append' && server.raft!.role === 'leader') {
      const isOwn = effect.entries.every((entry) => entry.term === server.raft!.currentTerm);
      invariant(isOwn, 'a leader appends entries of its own term');
    }
  }

  /** The commit position of `server` moved up from `before`. */
  committed(server: RaftServer, before: Position): void {
    const raft = server.raft!;
    const { memory } = server.disk;
    for (const entry of memory.entries) {
      if (isAtOrBefore(entry.end, before) || isBefore(raft.commitIndex, entry.end)) continue;
      if (entry.kind === 'gap') {
        this.checkGap(entry);
        continue;
      }
      const from = showPosition(entry.prev);
      const known = this.committedFrom.get(from);
      const inTerm = Math.min(this.termOfCommit.get(from) ?? Infinity, raft.currentTerm);
      this.termOfCommit.set(from, inTerm);
      if (known === undefined) this.committedFrom.set(from, entry);
      else {
        const isSame = known.term === entry.term && contentOf(known) === contentOf(entry);
        invariant(isSame, `State Machine Safety: two entries are committed at ${from}`);
      }
    }
    if (raft.role === 'leader' && !this.arePeersPlayed) this.checkMajorityDurable(server);
  }

  /**
   * Checks a gap entry, which is a placeholder for batches that compaction removed. Each of those
   * batches must have been committed.
   */
  private checkGap(gap: LogEntry): void {
    for (let at = gap.prev; isBefore(at, gap.end);) {
      const known = this.committedFrom.get(showPosition(at));
      const isSame = known?.kind === 'batch' && known.term === gap.term;
      invariant(isSame, `State Machine Safety: no such batch was committed at ${showPosition(at)}`);
      at = known.end;
    }
  }

  private elected(server: RaftServer): void {
    const raft = server.raft!;
    this.electionSafety.elected(GROUP, raft.currentTerm, server.id);
    for (const [from, entry] of this.committedFrom) {
      // A committed entry is required only on a leader whose term is higher than the term in which
      // the entry was committed. A delayed vote can still elect a leader in an older term, and that
      // leader might lack the entry.
      const isThere =
        this.termOfCommit.get(from)! >= raft.currentTerm ||
        isAtOrBefore(entry.end, raft.base.position) ||
        termAt(server.disk.memory, entry.end) === entry.term;
      invariant(isThere, `Leader Completeness: ${server.id} lacks ${showPosition(entry.end)}`);
    }
  }

  private checkMajorityDurable(leader: RaftServer): void {
    const { commitIndex, configuration } = leader.raft!;
    const committedTerm = leader.raft!.termAt(commitIndex)!;
    const isDurable = isQuorum(configuration, ({ nodeId }) => {
      const stored = this.servers.get(nodeId)?.disk.stored;
      return stored !== undefined && holds(stored, commitIndex, committedTerm);
    });
    invariant(isDurable, `committed at ${showPosition(commitIndex)} before a majority is durable`);
  }

  private sent(server: RaftServer, to: number, message: Message): void {
    const { hardState, stored } = server.disk;
    if (message.kind === 'request-vote-response' && message.voteGranted && !message.isPreVote) {
      const isDurable =
        hardState.currentTerm > message.term ||
        (hardState.currentTerm === message.term && hardState.votedFor === to);
      invariant(isDurable, 'a vote leaves only when it is durable');
    }
    const isPreVote = message.kind === 'request-vote' && message.isPreVote;
    const isPreVoteAnswer = message.kind === 'request-vote-response' && message.isPreVote;
    if (!isPreVote && !isPreVoteAnswer) {
      invariant(
        message.term <= hardState.currentTerm,
        'a term is durable before it is sent in a message',
      );
    }
    if (message.kind === 'append-entries-response' && message.result.kind === 'success') {
      const { matchIndex } = message.result;
      const isOfNow = message.term === server.raft!.currentTerm;
      const isDurable = holds(stored, matchIndex, server.raft!.termAt(matchIndex));
      invariant(!isOfNow || isDurable, 'nothing is acknowledged before it is durable');
    }
  }
}

/**
 * Checks that a server uses the latest configuration in its log (Raft section 6), even after a
 * truncation. Call this only after all effects of a step have run, because until then the Raft core
 * can be ahead of the log.
 */
export function checkConfiguration(raft: RaftNode, disk: RaftDisk): void {
  const isInForce = raft.configuration === disk.configuration;
  const isResetting = raft.describe().resettingTo !== undefined;
  invariant(isInForce || isResetting, 'the latest configuration in the log is in force');
}

function holds(stored: LogContent, position: Position, term: number | undefined): boolean {
  return isBefore(position, stored.base.position) || termAt(stored, position) === term;
}

function contentOf(entry: LogEntry): string {
  if (entry.kind === 'batch') return new TextDecoder().decode(entry.bytes);
  return entry.kind === 'configuration' ? JSON.stringify(entry.configuration) : '';
}
