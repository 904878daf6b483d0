/**
 * Handles produce, fetch and list-offsets requests on a leader replica of this broker. Nothing in
 * this file forwards requests to other brokers.
 */
import type { BrokerConfig } from '../../config/resolved-config.ts';
import type { Clock } from '../../platform/clock.ts';
import { BrokerError, type ErrorName } from '../../model/errors.ts';
import { offset, type Offset } from '../../model/ids.ts';
import { showTopicPartition } from '../../model/topic-partition.ts';
import type { TransactionClaim } from '../../model/transaction-types.ts';
import { BatchTrace } from '../../partition/produce-latency-tracer.ts';
import { endOfEpoch } from '../../partition/epoch-end-offsets.ts';
import {
  findCommitted,
  readCommitted,
  readKnownCommitted,
  stateAt,
} from '../../partition/reader.ts';
import { isRenumbered } from '../../partition/reused-sequences.ts';
import type { Append, Appended } from '../../partition/append-request-types.ts';
import type { Replica } from '../../partition/replica.ts';
import { rejectIfOutOfSpace } from '../../partition/rejection-errors.ts';
import type { Writer } from '../../partition/transactions/producer-verifications.ts';
import { highWatermark } from '../../partition/kafka-offsets.ts';
import {
  attributesAt,
  baseOffsetAt,
  BATCH_HEADER_BYTES,
  COMPRESSION_MASK,
  NONE,
  recordsCountAt,
  stampLogAppendTime,
  startTimestampAt,
  type BatchHeader,
} from '../../record/batch-header.ts';
import { isInTransaction } from '../../record/transaction-marker.ts';
import {
  validateHeader,
  validateIncomingBatch,
  type BatchLimits,
} from '../../record/validate-produced-batch.ts';
import { endOffsetOf } from '../../storage/reading/find-timestamp.ts';
import type {
  FetchRequest,
  FetchResult,
  ListedOffset,
  ListOffsetsRequest,
  ProduceReceipt,
  ProduceRequest,
} from '../../api/broker-api.ts';
import type {
  ReaderRights,
  ReadLimits,
  ReadOutcome,
  ReadRequest,
  PersistentReader,
  TierOffset,
} from '../local-broker.ts';
import { TransactionVerifier, type Admit } from './transaction-verifier.ts';
import {
  isResult,
  readPartitions,
  MultiPartitionReads,
  type MultiPartitionReadsModules,
} from './multi-partition-reads.ts';
import { confirmedStart, readableStart } from '../../partition/remote-log.ts';
import { SharedPolls } from './shared-polls.ts';
import { BatchValidator } from './batch-validator.ts';
import { WaitingWrites, type Steps, type WaitCause } from './waiting-writes.ts';
import { rejectWhenTooFewInSync } from './write-checks.ts';

type FoundRecord = NonNullable<Awaited<ReturnType<Replica['log']['findTimestamp']>>>;

/** The configs of a topic that apply to writes. */
export interface WriteRules {
  readonly batchBytesMax: number;
  readonly minInSyncReplicas: number;
  readonly isLogAppendTime: boolean;
  readonly needsKeys?: boolean;
  readonly timestampBeforeMaxMs: number | undefined;
  readonly timestampAfterMaxMs: number | undefined;
  /**
   * Set if this topic was recreated under the name of a deleted topic. Producers with an id below
   * this value existed before the recreation and might have written to the old topic. Their first
   * batch is therefore allowed to have a sequence number other than 0.
   */
  readonly producersBefore?: number | undefined;
}

export interface PartitionServiceLimits {
  readonly fetchBytesMax: number;
  readonly waitMsMax: number;
  readonly timeoutMsMax: number;
}

export function serviceLimitsOf({ fetchMaxBytes }: BrokerConfig): PartitionServiceLimits {
  return { fetchBytesMax: fetchMaxBytes, waitMsMax: 300_000, timeoutMsMax: 300_000 };
}

/** A produce request, with what was found out when it arrived. */
interface Arrival {
  readonly replica: Replica;
  readonly rules: WriteRules;
  readonly request: ProduceRequest;
  readonly limits: BatchLimits;
  /** The records of a compressed batch are not validated yet. */
  readonly header: BatchHeader;
  /** For both the wait and the commit, on the monotonic clock. */
  readonly deadlineMs: number;
  readonly trace: BatchTrace | undefined;
  /** Set if the batch is part of a transaction. */
  readonly verification: Writer | Promise<Writer> | undefined;
}

