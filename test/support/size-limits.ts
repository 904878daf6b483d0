/**
 * The limits on the size of what users download. Each follows from the size at the last release,
 * and only a release changes that figure. A change that reaches a limit must make room instead.
 */
const RELEASED_BYTES = {
  /** Minified and gzipped. */
  light: 101_562,
  browser: 143_258,
  /** All assets, gzipped. */
  console: 198_015,
  /** `flotilla-client` together with its dependencies. */
  clientPackage: 3_719_875,
};
const GROWTH_MAX = 1.03;

export function bytesMaxOf(name: keyof typeof RELEASED_BYTES): number {
  return Math.floor(RELEASED_BYTES[name] * GROWTH_MAX);
}
