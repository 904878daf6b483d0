/**
 * The long poll of one connection over partitions that several brokers lead. Each partition has a poll of its own at its
 * leader, and what it brings waits here for the next fetch: a poll that brought nothing in time goes on, so a fetch that
 * ends leaves no waits behind that the next one would repeat.
 *
 * Held are at most the bytes that a fetch may bring, and not for long. When the clients of the door have used up their
 * memory, what was read ahead is dropped, and partitions with records are read one after the other.
 */
import type { FetchResult } from '../../broker/api.ts';
import type { PartitionRead, ReadOutcome, ReadRequest } from '../../broker/local-api.ts';
import { isResult } from '../../broker/replicas/several-reads.ts';
import { BrokerError, type ErrorName } from '../../model/errors.ts';
import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';
import { endFor, type Isolation } from '../../partition/reader.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import { baseOffsetAt, lastOffsetDeltaAt } from '../../record/batch-header.ts';
import type { SharedFetches } from '../shared-fetches.ts';
import type { AnswerMemory } from './answer-memory.ts';

export interface ReadAheadModules {
  /** Readers at the same place share their polls. */
  readonly fetches: Pick<SharedFetches, 'fetch'>;
  /** The client may have lost the right to what was read for it. */
  readonly mayRead: (tp: TopicPartition) => boolean;
  readonly clock: Clock;
  readonly memory: AnswerMemory;
  /** The bytes that one fetch may read when the memory is used up. */
  readonly bytesLeast: number;
}

/** A leader that is cut off without a word is noticed after this. */
const POLL_MS = 5000;
/** Existing records need a round trip to arrive. */
const WAIT_MS_MIN = 100;
/** The pause after a poll that brought nothing. */
const PAUSE_MS = 50;
/** Records that take longer hold up no other partition: a disk may hang. */
const SOON_MS = 500;
/** Records that were read ahead are dropped if the client does not fetch for this long. */
const KEPT_MS = 10_000;