/** An appended batch, without its bytes, and the data needed for the produce response. */
interface AppendResult {
  readonly appended: Appended;
  readonly lastOffsetDelta: number;
  readonly acks: ProduceRequest['acks'];
  readonly isSynced: boolean;
  readonly logAppendTimeMs: number;
  readonly trace: BatchTrace | undefined;
}

/** Counts fetches for metrics. */
export interface FetchObserver {
  fetched(bytes: number, records: number): void;
}

/** A wait of up to this share of a write's timeout does not matter. */
const SHORT_WAIT_SHARE = 0.1;
/**
 * Under overload, some write is always close to its deadline, and even a roll would make it miss
 * that. So a write that joins a queue needs this share of the time that it has waited in reserve.
 */
const RESERVE_SHARE = 0.5;

export class PartitionService {
  readonly waiting: WaitingWrites;
  private readonly clock: Clock;
  private readonly limits: PartitionServiceLimits;
  private readonly observer: FetchObserver;
  private readonly validator: BatchValidator;
  private readonly verifier: TransactionVerifier;
  private readonly polls: SharedPolls;
  private readonly latestDate: () => number;
  private readonly requireOpen: (replica: Replica) => void;

  /**
   * `latestDate` is the time with which producers' timestamps are compared. `requireOpen` throws if
   * the replica's topic is being deleted, which can begin while a write waits.
   */
  constructor(
    clock: Clock,
    limits: PartitionServiceLimits,
    observer: FetchObserver,
    admit: Admit,
    latestDate = (): number => clock.now(),
    requireOpen: (replica: Replica) => void = () => undefined,
  ) {
    this.requireOpen = requireOpen;
    this.latestDate = latestDate;
    this.clock = clock;
    this.verifier = new TransactionVerifier(clock, admit);
    this.waiting = new WaitingWrites(clock);
    this.validator = new BatchValidator(clock, this.waiting);
    this.limits = limits;
    this.observer = observer;
    this.polls = new SharedPolls(clock, (request, replicaOf) =>
      readPartitions(request, { replicaOf, clock }),
    );
  }

  /**
   * Appends a batch, synchronously unless it has to wait (waiting-writes.ts). The batches of one
   * origin and partition are appended in call order.
   *
   * This method is not async, because a suspended function would keep the batch in memory while it
   * waits for the commit. That wait can be long if the leader is cut off.
   */
  produce(
    replica: Replica,
    rules: WriteRules,
    request: ProduceRequest,
    receivedMs?: number,
  ): Promise<ProduceReceipt> {
    try {
      return this.take(replica, rules, request, receivedMs).then((written) =>
        confirmed(replica, written),
      );
    } catch (error) {
      return Promise.reject(error);
    }
  }

  private take(
    replica: Replica,
    rules: WriteRules,
    request: ProduceRequest,
    receivedMs: number | undefined,
  ): Promise<AppendResult> {
    const { records } = request;
    const { self } = replica.options;
    const trace = request.trace ? new BatchTrace(self.nodeId, this.clock, receivedMs) : undefined;
    const limits = batchLimits(rules, this.latestDate());
    const header = (isCompressed(records) ? validateHeader : validateIncomingBatch)(
      records,
      limits,
    );
    const timeoutMs = Math.min(request.timeoutMs, this.limits.timeoutMsMax);
    const deadlineMs = this.clock.monotonic() + timeoutMs;
    // Verify now, while the transaction that the batch was sent in is still the current one.
    const verification = isInTransaction(records)
      ? this.verify(replica, request, header)
      : undefined;
    const arrival = { replica, rules, request, limits, header, deadlineMs, trace, verification };
    return this.waiting.run(request, timeoutMs, this.write(arrival), () => noteUnwritten(arrival));
  }

  private verify(
    replica: Replica,
    request: ProduceRequest,
    { producerId, producerEpoch }: BatchHeader,
  ): Writer | Promise<Writer> {
    const { id } = replica.options;
    const { transactionalId, addsPartition } = claimOf(request);
    const partition = { topic: request.topic, topicId: id.topicId, partition: id.partition };
    const query = { transactionalId, addsPartition, producerId, producerEpoch, partition };
    const verification = this.verifier.verify(replica, query, request.timeoutMs);
    // The write may fail for another reason before it looks at the outcome.
    if (verification instanceof Promise) verification.catch(() => undefined);
    return verification;
  }

