/**
 * Lets the archive count as a replica in `cluster recover`. Before a replica is made the leader, it
 * receives the archived records that it lacks, as a follower would from a leader of its own term.
 * No client sees the log until it is complete, and an interrupted import continues from its end.
 */
import { imageOfLog } from '../../cluster/metadata/brokers-in-log.ts';
import { encodeRecord, type MetadataRecord } from '../../metadata/records.ts';
import { offset, type Term } from '../../model/ids.ts';
import type { LogEntry } from '../../model/log-entry.ts';
import { isBefore, later, position, type Position } from '../../model/log-position.ts';
import { batchesWithin } from '../../partition/reader.ts';
import type { Replica } from '../../partition/replica.ts';
import { sleep } from '../../platform/timers.ts';
import type { AppendEntriesRequest, InstallSnapshotRequest } from '../../raft/messages.ts';
import { BatchBuilder } from '../../record/batch-builder.ts';
import {
  baseOffsetAt,
  leaderEpochAt,
  producerIdAt,
  stampBatch,
  stampProducer,
} from '../../record/batch-header.ts';
import { encodeTransactionMarker } from '../../record/transaction-marker.ts';
import { endOffsetOf } from '../../storage/reading/find-timestamp.ts';
import { checksumOf } from './batch-checksum.ts';
import type { ArchiveContext } from './context.ts';
import { findForgottenConfigs, findForgottenEntries } from './forgotten-configs.ts';
import { findForgottenOffsets, type SafeOffsets } from './forgotten-offsets.ts';
import { findNewestCatalog } from './format/catalog.ts';
import { bytesOf, type Head, type ObjectRef } from './format/partition-manifest.ts';
import { StoredPartition } from './format/stored-partition.ts';
import { isArchivedTransaction } from './format/transaction-cut.ts';
import { HeadConflict } from './manifest-cache.ts';

const APPEND_BYTES = 1024 * 1024;
/** A tiered partition that lacks more than this serves the records from the archive instead. */
const TIERED_OBJECTS_MAX = 8;
const POLL_MS = 20;
const WRITE_MS_MAX = 10 * 60_000;
const NO_PRODUCER = { id: -1, epoch: -1, baseSequence: -1 };

export class ArchiveImport {
  private readonly replica: Replica;
  private readonly term: Term;
  private readonly context: ArchiveContext;
  private readonly stored: StoredPartition;

  /** No server may have used `term`. */
  constructor(replica: Replica, term: Term, context: ArchiveContext) {
    this.replica = replica;
    this.term = term;
    this.context = context;
    this.stored = new StoredPartition(context.store, context.clusterId, replica.options.id);
  }

  /**
   * Appends the configs and permissions to the metadata log. That cannot wait for the election: once
   * there is a controller, the old ones apply, and a new catalog records them.
   */
  async importConfigs(): Promise<void> {
    const { replica, context } = this;
    // The image must include the uncommitted entries, which may delete a topic.
    const image = await imageOfLog(replica);
    const catalog = await findNewestCatalog(context.store, context.clusterId);
    const forgotten = findForgottenConfigs(context, image, catalog);
    const { isCertain, ...entries } = findForgottenEntries(replica, image, catalog);
    const { set, removed } = isCertain ? entries : { set: [], removed: [] };
    const records: MetadataRecord[] = [
      ...removed.map((id) => ({ kind: 'entries-changed', set: [], removed: [id] }) as const),
      ...set.map((entry) => ({ kind: 'entries-changed', set: [entry], removed: [] }) as const),
      ...forgotten.map(
        ({ topic: { topicId }, changes }) =>
          ({ kind: 'topic-config-changed', topicId, changes }) as const,
      ),
    ];
    await this.appendRecords(records.map((one) => ({ key: null, value: encodeRecord(one) })));
    for (const { topic, changes } of forgotten) {
      const configs = Array.from(changes, (change) => change.join('=')).join(' ');
      context.logger.info('archive-configs-imported', { topic: topic.name, configs });
    }
    if (set.length + removed.length > 0)
      context.logger.info('archive-entries-imported', { set: set.length, removed: removed.length });
  }

  /** Appends offsets to a log of `__consumer_offsets`, before any member can fetch the old ones. */
  async importOffsets(safe: SafeOffsets | undefined): Promise<void> {
    const { replica, context } = this;
    if (safe === undefined) return;
    const at = { metadata: context.image(), nowMs: context.clusterTime.latestDate() };
    const records = await findForgottenOffsets(replica, safe, at);
    await this.appendRecords(records);
    if (records.length > 0)
      context.logger.info('archive-offsets-imported', { partition: replica.options.name });
  }

  private appendRecords(records: readonly { key: Uint8Array | null; value: Uint8Array | null }[]) {
    return this.appendAtEnd(
      records.map((record) => {
        const builder = new BatchBuilder({ capacityBytes: 256 });
        builder.append({ ...record, timestampMs: this.context.clock.now() });
        return builder.finish();
      }),
    );
  }

