/**
 * Decides how long the imports of a recovery wait for the bucket. They share one wait, which begins
 * again whenever the bucket delivers something, so neither the number of partitions nor a slow bucket
 * uses it up.
 */
import type { ImportStatus } from '../../api/recovery-plan.ts';
import { messageOf } from '../../base/error-message.ts';
import type { Timer } from '../../platform/clock.ts';
import {
  type ObjectStore,
  ObjectStoreError,
  StoreMisconfigured,
} from '../../platform/object-store.ts';
import { abortable, sleep } from '../../platform/timers.ts';
import type { ArchiveContext } from './context.ts';
import { retryDelayMs } from './periodic-task.ts';
import { StoredWait } from './stored-wait.ts';

/** Above the timeout of one S3 request. */
const DEFAULT_WAIT_MS = 90_000;
/** What later imports get once the wait is used up, because only a part of the bucket may fail. */
const SHORT_WAIT_MS = 10_000;
const REPORTED_AFTER_MS = 5000;
const RETRY_MS_MAX = 5000;
const CHECK_MS = 1000;

type Modules = Pick<ArchiveContext, 'clock' | 'config' | 'disk' | 'failed' | 'random' | 'store'>;

/** A time without progress. All times are on the monotonic clock. */
interface Stall {
  readonly sinceMs: number;
  failure?: { readonly firstAtMs: number; readonly reason: string; isLatest: boolean };
}

export class ImportWait {
  private readonly modules: Modules;
  private readonly chosen: StoredWait;
  /** The requests that have succeeded. A retry that only repeats them has made no progress. */
  private readonly succeeded = new Set<string>();
  private giveUp = new AbortController();
  private imports = 0;
  private requests = 0;
  private stall: Stall | undefined;
  private isUsedUp = false;
  private skipped: ImportStatus['skipped'];
  private timer: Timer | undefined;

  constructor(modules: Modules) {
    this.modules = modules;
    this.chosen = new StoredWait(modules);
  }

  /** Stores the operator's choice, which lasts until the recovery has finished. */
  async choose(waitMs: number): Promise<void> {
    await this.chosen.set(waitMs);
    this.isUsedUp = false;
  }

  recoveryStarted(): void {
    this.skipped = undefined;
  }

  recoveryFinished(): void {
    this.isUsedUp = false;
    this.chosen.clear().catch((error) => this.modules.failed('archive-import-failed', error));
  }

  stop(): void {
    this.timer?.cancel();
    this.giveUp.abort(new Error('the broker is stopping'));
  }

  status(): ImportStatus {
    const { imports, skipped, stall } = this;
    const status = { waitMs: this.waitMs, imports, ...(skipped && { skipped }) };
    if (stall === undefined) return status;
    const ms = Math.round(this.modules.clock.monotonic() - stall.sinceMs);
    if (ms < REPORTED_AFTER_MS) return status;
    const leftMs = Math.max(0, this.limitMs - ms);
    return { ...status, stall: { leftMs, reason: reasonOf(stall) } };
  }

  /** Repeats `attempt` until it succeeds or the wait is over. It must use only the given store. */
  async run(partition: string, attempt: (store: ObjectStore) => Promise<void>): Promise<void> {
    await this.chosen.loaded;
    const { signal } = this.giveUp;
    if (this.imports++ === 0) this.check();
    try {
      await this.retry(partition, () => attempt(this.watched(signal)), signal);
    } catch (error) {
      // The partition has to come back even without its archive, which then keeps the records.
      this.skipped = { count: (this.skipped?.count ?? 0) + 1, reason: messageOf(error) };
    }
    if (--this.imports > 0) return;
    this.timer?.cancel();
    this.stall = undefined;
    this.succeeded.clear();
  }

  private async retry(partition: string, attempt: () => Promise<void>, signal: AbortSignal) {
    const { modules } = this;
    for (let failures = 0; ; failures += 1) {
      try {
        return await attempt();
      } catch (error) {
        modules.failed('archive-import-failed', error, partition);
        // An operator who has asked for more time may be repairing the credentials.
        const isFinal = error instanceof StoreMisconfigured && !this.chosen.ms;
        if (isFinal || !(error instanceof ObjectStoreError)) throw error;
        // Without a stall, the wait would never end.
        if (!signal.aborted) this.failed(error);
      }
      await sleep(modules.clock, Math.min(retryDelayMs(failures, modules), RETRY_MS_MAX), signal);
    }
  }

  private get waitMs(): number {
    return this.chosen.ms ?? DEFAULT_WAIT_MS;
  }

  private get limitMs(): number {
    return this.isUsedUp ? SHORT_WAIT_MS : Math.max(this.waitMs, SHORT_WAIT_MS);
  }

  private check(): void {
    const { stall } = this;
    this.timer = this.modules.clock.setTimer(CHECK_MS, () => this.check());
    if (stall === undefined || !this.isOver(stall)) return;
    this.giveUp.abort(new ObjectStoreError(reasonOf(stall)));
    this.giveUp = new AbortController();
    this.stall = undefined;
    this.isUsedUp = true;
  }

  private isOver({ sinceMs, failure }: Stall): boolean {
    const nowMs = this.modules.clock.monotonic();
    if (nowMs - sinceMs < this.limitMs) return false;
    if (this.limitMs === SHORT_WAIT_MS) return true;
    // A download can take longer than the wait. The store fails one that has stopped moving, and it
    // then gets time for a retry.
    return failure?.isLatest === true && nowMs - failure.firstAtMs >= SHORT_WAIT_MS;
  }

  private watched(signal: AbortSignal): ObjectStore {
    const { store } = this.modules;
    const watch = <T>(id: string, send: () => Promise<T>) => this.watch(id, send, signal);
    return {
      url: store.url,
      get: (key, range) => watch(`get ${key} ${range?.start}`, () => store.get(key, range)),
      put: (key, ...rest) => watch(`put ${key}`, () => store.put(key, ...rest)),
      list: (prefix, after) => watch(`list ${prefix} ${after}`, () => store.list(prefix, after)),
      delete: (key) => watch(`delete ${key}`, () => store.delete(key)),
      close: () => undefined,
    };
  }

  private async watch<T>(id: string, send: () => Promise<T>, signal: AbortSignal): Promise<T> {
    if (signal.aborted) throw signal.reason as Error;
    this.stall ??= { sinceMs: this.modules.clock.monotonic() };
    this.requests += 1;
    const result = await abortable<T>((resolve, reject) => {
      send().then(resolve, reject);
      return () => undefined;
    }, signal).finally(() => (this.requests -= 1));
    const failure = this.stall?.failure;
    if (failure !== undefined && this.succeeded.has(id)) failure.isLatest = false;
    else this.progressed(id);
    return result;
  }

  private progressed(id: string): void {
    this.succeeded.add(id);
    this.isUsedUp = false;
    // Time that an import spends on the local disk does not count.
    this.stall = this.requests > 0 ? { sinceMs: this.modules.clock.monotonic() } : undefined;
  }

  private failed(error: ObjectStoreError): void {
    const nowMs = this.modules.clock.monotonic();
    const stall = (this.stall ??= { sinceMs: nowMs });
    const firstAtMs = stall.failure?.firstAtMs ?? nowMs;
    stall.failure = { firstAtMs, reason: error.message, isLatest: true };
  }
}

function reasonOf({ failure }: Stall): string {
  return failure?.reason.replace(/\.$/, '') ?? 'a request has not completed';
}
