const LONE_SURROGATE = /\p{Surrogate}/u;

/**
 * True if the text has no lone surrogates. UTF-8 encoding replaces every lone surrogate with
 * U+FFFD, so two different strings that contain them could encode to the same bytes.
 */
export function isWellFormed(text: string): boolean {
  // The method need not scan a Latin-1 string, but older browsers lack it.
  return (text as { isWellFormed?(): boolean }).isWellFormed?.() ?? !LONE_SURROGATE.test(text);
}
