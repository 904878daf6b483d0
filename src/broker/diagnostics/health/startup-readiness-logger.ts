/**
 * Logs when a broker becomes ready after startup, and what it is waiting for if that takes long.
 */
import type { Clock, Timer } from '../../../platform/clock.ts';
import type { Logger } from '../../../platform/logger.ts';

export interface ReadinessLogModules {
  readonly clock: Clock;
  readonly logger: Logger;
  /** Why the broker is not ready. Empty if it is ready. */
  readonly readiness: () => readonly string[];
  /**
   * The message that is logged when the broker is ready. Users' scripts might wait for this text to
   * appear in the log.
   */
  readonly sentence: string;
}

const CHECK_INTERVAL_MS = 100;
/**
 * The delay before the first warning. Electing a leader and registering the broker take less time
 * than this, unless some brokers are missing.
 */
const GRACE_MS = 10_000;
const REASONS_MAX = 5;

/** Returns a function that stops the logging. */
export function startReadinessLog(modules: ReadinessLogModules): () => void {
  const { clock, logger, readiness, sentence } = modules;
  const startedMs = clock.monotonic();
  let remindAtMs = startedMs + GRACE_MS;
  let timer: Timer;
  const check = (): void => {
    const reasons = readiness();
    const nowMs = clock.monotonic();
    if (reasons.length === 0) {
      const afterMs = Math.round(nowMs - startedMs);
      logger.info('broker-ready', { message: sentence, afterMs });
      return;
    }
    if (nowMs >= remindAtMs) {
      logger.warn('broker-not-ready', { reasons: reasons.slice(0, REASONS_MAX) });
      // Repeat the warning at increasing intervals.
      remindAtMs = nowMs + 2 * (nowMs - startedMs);
    }
    timer = clock.setTimer(CHECK_INTERVAL_MS, check);
  };
  timer = clock.setTimer(0, check);
  return () => timer.cancel();
}
