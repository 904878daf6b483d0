/**
 * Limits on the lists of a client's request, in every protocol. A limit on bytes is not enough,
 * because an entry of two bytes can take a lookup, an error and an entry in the response.
 */
import { BrokerError } from './errors.ts';

/** The most entries of a request that is handled in one turn of the event loop. */
export const ENTRIES_MAX = 20_000;

/** Lists of numbers that only describe their entry. */
const UNCOUNTED: ReadonlySet<string> = new Set([
  'replicas',
  'brokerIds',
  'acknowledgeTypes',
  'types',
]);

/** Counts the elements of the lists in a decoded request, or in a part of one. */
export function entriesIn(value: unknown): number {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return 0;
  let entries = 0;
  if (Array.isArray(value)) {
    for (const element of value) entries += entriesIn(element);
    return entries + value.length;
  }
  for (const name in value) {
    const field = (value as Record<string, unknown>)[name];
    if (typeof field === 'object' && !UNCOUNTED.has(name)) entries += entriesIn(field);
  }
  return entries;
}

export function tooManyEntries(entries: number, entriesMax: number): BrokerError {
  return new BrokerError(
    'INVALID_REQUEST',
    `The request lists ${entries} entries; the maximum is ${entriesMax}. Split it into several requests.`,
  );
}

/** Returns the request, or throws INVALID_REQUEST. */
export function withinListLimit<Request>(request: Request, entriesMax = ENTRIES_MAX): Request {
  const entries = entriesIn(request);
  if (entries > entriesMax) throw tooManyEntries(entries, entriesMax);
  return request;
}
