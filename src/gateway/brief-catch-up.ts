import type { Clock } from '../platform/clock.ts';
import { withTimeout } from '../platform/timers.ts';

/** A broker that cannot reach the controller answers from its own metadata after this long. */
const CATCH_UP_MS_MAX = 500;

/**
 * Waits for a catch-up with the metadata before a topic is reported as unknown. The client may have
 * just created or seen that topic at another broker. Never rejects.
 */
export function briefCatchUp(clock: Clock, caughtUp: Promise<void>): Promise<void> {
  const settled = caughtUp.catch(() => undefined);
  return withTimeout(clock, CATCH_UP_MS_MAX, settled, () => undefined);
}
