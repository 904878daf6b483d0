/**
 * The limits on the size of what users download. Each follows from the size at the last release,
 * and only a release changes that figure. A change that reaches a limit must make room instead.
 */
const RELEASED_BYTES = {
  /** Minified and gzipped. */
  light: 95_465,
  browser: 136_118,
  /** All assets, gzipped. */
  console: 195_454,
  /** `flotilla-client` together with its dependencies. */
  clientPackage: 4_074_555,
};
const GROWTH_MAX = 1.03;

export function bytesMaxOf(name: keyof typeof RELEASED_BYTES): number {
  return Math.floor(RELEASED_BYTES[name] * GROWTH_MAX);
}