  private *write(arrival: Arrival): Steps<Promise<AppendResult>> {
    const { replica, request, verification } = arrival;
    const { records } = request;
    let { header } = arrival;
    if (isCompressed(records)) {
      replica.refuseUnlessReadable();
      header = yield* this.validator.validate(records, header, arrival.limits);
    }
    const verified =
      verification instanceof Promise
        ? yield* this.waiting.resultOf('transaction', verification)
        : verification;
    const needsDate = arrival.rules.isLogAppendTime || header.maxTimestamp < 0;
    const jump = needsDate ? this.clock.checkJump?.() : undefined;
    if (jump !== undefined) yield* this.waiting.resultOf('clock', jump);
    const sequence = sequenceOf(header);
    for (;;) {
      const earlier = sequence && replica.producers?.lastFrom(sequence);
      const isOther =
        earlier !== undefined &&
        (yield* this.waiting.resultOf('disk', isRenumbered(replica, sequence!, records)));
      let cause: WaitCause | undefined;
      while ((cause = obstacleTo(arrival) ?? this.lackOfTime(arrival)) !== undefined) yield cause;
      // Another copy of the batch may have been appended during these waits.
      if (earlier !== (sequence && replica.producers?.lastFrom(sequence))) continue;
      this.requireOpen(replica);
      if (verified !== undefined) rejectIfTransactionChanged(replica, verified);
      return this.append(arrival, header, isOther, verified?.transactionalId);
    }
  }

  /**
   * Holds a batch back while its commit might miss the deadline, because its producer would then
   * send it again and it would be stored twice. The queue ahead of it shrinks in the meantime, or
   * else the write fails unwritten. A batch with a sequence number is safe to send again.
   */
  private lackOfTime({ replica, request, header, deadlineMs }: Arrival): WaitCause | undefined {
    if (header.producerId !== NONE || !waitsForSync(replica, request.acks)) return undefined;
    const { uncommitted } = replica;
    const leftMs = deadlineMs - this.clock.monotonic();
    const timeoutMs = Math.min(request.timeoutMs, this.limits.timeoutMsMax);
    const waitedMs = timeoutMs - leftMs + (request.waitedMs ?? 0);
    // This write can have no better chance, and its commit corrects an outdated estimate.
    if (uncommitted.isLight && waitedMs <= SHORT_WAIT_SHARE * timeoutMs) return undefined;
    // After a stall, nothing else may correct the estimate, so an idle partition tries one write.
    if (leftMs >= Math.max(2 * uncommitted.idleCommitMs, SHORT_WAIT_SHARE * timeoutMs)) {
      return undefined;
    }
    const reserveMs = uncommitted.isLight ? 0 : RESERVE_SHARE * waitedMs;
    const neededMs = uncommitted.commitMsMax(request.records.length) + reserveMs;
    return neededMs > leftMs ? uncommitted.slowest : undefined;
  }

  private append(
    { replica, rules, request, deadlineMs, trace }: Arrival,
    header: BatchHeader,
    isOther: boolean,
    transactionalId: string | undefined,
  ): Promise<AppendResult> {
    const { records, acks } = request;
    const nowMs = this.clock.now();
    if (rules.isLogAppendTime) stampLogAppendTime(records, nowMs);
    // Copy the fields one by one, because object spread costs microseconds and this runs for every
    // batch.
    const append: Append = {
      bytes: records,
      offsetCount: header.lastOffsetDelta + 1,
      sequence: sequenceOf(header, request.wrapsEarly),
      transactionalId,
      reusesSequences: request.transaction?.reusesSequences,
      isRenumbered: isOther,
      hasPast: header.producerId < (rules.producersBefore ?? 0),
      resumesSequence: request.resumesSequence,
      isEarliest: request.isEarliest,
      ifEndOffset: request.ifEndOffset,
      wait: waitsForSync(replica, acks)
        ? {
            deadlineMs,
            replicasMin: acks === -1 ? rules.minInSyncReplicas : 1,
          }
        : undefined,
      trace,
    };
    let appended: Appended;
    try {
      appended = replica.append(append);
    } catch (error) {
      return confirmRejection(replica, error);
    }
    return Promise.resolve({
      appended,
      lastOffsetDelta: header.lastOffsetDelta,
      acks,
      isSynced: append.wait !== undefined,
      logAppendTimeMs: appended.firstAppendTimeMs ?? (rules.isLogAppendTime ? nowMs : NONE),
      trace,
    });
  }

