/**
 * Readers that need the same uncached offsets take turns to extend the cache, by one fetch each, so
 * together they read the log once. A turn ends with its fetch, so no reader can hold up the others.
 */
import type { FetchRequest } from '../../api/broker-api.ts';
import type { SearchQueue } from '../reading/search-queue.ts';
import { logName } from './key-cache.ts';

export interface Scan {
  readonly request: FetchRequest;
  /** About how many offsets the fetch will return. */
  readonly offsets: number;
  /** In order. A subscription waits for at most one scan. */
  waiting: Set<ScanningReader>;
}

export interface ScanningReader {
  /** Returns the scan that the reader has started or joined, if any. */
  read(mayWait: boolean): Scan | undefined;
}

export class SharedScans {
  private readonly searches: SearchQueue;
  /** Those in flight, by `logName`. */
  private readonly scans = new Map<string, Set<Scan>>();

  constructor(searches: SearchQueue) {
    this.searches = searches;
  }

  /** A scan that will probably return the first record that `request` would. */
  find(request: FetchRequest): Scan | undefined {
    for (const scan of this.scans.get(logName(request)) ?? []) {
      const distance = request.offset - scan.request.offset;
      if (distance >= 0 && distance <= scan.offsets) return scan;
    }
    return undefined;
  }

  /** The caller must fetch, add the result to the cache, and then call `end`. */
  start(request: FetchRequest, offsets: number): Scan {
    const scan = { request, offsets, waiting: new Set<ScanningReader>() };
    const name = logName(request);
    this.scans.set(name, (this.scans.get(name) ?? new Set<Scan>()).add(scan));
    return scan;
  }

  /** At the log end, and after an error, the readers no longer wait for each other. */
  end(scan: Scan, hasMore: boolean): void {
    const name = logName(scan.request);
    const others = this.scans.get(name)!;
    if (others.delete(scan) && others.size === 0) this.scans.delete(name);
    if (hasMore) return this.resume(scan);
    for (const reader of scan.waiting) this.searches.add(scan.request, () => reader.read(false));
  }

  /** Once a reader is in a scan again, the rest follow it without a search of their own. */
  private resume(ended: Scan): void {
    const { request, waiting } = ended;
    const [first] = waiting;
    if (first === undefined) return;
    waiting.delete(first);
    this.searches.add(request, () => {
      const scan = first.read(true);
      if (scan === undefined) return this.resume(ended);
      for (const later of scan.waiting) waiting.add(later);
      scan.waiting = waiting;
    });
  }
}
