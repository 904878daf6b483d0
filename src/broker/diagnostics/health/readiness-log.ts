/** Tells the log when a broker is ready after its start, and what it waits for when that takes long. */
import type { Clock, Timer } from '../../../platform/clock.ts';
import type { Logger } from '../../../platform/logger.ts';

export interface ReadinessLogModules {
  readonly clock: Clock;
  readonly logger: Logger;
  /** Why it is not ready; empty when it is. */
  readonly readiness: () => readonly string[];
  /** The sentence for a person, who may also wait for it with a pattern. */
  readonly sentence: string;
}

const LOOK_MS = 100;
/** An election and the registration take less, unless brokers are missing. */
const PATIENCE_MS = 10_000;
const REASONS_MAX = 5;

/** Returns what ends it. */
export function startReadinessLog(modules: ReadinessLogModules): () => void {
  const { clock, logger, readiness, sentence } = modules;
  const startedMs = clock.monotonic();
  let remindAtMs = startedMs + PATIENCE_MS;
  let timer: Timer;
  const look = (): void => {
    const reasons = readiness();
    const nowMs = clock.monotonic();
    if (reasons.length === 0) {
      const afterMs = Math.round(nowMs - startedMs);
      logger.info('broker-ready', { message: sentence, afterMs });
      return;
    }
    if (nowMs >= remindAtMs) {
      logger.warn('broker-not-ready', { reasons: reasons.slice(0, REASONS_MAX) });
      // Remind less and less often.
      remindAtMs = nowMs + 2 * (nowMs - startedMs);
    }
    timer = clock.setTimer(LOOK_MS, look);
  };
  timer = clock.setTimer(0, look);
  return () => timer.cancel();
}
