/**
 * The limits on the size of what users download. Each follows from the size at the last release,
 * and only a release changes that figure. A change that reaches a limit must make room instead.
 */
const RELEASED_BYTES = {
  /** Minified and gzipped. */
  light: 98_623,
  browser: 139_236,
  /** All assets, gzipped. */
  console: 197_000,
  /** `flotilla-client` together with its dependencies. */
  clientPackage: 4_149_148,
};
const GROWTH_MAX = 1.03;

export function bytesMaxOf(name: keyof typeof RELEASED_BYTES): number {
  return Math.floor(RELEASED_BYTES[name] * GROWTH_MAX);
}