  async fetch(replica: Replica, request: FetchRequest): Promise<FetchResult> {
    const bytesMax = Math.min(Math.max(request.bytesMax, 0), this.limits.fetchBytesMax);
    const waitMs = Math.min(Math.max(request.waitMsMax, 0), this.limits.waitMsMax);
    rejectWhenTruncated(replica, request);
    const state = request.omitsRecords === true ? stateAt(replica, request.offset) : undefined;
    if (state !== undefined) return state;
    const result = await readCommitted(
      replica,
      {
        offset: request.offset,
        readUncommitted: request.readUncommitted,
        takesMarkers: request.takesMarkers,
        bytesMin: Math.min(request.bytesMin, bytesMax),
        bytesMax,
        deadlineMs: this.clock.monotonic() + waitMs,
      },
      () => this.clock.monotonic(),
    );
    this.count(result.batches);
    return result;
  }

  /**
   * Fetches the records that this replica knows to be committed, whether or not it is the leader,
   * without waiting for new ones. Returns undefined if there are none.
   */
  async fetchKnown(replica: Replica, request: FetchRequest): Promise<FetchResult | undefined> {
    const bytesMax = Math.min(Math.max(request.bytesMax, 0), this.limits.fetchBytesMax);
    const result = await readKnownCommitted(replica, { ...request, bytesMax });
    if (result !== undefined) this.count(result.batches);
    return result;
  }

  /** One long poll over several partitions. */
  readPartitions(
    request: ReadRequest,
    replicaOf: MultiPartitionReadsModules['replicaOf'],
  ): Promise<readonly ReadOutcome[]> {
    const bounded = this.bounded(request);
    const member = this.polls.join(request.partitions, bounded, replicaOf);
    if (member === undefined) return this.readAlone(bounded, replicaOf);
    return member.results.then((results) =>
      results === undefined
        ? this.readAlone({ ...bounded, waitMsMax: member.leftMs }, replicaOf)
        : this.counted(results),
    );
  }

  private readAlone(
    request: ReadRequest,
    replicaOf: MultiPartitionReadsModules['replicaOf'],
  ): Promise<readonly ReadOutcome[]> {
    const modules = { replicaOf, clock: this.clock };
    return readPartitions(request, modules).then((outcomes) => this.counted(outcomes));
  }

  private counted(outcomes: readonly ReadOutcome[]): readonly ReadOutcome[] {
    for (const outcome of outcomes) if (isResult(outcome)) this.count(outcome.batches);
    return outcomes;
  }

  openReader(
    replicaOf: MultiPartitionReadsModules['replicaOf'],
    rights: ReaderRights | undefined,
  ): PersistentReader {
    const { clock, polls } = this;
    const reader = new MultiPartitionReads({ replicaOf, clock, rights, polls });
    return {
      follow: (read) => reader.follow(read),
      move: (partition, read) => reader.move(partition, read),
      leave: (partition) => reader.leave(partition),
      read: async (limits) => {
        const found = await reader.read(this.bounded(limits));
        for (const { outcome } of found) if (isResult(outcome)) this.count(outcome.batches);
        return found;
      },
      stop: () => reader.stop(),
    };
  }

  private bounded<Limits extends ReadLimits>(limits: Limits): Limits {
    const bytesMax = Math.min(Math.max(limits.bytesMax, 0), this.limits.fetchBytesMax);
    const waitMsMax = Math.min(Math.max(limits.waitMsMax, 0), this.limits.waitMsMax);
    const isWithin = bytesMax === limits.bytesMax && waitMsMax === limits.waitMsMax;
    return isWithin ? limits : { ...limits, bytesMax, waitMsMax };
  }

  private count(batches: readonly Uint8Array[]): void {
    for (const batch of batches) this.observer.fetched(batch.length, recordsCountAt(batch));
  }

