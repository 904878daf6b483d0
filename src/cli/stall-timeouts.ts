/** How long a stalled command waits before it prints a notice. Longer than an election. */
export const NOTICE_MS = 3_000;
export const NOTICE_AGAIN_MS = 30_000;
/**
 * How long `consume` waits for its remaining output to be written after Ctrl-C. The wait is short
 * because stdout might be blocked.
 */
export const LAST_WRITE_MS = 300;
