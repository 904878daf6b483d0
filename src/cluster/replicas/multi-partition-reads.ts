/**
 * Reads several partitions in one long poll, either once or repeatedly. A reader only checks
 * partitions that may have changed. Once the reader has reached the end of a partition, that
 * partition costs nothing until its high watermark moves or its leader changes.
 *
 * Thousands of polls may wait at once, and each garbage collection copies whatever they hold. That
 * is why this file uses flags and arrays instead of sets, and few suspended functions.
 */
import { BrokerError } from '../../model/errors.ts';
import { offset, type Offset } from '../../model/ids.ts';
import { endOfEpoch } from '../../partition/epoch-end-offsets.ts';
import {
  awaitedOffset,
  hasMoved,
  isCutShort,
  sizeOf,
  stateAt,
  untilServing,
  type ReadBatches,
} from '../../partition/reader.ts';
import type { Replica } from '../../partition/replica.ts';
import { readShared } from '../../partition/shared-read.ts';
import type { Waiter } from '../../partition/delayed-fetches.ts';
import type { Clock } from '../../platform/clock.ts';
import type { FetchResult } from '../../api/broker-api.ts';
import type {
  Divergence,
  FollowedPartition,
  FoundPartition,
  PartitionRead,
  ReadLimits,
  ReadOutcome,
  ReadRequest,
  ReaderRights,
  PersistentReader,
} from '../local-broker.ts';
import { isDownloading } from '../../partition/remote-log.ts';
import { abortCallbacksOf } from './abort-callbacks.ts';
import { SHARED_PARTITIONS_MAX, type Member, type SharedPolls } from './shared-polls.ts';

export interface MultiPartitionReadsModules {
  /**
   * Returns the local replica to read from. Throws for a partition that this broker cannot serve.
   */
  readonly replicaOf: (read: PartitionRead) => Replica;
  readonly clock: Clock;
  /** The client's read permissions. If undefined, the client may read everything. */
  readonly rights?: ReaderRights | undefined;
  /** If undefined, the reader always waits alone. */
  readonly polls?: SharedPolls | undefined;
}

/** The state of one long poll, that is, one call of `read`. */
interface Poll {
  readonly limits: ReadLimits;
  readonly deadlineMs: number;
  readonly visited: Cursor[];
  /** The size of all records that were found. */
  bytes: number;
  /**
   * True after an error, or if more records are available than fit into the response. Waiting
   * longer would not improve the response.
   */
  isOver: boolean;
}

const NOTHING_YET = new BrokerError('NOT_LEADER_OR_FOLLOWER');

/**
 * A reader's position in one partition. The cursor also implements `Waiter`, so waiting for new
 * records needs no extra object. That saves memory, because there can be very many cursors.
 */
class Cursor implements FollowedPartition, Waiter {
  read: PartitionRead;
  outcome: ReadOutcome = NOTHING_YET;
  /**
   * The local replica of the partition. Undefined if looking it up failed, in which case `outcome`
   * is the error.
   */
  replica: Replica | undefined;
  after = offset(0);
  /** True while the cursor is in its reader's `due` list. */
  isDue = false;
  /** True while the cursor is in the `visited` list of the current poll. */
  isVisited = false;
  private waitsAt: Replica | undefined;
  private readonly onChange: (cursor: Cursor) => void;

  constructor(read: PartitionRead, onChange: (cursor: Cursor) => void) {
    this.read = read;
    this.onChange = onChange;
  }

  get isReader(): boolean {
    return true;
  }

  get isWaiting(): boolean {
    return this.waitsAt !== undefined;
  }

  /**
   * Registers this cursor to be woken when the partition has new records. If the partition already
   * has too many waiters, the cursor is not registered, and the reader checks the partition again
   * in its next read.
   */
  waitFor(after: Offset): void {
    this.after = after;
    if (this.replica!.waiters.enter(this)) this.waitsAt = this.replica;
  }

  wake(): void {
    this.waitsAt = undefined;
    this.onChange(this);
  }

  /** The records belong to the response from now on. The next read may come much later, or never. */
  takeOutcome(): ReadOutcome {
    const { outcome } = this;
    this.outcome = NOTHING_YET;
    return outcome;
  }

  stopWaiting(): void {
    this.waitsAt?.waiters.leave(this);
    this.waitsAt = undefined;
  }
}

