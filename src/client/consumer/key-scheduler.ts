/**
 * Decides which key of a partition is handled next.
 *
 * The partition has `concurrency` slots, and a call takes one. A record that fails keeps its slot
 * only until another record succeeds. So failing keys do not delay the others, but an outage holds
 * the backlog back, and one slot means partition order.
 *
 * Many failing keys in a row look like an outage. So while nothing succeeds, their slots are freed
 * one at a time and ever more slowly, to try another key.
 *
 * With `deadLetters` or `retryLater`, a failed record keeps its slot until it is finished. Some
 * records succeed during most outages, and each further one that is tried would be given up.
 */
import type { Clock, Timer } from '../../platform/clock.ts';
import type { KeyQueue } from './record-job.ts';

/** The wait before the next slot is freed grows by this much each time. */
const PROBE_STEP_MS = 50;
const PROBE_MS_MAX = 10_000;
/** During an outage, a key without a slot waits for at most this many more backoffs. */
const EXTRA_BACKOFFS_MAX = 30;

/**
 * Shared by a consumer's partitions. Retries may hang, so they get only half of its handlers. Keys
 * that are catching up get half of the rest, or more while no other key has a record.
 */
export class RetryLimit {
  running = 0;
  lateCalls = 0;
  readonly waiting = new Set<() => void>();
}

export interface SchedulerOptions {
  readonly slots: number;
  /** True if a failing record moves to another topic in the end. An outage must not move more. */
  readonly movesRecords: boolean;
  readonly retryLimit: RetryLimit;
  readonly clock: Clock;
  readonly wake: () => void;
}

/** What a call counts against, besides a slot. */
export type CallKind = 'resumed' | 'retry' | 'late' | 'current';

export class KeyScheduler {
  private readonly options: SchedulerOptions;
  private readonly half: number;
  /** Keys that already have a slot. */
  private resumed: KeyQueue[] = [];
  /** Failing keys. Their calls count against `retryLimit` instead of a slot. */
  private retries: KeyQueue[] = [];
  /** Keys that are catching up. They take turns. */
  private late: KeyQueue[] = [];
  /** The other keys, by descending offset. The lowest is next, to stay close to log order. */
  private current: KeyQueue[] = [];
  /** The keys that have failed since the last success, and still have their slot. */
  private readonly failed = new Set<KeyQueue>();
  private usedSlots = 0;
  private lateCalls = 0;
  private retryCalls = 0;
  /** The slots that were freed since the last success. */
  private probes = 0;
  private probeTimer: Timer | undefined;

  constructor(options: SchedulerOptions) {
    this.options = options;
    this.half = Math.ceil(options.slots / 2);
  }

  get isIdle(): boolean {
    return this.usedSlots + this.retryCalls === 0;
  }

  /** True if a slot is free, and only keys that are catching up could take it. */
  get needsRecords(): boolean {
    return this.current.length === 0 && this.hasFreeSlot;
  }

  /** Keeps the rate of retries during an outage from growing with each key that was tried. */
  get extraBackoffs(): number {
    return Math.min(Math.floor(this.probes / this.options.slots), EXTRA_BACKOFFS_MAX);
  }

  get nextKind(): CallKind | undefined {
    const { slots, retryLimit, wake } = this.options;
    if (this.resumed.length > 0) return 'resumed';
    if (this.retries.length > 0) {
      if (retryLimit.running < this.half) return 'retry';
      retryLimit.waiting.add(wake);
    }
    if (!this.hasFreeSlot) return undefined;
    const hasCurrent = this.current.length > 0;
    const hasShare = 2 * retryLimit.lateCalls + retryLimit.running < slots;
    if (this.late.length > 0 && (hasShare || !hasCurrent)) return 'late';
    return hasCurrent ? 'current' : undefined;
  }

  /**
   * The keys whose records wait for the same calls as those of a failing key, or of another key that
   * is behind. The next current record is left out, because reading ahead always provides one.
   */
  competitors(isFailing: boolean): readonly KeyQueue[] {
    if (this.options.slots > 1 && this.isRetry({ isFailing })) return this.retries;
    return [...this.late, ...this.current.slice(0, -1)];
  }

