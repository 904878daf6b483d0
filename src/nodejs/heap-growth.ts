/**
 * Sets how far V8's heap may grow between two full garbage collections.
 *
 * Record batches are stored outside the heap, but V8 still counts them against the heap limit. By
 * default, it runs a full collection for every few megabytes of them, which more than doubles the
 * CPU time of large writes. A large heap gets a smaller factor, or most of the broker's memory would be garbage.
 *
 * The flag is safe to set at runtime, because V8 reads it after each collection.
 */
import { PerformanceObserver } from 'node:perf_hooks';
import { getHeapStatistics, setFlagsFromString } from 'node:v8';

const PERCENT_MIN = 50;
const PERCENT_MAX = 250;
const GROWTH_BYTES_MAX = 300 * 1024 * 1024;

export function limitHeapGrowth(heapBytes: number): void {
  const growthBytes = Math.min(heapBytes / 4, GROWTH_BYTES_MAX);
  let percent = 0;
  const check = (): void => {
    const fitting = 10 * Math.round((10 * growthBytes) / getHeapStatistics().used_heap_size);
    const wanted = Math.min(Math.max(fitting, PERCENT_MIN), PERCENT_MAX);
    if (wanted !== percent) setFlagsFromString(`--heap-growing-percent=${wanted}`);
    percent = wanted;
  };
  new PerformanceObserver(check).observe({ entryTypes: ['gc'] });
  check();
}