  /** Changes nothing if the archive has another history than the log. */
  async importRecords(): Promise<void> {
    const { head, etag } = await this.stored.readHead();
    if (head.hasDiverged || etag === undefined) return;
    const from = await this.findStart(head);
    if (from === undefined) return;
    // If the deletion has left no batch to compare, only the term shows another history.
    const last = position(Math.min(from.nextOffset, head.end), 0);
    const hasLaterTerm = head.term !== 0 && (this.replica.termAt(last) ?? 0) > head.term;
    if (from.nextOffset < head.end) await this.catchUp(head, etag, from);
    await this.commitArchivedTransactions(head);
    if (!hasLaterTerm) await this.repeatDeletion(head);
  }

  private async catchUp(head: Head, etag: string, from: Position): Promise<void> {
    const { replica, stored, term } = this;
    // The imported entries get another term than their originals. If the import stays incomplete,
    // this term also tells the next leader that its log lacks archived records.
    const adopted = { ...head, version: head.version + 1, term, lastBatch: undefined };
    if ((await stored.writeHead(adopted, etag)) === undefined) throw new HeadConflict();
    if (this.isServedRemotely(head, from)) await this.startAt(head.end);
    else await this.copy(head, from);
    this.context.logger.info('archive-imported', {
      partition: replica.options.name,
      offsets: `${Math.max(from.nextOffset, head.start)} to ${head.end - 1}`,
    });
  }

  /**
   * The archive has only committed batches, and no markers. An open transaction whose first batch is
   * archived therefore gets a commit marker. Otherwise its coordinator, which has lost the commit too,
   * would abort the batches that the replica had, and readers would get only the imported ones.
   */
  private async commitArchivedTransactions({ entries }: Head): Promise<void> {
    const { replica, stored, context } = this;
    const transactions = replica.producers?.transactions;
    const open = new Map(transactions?.allOpen().map((one) => [one.firstOffset, one]));
    if (open.size === 0) return;
    const offsets = [...open.keys()].toSorted((a, b) => a - b);
    const markers: Uint8Array[] = [];
    for await (const object of stored.objectsOf(entries, offsets[0])) {
      if (object.from > offsets.at(-1)!) break;
      if (!offsets.some((one) => object.from <= one && one < object.to)) continue;
      for (const batch of await stored.readObject(object)) {
        const found = open.get(baseOffsetAt(batch));
        if (found?.producerId !== producerIdAt(batch)) continue;
        const { producerId, producerEpoch } = found;
        const coordinatorEpoch = transactions?.markerOf(producerId)?.coordinatorEpoch ?? 0;
        const marker = {
          producerId,
          producerEpoch,
          coordinatorEpoch,
          outcome: 'commit',
          transactionNumber: undefined,
        } as const;
        markers.push(encodeTransactionMarker(marker, context.clock.now()));
      }
    }
    await this.appendAtEnd(markers);
  }

  /** Applies a DeleteRecords request that the replica has missed. */
  private async repeatDeletion({ start, deletedBefore = 0 }: Head): Promise<void> {
    const { producers, commitIndex, log } = this.replica;
    const before = offset(Math.min(start, deletedBefore));
    if (before <= log.logStartOffset) return;
    // A restarted replica that has imported nothing learns only at its election what is committed.
    producers?.receiveDeletion(before, commitIndex);
    await producers?.deleteBefore(before, commitIndex);
  }

  /**
   * Returns the position up to which the log agrees with the archive. Later entries are from a
   * deposed leader, and were never committed. Undefined if the two have different histories.
   */
  private async findStart(head: Head): Promise<Position | undefined> {
    const { raft, log } = this.replica;
    if (raft.termAt(position(head.end, 0)) === head.term) return raft.lastPosition;
    const logEnd = raft.lastPosition.nextOffset;
    const objects: ObjectRef[] = [];
    for await (const object of this.stored.objectsOf(head.entries, log.logStartOffset)) {
      if (object.from >= logEnd) break;
      objects.push(object);
    }
    let conflict: number | undefined;
    for (const object of objects.toReversed()) {
      for (const one of (await this.stored.readObject(object)).toReversed()) {
        const first = baseOffsetAt(one);
        if (first >= logEnd || first < log.logStartOffset) continue;
        if ((raft.termAt(position(first + 1, 0)) ?? Infinity) < leaderEpochAt(one)) {
          conflict = first;
          continue;
        }
        return (await this.mayBeInLog(one)) ? this.boundaryBefore(conflict) : undefined;
      }
    }
    return this.boundaryBefore(conflict);
  }

