/**
 * Decides when due records are next delivered to each target partition. Every target has its own
 * timer, so a failing target does not delay the others.
 */
import { messageOf } from '../../base/error-message.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import type { Uuid } from '../../model/ids.ts';
import type { Timer } from '../../platform/clock.ts';
import { DueRecordDelivery, type DueRecordDeliveryModules } from './due-record-delivery.ts';
import type { SchedulerLog } from './scheduler-log.ts';
import type { SchedulerState, Target } from './scheduler-state.ts';

export interface DispatcherModules extends DueRecordDeliveryModules {
  readonly image: () => MetadataImage;
  readonly metadataCaughtUp: () => Promise<void>;
}

interface Progress {
  timer: Timer | undefined;
  isRunning: boolean;
  failures: number;
  /**
   * The time, on the monotonic clock, until which deliveries to this target partition are paused.
   */
  pausedUntilMs: number;
}

/** Limits concurrent deliveries, because each one holds a batch in memory. */
const DELIVERIES_MAX = 32;
/**
 * The longest timer delay. Due times are wall-clock times, and the wall clock might be changed
 * while a timer is running. This limit ensures that such a change is noticed soon.
 */
const SLEEP_MS_MAX = 10_000;
/**
 * The pause between two deliveries to the same target partition, so that scheduled records that
 * become due close together share a batch. There is no pause after a full batch.
 */
const LINGER_MS = 25;
const RETRY_MS = 100;
const RETRY_MS_MAX = 1000;
/**
 * A target that keeps failing is logged once every LOG_EVERY attempts. The first log line comes
 * after LOG_FIRST attempts, by which time a leader election should be over.
 */
const LOG_EVERY = 60;
const LOG_FIRST = 5;
const NO_BATCH = new Uint8Array();

export class Dispatcher {
  private readonly log: SchedulerLog;
  private readonly state: SchedulerState;
  private readonly modules: DispatcherModules;
  private readonly delivery: DueRecordDelivery;
  private readonly progress = new Map<Target, Progress>();
  /**
   * The deliveries that are waiting because too many are in progress. There is at most one per
   * target partition.
   */
  private readonly waiting: (() => void)[] = [];
  private deliveries = 0;

  constructor(log: SchedulerLog, state: SchedulerState, modules: DispatcherModules) {
    this.log = log;
    this.state = state;
    this.modules = modules;
    this.delivery = new DueRecordDelivery(log, state, modules, (target) => this.wake(target));
  }

  /**
   * Resets the target partition's timer to the time of its next delivery, or starts the delivery if
   * it is already due. Call this after any change that could move that time earlier.
   */
  wake(target: Target): void {
    if (!this.log.isActive) return;
    const { clock } = this.modules;
    const progress = this.progress.get(target) ?? {
      timer: undefined,
      isRunning: false,
      failures: 0,
      pausedUntilMs: 0,
    };
    if (progress.isRunning) return;
    progress.timer?.cancel();
    if (target.heap.size === 0 && target.claimOffset === undefined) {
      this.progress.delete(target);
      return this.state.forget(target);
    }
    this.progress.set(target, progress);
    const waitMs = Math.max(this.msUntilDue(target), progress.pausedUntilMs - clock.monotonic());
    if (waitMs <= 0) return void this.run(target, progress);
    progress.timer = clock.setTimer(Math.min(Math.ceil(waitMs), SLEEP_MS_MAX), () =>
      this.wake(target),
    );
  }

  stop(): void {
    for (const { timer } of this.progress.values()) timer?.cancel();
  }

  private msUntilDue({ topicId, heap, claimOffset }: Target): number {
    const { clusterTime, image } = this.modules;
    if (claimOffset !== undefined || image().topicById(topicId as Uuid) === undefined) return 0;
    // `step` measures the time, and does nothing more if no record is due.
    if (!clusterTime.isKnown) return 0;
    return this.state.index.nextDueMs(heap) - Math.floor(clusterTime.estimate().earliestMs);
  }

  private async run(target: Target, progress: Progress): Promise<void> {
    const { clock, clusterTime, logger, image } = this.modules;
    progress.isRunning = true;
    let pauseMs = LINGER_MS;
    try {
      const startedMs = clusterTime.isKnown ? clusterTime.estimate().earliestMs : -Infinity;
      const pending = target.heap.size;
      await this.step(target);
      progress.failures = 0;
      const hasBacklog = this.state.index.nextDueMs(target.heap) <= startedMs;
      if (hasBacklog && target.heap.size < pending) pauseMs = 0;
    } catch (error) {
      progress.failures += 1;
      pauseMs = Math.min(RETRY_MS * progress.failures, RETRY_MS_MAX);
      if (progress.failures % LOG_EVERY === LOG_FIRST && this.log.isActive) {
        logger.warn('scheduled-records-delayed', {
          topic: image().topicById(target.topicId as Uuid)?.name,
          partition: target.partition,
          reason: messageOf(error),
        });
      }
    }
    progress.isRunning = false;
    progress.pausedUntilMs = clock.monotonic() + pauseMs;
    this.wake(target);
  }

  private async step(target: Target): Promise<void> {
    const { image, metadataCaughtUp, append, clusterTime } = this.modules;
    const topicId = target.topicId as Uuid;
    // The topic might have just been created, so wait for this broker's metadata to catch up before
    // treating it as deleted.
    if (image().topicById(topicId) === undefined) await metadataCaughtUp();
    const topic = image().topicById(topicId);
    if (topic === undefined) return this.limited(() => this.delivery.drop(target));
    if (target.claimOffset === undefined) {
      const { earliestMs } = await clusterTime.read();
      if (this.state.index.nextDueMs(target.heap) > earliestMs) return;
    }
    // Check that the target partition accepts writes by sending it an empty append. If it does not,
    // the append throws before the delivery starts. An unavailable partition therefore takes none
    // of the DELIVERIES_MAX slots, and its scheduled records can still be canceled.
    const place = { topic: topic.name, topicId, partition: target.partition };
    const { fromOffset } = await append({ ...place, fromOffset: 0, batch: NO_BATCH });
    await this.limited(() => this.delivery.deliver(target, topic, fromOffset));
  }

  private async limited(work: () => Promise<void>): Promise<void> {
    if (this.deliveries < DELIVERIES_MAX) this.deliveries += 1;
    else await new Promise<void>((resolve) => this.waiting.push(resolve));
    try {
      await work();
    } finally {
      const next = this.waiting.shift();
      if (next === undefined) this.deliveries -= 1;
      else next();
    }
  }
}