  async listOffsets(replica: Replica, request: ListOffsetsRequest): Promise<ListedOffset> {
    const { at } = request;
    if (at.kind === 'earliest') {
      replica.refuseUnlessReadable();
      const start = await confirmedStart(replica);
      const { deleted } = replica.log;
      const hasMarkers = deleted?.logStartOffset === start && deleted.endOffset < start;
      return { ...listed(replica, start), ...(hasMarkers && { deletedEnd: deleted.endOffset }) };
    }
    const end = await confirmedEnd(replica, request.readCommitted);
    if (at.kind === 'latest') return listed(replica, end);
    if (at.kind === 'record') return this.recordFrom(replica, at.from, end, request.readCommitted);
    const found = await findCommitted(replica, at.timestampMs, end);
    const deletedMs = deletedTimestampOf(replica);
    return {
      ...(found === undefined ? listed(replica, undefined) : listedRecord(found)),
      ...(deletedMs >= at.timestampMs && { isPartial: true }),
    };
  }

  private async recordFrom(
    replica: Replica,
    from: number,
    end: Offset,
    isStable = false,
  ): Promise<ListedOffset> {
    const start = Math.max(from, await confirmedStart(replica));
    const wanted = { offset: start, bytesMax: 1, readUncommitted: !isStable };
    const found = await (start < replica.log.logStartOffset
      ? readCommitted(replica, { ...wanted, bytesMin: 0, deadlineMs: 0 }, () =>
          this.clock.monotonic(),
        )
      : readKnownCommitted(replica, wanted));
    const [batch] = found?.batches ?? [];
    // The read found no record. Either compaction has removed the records in this range, or the
    // rest of the log has only transaction markers and aborted records.
    if (batch === undefined || recordsCountAt(batch) === 0) {
      const reached = batch === undefined ? offset(start) : endOffsetOf(batch);
      return listed(replica, reached < end ? reached : undefined);
    }
    const first = offset(Math.max(start, baseOffsetAt(batch)));
    return { ...listed(replica, first), timestampMs: startTimestampAt(batch) };
  }

  /**
   * Looks up one of the tiered storage offsets. If `kind` asks for an offset in the archive and
   * nothing is archived, the result has no offset.
   */
  async findTierOffset(replica: Replica, kind: TierOffset): Promise<ListedOffset> {
    replica.refuseUnlessReadable();
    if (kind === 'earliest-local') return listed(replica, replica.log.logStartOffset);
    const { remoteLog } = replica;
    await remoteLog?.loaded();
    if (remoteLog === undefined || remoteLog.endOffset <= remoteLog.startOffset) {
      return listed(replica, undefined);
    }
    return listed(replica, offset(remoteLog.endOffset - (kind === 'latest-archived' ? 1 : 0)));
  }

  async findLatestTimestamp(replica: Replica, isStable?: boolean): Promise<ListedOffset> {
    const found = await findLatest(replica, await confirmedEnd(replica, isStable));
    return found === undefined ? listed(replica, undefined) : listedRecord(found);
  }
}

/**
 * Returns the high watermark, or the last stable offset if `isStable` is set. It confirms
 * leadership first, because a deposed leader would return a stale offset.
 */
async function confirmedEnd(replica: Replica, isStable = false): Promise<Offset> {
  const end = highWatermark(await replica.confirmLeadership());
  return isStable ? offset(Math.min(end, replica.lastStableOffset)) : end;
}

/**
 * Finds the record with the highest timestamp by binary search. Each step looks for a record whose
 * timestamp is at least some value. If there is one, the search continues above that record's
 * timestamp, and otherwise below the value.
 */
async function findLatest(replica: Replica, end: Offset): Promise<FoundRecord | undefined> {
  let latest = await findCommitted(replica, 0, end);
  let notAfterMs = Number.MAX_SAFE_INTEGER;
  while (latest !== undefined && latest.timestampMs < notAfterMs) {
    const { timestampMs } = latest;
    const middleMs = timestampMs + Math.ceil((notAfterMs - timestampMs) / 2);
    const later = await findCommitted(replica, middleMs, end);
    if (later === undefined) notAfterMs = middleMs - 1;
    else latest = later;
  }
  return latest;
}