/** Returns the results in the order of `request.partitions`. */
export function readPartitions(
  request: ReadRequest,
  modules: MultiPartitionReadsModules,
): Promise<readonly ReadOutcome[]> {
  const { partitions, first } = request;
  const reader = new MultiPartitionReads(modules);
  const cursors: Cursor[] = [];
  for (let turn = 0; turn < partitions.length; turn += 1) {
    const at = (first + turn) % partitions.length;
    cursors[at] = reader.follow(partitions[at]!);
  }
  return reader.poll(request).then(
    () => {
      reader.stop();
      return cursors.map((cursor) => cursor.takeOutcome());
    },
    (error: unknown) => {
      reader.stop();
      throw error;
    },
  );
}

export class MultiPartitionReads implements PersistentReader {
  private readonly modules: MultiPartitionReadsModules;
  private readonly cursors = new Set<Cursor>();
  /**
   * The partitions that may have changed since the reader last checked them, in the order in which
   * they will be read.
   */
  private due: Cursor[] = [];
  private wake: (() => void) | undefined = undefined;
  /**
   * The version of the client's permissions that this reader last saw. It is used to detect that
   * they have changed.
   */
  private version: unknown;
  private isStopped = false;
  /** Set while the read in progress is part of a shared poll. */
  private member: Member | undefined = undefined;
  private readonly onChange = (cursor: Cursor): void => {
    this.markDue(cursor);
    this.wake?.();
  };

  constructor(modules: MultiPartitionReadsModules) {
    this.modules = modules;
    this.version = modules.rights?.version;
  }

  follow(read: PartitionRead): Cursor {
    const cursor = new Cursor(read, this.onChange);
    this.cursors.add(cursor);
    this.markDue(cursor);
    return cursor;
  }

  move(followed: FollowedPartition, read: PartitionRead): void {
    const cursor = followed as Cursor;
    cursor.read = read;
    this.markDue(cursor);
  }

  leave(followed: FollowedPartition): void {
    const cursor = followed as Cursor;
    cursor.stopWaiting();
    this.cursors.delete(cursor);
  }

  read(limits: ReadLimits): Promise<readonly FoundPartition[]> {
    const { polls, replicaOf } = this.modules;
    if (polls === undefined || this.cursors.size > SHARED_PARTITIONS_MAX) {
      return this.readAlone(limits);
    }
    const reads: PartitionRead[] = [];
    for (const { read } of this.cursors) reads.push(read);
    const member = this.mayRead(reads) ? polls.join(reads, limits, replicaOf) : undefined;
    if (member === undefined) return this.readAlone(limits);
    this.member = member;
    // The cursors miss what happens during a shared poll, so the next read alone checks them all.
    for (const cursor of this.cursors) {
      cursor.stopWaiting();
      this.markDue(cursor);
    }
    if (this.due.length > reads.length) this.due = this.due.filter((one) => this.cursors.has(one));
    return member.results.then((results) => {
      this.member = undefined;
      return results !== undefined && this.mayRead(reads)
        ? results.map((outcome, at) => ({ read: reads[at]!, outcome }))
        : this.readAlone({ ...limits, waitMsMax: member.leftMs });
    });
  }

  private mayRead(reads: readonly PartitionRead[]): boolean {
    const { rights } = this.modules;
    return rights === undefined || reads.every((read) => rights.allows(read));
  }

  private readAlone(limits: ReadLimits): Promise<readonly FoundPartition[]> {
    return this.poll(limits).then((checked) =>
      checked.map((cursor) => ({ read: cursor.read, outcome: cursor.takeOutcome() })),
    );
  }

  /** Runs one long poll, and returns the cursors of the partitions that it checked. */
  async poll(limits: ReadLimits): Promise<readonly Cursor[]> {
    const { clock } = this.modules;
    const deadlineMs = clock.monotonic() + limits.waitMsMax;
    this.refreshRights();
    const poll: Poll = {
      limits,
      deadlineMs,
      visited: [],
      bytes: 0,
      isOver: this.cursors.size === 0,
    };
    do {
      await this.check(poll);
      const leftMs = deadlineMs - clock.monotonic();
      if (isEnough(poll) || leftMs <= 0 || limits.signal.aborted || this.isStopped) break;
      if (poll.bytes > 0) limits.room?.offer(() => this.wake?.());
      if (this.due.length === 0) await this.untilDue(leftMs, limits.signal);
      // Repeat only if a partition needs to be checked again. Otherwise, return the results so far.
    } while (this.due.length > 0);
    for (const cursor of poll.visited) this.recheck(cursor);
    this.requeue(poll.visited);
    return poll.visited;
  }

