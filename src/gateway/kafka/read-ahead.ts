/**
 * Serves a connection's Fetch requests when the requested partitions have different leaders. This
 * broker long-polls the leader of each partition and buffers the records for the client's next
 * Fetch. If a poll is still open when the next Fetch arrives, that Fetch reuses it.
 *
 * The buffer and the polls that will return records hold at most one Fetch response's worth of
 * bytes, and only for a limited time. The partitions take turns to be read. If the broker runs out
 * of memory for responses, the buffer is dropped, and they are read one at a time.
 */
import type { FetchResult } from '../../api/broker-api.ts';
import type { PartitionRead, ReadOutcome, ReadRequest } from '../../cluster/local-broker.ts';
import { isResult } from '../../cluster/replicas/multi-partition-reads.ts';
import { BrokerError, type ErrorName } from '../../model/errors.ts';
import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';
import { endFor, sizeOf } from '../../partition/reader.ts';
import type { Isolation } from '../../model/isolation-level.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import { baseOffsetAt, lastOffsetDeltaAt } from '../../record/batch-header.ts';
import type { SharedFetches } from '../reading/shared-fetches.ts';
import type { ResponseMemory } from '../memory/response-memory.ts';

export interface ReadAheadModules {
  /** Lets consumers that read at the same offset share one long poll to the partition leader. */
  readonly fetches: Pick<SharedFetches, 'fetch'>;
  /**
   * Returns true if the client is allowed to read the partition. Called on every fetch, because the
   * client might have lost that permission since the records were buffered.
   */
  readonly mayRead: (tp: TopicPartition) => boolean;
  readonly clock: Clock;
  /** Ends the connection after an unexpected error. */
  readonly fail: (error: unknown) => void;
  readonly memory: ResponseMemory;
  /**
   * The number of bytes that one fetch may still read when the gateway's memory for responses is
   * exhausted.
   */
  readonly bytesLeast: number;
}

/**
 * The maximum duration of a long poll. If a leader becomes unreachable without closing the
 * connection, the gateway notices only when the poll times out.
 */
const POLL_MS = 5000;
/**
 * The lower bound on a fetch's maximum wait time. A shorter wait could end before existing records
 * have had time to arrive from the leader.
 */
const WAIT_MS_MIN = 100;
/**
 * How long to wait before polling a partition again after its poll returned early with no records.
 */
const PAUSE_MS = 50;
/**
 * A fetch stops waiting for a partition whose records take longer than this to arrive, for example
 * because of a stalled disk, so that it does not hold up the other partitions.
 */
const SLOW_PARTITION_MS = 500;
/** A small fetch still has this many polls in flight, so that one slow leader does not stop it. */
const POLLS_LEAST = 8;
/** Records that were read ahead are dropped if the client does not fetch for this long. */
const KEPT_MS = 10_000;

/** Transient errors, which end when a leader is available again. */
const TRANSIENT_ERRORS: ReadonlySet<ErrorName> = new Set<ErrorName>([
  'NOT_LEADER_OR_FOLLOWER',
  'LEADER_NOT_AVAILABLE',
  'KAFKA_STORAGE_ERROR',
  'NETWORK_EXCEPTION',
  'REQUEST_TIMED_OUT',
  'THROTTLING_QUOTA_EXCEEDED',
]);

/** The outcome for a partition whose leader has not responded, so that nothing is known about its log. */
export class NoLeaderResponse extends BrokerError {
  constructor(tp: TopicPartition) {
    super('LEADER_NOT_AVAILABLE', `The leader of ${showTopicPartition(tp)} has not responded.`);
  }
}

type LogState = Omit<FetchResult, 'batches'>;

interface Cursor {
  readonly tp: TopicPartition & Isolation;
  /** The consumer's fetch offset. */
  offset: number;
  /** The buffered batches, starting at `offset`. */
  batches: readonly Uint8Array[];
  /** The offset at which the next poll starts. */
  next: number;
  bytes: number;
  /**
   * The maximum number of bytes that one long poll requests from the leader. Polling pauses while
   * this many bytes are buffered for the partition.
   */
  bytesMax: number;
  isPolled: boolean;
  /** What the poll in flight will probably return. It is 0 for one that waits for new records. */
  askedBytes: number;
  polledAtMs: number;
  refusal: BrokerError | undefined;
  /**
   * The state of the log according to the leader's last response. Undefined before the first
   * response, and after a failed poll.
   */
  state: LogState | undefined;
  /** True if the last poll failed. Fetches then do not wait for this partition's next poll. */
  hasFailed: boolean;
}

