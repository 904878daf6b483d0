/** How long a stalled command waits before it prints a notice. Longer than an election. */
export const NOTICE_MS = 3_000;
export const NOTICE_AGAIN_MS = 30_000;
/** How long to wait for the final write after Ctrl-C if the output is blocked. */
export const LAST_WRITE_MS = 300;
