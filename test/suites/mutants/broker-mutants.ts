/**
 * Deliberate bugs (mutants) in the replica and read code, which the tests must detect. For example,
 * they make a broker respond too early, respond with stale data, or lose state.
 */
import type { Finder, Mutants } from './mutant.ts';

const swarm = (seedsMax: number): Finder => ({ kind: 'swarm', seedsMax });
const tests = (file: string, title?: string): Finder => ({
  kind: 'tests',
  file,
  ...(title === undefined ? {} : { title }),
});

export const BROKER_MUTANTS: Mutants = {
  'persisted-in-current-term': {
    what: 'a completed write is reported with the current term instead of that of its last entry',
    faults: ['late-completion'],
    edits: [
      {
        file: 'partition/replica.ts',
        search: "this.step({ kind: 'persisted', position, term });",
        replace:
          "this.step({ kind: 'persisted', position, term: term < 0 ? term : this.raft.currentTerm });",
      },
    ],
    finders: [tests('unit/partition/replica.test.ts', 'even if the term has changed')],
  },
  'acknowledged-when-appended': {
    what: 'acks=all is acknowledged as soon as the leader has appended',
    faults: ['unsynced-acknowledgement', 'uncommitted-read'],
    edits: [
      {
        file: 'cluster/replicas/partition-service.ts',
        search:
          'await (trace === undefined ? appended.committed : trace.follow(appended.committed));',
        replace: 'appended.committed.catch(() => undefined);',
      },
    ],
    finders: [swarm(20)],
  },
  'acknowledged-by-position': {
    what: 'a batch is acknowledged when any entry is committed at its position',
    faults: ['uncommitted-read'],
    edits: [
      {
        file: 'partition/pending-acks.ts',
        search: 'if (log.termAt(ack.end) !== ack.term) {',
        replace: 'if (log.termAt(ack.end) === undefined) {',
      },
    ],
    finders: [
      { kind: 'swarm', firstSeed: 20_296, seedsMax: 200 },
      tests('unit/partition/pending-acks.test.ts'),
    ],
  },
  'headers-without-records': {
    what: 'readers get the empty batch headers that compaction leaves, on which kafkajs gets stuck',
    faults: ['stuck-consumer'],
    edits: [
      {
        file: 'partition/reader.ts',
        search: 'hasRecordsFrom(batch, from) &&',
        replace: '',
      },
    ],
    finders: [
      tests('sim/storage/compacted-reads.test.ts', 'receives the next batch that has records'),
    ],
  },
  'unread-batch': {
    what: 'a compressed batch is stored without validating its records, and blocks every consumer',
    faults: ['stuck-consumer'],
    edits: [
      {
        file: 'cluster/replicas/partition-service.ts',
        search: 'if (isCompressed(records)) {',
        replace: 'if (isCompressed(records) && records.length < 0) {',
      },
    ],
    finders: [tests('unit/cluster/replicas/batch-validator.test.ts')],
  },
  'uncommitted-read': {
    what: 'a reader gets uncommitted records',
    faults: ['uncommitted-read'],
    edits: [
      {
        file: 'partition/reader.ts',
        search: 'const before = endFor(state, request);\n  if (from >= before) return state;',
        replace: 'const before = replica.logEndOffset;\n  if (from >= before) return state;',
      },
    ],
    finders: [swarm(20)],
  },
  'serves-before-own-term': {
    what: 'a new leader answers before an entry of its own term is committed',
    faults: ['early-answer'],
    edits: [
      {
        file: 'raft/state.ts',
        search: "raft.role.kind === 'leader' && !isBefore(raft.commitIndex, raft.role.termStart)",
        replace: "raft.role.kind === 'leader'",
      },
    ],
    finders: [swarm(20)],
  },
  'deposed-leader-answers': {
    what: '"latest" is served from memory, without confirming leadership with a quorum',
    faults: ['stale-answer'],
    edits: [
      {
        file: 'cluster/replicas/partition-service.ts',
        search: 'const end = highWatermark(await replica.confirmLeadership());',
        replace: 'const end = highWatermark(replica.commitIndex);',
      },
    ],
    finders: [{ kind: 'swarm', firstSeed: 25, seedsMax: 40 }],
  },
  'unknown-called-failed': {
    what: 'a batch that was not committed in time is reported as not written',
    faults: ['unknown-as-failed'],
    edits: [
      {
        file: 'partition/pending-acks.ts',
        search:
          "'REQUEST_TIMED_OUT',\n    'The batch was not committed in time; it may or may not be written later.',",
        replace: "'NOT_LEADER_OR_FOLLOWER',\n    'The batch was not written; send it again.',",
      },
    ],
    finders: [tests('unit/partition/pending-acks.test.ts')],
  },
  'doubt-forgotten': {
    what: 'a write with an unknown outcome is reported as having no leader, because a later attempt found none',
    faults: ['unknown-as-failed'],
    edits: [
      {
        file: 'gateway/kafka/retried-requests.ts',
        search: 'reject(ambiguousError ?? error ??',
        replace: 'reject(error ??',
      },
    ],
    finders: [tests('unit/gateway/kafka/retried-requests.test.ts')],
  },
  'sequences-forgotten': {
    what: 'a replica loses its producer state on a restart',
    faults: ['written-twice'],
    edits: [
      {
        file: 'partition/producers.ts',
        search: 'await producers.replayFrom(producers.table.committedTo);',
        replace: 'await Promise.resolve();',
      },
    ],
    finders: [tests('sim/cluster/idempotence.test.ts')],
  },
  'sequences-not-truncated': {
    what: 'a truncation removes batches but keeps their sequence numbers',
    faults: ['written-twice'],
    edits: [
      {
        file: 'partition/replica.ts',
        search: 'this.producers?.truncated(effect.to);\n        return',
        replace: 'return',
      },
    ],
    finders: [tests('sim/cluster/idempotence.test.ts')],
  },
  'sequences-not-in-base': {
    what: 'retention deletes batches without storing their producer state',
    faults: ['written-twice'],
    edits: [
      {
        file: 'partition/producers.ts',
        search: 'const state = (): Uint8Array => this.encode();',
        replace: 'const state = (): Uint8Array => this.modules.log.baseState;',
      },
    ],
    finders: [tests('sim/cluster/idempotence.test.ts')],
  },
  'deposed-leader-waits': {
    what: 'a batch that only a deposed leader had waits until a later position is committed',
    faults: ['cut-off'],
    edits: [
      {
        file: 'partition/pending-acks.ts',
        search: 'if (committedTerm === undefined || committedTerm <= this.termMin) return;',
        replace: 'if (committedTerm !== this.termMin + 0.5) return;',
      },
    ],
    finders: [
      tests('sim/cluster/deposed-leader.test.ts'),
      tests('unit/partition/pending-acks.test.ts'),
    ],
  },
  'blind-replica-waits': {
    what: 'a batch keeps waiting on a former leader that sees no more commits',
    faults: ['cut-off'],
    edits: [
      {
        file: 'partition/pending-acks.ts',
        search: 'for (const ack of released) ack.refused(noFollowerContact());',
        replace: 'this.waiting.push(...released);',
      },
    ],
    finders: [tests('sim/cluster/deposed-leader.test.ts')],
  },
  'blind-replica-lets-all-go': {
    what: 'a batch without a sequence number fails early, and is duplicated by the retry',
    faults: ['unknown-as-failed'],
    edits: [
      {
        file: 'partition/replica.ts',
        search: 'const mayRepeat = request.sequence !== undefined;',
        replace: 'const mayRepeat = request.bytes.length > 0;',
      },
    ],
    finders: [tests('sim/cluster/deposed-leader.test.ts')],
  },
  'turn-without-bound': {
    what: 'messages for a peer do not count against the queue limit until they are packed into a frame',
    faults: ['slow-peer'],
    edits: [
      {
        file: 'host/peers/send-queue.ts',
        search: 'this.bytes += itemBytes(item);\n    if (!isKeepingUp',
        replace: 'this.bytes = 1;\n    if (!isKeepingUp',
      },
    ],
    finders: [tests('unit/host/peers/peer-link.test.ts')],
  },
  'votes-fail-in-silence': {
    what: 'a broker that can no longer store votes reports itself as ready',
    faults: ['failed-sync'],
    edits: [
      {
        file: 'broker/diagnostics/health/readiness.ts',
        search: 'if (votesFault !== undefined)',
        replace: 'if (votesFault === "")',
      },
    ],
    finders: [tests('sim/cluster/races.test.ts')],
  },
  'out-of-retries-for-good': {
    what: 'a consumer stops permanently when its last retry gets a non-retriable error',
    faults: ['stuck-consumer'],
    edits: [
      {
        file: 'client/consumer/classic-member.ts',
        search: 'if (retries === 0) return error;',
        replace: 'if (!error.retriable) return error;',
      },
    ],
    finders: [tests('unit/client/consumer/consumer.test.ts')],
  },
  'out-of-range-from-memory': {
    what: 'an offset beyond the log end is out of range, even if the next leader has it',
    faults: ['stale-answer'],
    edits: [
      {
        file: 'partition/reader.ts',
        search: 'if (request.offset > replica.logEndOffset) await replica.confirmLeadership();',
        replace: '',
      },
    ],
    finders: [tests('sim/cluster/stale-leader.test.ts')],
  },
  'leadership-not-said-again': {
    what: 'a leadership announcement that is dropped because the send queue to a peer is full is never resent',
    faults: ['slow-peer'],
    edits: [
      {
        file: 'host/peers/peer-link.ts',
        search: "return kind === 'response' || kind === 'leadership';",
        replace: "return kind === 'response';",
      },
    ],
    finders: [tests('unit/host/peers/peer-link.test.ts')],
  },
  'answer-not-said-again': {
    what: 'a response that is dropped because the send queue to a peer is full leaves its request waiting until the timeout',
    faults: ['slow-peer'],
    edits: [
      {
        file: 'host/peers/peer-link.ts',
        search: "return kind === 'response' || kind === 'leadership';",
        replace: "return kind === 'leadership';",
      },
    ],
    finders: [tests('unit/host/peers/peer-link.test.ts')],
  },
  'full-link-goes-on': {
    what: 'a peer connection with a full send queue drops messages that are never resent, instead of closing',
    faults: ['slow-peer'],
    edits: [
      {
        file: 'host/peers/peer-link.ts',
        search:
          "if (session !== undefined && isSentOnce(item)) this.hangUp('the peer is not reading');",
        replace: '',
      },
    ],
    finders: [tests('unit/host/peers/peer-link.test.ts')],
  },
  'search-meets-deletion': {
    what: 'a timestamp search that races with a deletion fails with an unexpected error',
    faults: ['retention'],
    edits: [
      {
        file: 'partition/reader.ts',
        search:
          'return await replica.log.findTimestamp(timestampMs, before);\n    } catch (error) {',
        replace:
          'return await replica.log.findTimestamp(timestampMs, before);\n    } catch (error) {\n      throw error;',
      },
    ],
    finders: [tests('sim/storage/delete-records.test.ts', 'a ListOffsets lookup by')],
  },
  'cut-feed-without-credit': {
    what: 'a full feed gets no credit after a truncation removes all of its records',
    faults: ['stuck-consumer'],
    edits: [
      {
        file: 'client/consumer/partition-fetcher.ts',
        search: 'this.giveCredit();\n    this.listener.identified',
        replace: 'this.listener.identified',
      },
    ],
    finders: [tests('unit/client/consumer/partition-fetcher.test.ts')],
  },
  'producers-by-the-wall-clock': {
    what: 'a wall clock that is set forward makes producers expire',
    faults: ['written-twice'],
    edits: [
      {
        file: 'partition/producers.ts',
        search: 'this.dates = steadyWallClock(modules.clock);',
        replace: 'this.dates = steadyWallClock(modules.clock) && modules.clock;',
      },
    ],
    finders: [tests('sim/cluster/idempotence.test.ts', 'wall clock')],
  },
  'moved-before-the-watch': {
    what: 'a multi-partition fetch misses records that arrive while it reads another partition',
    faults: ['stuck-consumer'],
    edits: [
      {
        file: 'cluster/replicas/multi-partition-reads.ts',
        search: 'if (hasMoved(replica!, after)) return this.onChange(cursor);',
        replace: '',
      },
    ],
    finders: [tests('unit/cluster/replicas/multi-partition-reads.test.ts')],
  },
  'dropped-in-place': {
    what: 'a poll that skipped deleted records returns later ones in their place',
    faults: ['skipped-record'],
    edits: [
      {
        file: 'gateway/kafka/read-ahead.ts',
        search:
          'if (cursor.bytes > 0)\n        this.cursors.set(key, cursorAt({ ...cursor.tp, ...cursor }, cursor.state));',
        replace:
          'if (key !== "" && cursor.bytes > 0) Object.assign(cursor, { batches: [], bytes: 0, next: cursor.offset });',
      },
    ],
    finders: [tests('unit/gateway/kafka/read-ahead.test.ts')],
  },
  'sent-is-taken': {
    what: 'a fetch session assumes that the consumer accepted every record that was sent',
    faults: ['skipped-record'],
    edits: [
      {
        file: 'cluster/replicas/multi-partition-reads.ts',
        search: 'if (bytesOf(cursor.outcome) > 0) served.push(cursor);',
        replace: 'if (bytesOf(cursor.outcome) > 0) continue;',
      },
    ],
    finders: [tests('sim/kafka/fetch-sessions.test.ts', 'seed 1')],
  },
  'no-file-is-damage': {
    what: 'briefly running out of file descriptors permanently fails a leader replica',
    faults: ['no-descriptor'],
    edits: [
      {
        file: 'partition/entry-sender.ts',
        search: "if (error instanceof DiskFault && error.kind === 'too-many-files') return;",
        replace: '',
      },
    ],
    finders: [tests('unit/partition/entry-sender.test.ts')],
  },
  'deletion-not-told-to-copies': {
    what: 'a rebuilt replica is not told which of its records were deleted',
    faults: ['deleted-records-return'],
    edits: [
      {
        file: 'partition/entry-sender.ts',
        search: 'const deletedBefore = this.modules.deletedBefore();',
        replace: 'const deletedBefore = undefined;',
      },
      {
        file: 'cluster/replicas/deletion-propagation.ts',
        search: 'reported?.directoryId === directoryId && reported.logStart >= before',
        replace: 'reported !== undefined && reported.logStart >= before',
      },
    ],
    finders: [tests('sim/storage/delete-records.test.ts', 'do not reappear on a broker after')],
  },
  'leftovers-stay': {
    what: 'the files of a deleted topic are never removed if the broker was killed during the deletion',
    faults: ['deleted-records-return'],
    edits: [
      {
        file: 'cluster/replicas/replica-reconciler.ts',
        search: 'if (this.isCurrent && !this.hasTakenLeftovers) await this.takeLeftovers();',
        replace: '',
      },
    ],
    finders: [tests('sim/storage/deleted-topic-files.test.ts', 'killed while it deletes')],
  },
  'old-life-reconnects': {
    what: 'a reconnecting client relies on an attempt from before it was disconnected',
    faults: ['cut-off'],
    edits: [
      {
        file: 'client/cluster/main-connection.ts',
        search: 'this.connectingFor === lifetime) return;',
        replace: 'this.connectingFor !== undefined) return;',
      },
    ],
    finders: [tests('unit/client/cluster/cluster.test.ts', 'is reopened even if the producer was')],
  },
  'last-address-only': {
    what: 'a newly registered address replaces the one that works',
    faults: ['cut-off'],
    edits: [
      {
        file: 'host/peers/address-book.ts',
        search: '[address, ...others].slice(0, ADDRESSES_MAX)',
        replace: '[address, ...others].slice(0, 1)',
      },
    ],
    finders: [
      tests('sim/cluster/addresses.test.ts', 'data directories were formatted with the correct'),
    ],
  },
  'lost-mark-is-none': {
    what: 'a moved replica restarts empty under its old id when its marker file is missing',
    faults: ['lost-file'],
    edits: [
      {
        file: 'host/files/replica-files.ts',
        search: 'const mayLackMark = !marks.has(key) && hardState.read(key) !== undefined;',
        replace: 'const mayLackMark = marks.has(key) && hardState.read(key) === undefined;',
      },
    ],
    finders: [
      {
        kind: 'tests',
        file: 'sim/cluster/moves.test.ts',
        title: 'a reassigned replica keeps its records even',
      },
    ],
  },
  'clock-jump-deletes': {
    what: 'a wall clock that jumps ahead makes all records expire',
    faults: ['retention'],
    edits: [
      {
        file: 'cluster/replicas/retention.ts',
        search: 'enforceRetention(nowMs, commitIndex, skippedSince, limit);',
        replace: 'enforceRetention(nowMs, commitIndex, undefined, limit);',
      },
    ],
    finders: [{ kind: 'tests', file: 'sim/cluster/wrong-clock.test.ts', title: 'jumps ahead' }],
  },
  'reader-by-name': {
    what: 'a paused subscription resumes in a new topic with the same name',
    faults: ['skipped-record'],
    edits: [
      {
        file: 'gateway/reading/read-position.ts',
        search: 'topicId: this.topicId,',
        replace: '',
      },
    ],
    finders: [tests('sim/client/subscriptions.test.ts', 'if a topic is recreated while a')],
  },
  'stuck-writes-count': {
    what: 'writes that a leader without a majority cannot commit block all other requests',
    faults: ['slow-peer'],
    edits: [
      {
        file: 'gateway/ws/in-flight-requests.ts',
        search: '[...this.writes()].filter(isStuck)',
        replace: '[...this.writes()].filter((write) => isStuck(write) && write.frameBytes < 0)',
      },
    ],
    finders: [tests('unit/gateway/in-flight.test.ts', 'no longer apply to a produce request')],
  },
  'tick-on-every-wake': {
    what: 'an idle broker counts a tick early each time it wakes',
    faults: ['disruptive-server'],
    edits: [
      {
        file: 'host/ticker.ts',
        search: 'this.sinceMs += passed * this.options.tickMs;',
        replace: '',
      },
    ],
    finders: [{ kind: 'tests', file: 'unit/host/ticker.test.ts', title: 'however often' }],
  },
  'voters-in-log-unknown': {
    what: 'a restarted broker ignores the brokers in its unapplied metadata log, so no leader is elected',
    faults: ['blocked-change'],
    edits: [
      {
        file: 'broker/join-metadata-quorum.ts',
        search: 'host.peers.set([...image.brokers, ...image.removedBrokers].map(peerAddressOf));',
        replace: '',
      },
    ],
    finders: [tests('sim/cluster/moves.test.ts', 'a broker that joined after it')],
  },
  'removed-voter-leaves-early': {
    what: 'a removed broker is disconnected while the metadata quorum still needs its vote',
    faults: ['blocked-change'],
    edits: [
      {
        file: 'cluster/metadata/quorum-reconciler.ts',
        search: 'leaving.filter((id) => hasLeft(replica, id))',
        replace: 'leaving',
      },
    ],
    finders: [tests('sim/cluster/broker-removal.test.ts', 'can be killed as soon as')],
  },
};
