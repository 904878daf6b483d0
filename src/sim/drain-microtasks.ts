/** Runs the pending promise callbacks between two simulation events. */
export interface Turns {
  /** Calls `step` until it returns false. All pending promise reactions run before each call. */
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
