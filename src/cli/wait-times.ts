/** How long a command that gets no further is silent about it. An election takes less. */
export const NOTICE_MS = 3_000;
export const NOTICE_AGAIN_MS = 30_000;
/** How long the last output may take after Ctrl-C, when nobody reads it. */
export const LAST_WRITE_MS = 300;