  stop(): void {
    this.isStopped = true;
    for (const cursor of this.cursors) cursor.stopWaiting();
    this.cursors.clear();
    this.due = [];
    this.wake?.();
    this.member?.leave();
  }

  private markDue(cursor: Cursor): void {
    if (!cursor.isDue) this.due.push(cursor);
    cursor.isDue = true;
  }

  private refreshRights(): void {
    const version = this.modules.rights?.version;
    if (version === this.version) return;
    this.version = version;
    for (const cursor of this.cursors) this.markDue(cursor);
  }

  /**
   * Checks the client's read permission again, because it may have been revoked while the read was
   * waiting.
   */
  private recheck(cursor: Cursor): void {
    if (bytesOf(cursor.outcome) === 0) return;
    try {
      this.modules.rights?.check(cursor.read);
    } catch (error) {
      cursor.outcome = rejection(error);
    }
  }

  private async check(poll: Poll): Promise<void> {
    const cursors = this.due.filter((cursor) => this.cursors.has(cursor));
    this.due = [];
    for (const cursor of cursors) {
      cursor.isDue = false;
      // Subtract the size of the partition's earlier result, which is about to be replaced.
      if (cursor.isVisited) poll.bytes -= bytesOf(cursor.outcome);
      this.find(cursor);
    }
    if (cursors.some(({ replica }) => replica?.isServing === false)) await untilAllServe(cursors);
    const behind = cursors.filter((cursor) => {
      const outcome = readWithoutWaiting(cursor);
      if (outcome !== undefined) this.found(cursor, outcome, poll);
      return outcome === undefined;
    });
    if (behind.length > 0) await this.readRecords(behind, poll);
  }

  private find(cursor: Cursor): void {
    cursor.stopWaiting();
    try {
      this.modules.rights?.check(cursor.read);
      cursor.replica = this.modules.replicaOf(cursor.read);
    } catch (error) {
      cursor.replica = undefined;
      cursor.outcome = rejection(error);
    }
  }

  private async readRecords(cursors: readonly Cursor[], poll: Poll): Promise<void> {
    const { bytesMax, room, signal } = poll.limits;
    const admission = room?.admit(signal) ?? true;
    let isFull = admission !== true && !(await admission);
    const wanted = cursors.reduce((sum, { read }) => sum + Math.max(read.bytesMax, 0), poll.bytes);
    const granted = room?.take(Math.min(bytesMax, wanted)) ?? bytesMax;
    const outcomes: ReadOutcome[] = [];
    let { bytes } = poll;
    let firstBatchBytes: number | undefined;
    for (const cursor of cursors) {
      // Once the byte budget is used up, skip reading the remaining partitions. They go first in a
      // later read.
      const outcome: ReadOutcome =
        (isFull ? stateAt(cursor.replica!, cursor.read.offset) : undefined) ??
        (await readOne(cursor, granted - bytes, bytes === 0));
      outcomes.push(outcome);
      bytes += bytesOf(outcome);
      if (isResult(outcome)) firstBatchBytes ??= outcome.batches[0]?.length;
      isFull ||= bytes >= granted || (isResult(outcome) && outcome.batches.length === 0);
    }
    room?.keep(bytes, firstBatchBytes);
    for (const [at, outcome] of outcomes.entries()) this.found(cursors[at]!, outcome, poll);
  }

  private found(cursor: Cursor, outcome: ReadOutcome, poll: Poll): void {
    cursor.outcome = outcome;
    if (!cursor.isVisited) poll.visited.push(cursor);
    cursor.isVisited = true;
    if (!isResult(outcome) || hasMore(cursor, outcome)) poll.isOver = true;
    else this.watch(cursor, outcome);
    poll.bytes += bytesOf(outcome);
  }

  private watch(cursor: Cursor, outcome: ReadBatches): void {
    const { replica, read } = cursor;
    const after = awaitedOffset(outcome, read.offset);
    if (this.isStopped || !this.cursors.has(cursor)) return;
    if (hasMoved(replica!, after)) return this.onChange(cursor);
    cursor.waitFor(after);
  }

