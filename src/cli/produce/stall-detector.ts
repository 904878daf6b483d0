/**
 * Detects when the brokers stop acknowledging the records that `flotilla produce` sends, and prints
 * what the command is waiting for. Otherwise the command would be silent until the delivery
 * timeout.
 *
 * After Ctrl-C, the command waits for the remaining acknowledgments, but gives up if they stop
 * arriving.
 */
import { countOf } from '../../base/format-units.ts';
import { CliError } from '../cli-error.ts';
import { NOTICE_AGAIN_MS, NOTICE_MS } from '../stall-timeouts.ts';
import type { ProduceReport } from './produce-report.ts';

export interface StallDetectorOptions {
  readonly topic: string;
  readonly report: ProduceReport;
  readonly interrupted: AbortSignal;
  readonly printNotice: (line: string) => void;
}

/**
 * The explanation to show when records are unacknowledged and no error was received. It mentions
 * quotas because a throttled client waits before it sends.
 */
const SILENCE = 'A majority has not acknowledged them, or a quota is throttling this client';
const CHECK_INTERVAL_MS = 250;
/**
 * How long to wait for each remaining batch to be acknowledged after Ctrl-C. This is enough for a
 * healthy cluster.
 */
const LAST_BATCH_MS_MAX = 3_000;

export class StallDetector {
  /**
   * Rejects if the user has interrupted the command and the remaining records are no longer being
   * acknowledged.
   */
  readonly givenUp: Promise<never>;
  private readonly options: StallDetectorOptions;
  private readonly timer: NodeJS.Timeout;
  private readonly failure = Promise.withResolvers<never>();
  private settled = 0;
  private progressMs = performance.now();
  private interruptedMs: number | undefined;
  private noticeAtMs = NOTICE_MS;

  constructor(options: StallDetectorOptions) {
    this.options = options;
    this.givenUp = this.failure.promise;
    // Avoid an unhandled rejection if the run has already finished.
    this.givenUp.catch(() => undefined);
    this.timer = setInterval(() => this.check(performance.now()), CHECK_INTERVAL_MS);
  }

  stop(): void {
    clearInterval(this.timer);
  }

  private check(nowMs: number): void {
    const { report, interrupted } = this.options;
    if (report.settledRecords !== this.settled || report.sentRecords === this.settled) {
      this.settled = report.settledRecords;
      this.progressMs = nowMs;
      this.noticeAtMs = NOTICE_MS;
    }
    const waitedMs = nowMs - this.progressMs;
    if (interrupted.aborted) {
      this.interruptedMs ??= nowMs;
      const lastMs = Math.min(waitedMs, nowMs - this.interruptedMs);
      if (lastMs >= LAST_BATCH_MS_MAX) this.failure.reject(this.notAcknowledged());
    } else if (waitedMs >= this.noticeAtMs) {
      this.noticeAtMs = waitedMs + NOTICE_AGAIN_MS;
      this.notice(waitedMs);
    }
  }

  private notice(waitedMs: number): void {
    const { report, printNotice } = this.options;
    const why = (report.lastErrorMessage ?? SILENCE).replace(/\.$/, '');
    printNotice(
      `${recordsThat(report.unsettledRecords, 'is', 'are')} still not acknowledged after ${Math.round(waitedMs / 1000)} s: ${why}. See which brokers are running: npx flotilla cluster health`,
    );
  }

  private notAcknowledged(): CliError {
    const { report, topic } = this.options;
    return new CliError(
      `${recordsThat(report.unsettledRecords, 'was', 'were')} not acknowledged before the command ended and may or may not have been written.`,
      `see the last records that were written: npx flotilla consume ${topic} -o -5 -e`,
      130,
    );
  }
}

function recordsThat(count: number, one: string, many: string): string {
  return `${countOf(count, 'record')} ${count === 1 ? one : many}`;
}