/**
 * True if the produce response must wait until the batch is synced. That is always the case with
 * acks=all.
 *
 * With acks=1, the response waits only if the leader is the only voter. The sync then commits the
 * batch, so the records can be read or deleted as soon as the producer has the response, as in
 * Kafka.
 */
function waitsForSync(replica: Replica, acks: ProduceRequest['acks']): boolean {
  return acks === -1 || (acks === 1 && replica.raft.configuration.voters.length === 1);
}

/** What the batch has to wait for before its append. Throws if waiting would not help. */
function obstacleTo({ replica, rules, request, header }: Arrival): WaitCause | undefined {
  if (request.acks === -1) rejectWhenTooFewInSync(replica, rules.minInSyncReplicas);
  replica.refuseUnlessReadable();
  // A transfer can fail, and this leader would then accept the batches behind a rejected one.
  if (replica.raft.canPropose() === 'transferring') return 'transfer';
  rejectIfOutOfSpace(replica);
  const bottleneck = replica.uncommitted.bottleneck(request.records.length);
  // A retry of a batch that is in the log needs no room.
  return bottleneck && judged(replica, header, {}) === undefined ? bottleneck : undefined;
}

/** Returns the original batch if this one is a retry. Ignores a rejection of its sequence number. */
function judged(replica: Replica, header: BatchHeader, append: Partial<Append>): unknown {
  const sequence = sequenceOf(header);
  try {
    return sequence && replica.producers?.judge(sequence, append);
  } catch (error) {
    if (error instanceof BrokerError) return undefined;
    throw error;
  }
}

/**
 * Shows the partition the sequence number of a batch that has waited and is not written. If the
 * producer is new to the partition, a later batch could otherwise become its first
 * (unknown-producers.ts).
 */
function noteUnwritten({ replica, rules, request, header }: Arrival): void {
  if (!replica.isLeader) return;
  judged(replica, header, {
    hasPast: header.producerId < (rules.producersBefore ?? 0),
    resumesSequence: request.resumesSequence,
    transactionalId: request.transaction?.transactionalId,
  });
}

function isCompressed(batch: Uint8Array): boolean {
  return batch.length >= BATCH_HEADER_BYTES && (attributesAt(batch) & COMPRESSION_MASK) !== 0;
}

/**
 * Rejects a batch whose transaction ended while the batch waited. It must not become part of the
 * producer's next transaction. If there is no next one yet, `Replica.append` rejects it.
 */
function rejectIfTransactionChanged(replica: Replica, verified: Writer): void {
  if ((replica.producers?.admissions.get(verified) ?? verified) === verified) return;
  throw new BrokerError(
    'THROTTLING_QUOTA_EXCEEDED',
    'The transaction of this batch has to be confirmed again; send the batch again.',
  );
}

function claimOf({ transaction, acks }: ProduceRequest): TransactionClaim {
  if (transaction === undefined) {
    throw new BrokerError(
      'TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
      'The batch belongs to a transaction, but the request names no transactional id.',
    );
  }
  // Transactions require acks=all. Otherwise, a transaction could commit although some of its
  // records were lost.
  if (acks === -1) return transaction;
  throw new BrokerError('INVALID_REQUIRED_ACKS', 'A transaction needs acks=all.');
}

function sequenceOf(header: BatchHeader, wrapsEarly = false): Append['sequence'] {
  const { producerId, producerEpoch, baseSequence, lastOffsetDelta } = header;
  if (producerId === NONE) return undefined;
  return { producerId, producerEpoch, baseSequence, count: lastOffsetDelta + 1, wrapsEarly };
}

/**
 * Errors that depend on the contents of this leader's log, so another leader might accept the same
 * batch.
 */
const DEPENDS_ON_LOG: ReadonlySet<string> = new Set<ErrorName>([
  'OUT_OF_ORDER_SEQUENCE_NUMBER',
  'INVALID_PRODUCER_EPOCH',
  'END_OFFSET_MISMATCH',
]);

/**
 * Confirms that this replica is still the leader before a batch is rejected because of the log's
 * contents. A stale leader could reject a batch that the new leader would accept, and the producer
 * might treat that error as fatal.
 */
async function confirmRejection(replica: Replica, error: unknown): Promise<never> {
  if (error instanceof BrokerError && DEPENDS_ON_LOG.has(error.errorName)) {
    await replica.confirmLeadership();
  }
  throw error;
}