  /**
   * Puts the partitions that this read checked back into the queue for the next read. Those that
   * returned records go to the back. A partition that is waiting for new records is not queued
   * until the records arrive.
   */
  private requeue(checked: readonly Cursor[]): void {
    const served: Cursor[] = [];
    for (const cursor of checked) {
      cursor.isVisited = false;
      if (!this.cursors.has(cursor)) continue;
      if (bytesOf(cursor.outcome) > 0) served.push(cursor);
      else if (!cursor.isWaiting) this.markDue(cursor);
    }
    for (const cursor of served) cursor.isDue = false;
    this.due = this.due.filter(({ isDue }) => isDue);
    for (const cursor of served) this.markDue(cursor);
  }

  private untilDue(waitMs: number, signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        this.wake = undefined;
        timer.cancel();
        waiting.splice(waiting.indexOf(wake), 1);
        resolve();
      };
      const timer = this.modules.clock.setTimer(waitMs, wake);
      const waiting = abortCallbacksOf(signal);
      waiting.push(wake);
      this.wake = wake;
    });
  }
}

/**
 * Waits until the newly elected leaders of these partitions can serve reads. The waits run
 * concurrently, so that a leader without a majority does not delay the other partitions.
 */
async function untilAllServe(cursors: readonly Cursor[]): Promise<void> {
  const waits = cursors.flatMap(({ replica }) => (replica && untilServing(replica)) ?? []);
  if (waits.length > 0) await Promise.allSettled(waits);
}

/**
 * True if more records can be read right now. Records that are still being downloaded from tiered
 * storage do not count, so that a download does not delay the other partitions.
 */
function hasMore({ replica, read }: Cursor, result: ReadBatches): boolean {
  if (!isCutShort(result, read)) return false;
  return result.batches.length > 0 || !isDownloading(replica!, read.offset);
}

/**
 * Returns the result for a partition if it is known without reading the log, or undefined if there
 * are records to read.
 */
function readWithoutWaiting(cursor: Cursor): ReadOutcome | undefined {
  const { replica, read, outcome } = cursor;
  if (replica === undefined) return outcome;
  try {
    const found = divergenceOf(replica, read) ?? stateAt(replica, read.offset);
    if (found === undefined || !('batches' in found)) return found;
    return hasMore(cursor, found) ? undefined : found;
  } catch (error) {
    return rejection(error);
  }
}

/**
 * Reads one partition, up to `room` bytes. If no records have been read yet (`isFirst`), a batch is
 * returned even if it is larger than `room`.
 */
async function readOne(
  { replica, read }: Cursor,
  room: number,
  isFirst: boolean,
): Promise<ReadOutcome> {
  try {
    const bytesMax = Math.max(Math.min(read.bytesMax, room), 0);
    const result = await readShared(
      replica!,
      bytesMax === read.bytesMax ? read : { ...read, bytesMax },
    );
    return isFirst ? result : { ...result, batches: wholeBatchesWithin(result.batches, room) };
  } catch (error) {
    return rejection(error);
  }
}

function rejection(error: unknown): BrokerError {
  if (error instanceof BrokerError) return error;
  throw error;
}

function wholeBatchesWithin(batches: readonly Uint8Array[], room: number): readonly Uint8Array[] {
  let left = room;
  const end = batches.findIndex((batch) => (left -= batch.length) < 0);
  return end === -1 ? batches : batches.slice(0, end);
}

/** Returns the point where the reader's log diverges from this one, if it does (KIP-595). */
function divergenceOf(replica: Replica, read: PartitionRead): Divergence | undefined {
  const { lastFetchedEpoch, offset: next } = read;
  if (lastFetchedEpoch === undefined) return undefined;
  const end = endOfEpoch(replica, lastFetchedEpoch);
  if (end === undefined) throw new BrokerError('UNKNOWN_LEADER_EPOCH');
  // Retention has deleted the requested offset. That is not a divergence, and the read itself
  // reports the error.
  if (next < replica.log.logStartOffset) return undefined;
  if (end.epoch === lastFetchedEpoch && end.endOffset >= next) return undefined;
  return { divergingEpoch: end.epoch, endOffset: end.endOffset };
}

function isEnough({ limits, bytes, isOver }: Poll): boolean {
  return isOver || bytes >= Math.min(limits.bytesMin, limits.bytesMax);
}

export function isResult(outcome: ReadOutcome): outcome is FetchResult {
  return 'batches' in outcome;
}

function bytesOf(outcome: ReadOutcome): number {
  return isResult(outcome) ? sizeOf(outcome.batches) : 0;
}