  private async boundaryBefore(conflict: number | undefined): Promise<Position | undefined> {
    const { raft, log } = this.replica;
    if (conflict === undefined) return raft.lastPosition;
    if (conflict < raft.commitIndex.nextOffset) return undefined;
    const at = later(position(conflict, 0), raft.commitIndex);
    await log.loadIndex(at);
    return later(log.boundaryAtOrBefore(at), raft.commitIndex);
  }

  /** Directories that were put back elect the same terms again, so the term alone proves nothing. */
  private async mayBeInLog(archived: Uint8Array): Promise<boolean> {
    const { log, logEndOffset } = this.replica;
    if (endOffsetOf(archived) > logEndOffset) return false;
    if (isArchivedTransaction(archived)) return true;
    const [logged] = await log.readBatches(offset(baseOffsetAt(archived)), logEndOffset, 1);
    const [own, other] = [logged && checksumOf(logged), checksumOf(archived)];
    if (own === undefined || other === undefined || own.offset > other.offset) return true;
    return own.offset === other.offset && own.crc === other.crc;
  }

  private isServedRemotely({ isTiered, entries }: Head, from: Position): boolean {
    const { replica, context } = this;
    if (!isTiered || !context.settings.hasRemoteLog(replica.options.id.topicId)) return false;
    const bytes = bytesOf(entries.filter(({ to }) => to > from.nextOffset));
    return replica.logEndOffset === 0 || bytes > TIERED_OBJECTS_MAX * context.limits.objectBytes;
  }

  private startAt(end: number): Promise<void> {
    const { term, replica } = this;
    const base = { position: position(end, 0), term, configuration: replica.raft.configuration };
    const state = new Uint8Array();
    return this.deliver(
      { kind: 'install-snapshot', term, base, logStartOffset: end, state },
      base.position,
    );
  }

  private async copy(head: Head, from: Position): Promise<void> {
    let prev = from;
    const first = Math.max(from.nextOffset, head.start);
    for await (const object of this.stored.objectsOf(head.entries, first)) {
      let left = (await this.stored.readObject(object)).filter(
        (one) => baseOffsetAt(one) >= from.nextOffset && endOffsetOf(one) > first,
      );
      while (left.length > 0) {
        const batches = batchesWithin(left, APPEND_BYTES);
        prev = await this.append(prev, batches, endOffsetOf(batches.at(-1)!));
        left = left.slice(batches.length);
      }
    }
    if (prev.nextOffset < head.end) await this.append(prev, [], head.end);
  }

  /** Each batch must have one record. */
  private async appendAtEnd(batches: readonly Uint8Array[]): Promise<void> {
    if (batches.length === 0) return;
    const from = this.replica.raft.lastPosition;
    for (const [at, batch] of batches.entries()) stampBatch(batch, from.nextOffset + at, this.term);
    await this.append(from, batches, from.nextOffset + batches.length);
  }

  /** Offsets below `end` that have no batch become gaps. */
  private async append(from: Position, batches: readonly Uint8Array[], end: number) {
    const { term, replica } = this;
    const entries: LogEntry[] = [];
    let prev = from;
    const skipTo = (to: number): void => {
      if (to <= prev.nextOffset) return;
      entries.push({ kind: 'gap', prev, end: position(to, 0), term });
      prev = position(to, 0);
    };
    for (const batch of batches) {
      const bytes = new Uint8Array(batch);
      skipTo(baseOffsetAt(bytes));
      stampBatch(bytes, baseOffsetAt(bytes), term);
      // The mark of an archived transaction is not a valid sequence number.
      if (isArchivedTransaction(bytes)) stampProducer(bytes, NO_PRODUCER);
      entries.push({ kind: 'batch', prev, end: position(endOffsetOf(bytes), 0), term, bytes });
      prev = position(endOffsetOf(bytes), 0);
    }
    skipTo(end);
    const previous = { prevLogIndex: from, prevLogTerm: replica.termAt(from)! };
    await this.deliver(
      { kind: 'append-entries', term, ...previous, entries, leaderCommit: prev, readContext: 0 },
      prev,
    );
    return prev;
  }

  /** Repeats the message until the log is durable up to `end`, because a follower may drop it. */
  private async deliver(
    message: AppendEntriesRequest | InstallSnapshotRequest,
    end: Position,
  ): Promise<void> {
    const { replica, term } = this;
    const { clock, self, host } = this.context;
    const deadlineMs = clock.monotonic() + WRITE_MS_MAX;
    while (replica.termAt(end) !== term || isBefore(replica.raft.durable, end)) {
      const isReplaced = host.replica(replica.key) !== replica || replica.raft.currentTerm > term;
      if (isReplaced || replica.role === 'failed' || clock.monotonic() > deadlineMs) {
        throw new Error(replica.obstacle ?? 'the replica does not accept the records');
      }
      replica.step({ kind: 'received', from: self, message });
      await sleep(clock, POLL_MS);
    }
  }
}
