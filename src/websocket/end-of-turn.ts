/** Fake timers may drop a callback, and a producer would then wait for it forever. */
const { setImmediate } = globalThis;

/** The work of the callback that is running at the end of a turn, if one is. */
let running: (() => void)[] | undefined;

/**
 * Runs `work` after the I/O callbacks of this turn of the event loop, and the promises that they have
 * resolved. What `work` writes to a socket is flushed right after it, not a turn later.
 */
export function atEndOfTurn(work: () => void): void {
  if (running) running.push(work);
  else setImmediate(run, work);
}

function run(first: () => void): void {
  const rest: (() => void)[] = [];
  running = rest;
  try {
    first();
  } finally {
    running = undefined;
    for (const work of rest) work();
  }
}
