/** Runs the pending promise callbacks between two simulation events. */
export interface Turns {
  /**
   * Calls `step` repeatedly until it returns false. Before each call, it lets all pending promise
   * callbacks run.
   */
  repeat(step: () => boolean): Promise<void>;
}

/**
 * Returns a loop that awaits `settle` before each simulation step. `settle` must resolve only after
 * all pending promise callbacks have run. In Node, waiting for `setImmediate` does that.
 */
export function settledTurns(settle: () => Promise<void>): Turns {
  return {
    repeat: async (step) => {
      do await settle();
      while (step());
    },
  };
}