  peek(kind: CallKind): KeyQueue {
    return kind === 'current' ? this.current.at(-1)! : this.listOf(kind)[0]!;
  }

  remove(kind: CallKind): KeyQueue {
    return kind === 'current' ? this.current.pop()! : this.listOf(kind).shift()!;
  }

  /** Adds a key whose first record may start. */
  offer(queue: KeyQueue): void {
    if (queue.hasSlot) this.resumed.push(queue);
    else if (this.options.slots === 1) this.insert(queue);
    else if (this.isRetry(queue)) this.retries.push(queue);
    else if (queue.isWaiting || queue.unread !== undefined) this.late.push(queue);
    else this.insert(queue);
  }

  start(kind: CallKind): KeyQueue {
    const queue = this.remove(kind);
    if (kind === 'retry') this.countRetries(1);
    if (kind === 'late') this.countLate(1);
    if (kind === 'late' || kind === 'current') {
      queue.hasSlot = true;
      this.usedSlots += 1;
      if (this.failed.size > 0) this.probeLater();
    }
    return queue;
  }

  /** `moved` means that the record has failed, and is now in another topic. */
  end(kind: CallKind, queue: KeyQueue, result: 'succeeded' | 'moved' | 'failed'): void {
    if (kind === 'retry') this.countRetries(-1);
    if (kind === 'late') this.countLate(-1);
    if (result === 'failed') {
      if (queue.hasSlot && !this.options.movesRecords) this.failed.add(queue);
      return this.probeLater();
    }
    this.freeSlot(queue);
    if (result === 'moved') return;
    this.probes = 0;
    if (this.failed.size > 0) for (const one of this.failed) this.freeSlot(one);
    this.probeTimer?.cancel();
    this.probeTimer = undefined;
  }

  /** The calls that are still running must not be passed to `end`. */
  close(): void {
    this.probeTimer?.cancel();
    this.options.retryLimit.waiting.delete(this.options.wake);
    this.resumed = this.retries = this.late = this.current = [];
    this.countLate(-this.lateCalls);
    this.countRetries(-this.retryCalls);
  }

  private get hasFreeSlot(): boolean {
    return this.usedSlots < this.options.slots;
  }

  private isRetry({ isFailing }: Pick<KeyQueue, 'isFailing'>): boolean {
    return isFailing && !this.options.movesRecords;
  }

  private freeSlot(queue: KeyQueue): void {
    if (!queue.hasSlot) return;
    queue.hasSlot = false;
    this.usedSlots -= 1;
    if (this.failed.size > 0) this.failed.delete(queue);
  }

  private listOf(kind: Exclude<CallKind, 'current'>): KeyQueue[] {
    return kind === 'resumed' ? this.resumed : kind === 'retry' ? this.retries : this.late;
  }

  private insert(queue: KeyQueue): void {
    const { current } = this;
    const { firstOffset } = queue;
    let low = 0;
    let high = current.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (current[middle]!.firstOffset > firstOffset) low = middle + 1;
      else high = middle;
    }
    if (low === current.length) current.push(queue);
    else current.splice(low, 0, queue);
  }

  private countLate(change: number): void {
    this.lateCalls += change;
    this.options.retryLimit.lateCalls += change;
  }

  private countRetries(change: number): void {
    const { retryLimit } = this.options;
    this.retryCalls += change;
    retryLimit.running += change;
    if (change >= 0) return;
    const waiting = [...retryLimit.waiting].filter((wake) => wake !== this.options.wake);
    retryLimit.waiting.clear();
    for (const wake of waiting) wake();
  }

  private probeLater(): void {
    const { slots, movesRecords, clock, wake } = this.options;
    if (slots === 1 || movesRecords || this.probeTimer || this.hasFreeSlot) return;
    const delayMs = Math.min((this.probes + 1) * PROBE_STEP_MS, PROBE_MS_MAX);
    this.probeTimer = clock.setTimer(delayMs, () => {
      this.probeTimer = undefined;
      const [oldest] = this.failed;
      if (oldest === undefined || this.hasFreeSlot) return;
      this.probes += 1;
      this.freeSlot(oldest);
      wake();
    });
  }
}