interface Turn {
  readonly isAdmitted: boolean;
  readonly mayOmit: boolean;
}

export class ReadAhead {
  private readonly modules: ReadAheadModules;
  private cursors = new Map<string, Cursor>();
  private readonly waiting = new Set<() => void>();
  private forget: Timer | undefined;
  /** The number of fetches in progress. */
  private readers = 0;
  /** The bytes buffered for all partitions. */
  private heldBytes = 0;
  /** The sum of the cursors' `askedBytes`. */
  private askedBytes = 0;
  /** The size of the largest batch that polls have returned lately. */
  private batchBytes: number;
  /** The partition whose turn it is to be read. */
  private first = 0;
  /** The `maxWaitMs` of the last fetch. */
  private waitMsMax = POLL_MS;
  /** The `maxBytes` of the last fetch. */
  private bytesMax = 0;
  private readonly drop = (): void => {
    for (const [key, cursor] of this.cursors) {
      // Drop the buffered records by replacing the whole cursor. Suppose that only its buffer were
      // emptied while a poll was in flight. The poll would refill the buffer with later records,
      // and the client would never get the dropped ones.
      if (cursor.bytes > 0)
        this.cursors.set(key, cursorAt({ ...cursor.tp, ...cursor }, cursor.state));
    }
    this.count();
  };

  constructor(modules: ReadAheadModules) {
    this.modules = modules;
    this.batchBytes = modules.memory.batchBytes;
  }

  stop(): void {
    this.forget?.cancel();
    this.clear();
  }

  /**
   * With `mayOmit`, a partition that has not had its turn yet may get `NoLeaderResponse`. Without,
   * each is asked for its state, even if its records then have to be dropped.
   */
  async read(request: ReadRequest, mayOmit = false): Promise<readonly ReadOutcome[]> {
    const { clock, memory, bytesLeast } = this.modules;
    const { partitions, room, signal } = request;
    const startMs = clock.monotonic();
    const deadlineMs = startMs + Math.max(request.waitMsMax, WAIT_MS_MIN);
    const bytesMax = memory.isUsedUp ? Math.min(request.bytesMax, bytesLeast) : request.bytesMax;
    const share = Math.ceil(bytesMax / Math.max(partitions.length, 1));
    memory.withdraw(this.drop);
    this.readers += 1;
    this.waitMsMax = request.waitMsMax;
    this.bytesMax = request.bytesMax;
    const cursors = this.cursorsOf(partitions, share);
    this.forget?.cancel();
    for (;;) {
      const needsTurn = memory.isUsedUp && this.heldBytes === 0 && cursors.some(wantsTurn);
      const admission = needsTurn && (room?.admit(signal) ?? true);
      const isAdmitted = typeof admission === 'boolean' ? admission : await admission;
      const hasSkipped = this.pollAll(cursors, { isAdmitted, mayOmit });
      // A fetch that only waits for new records needs no memory.
      if (this.heldBytes + this.askedBytes === 0) room?.keep(0);
      const nowMs = clock.monotonic();
      const untilMs = Math.max(
        isEnough(cursors, request) || (memory.waitingReaders > 0 && this.heldBytes > 0)
          ? 0
          : deadlineMs,
        dueMs(cursors, startMs),
      );
      if (untilMs <= nowMs || signal.aborted) break;
      const waitMs = Math.min(untilMs - nowMs, hasSkipped ? SLOW_PARTITION_MS : Infinity);
      if (this.heldBytes > 0) room?.offer(() => this.wakeAll());
      await this.untilMoved(waitMs, signal);
    }
    this.readers -= 1;
    this.forget?.cancel();
    this.forget = clock.setTimer(KEPT_MS, () => this.clear());
    return this.take(cursors, request);
  }

