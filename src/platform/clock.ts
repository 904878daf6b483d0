export interface Timer {
  /** Safe to call twice, or after the timer has fired. */
  cancel(): void;
}

export interface Clock {
  /** Wall clock in ms since 1970; may jump. Within a broker, it is the time that the cluster agrees on. */
  now(): number;
  /** Fractional milliseconds since an arbitrary start. Never decreases. */
  monotonic(): number;
  setTimer(delayMs: number, fire: () => void): Timer;
  /**
   * Resolves once the event loop has run what is ready, which is sooner than any timer fires. A
   * simulated clock lacks it, because work takes no time there.
   */
  nextTurn?(): Promise<void>;
  /** Grows with each connection that any listener on this event loop accepts. See turns.ts. */
  acceptedConnections?(): number;
  /**
   * Returns a promise while `now` may be behind, because the machine's clock has jumped forward and
   * the other brokers are being asked. Wait for it before stamping a record.
   */
  checkJump?(): Promise<void> | undefined;
  /**
   * Set on a test's clock, which can jump. This one leaves the jumps out, and is for waiting for a
   * broker, which had no chance to respond during a jump.
   */
  readonly withoutJumps?: Clock;
}
