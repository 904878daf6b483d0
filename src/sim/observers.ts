/** Logs go into the simulation's trace, and metrics are discarded. */
import type { Counter, Histogram, Meter } from '../platform/metrics.ts';
import type { Logger } from '../platform/logger.ts';

const NO_COUNTER: Counter = { add: () => undefined };
const NO_HISTOGRAM: Histogram = { observe: () => undefined };

export const noMeter: Meter = {
  counter: () => NO_COUNTER,
  histogram: () => NO_HISTOGRAM,
  gauge: () => undefined,
};

export function traceLogger(
  trace: (line: string) => void,
  fields: Readonly<Record<string, unknown>>,
): Logger {
  const write =
    (level: string) =>
    (event: string, more: Record<string, unknown> = {}): void =>
      trace(`${level} ${event} ${JSON.stringify({ ...fields, ...more })}`);
  return {
    debug: () => undefined,
    info: write('info'),
    warn: write('warn'),
    error: write('error'),
    child: (more) => traceLogger(trace, { ...fields, ...more }),
  };
}

/**
 * A broker survives a bug in the code of a client connection (platform/connection-guard.ts), but a
 * simulated run must still report it. This logger turns such an error into an unhandled rejection,
 * and does the same for pooled memory that a stopped broker has not released.
 */
export function strictLogger(logger: Logger): Logger {
  return {
    ...logger,
    error: (event, fields) => {
      logger.error(event, fields);
      if (event === 'connection-failed') void Promise.reject(fields?.['error']);
      if (event === 'slabs-not-released') void Promise.reject(new Error(event));
    },
    child: (more) => strictLogger(logger.child(more)),
  };
}