function batchLimits(rules: WriteRules, nowMs: number): BatchLimits {
  const { batchBytesMax: bytesMax, isLogAppendTime, needsKeys = false } = rules;
  return {
    bytesMax,
    nowMs,
    needsKeys,
    timestampBeforeMaxMs: isLogAppendTime ? undefined : rules.timestampBeforeMaxMs,
    timestampAfterMaxMs: isLogAppendTime ? undefined : rules.timestampAfterMaxMs,
  };
}

async function confirmed(replica: Replica, written: AppendResult): Promise<ProduceReceipt> {
  const { appended, trace } = written;
  await (trace === undefined ? appended.committed : trace.follow(appended.committed));
  const receipt = receiptOf(replica, written);
  return trace === undefined ? receipt : { ...receipt, trace: trace.show() };
}

function receiptOf(replica: Replica, sent: AppendResult): ProduceReceipt {
  const { appended } = sent;
  if (sent.acks === 0) return emptyReceipt(appended.leaderEpoch);
  return {
    baseOffset: appended.baseOffset,
    lastOffset: offset(appended.baseOffset + sent.lastOffsetDelta),
    leaderEpoch: appended.leaderEpoch,
    logAppendTimeMs: sent.logAppendTimeMs,
    logStartOffset: readableStart(replica),
    waitedFor: sent.isSynced ? 'synced-on-majority' : 'appended-on-leader',
  };
}

/**
 * Builds the produce result for acks=0. That setting guarantees nothing, so the offsets in the
 * result are meaningless.
 */
export function emptyReceipt(leaderEpoch: ProduceReceipt['leaderEpoch']): ProduceReceipt {
  return {
    baseOffset: offset(0),
    lastOffset: offset(0),
    leaderEpoch,
    logAppendTimeMs: -1,
    logStartOffset: offset(0),
    waitedFor: 'sent',
  };
}

/** The highest timestamp of the records that no reader can get any longer, or -1. */
function deletedTimestampOf(replica: Replica): number {
  const { log, remoteLog } = replica;
  if (readableStart(replica) < log.logStartOffset) return remoteLog?.deletedTimestampMs ?? -1;
  return log.deleted?.maxTimestampMs ?? -1;
}

function listedRecord({ offset: at, timestampMs, term: leaderEpoch }: FoundRecord): ListedOffset {
  return { offset: at, timestampMs, leaderEpoch };
}

function listed(replica: Replica, found: ListedOffset['offset']): ListedOffset {
  return { offset: found, timestampMs: undefined, leaderEpoch: replica.raft.currentTerm };
}

/**
 * Rejects a fetch if the consumer has read records that are not in this log, for example after a
 * truncation.
 *
 * Suppose that the consumer's last fetched epoch is 5, and that epoch 5 runs from offset 100 to
 * offset 200 in this log. The fetch offset must then be between 100 and 200, inclusive. A consumer
 * can be at offset 100 if it started at the log end just after the leader of epoch 5 was elected.
 *
 * If this log has no epoch 5, the consumer has read records that this log does not contain.
 */
function rejectWhenTruncated(replica: Replica, request: FetchRequest): void {
  const { lastFetchedEpoch, offset: next } = request;
  if (lastFetchedEpoch === undefined) return;
  const end = endOfEpoch(replica, lastFetchedEpoch);
  if (end === undefined) throw new BrokerError('UNKNOWN_LEADER_EPOCH');
  const startOffset = replica.log.logStartOffset;
  if (next <= startOffset || next === end.endOffset) return;
  const beganAt = endOfEpoch(replica, lastFetchedEpoch - 1)?.endOffset ?? startOffset;
  const hasEpoch = end.epoch === lastFetchedEpoch;
  if (hasEpoch && beganAt <= next && next < end.endOffset) return;
  const firstOffset = readableStart(replica);
  const truncatedTo = hasEpoch && end.endOffset < next ? end.endOffset : firstOffset;
  throw new BrokerError(
    'OFFSET_OUT_OF_RANGE',
    `${showTopicPartition(request)} has no record of epoch ${lastFetchedEpoch} before offset ${next}: the log was truncated, or the topic was recreated; continue reading at ${truncatedTo}.`,
    { startOffset: firstOffset, endOffset: replica.logEndOffset, truncatedTo },
  );
}