  /**
   * Moves buffered batches into the fetch response, and counts their memory against the fetch
   * instead of the buffer. If the gateway's response memory is exhausted, any batches left in the
   * buffer are then dropped.
   */
  private take(cursors: readonly Cursor[], request: ReadRequest): readonly ReadOutcome[] {
    const { memory } = this.modules;
    const { room, bytesMax } = request;
    const held = this.heldBytes;
    memory.change(-held);
    this.heldBytes = 0;
    const granted = room?.take(Math.min(bytesMax, held)) ?? bytesMax;
    const outcomes = takeFrom(cursors, { ...request, bytesMax: granted });
    const bytes = outcomes.reduce((sum, one) => sum + (isResult(one) ? sizeOf(one.batches) : 0), 0);
    room?.keep(bytes);
    this.count();
    if (memory.isUsedUp) this.drop();
    return outcomes;
  }

  private clear(): void {
    this.modules.memory.withdraw(this.drop);
    this.cursors.clear();
    this.count();
  }

  private count(): void {
    const { memory } = this.modules;
    let bytes = 0;
    let askedBytes = 0;
    for (const cursor of this.cursors.values()) {
      bytes += cursor.bytes;
      askedBytes += cursor.askedBytes;
    }
    memory.change(bytes + askedBytes - this.heldBytes - this.askedBytes);
    this.heldBytes = bytes;
    this.askedBytes = askedBytes;
    if (bytes > 0 && this.readers === 0) memory.offer(this.drop);
  }

  /**
   * Returns a cursor (the read position and the buffered records) for each partition in the fetch.
   * An existing cursor is reused if it is at the fetch offset, has the same isolation level, and
   * the client is still authorized to read the partition. All other existing cursors are dropped.
   */
  private cursorsOf(partitions: readonly PartitionRead[], share: number): readonly Cursor[] {
    const kept = new Map<string, Cursor>();
    for (const read of partitions) {
      const key = showTopicPartition(read);
      const known = this.cursors.get(key);
      const isUsed =
        known?.offset === read.offset &&
        isSameIsolation(known.tp, read) &&
        this.modules.mayRead(read);
      const cursor = isUsed ? known : cursorAt(read, known?.state);
      cursor.bytesMax = Math.min(read.bytesMax, share);
      kept.set(key, cursor);
    }
    this.cursors = kept;
    this.count();
    return partitions.map((read) => kept.get(showTopicPartition(read))!);
  }

  /**
   * Starts long polls to the partition leaders. A poll that may return records at once reserves a
   * batch, and none is started once the fetch's size is reached. When the memory for responses is
   * used up, an admitted fetch has one such poll at a time. Returns true if one was left out.
   */
  private pollAll(cursors: readonly Cursor[], turn: Turn): boolean {
    const { memory, clock } = this.modules;
    const sinceMs = clock.monotonic() - SLOW_PARTITION_MS;
    // A slow partition keeps its memory, but does not hold up the others.
    let askedBytes = 0;
    for (const one of cursors) if (one.polledAtMs > sinceMs) askedBytes += one.askedBytes;
    const spareBytes = Math.max(POLLS_LEAST * this.batchBytes - this.bytesMax, 0);
    const { first } = this;
    let hasSkipped = false;
    for (let step = 0; step < cursors.length; step += 1) {
      const at = (first + step) % cursors.length;
      const cursor = cursors[at]!;
      if (!mayPoll(cursor)) continue;
      if (wantsTurn(cursor)) {
        const isNeeded = cursor.state === undefined && !turn.mayOmit;
        const heldBytes = isNeeded ? 0 : this.heldBytes;
        const hasRoom = memory.isUsedUp
          ? heldBytes + askedBytes === 0 && (turn.isAdmitted || isNeeded)
          : heldBytes + Math.max(askedBytes - spareBytes, 0) < Math.max(this.bytesMax, 1);
        if (!hasRoom) {
          hasSkipped = true;
          continue;
        }
        if (!hasSkipped) this.first = at + 1;
        cursor.askedBytes = Math.max(cursor.bytesMax, this.batchBytes);
        askedBytes += cursor.askedBytes;
        this.askedBytes += cursor.askedBytes;
        memory.change(cursor.askedBytes);
      }
      this.poll(cursor);
    }
    return hasSkipped;
  }

