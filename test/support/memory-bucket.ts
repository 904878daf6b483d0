/** A bucket in memory, which can be slow, fail, lose responses and execute requests late. */
import { sleep } from '../../src/platform/timers.ts';
import type { Clock } from '../../src/platform/clock.ts';
import {
  ObjectStoreError,
  type ObjectStore,
  type StoredObject,
} from '../../src/platform/object-store.ts';
import { joinBatches } from '../../src/record/joined-batches.ts';

export type Method = 'get' | 'put' | 'list' | 'delete';
/**
 * With `late`, the caller gets an error, and the request is executed afterwards. With `hang`, it gets
 * one after the timeout of the S3 client.
 */
export type Fault = 'fail' | 'lose-response' | 'late' | 'slow' | 'hang' | undefined;

export interface BucketLink {
  /** The calling process's clock. Its timers are canceled if that process is killed. */
  readonly clock: Pick<Clock, 'setTimer'>;
  /**
   * Schedules a request for later execution, to simulate the `late` fault. The request runs even if
   * the caller's process has died by then.
   */
  readonly later: (execute: () => void) => void;
  readonly slowMs: () => number;
}

const PAGE_KEYS = 20;
const HANG_MS = 60_000;
const HEAD_KEY = /\/head$|\/history\//;

export class MemoryBucket {
  readonly objects = new Map<string, StoredObject>();
  readonly requests = { get: 0, put: 0, list: 0, delete: 0 };
  /** The bytes of current and retained heads that brokers have read and written. */
  headBytes = 0;
  latencyMs = 4;
  faultOf: (method: Method, key: string) => Fault = () => undefined;
  /** Called after each change. */
  changed: (key: string) => void = () => undefined;
  ignoresConditions = false;
  rejectsUpdates = false;
  private writes = 0;

  keys(prefix = ''): string[] {
    return [...this.objects.keys()].filter((key) => key.startsWith(prefix)).toSorted();
  }

  /**
   * Returns an ObjectStore for this bucket. Delays and faults are simulated only if `link` is
   * given. Otherwise, every request succeeds immediately.
   */
  store(link?: BucketLink): ObjectStore {
    const send = <T>(method: Method, key: string, execute: () => T): Promise<T> =>
      link === undefined ? Promise.resolve(execute()) : this.send(link, method, key, execute);
    return {
      url: 's3://bucket',
      get: (key, range) =>
        send('get', key, () => {
          const found = this.objects.get(key);
          if (link && HEAD_KEY.test(key)) this.headBytes += found?.bytes.length ?? 0;
          const end = range && range.start + range.length;
          return found && { ...found, bytes: found.bytes.slice(range?.start, end) };
        }),
      put: (key, chunks, condition) =>
        send('put', key, () => {
          const expected = typeof condition === 'object' ? condition.ifMatch : undefined;
          if (expected !== undefined && this.rejectsUpdates) return undefined;
          const isChecked = condition !== undefined && !this.ignoresConditions;
          if (isChecked && this.objects.get(key)?.etag !== expected) return undefined;
          const etag = String(++this.writes);
          this.objects.set(key, { bytes: joinBatches(chunks), etag });
          if (link && HEAD_KEY.test(key)) this.headBytes += this.objects.get(key)!.bytes.length;
          this.changed(key);
          return etag;
        }),
      list: (prefix, after = '') =>
        send('list', prefix, () =>
          this.keys(prefix)
            .filter((key) => key > after)
            .slice(0, PAGE_KEYS),
        ),
      delete: (key) =>
        send('delete', key, () => {
          if (this.objects.delete(key)) this.changed(key);
        }),
      close: () => undefined,
    };
  }

  private async send<T>(
    link: BucketLink,
    method: Method,
    key: string,
    execute: () => T,
  ): Promise<T> {
    this.requests[method] += 1;
    const fault = this.faultOf(method, key);
    if (fault === 'late') link.later(execute);
    await sleep(link.clock, fault === 'slow' ? link.slowMs() : this.latencyMs / 2);
    if (fault === 'hang') await sleep(link.clock, HANG_MS);
    if (fault === 'fail' || fault === 'late' || fault === 'hang')
      throw new ObjectStoreError('the request timed out');
    const result = execute();
    await sleep(link.clock, fault === 'slow' ? link.slowMs() : this.latencyMs / 2);
    if (fault === 'lose-response') throw new ObjectStoreError('the connection was reset');
    return result;
  }
}
