/** Parses the `seeds` setting, which is a list of broker addresses in the form HOST:PORT. */
import type { Address } from '../platform/network.ts';

export const SEEDS_MAX = 256;

const SEED = /^(?:([\w.-]{1,253})|\[([\da-f:.]{2,45})\]):(\d{1,5})$/i;

/**
 * Parses HOST:PORT, or returns undefined if the text is invalid. If the host is an IPv6 address, it
 * must be in brackets.
 */
export function parseSeed(text: string): Address | undefined {
  const [, name, ipv6, digits] = SEED.exec(text) ?? [];
  const port = Number(digits);
  return port >= 1 && port <= 65_535 ? { host: (name ?? ipv6)!, port } : undefined;
}

export function seedsOf({ seeds }: { readonly seeds: readonly string[] }): Address[] {
  return seeds.map((seed) => parseSeed(seed)!);
}

export function showSeed({ host, port }: Address): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}
