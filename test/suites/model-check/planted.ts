/**
 * Known bugs from Raft implementations, which the model checker must find. Each bug is injected by
 * search and replace in a temporary copy of src/raft, so production code needs no test flags. The
 * `search` text must match exactly once, so an outdated entry is noticed when the source changes.
 */
import { copySync, removeSync } from 'fs-extra/esm';
import { mkdtempSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { invariant } from '../../../src/base/invariant.ts';
import type { RaftNode } from '../../../src/raft/raft-node.ts';
import type { KnownFault } from '../../support/known-faults.ts';

export interface PlantedBug {
  readonly what: string;
  /**
   * The name of the model configuration in which to search for the bug (a key of `WORLDS` in
   * worlds.ts).
   */
  readonly world: string;
  readonly file: string;
  readonly search: string;
  readonly replace: string;
  /** The property that the bug violates. */
  readonly breaks: string;
  readonly faults: readonly KnownFault[];
}

export const PLANTED_BUGS: Readonly<Record<string, PlantedBug>> = {
  'vote-not-durable': {
    what: 'a vote is granted before it is persisted (5.2)',
    world: 'tiny-disks',
    file: 'state.ts',
    search: 'if (covers(raft.persistedHardState, needs)) raft.outbox',
    replace:
      "if (message.kind === 'request-vote-response' || covers(raft.persistedHardState, needs)) raft.outbox",
    breaks: 'a vote leaves only when it is durable',
    faults: ['two-votes'],
  },
  'double-vote': {
    what: 'a server votes for every candidate that requests its vote (5.2)',
    world: 'tiny',
    file: 'request-vote.ts',
    search: 'votedFor !== undefined && votedFor !== from',
    replace: 'votedFor === undefined && votedFor !== undefined',
    breaks: 'a vote leaves only when it is durable',
    faults: ['two-votes'],
  },
  'vote-for-older-log': {
    what: "the candidate's log is not compared (5.4.1)",
    world: 'small',
    file: 'request-vote.ts',
    search: 'if (!isUpToDate(request, log)) {',
    replace: 'if (!isUpToDate(request, log) && log.lastTerm < 0) {',
    breaks: 'Leader Completeness',
    faults: ['incomplete-leader'],
  },
  'figure-8': {
    what: 'an entry of an earlier term is committed by counting replicas (5.4.2)',
    world: 'figure-8',
    file: 'advance-commit-index.ts',
    search: 'log.termAt(position) === raft.currentTerm;',
    replace: 'log.termAt(position) !== undefined;',
    breaks: 'Leader Completeness',
    faults: ['old-term-commit'],
  },
  'truncate-always': {
    what: 'every AppendEntries truncates the log, even a delayed one whose entries the log already has (5.3)',
    world: 'two-batches',
    file: 'handle-append-entries-request.ts',
    search: 'ownRun.term === entry.term',
    replace: 'ownRun.term === entry.term && isSamePosition(entry.end, log.lastPosition)',
    breaks: 'what is verified is in the log',
    faults: ['needless-truncation'],
  },
  'unsynced-leader': {
    what: 'the leader counts its unsynced entries toward the commit quorum',
    world: 'tiny-disks',
    file: 'advance-commit-index.ts',
    search: '? raft.durable',
    replace: '? log.lastPosition',
    breaks: 'before a majority is durable',
    faults: ['unsynced-acknowledgement'],
  },
  'unsynced-follower': {
    what: 'a follower acknowledges before the sync',
    world: 'tiny-disks',
    file: 'handle-append-entries-request.ts',
    search: 'if (request.entries.length === 0 || isDurable) acknowledge',
    replace:
      'raft.durable = later(raft.durable, end);\n  if (request.entries.length >= 0 || isDurable) acknowledge',
    breaks: 'nothing is acknowledged before it is durable',
    faults: ['unsynced-acknowledgement'],
  },
  'late-acknowledgement': {
    what: 'a leader counts an acknowledgement of an earlier term',
    world: 'small',
    file: 'raft-node.ts',
    search: 'if (message.term < state.currentTerm) return',
    replace:
      "if (message.term < state.currentTerm && message.kind !== 'append-entries-response') return",
    breaks: 'an answer that nobody awaits has an effect',
    faults: ['late-completion'],
  },
  'commit-own-end': {
    what: 'a follower commits up to the end of its log, not of what the message verified',
    world: 'heartbeats',
    file: 'handle-append-entries-request.ts',
    search: 'earlier(request.leaderCommit, end)',
    replace: 'earlier(request.leaderCommit, raft.log.lastPosition)',
    breaks: 'Safety',
    faults: ['unverified-entries'],
  },
  'aligned-batches': {
    what: 'a batch from another term is treated as identical if it covers the same offsets',
    world: 'unaligned',
    file: 'handle-append-entries-request.ts',
    search: 'ownRun.term === entry.term',
    replace: '!isBefore(ownRun.to, entry.end) || ownRun.term === entry.term',
    breaks: 'before a majority is durable',
    faults: ['unlike-logs'],
  },
  'snapshot-resets-always': {
    what: 'InstallSnapshot discards a log that already contains the last entry of the snapshot (7)',
    world: 'retention',
    file: 'install-snapshot.ts',
    search: 'if (isCommitted || log.termAt(base.position) === base.term) {',
    replace: 'if (isCommitted) {',
    breaks: 'before a majority is durable',
    faults: ['needless-truncation'],
  },
  'vote-without-markers': {
    what: 'a vote compares only offsets, although the no-op entry that starts a term uses no offset (5.4.1)',
    world: 'small',
    file: 'request-vote.ts',
    search: 'if (candidate.lastLogTerm !== own.lastTerm) return',
    replace:
      'if (candidate.lastLogIndex.nextOffset === own.lastPosition.nextOffset) return true;\n  if (candidate.lastLogTerm !== own.lastTerm) return',
    breaks: 'Leader Completeness',
    faults: ['incomplete-leader'],
  },
  'previous-without-term': {
    what: 'a follower checks that it has the previous log position, but does not check its term (5.3)',
    world: 'figure-8',
    file: 'handle-append-entries-request.ts',
    search: 'raft.log.termAt(request.prevLogIndex) === request.prevLogTerm',
    replace: 'raft.log.termAt(request.prevLogIndex) !== undefined',
    breaks: 'Log Matching',
    faults: ['unlike-logs'],
  },
  'own-end-acknowledged': {
    what: 'a follower acknowledges the end of its log, not of what the leader verified',
    world: 'heartbeats',
    file: 'handle-append-entries-request.ts',
    search:
      "only a follower acknowledges');\n  const matchIndex = earlier(raft.verified, raft.durable);",
    replace: "only a follower acknowledges');\n  const matchIndex = raft.durable;",
    breaks: 'committed before a majority is durable',
    faults: ['unverified-entries'],
  },
  'commit-truncation': {
    what: 'a follower truncates its log to its commit position when it learns of a new leader (KIP-101)',
    world: 'small',
    file: 'handle-append-entries-request.ts',
    search: 'follow(raft, from);\n  if (isResetting',
    replace:
      "const isNews = raft.role.kind !== 'follower' || raft.role.leader === undefined;\n  follow(raft, from);\n  if (isNews && isBefore(raft.commitIndex, raft.log.lastPosition)) truncateConflict(raft, raft.commitIndex);\n  if (isResetting",
    breaks: 'what is verified is in the log',
    faults: ['commit-truncation'],
  },
  'changed-in-one-step': {
    what: 'the voter set changes without a joint configuration (6, Figure 10)',
    world: 'shrinking',
    file: 'membership.ts',
    search: 'if (hasSameVoters(log.configuration, membership)) append',
    replace: 'if (voters.length > 0) append',
    breaks: 'Leader Completeness',
    faults: ['two-majorities'],
  },
  'new-before-joint': {
    what: 'the new configuration is appended before the joint one is committed (6)',
    world: 'shrinking',
    file: 'membership.ts',
    search: 'if (!log.configurations.isLatestCommitted || !isServing(raft)) return;',
    replace: 'if (!isServing(raft)) return;',
    breaks: 'Leader Completeness',
    faults: ['two-majorities'],
  },
  'configuration-from-commit': {
    what: 'a configuration is in force when it is committed, not when it is in the log (6)',
    world: 'shrinking',
    file: 'configuration-history.ts',
    search: 'return this.last;',
    replace: 'return this.items[0]!.configuration;',
    breaks: 'the latest configuration in the log is in force',
    faults: ['two-majorities'],
  },
  'configuration-not-rolled-back': {
    what: 'a truncated configuration stays in force (6)',
    world: 'shrinking',
    file: 'configuration-history.ts',
    search: 'this.items.filter((item) => isAtOrBefore(item.position, to))',
    replace: 'this.items.filter((item) => item !== undefined || isAtOrBefore(item.position, to))',
    breaks: 'the latest configuration in the log is in force',
    faults: ['two-majorities'],
  },
  'removed-leader-counts-itself': {
    what: 'a leader that is not in the new configuration counts itself toward the quorum (6)',
    world: 'replacement',
    file: 'advance-commit-index.ts',
    search: 'const position = quorumPosition(log.configuration, (replica) =>',
    replace:
      'const { voters } = log.configuration;\n  const own = voters.every((one) => !isSameReplica(one, settings.self)) ? [settings.self] : [];\n  const position = quorumPosition({ ...log.configuration, voters: [...voters, ...own] }, (replica) =>',
    breaks: 'before a majority is durable',
    faults: ['two-majorities'],
  },
};

const SOURCES = fileURLToPath(new URL('../../../src', import.meta.url));

/**
 * Inserts the bug into a temporary copy of src/raft, and calls `use` with the `RaftNode` class from
 * that copy.
 */
export async function withPlanted<T>(
  { file, search, replace }: PlantedBug,
  use: (core: typeof RaftNode) => T,
): Promise<T> {
  const directory = mkdtempSync(join(tmpdir(), 'flotilla-planted-'));
  try {
    copySync(join(SOURCES, 'raft'), join(directory, 'raft'));
    writeFileSync(join(directory, 'package.json'), '{ "type": "module" }');
    for (const floor of ['base', 'model']) {
      symlinkSync(join(SOURCES, floor), join(directory, floor));
    }
    const path = join(directory, 'raft', file);
    const parts = readFileSync(path, 'utf8').split(search);
    invariant(parts.length === 2, `${file} has "${search}" once`);
    writeFileSync(path, parts.join(replace));
    const core = (await import(pathToFileURL(join(directory, 'raft/raft-node.ts')).href)) as {
      readonly RaftNode: typeof RaftNode;
    };
    return use(core.RaftNode);
  } finally {
    removeSync(directory);
  }
}
