import { isatty } from 'node:tty';
import { endBySignal } from '../nodejs/exit-by-signal.ts';
import { orAborted } from '../platform/timers.ts';

/**
 * The first Ctrl-C, SIGTERM or SIGHUP requests a graceful stop, and the second exits immediately.
 *
 * SIGHUP is ignored if neither stdout nor stderr is a terminal, as under `nohup`. Node undoes the
 * effect of `nohup` at startup, so this code has to ignore the signal itself.
 */
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
const STDOUT = 1;
const STDERR = 2;

/** A signal within `repeatMs` of the first does not count as the second. */
export function interruption({ repeatMs = 0 } = {}): AbortSignal {
  const controller = new AbortController();
  let firstMs: number | undefined;
  // Check for a terminal now rather than when the signal arrives, because a closed terminal is no
  // longer reported as a TTY.
  const hasTerminal = isatty(STDOUT) || isatty(STDERR);
  for (const name of SIGNALS) {
    process.on(name, () => {
      if (name === 'SIGHUP' && !hasTerminal) return;
      if (firstMs !== undefined && performance.now() - firstMs >= repeatMs) endBySignal();
      firstMs ??= performance.now();
      controller.abort(name);
    });
  }
  return controller.signal;
}

/** The command was interrupted before it had any result. */
export class Interrupted extends Error {
  override readonly name = 'Interrupted';
}

/**
 * Returns the result of `work`, or rejects with `Interrupted` as soon as the signal aborts, even if
 * `work` is still pending.
 */
export async function unlessInterrupted<T extends object>(
  work: Promise<T>,
  signal: AbortSignal,
): Promise<T> {
  const result = await orAborted(work, signal);
  if (result === undefined) throw new Interrupted('interrupted');
  return result;
}
