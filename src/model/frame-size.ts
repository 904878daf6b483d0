/** The default of `frame.max.bytes`, for code that should not load all settings to learn it. */
export const FRAME_BYTES_DEFAULT = 8 * 1024 * 1024;