  private poll(cursor: Cursor): void {
    const { tp, next, bytesMax } = cursor;
    cursor.isPolled = true;
    cursor.polledAtMs = this.modules.clock.monotonic();
    // The first poll does not wait, so that the first response tells the client where the log ends.
    const waitMsMax = cursor.state === undefined ? 0 : this.pollMsOf(cursor);
    const request = { ...tp, offset: next, bytesMin: 1, bytesMax, waitMsMax };
    const fetching = this.modules.fetches.fetch(request);
    if (cursor.askedBytes > 0) this.releaseIfSlow(cursor, fetching);
    fetching
      .then(
        (result) => {
          this.arrived(cursor, result);
          // Pause after an empty poll that returned early, to avoid a busy loop.
          const isEarly = this.modules.clock.monotonic() < cursor.polledAtMs + waitMsMax;
          if (result.batches.length === 0 && isEarly) this.pause(cursor);
          else this.polled(cursor);
        },
        (error: unknown) => {
          cursor.askedBytes = 0;
          this.count();
          const isRejection = error instanceof BrokerError;
          if (isRejection && TRANSIENT_ERRORS.has(error.errorName)) {
            cursor.hasFailed = true;
            if (cursor.bytes === 0) cursor.state = undefined;
            return this.pause(cursor);
          }
          cursor.refusal = isRejection
            ? error
            : new BrokerError('UNKNOWN_SERVER_ERROR', String(error));
          return this.polled(cursor);
        },
      )
      .catch(this.modules.fail);
  }

  /** Other readers must not wait for a leader that hangs. */
  private releaseIfSlow(cursor: Cursor, fetching: Promise<unknown>): void {
    const { clock, memory } = this.modules;
    const release = (): void => {
      cursor.askedBytes = 0;
      this.count();
      this.wakeAll();
    };
    const timer = clock.setTimer(memory.reservedMs, () => memory.offerIfFull(release));
    const end = (): void => {
      timer.cancel();
      memory.withdraw(release);
    };
    fetching.then(end, end);
  }

  /**
   * Returns the maximum wait time for a long poll to the leader.
   *
   * A `read_committed` poll is limited to about the wait time of the consumer's own fetch. Records
   * of an open transaction advance the high watermark without ending such a poll. With a longer
   * wait, the consumer would keep seeing an outdated high watermark.
   */
  private pollMsOf({ tp }: Cursor): number {
    return tp.readUncommitted
      ? POLL_MS
      : Math.min(Math.max(this.waitMsMax, SLOW_PARTITION_MS), POLL_MS);
  }

  private arrived(cursor: Cursor, result: FetchResult): void {
    const { memory } = this.modules;
    const firstBytes = result.batches[0]?.length ?? 0;
    memory.sawBatch(firstBytes);
    if (firstBytes > 0) this.batchBytes = Math.max(firstBytes, this.batchBytes >> 1);
    const hasReserved = cursor.askedBytes > 0;
    cursor.askedBytes = 0;
    const isNeeded = this.readers > 0 && this.heldBytes === 0;
    const hasRoom = (hasReserved || !memory.isUsedUp) && this.heldBytes < this.bytesMax;
    // Without the batches, the high watermark still shows that there are records to read.
    add(cursor, isNeeded || hasRoom ? result : { ...result, batches: [] });
    this.count();
  }

  private pause(cursor: Cursor): void {
    this.modules.clock.setTimer(PAUSE_MS, () => this.polled(cursor));
  }

  private polled(cursor: Cursor): void {
    cursor.isPolled = false;
    this.wakeAll();
  }

  private wakeAll(): void {
    for (const wake of this.waiting) wake();
  }

  private untilMoved(waitMs: number, signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        this.waiting.delete(wake);
        timer.cancel();
        signal.removeEventListener('abort', wake);
        resolve();
      };
      const timer = this.modules.clock.setTimer(waitMs, wake);
      signal.addEventListener('abort', wake);
      this.waiting.add(wake);
    });
  }
}

function cursorAt(
  { topic, partition, offset: at, readUncommitted, takesMarkers }: Omit<PartitionRead, 'bytesMax'>,
  state: LogState | undefined,
): Cursor {
  return {
    tp: { topic, partition, readUncommitted, takesMarkers },
    offset: at,
    batches: [],
    next: at,
    bytes: 0,
    bytesMax: 0,
    isPolled: false,
    askedBytes: 0,
    polledAtMs: 0,
    refusal: undefined,
    state,
    hasFailed: false,
  };
}

function add(cursor: Cursor, { batches, ...state }: FetchResult): void {
  cursor.state = state;
  cursor.hasFailed = false;
  cursor.batches = [...cursor.batches, ...batches];
  cursor.bytes += sizeOf(batches);
  cursor.next = endOf(batches) ?? cursor.next;
}

