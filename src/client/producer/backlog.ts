/**
 * Limits the memory of the calls that wait outside a producer's buffer.
 *
 * A fixed limit would fail a bulk load, which makes all its calls before the brokers can answer the
 * first. So the limit follows the rate at which calls leave: beyond `bufferBytesMax`, a new call is
 * refused if it would not get its turn within `bufferWaitMsMax`. During an outage that rate is zero.
 */
import type { Clock, Timer } from '../../platform/clock.ts';
import { FlotillaBufferFull } from '../errors.ts';
import type { Message } from '../types/producer.ts';
import type { ProducerSettings } from './producer-settings.ts';

/** A limit and what counts against it. The typed topics of one producer share it. */
export interface Budget {
  readonly clock: Clock;
  readonly settings: Pick<ProducerSettings, 'bufferBytesMax' | 'bufferWaitMsMax'>;
  bufferedBytes: number;
  waitingBytes: number;
}

export function budgetOf(clock: Clock, settings: Budget['settings']): Budget {
  return { clock, settings, bufferedBytes: 0, waitingBytes: 0 };
}

export function isOver({ settings }: Budget, bytes: number): boolean {
  return bytes > settings.bufferBytesMax + SPARE_BYTES;
}

/** The room beyond a limit: for the calls of a small buffer, and for a topic beside stalled ones. */
export const SPARE_BYTES = 1024 * 1024;
/**
 * The rate is measured over many short timers instead of a long one. A bulk load can block the event
 * loop for seconds, and the brokers cannot answer during that time.
 */
const TICK_MS = 100;
const TICKS = 20;
/** A validator that takes longer than these ten seconds counts as an outage. */
const VALIDATION_TICKS_MAX = 100;
/** The objects of a waiting message, apart from its contents. */
const MESSAGE_BYTES = 300;

export function bufferFull({ settings }: Budget): Error {
  return new FlotillaBufferFull(
    `The producer's buffer of ${settings.bufferBytesMax} bytes is full; wait for earlier sends to complete, or raise bufferBytesMax.`,
  );
}

/** Counts the contents twice, because a call may hold them both as text and as bytes. */
export function heldBytesOf(messages: readonly Message[]): number {
  let bytes = 0;
  const count = (part: unknown): number => (bytes += 2 * ((part as string | null)?.length ?? 0));
  for (const { key, value, headers } of messages) {
    bytes += MESSAGE_BYTES;
    count(key);
    count(value);
    if (headers) Object.entries(headers).flat(2).forEach(count);
  }
  return bytes;
}

export class Backlog {
  private readonly budget: Budget;
  private bytes = 0;
  /** What can leave within `bufferWaitMsMax`. It is unlimited until the rate is known. */
  private expectedBytes = Infinity;
  private passedBytes = 0;
  private timer: Timer | undefined;
  private skippedTicks = 0;

  constructor(budget: Budget) {
    this.budget = budget;
  }

  /** Counts a new call, or throws FlotillaBufferFull. */
  add(bytes: number): void {
    const { budget } = this;
    if (isOver(budget, budget.waitingBytes) && this.bytes > this.expectedBytes)
      throw bufferFull(budget);
    this.grow(bytes);
    if (!this.timer) this.measure(TICKS);
  }

  grow(bytes: number): void {
    this.bytes += bytes;
    this.budget.waitingBytes += bytes;
  }

  /** Waits for the first call's validator. That time says nothing about the brokers' rate. */
  validating(done: Promise<unknown>): Promise<unknown> {
    this.skippedTicks = VALIDATION_TICKS_MAX;
    return done.finally(() => (this.skippedTicks = 0));
  }

  /** `hasPassed` is false for a call that failed. */
  remove(bytes: number, hasPassed: boolean): void {
    if (hasPassed) this.passedBytes += bytes;
    this.grow(-bytes);
    if (this.bytes > 0) return;
    this.timer?.cancel();
    this.timer = undefined;
    this.expectedBytes = Infinity;
    this.passedBytes = 0;
  }

  private measure(ticksLeft: number): void {
    const { clock, settings } = this.budget;
    if (ticksLeft === 0) {
      const windows = settings.bufferWaitMsMax / (TICKS * TICK_MS);
      this.expectedBytes = this.passedBytes && this.passedBytes * windows;
      this.passedBytes = 0;
    }
    const counted = (this.skippedTicks -= 1) < 0 ? 1 : 0;
    this.timer = clock.setTimer(TICK_MS, () => this.measure((ticksLeft || TICKS) - counted));
  }
}
