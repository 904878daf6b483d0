/**
 * The calls for one topic that cannot start yet. They start in the order in which they were made.
 * Only the first call waits for anything, so the others need no timers: their deadlines are later.
 */
import { listenForAbort } from '../../base/abort-signal-listeners.ts';
import { type Deferred, deferred } from '../deferred.ts';
import type { Backlog } from './backlog.ts';

export interface CallSteps<Ready, Result> {
  /** Runs when the earlier calls have left. Later calls wait for it, even if this call has failed. */
  prepare(): Promise<Ready>;
  start(ready: Ready): Promise<Result>;
  left(hasStarted: boolean): void;
}

export class WaitingCall<Ready, Result> {
  readonly outcome = Promise.withResolvers<Result>();
  hasLeft = false;
  private readonly queue: CallQueue;
  private readonly steps: CallSteps<Ready, Result>;
  private readonly unlisten: () => void;
  private bytes: number;
  private leaving: Deferred<void> | undefined;

  /** Joins the queue, or throws FlotillaBufferFull. `bytes` is the memory that the call holds. */
  constructor(
    queue: CallQueue,
    bytes: number,
    signal: AbortSignal | undefined,
    steps: CallSteps<Ready, Result>,
  ) {
    queue.backlog.add(bytes);
    queue.calls.add(this);
    this.queue = queue;
    this.bytes = bytes;
    this.steps = steps;
    this.unlisten = listenForAbort(signal, () => this.fail(signal!.reason));
  }

  /** Counts memory whose size was not known when the call was accepted. It must still be waiting. */
  grow(bytes: number): void {
    this.bytes += bytes;
    this.queue.backlog.grow(bytes);
  }

  /** Does nothing once the call has started. */
  fail(error: unknown): void {
    this.outcome.reject(error);
    this.leave(false);
  }

  /** Resolves when the call has started or failed. It must still be waiting. */
  left(): Promise<void> {
    return (this.leaving ??= deferred()).promise;
  }

  async run(): Promise<void> {
    try {
      const ready = await this.steps.prepare();
      if (this.hasLeft) return;
      this.outcome.resolve(this.steps.start(ready));
      this.leave(true);
    } catch (error) {
      this.fail(error);
    }
  }

  private leave(hasStarted: boolean): void {
    if (this.hasLeft) return;
    this.hasLeft = true;
    this.unlisten();
    this.queue.calls.delete(this);
    this.queue.backlog.remove(this.bytes, hasStarted);
    this.steps.left(hasStarted);
    this.leaving?.resolve();
  }
}

/** A call, whatever its result. */
export type AnyCall = Pick<WaitingCall<unknown, unknown>, 'hasLeft' | 'fail' | 'left' | 'run'>;

export function allLeft(calls: Iterable<AnyCall>): Promise<unknown> {
  return Promise.all([...calls].map((call) => call.left()));
}

export class CallQueue {
  readonly backlog: Backlog;
  readonly calls = new Set<AnyCall>();

  /** The first call must join in the same turn. None may join after `emptied` has been called. */
  constructor(backlog: Backlog, emptied: () => void) {
    this.backlog = backlog;
    void Promise.resolve().then(async () => {
      // The loop also visits calls that are added while it runs.
      for (const call of this.calls) await call.run();
      emptied();
    });
  }
}