function mayPoll(cursor: Cursor): boolean {
  return !cursor.isPolled && cursor.refusal === undefined && !isFull(cursor);
}

/** True if the next poll may return records at once. One that has failed will probably fail again. */
function wantsTurn(cursor: Cursor): boolean {
  return mayPoll(cursor) && (cursor.state === undefined ? !cursor.hasFailed : isBehind(cursor));
}

/** True if the partition is known to have more records, so a poll will return immediately. */
function isBehind({ state, next, tp }: Cursor): boolean {
  return state !== undefined && endFor(state, tp) > next;
}

function isSameIsolation(a: Isolation, b: Isolation): boolean {
  return a.readUncommitted === b.readUncommitted && a.takesMarkers === b.takesMarkers;
}

function isFull({ bytes, bytesMax }: Cursor): boolean {
  return bytes > 0 && bytes >= bytesMax;
}

/**
 * Returns the deadline until which the Fetch waits for slow partitions, or 0 if it has none to wait
 * for. It waits at most `SLOW_PARTITION_MS` for a partition's leader, and only in these cases:
 *
 * - The leader has not yet responded to the first poll for the partition.
 * - The partition is known to have more records, and the Fetch has no records to return so far.
 */
function dueMs(cursors: readonly Cursor[], startMs: number): number {
  const hasRecords = cursors.some(({ bytes }) => bytes > 0);
  let untilMs = 0;
  for (const cursor of cursors) {
    if (!cursor.isPolled || cursor.hasFailed) continue;
    const isDue = cursor.state === undefined || (!hasRecords && isBehind(cursor));
    if (isDue)
      untilMs = Math.max(untilMs, Math.min(cursor.polledAtMs, startMs) + SLOW_PARTITION_MS);
  }
  return untilMs;
}

/**
 * True if the fetch can respond now. Once one partition has reached its byte limit, there is no
 * point in waiting for a larger response.
 */
function isEnough(cursors: readonly Cursor[], { bytesMin, bytesMax }: ReadRequest): boolean {
  if (cursors.some((cursor) => cursor.refusal !== undefined || isFull(cursor))) return true;
  const bytes = cursors.reduce((sum, cursor) => sum + cursor.bytes, 0);
  return cursors.length === 0 || bytes >= Math.min(bytesMin, bytesMax);
}

function takeFrom(
  cursors: readonly Cursor[],
  { partitions, first, bytesMax }: ReadRequest,
): readonly ReadOutcome[] {
  const outcomes: ReadOutcome[] = [];
  let given = 0;
  for (let turn = 0; turn < cursors.length; turn += 1) {
    const at = (first + turn) % cursors.length;
    const outcome = takeFromOne(cursors[at]!, partitions[at]!, bytesMax - given, given === 0);
    if (isResult(outcome)) given += sizeOf(outcome.batches);
    outcomes[at] = outcome;
  }
  return outcomes;
}

/**
 * `isFirst` means that the response is still empty, so the first batch is returned even if it
 * exceeds the byte limit.
 */
function takeFromOne(
  cursor: Cursor,
  read: PartitionRead,
  room: number,
  isFirst: boolean,
): ReadOutcome {
  const { batches, refusal, state } = cursor;
  if (refusal !== undefined && batches.length === 0) {
    cursor.refusal = undefined;
    return refusal;
  }
  if (state === undefined) return new NoLeaderResponse(read);
  let left = room;
  let count = batches.findIndex((batch) => (left -= batch.length) < 0);
  if (count === -1) count = batches.length;
  if (count === 0 && isFirst) count = Math.min(batches.length, 1);
  // Another Fetch on this connection might already have taken the batches at the requested offset.
  // The buffer then starts at a different offset, so return no batches.
  const given = cursor.offset === read.offset ? batches.slice(0, count) : [];
  cursor.offset = endOf(given) ?? cursor.offset;
  cursor.batches = batches.slice(given.length);
  cursor.bytes -= sizeOf(given);
  return { ...state, batches: given };
}

function endOf(batches: readonly Uint8Array[]): number | undefined {
  const last = batches.at(-1);
  return last && baseOffsetAt(last) + lastOffsetDeltaAt(last) + 1;
}