/** A moment later somebody leads. */
const PASSING: ReadonlySet<ErrorName> = new Set<ErrorName>([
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

interface Place {
  readonly tp: TopicPartition & Isolation;
  /** Where the reader is ... */
  offset: number;
  /** ... from there on, what was read for it ... */
  batches: readonly Uint8Array[];
  /** ... and where the next poll begins. */
  next: number;
  bytes: number;
  /** The limit of a poll. A partition that has so much is not polled. */
  bytesMax: number;
  isPolled: boolean;
  polledAtMs: number;
  refusal: BrokerError | undefined;
  /** The state of the log in the leader's last response. Undefined before the first, and after a failed poll. */
  state: LogState | undefined;
  /** The last poll failed, so no fetch waits for the next one. */
  hasFailed: boolean;
}

export class ReadAhead {
  private readonly modules: ReadAheadModules;
  private places = new Map<string, Place>();
  private readonly waiting = new Set<() => void>();
  private forget: Timer | undefined;
  /** Fetches under way. */
  private readers = 0;
  /** The bytes that all places hold together. */
  private heldBytes = 0;
  /** The `maxWaitMs` of the last fetch. */
  private waitMsMax = POLL_MS;
  private readonly drop = (): void => {
    for (const [key, place] of this.places) {
      // Another place: what a poll brings that is under way would leave a gap here.
      if (place.bytes > 0) this.places.set(key, placeAt({ ...place.tp, ...place }, place.state));
    }
    this.count();
  };

  constructor(modules: ReadAheadModules) {
    this.modules = modules;
  }

  stop(): void {
    this.forget?.cancel();
    this.clear();
  }

  async read(request: ReadRequest): Promise<readonly ReadOutcome[]> {
    const { clock, memory, bytesLeast } = this.modules;
    const { partitions, signal } = request;
    const startMs = clock.monotonic();
    const deadlineMs = startMs + Math.max(request.waitMsMax, WAIT_MS_MIN);
    const bytesMax = memory.isUsedUp ? Math.min(request.bytesMax, bytesLeast) : request.bytesMax;
    const share = Math.ceil(bytesMax / Math.max(partitions.length, 1));
    memory.withdraw(this.drop);
    this.readers += 1;
    this.waitMsMax = request.waitMsMax;
    const places = this.placesOf(partitions, share);
    this.forget?.cancel();
    for (;;) {
      this.pollAll(places, request.first);
      const nowMs = clock.monotonic();
      const untilMs = Math.max(isEnough(places, request) ? 0 : deadlineMs, dueMs(places, startMs));
      if (untilMs <= nowMs || signal.aborted) break;
      await this.untilMoved(untilMs - nowMs, signal);
    }
    this.readers -= 1;
    this.forget?.cancel();
    this.forget = clock.setTimer(KEPT_MS, () => this.clear());
    return this.take(places, request);
  }

  /** What is given belongs to the fetch from now on. The rest is dropped if others need the room. */
  private take(places: readonly Place[], request: ReadRequest): readonly ReadOutcome[] {
    const { memory } = this.modules;
    const { room, bytesMax } = request;
    const held = this.heldBytes;
    memory.change(-held);
    this.heldBytes = 0;
    const granted = room?.take(Math.min(bytesMax, held)) ?? bytesMax;
    const outcomes = takeFrom(places, { ...request, bytesMax: granted });
    room?.keep(outcomes.reduce((sum, one) => sum + (isResult(one) ? sizeOf(one.batches) : 0), 0));
    this.count();
    if (memory.isUsedUp) this.drop();
    return outcomes;
  }

  private clear(): void {
    this.modules.memory.withdraw(this.drop);
    this.places.clear();
    this.count();
  }

  private count(): void {
    const { memory } = this.modules;
    let bytes = 0;
    for (const place of this.places.values()) bytes += place.bytes;
    memory.change(bytes - this.heldBytes);
    this.heldBytes = bytes;
    if (bytes > 0 && this.readers === 0) memory.offer(this.drop);
  }

  /**
   * Records that were read ahead are used if the reader is where they begin, and still may read them. Partitions that
   * it no longer reads are forgotten.
   */
  private placesOf(partitions: readonly PartitionRead[], share: number): readonly Place[] {
    const kept = new Map<string, Place>();
    for (const read of partitions) {
      const key = showTopicPartition(read);
      const known = this.places.get(key);
      const isUsed =
        known?.offset === read.offset &&
        isSameIsolation(known.tp, read) &&
        this.modules.mayRead(read);
      const place = isUsed ? known : placeAt(read, known?.state);
      place.bytesMax = Math.min(read.bytesMax, share);
      kept.set(key, place);
    }
    this.places = kept;
    this.count();
    return partitions.map((read) => kept.get(showTopicPartition(read))!);
  }

  /** Without room, records are asked for in one place at a time, in turn. */
  private pollAll(places: readonly Place[], first: number): void {
    const { memory, clock } = this.modules;
    const { isUsedUp } = memory;
    const sinceMs = clock.monotonic() - SOON_MS;
    const isAsked = (place: Place): boolean =>
      place.isPolled && place.polledAtMs > sinceMs && isBehind(place);
    let isServed = isUsedUp && (this.heldBytes > 0 || places.some(isAsked));
    for (let turn = 0; turn < places.length; turn += 1) {
      const place = places[(first + turn) % places.length]!;
      if (isServed && isBehind(place)) continue;
      this.poll(place);
      isServed ||= isUsedUp && isAsked(place);
    }
  }

  private poll(place: Place): void {
    const { tp, next, bytesMax } = place;
    if (place.isPolled || place.refusal !== undefined || isFull(place)) return;
    place.isPolled = true;
    place.polledAtMs = this.modules.clock.monotonic();
    // The first poll does not wait: the client learns from the first answer where the log ends.
    const waitMsMax = place.state === undefined ? 0 : this.pollMsOf(place);
    const request = { ...tp, offset: next, bytesMin: 1, bytesMax, waitMsMax };
    this.modules.fetches.fetch(request).then(
      (result) => {
        this.arrived(place, result);
        // One that ends early would be a loop.
        const isEarly = this.modules.clock.monotonic() < place.polledAtMs + waitMsMax;
        if (result.batches.length === 0 && isEarly) this.pause(place);
        else this.polled(place);
      },
      (error: unknown) => {
        const isRefusal = error instanceof BrokerError;
        if (isRefusal && PASSING.has(error.errorName)) {
          place.hasFailed = true;
          if (place.bytes === 0) place.state = undefined;
          return this.pause(place);
        }
        place.refusal = isRefusal ? error : new BrokerError('UNKNOWN_SERVER_ERROR', String(error));
        return this.polled(place);
      },
    );
  }

  /**
   * Records of an open transaction move the high watermark without ending the poll of a `read_committed` consumer. So its
   * polls last no longer than its fetches, and it learns of them about as soon as it would from the leader.
   */
  private pollMsOf({ tp }: Place): number {
    return tp.readUncommitted ? POLL_MS : Math.min(Math.max(this.waitMsMax, SOON_MS), POLL_MS);
  }

  private arrived(place: Place, result: FetchResult): void {
    const isNeeded = this.readers > 0 && this.heldBytes === 0;
    if (this.modules.memory.isUsedUp && !isNeeded) {
      // Its high watermark says that there are records.
      add(place, { ...result, batches: [] });
      return;
    }
    add(place, result);
    this.count();
  }

  private pause(place: Place): void {
    this.modules.clock.setTimer(PAUSE_MS, () => this.polled(place));
  }

  private polled(place: Place): void {
    place.isPolled = false;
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

function placeAt(
  { topic, partition, offset: at, readUncommitted, takesMarkers }: Omit<PartitionRead, 'bytesMax'>,
  state: LogState | undefined,
): Place {
  return {
    tp: { topic, partition, readUncommitted, takesMarkers },
    offset: at,
    batches: [],
    next: at,
    bytes: 0,
    bytesMax: 0,
    isPolled: false,
    polledAtMs: 0,
    refusal: undefined,
    state,
    hasFailed: false,
  };
}

function add(place: Place, { batches, ...state }: FetchResult): void {
  place.state = state;
  place.hasFailed = false;
  place.batches = [...place.batches, ...batches];
  place.bytes += sizeOf(batches);
  place.next = endOf(batches) ?? place.next;
}

/** Whether a poll would bring records at once, as far as is known. */
function isBehind({ state, next, tp }: Place): boolean {
  return state !== undefined && endFor(state, tp) > next;
}

function isSameIsolation(a: Isolation, b: Isolation): boolean {
  return a.readUncommitted === b.readUncommitted && a.takesMarkers === b.takesMarkers;
}

function isFull({ bytes, bytesMax }: Place): boolean {
  return bytes > 0 && bytes >= bytesMax;
}

/**
 * Until when a fetch waits for polls that are about to return, whatever its limits are: the first one of a partition, and while
 * there are no records at all, one that is known to bring some.
 */
function dueMs(places: readonly Place[], startMs: number): number {
  const hasRecords = places.some(({ bytes }) => bytes > 0);
  let untilMs = 0;
  for (const place of places) {
    if (!place.isPolled || place.hasFailed) continue;
    const isDue = place.state === undefined || (!hasRecords && isBehind(place));
    if (isDue) untilMs = Math.max(untilMs, Math.min(place.polledAtMs, startMs) + SOON_MS);
  }
  return untilMs;
}

/** If a partition has reached its limit, waiting makes the answer no larger. */
function isEnough(places: readonly Place[], { bytesMin, bytesMax }: ReadRequest): boolean {
  if (places.some((place) => place.refusal !== undefined || isFull(place))) return true;
  const bytes = places.reduce((sum, place) => sum + place.bytes, 0);
  return places.length === 0 || bytes >= Math.min(bytesMin, bytesMax);
}

function takeFrom(
  places: readonly Place[],
  { partitions, first, bytesMax }: ReadRequest,
): readonly ReadOutcome[] {
  const outcomes: ReadOutcome[] = [];
  let given = 0;
  for (let turn = 0; turn < places.length; turn += 1) {
    const at = (first + turn) % places.length;
    const outcome = takeFromOne(places[at]!, partitions[at]!, bytesMax - given, given === 0);
    if (isResult(outcome)) given += sizeOf(outcome.batches);
    outcomes[at] = outcome;
  }
  return outcomes;
}

/** `isFirst`: nothing was given before, so a batch that is larger than the room is given nevertheless. */
function takeFromOne(
  place: Place,
  read: PartitionRead,
  room: number,
  isFirst: boolean,
): ReadOutcome {
  const { batches, refusal, state } = place;
  if (refusal !== undefined && batches.length === 0) {
    place.refusal = undefined;
    return refusal;
  }
  if (state === undefined) return new NoLeaderResponse(read);
  let left = room;
  let count = batches.findIndex((batch) => (left -= batch.length) < 0);
  if (count === -1) count = batches.length;
  if (count === 0 && isFirst) count = Math.min(batches.length, 1);
  // Another fetch of this connection has taken it meanwhile.
  const given = place.offset === read.offset ? batches.slice(0, count) : [];
  place.offset = endOf(given) ?? place.offset;
  place.batches = batches.slice(given.length);
  place.bytes -= sizeOf(given);
  return { ...state, batches: given };
}

function endOf(batches: readonly Uint8Array[]): number | undefined {
  const last = batches.at(-1);
  return last && baseOffsetAt(last) + lastOffsetDeltaAt(last) + 1;
}

function sizeOf(batches: readonly Uint8Array[]): number {
  return batches.reduce((sum, batch) => sum + batch.length, 0);
}
