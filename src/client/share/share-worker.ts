/** The lifecycle of a share consumer: it subscribes, runs, stops, and may run again. */
import { listenForAbort } from '../../base/abort-signal-listeners.ts';
import { uuidToText } from '../../base/kafka-uuid-base64url.ts';
import type { Duration } from '../../model/duration.ts';
import { checkNames } from '../admin/validate-arguments.ts';
import type { Closed } from '../closed.ts';
import { type Deferred, deferred } from '../deferred.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import { optionalDuration } from '../parse-numbers.ts';
import type { ShareConsumer, SharedMessage } from '../types/share.ts';
import type { ShareContext } from './context.ts';
import { ShareRun } from './share-run.ts';
import { DONE, handlerReceiver, LoopReceiver, type Receiver } from './receivers.ts';

interface Running {
  readonly run: ShareRun;
  /** Removes the listener from the abort signal of the application's `for await` loop. */
  readonly unlisten: () => void;
  /**
   * Set once a stop is requested, and resolves when the running jobs have finished or the grace
   * period has ended. If the stop is requested several times, the grace period that ends first
   * applies.
   */
  drained?: Deferred<void>;
  stopped?: Promise<void>;
  /** True if the application has exited its `for await` loop, possibly by throwing an exception. */
  hasLeftLoop?: boolean;
  /** Why the worker could not start. */
  failure?: Error;
}

export class ShareWorker {
  private readonly context: ShareContext;
  private readonly closed: Closed;
  private readonly topics = new Set<string>();
  private fromBeginning: boolean | undefined;
  private running: Running | undefined;
  /** The number of times that the application has called `stop`. */
  private stops = 0;

  constructor(context: ShareContext, closed: Closed) {
    this.context = context;
    this.closed = closed;
  }

  async subscribe(to: Parameters<ShareConsumer['subscribe']>[0]): Promise<void> {
    const { cluster, allowAutoTopicCreation: create } = this.context;
    if (this.running) throw rejection('Cannot subscribe to topics while the worker is running.');
    if (!Array.isArray(to?.topics) || to.topics.length === 0) {
      throw rejection('subscribe expects an object with names of topics: { topics: [...] }.');
    }
    checkNames('topic name', to.topics);
    const fromBeginning = to.fromBeginning ?? true;
    if (fromBeginning !== (this.fromBeginning ?? fromBeginning)) {
      throw rejection('fromBeginning must be the same for all topics of a share consumer.');
    }
    try {
      await cluster.untilReachable(async () => {
        await cluster.connect();
        for (const topic of to.topics) await cluster.topics.partitionsOf(topic, { create });
      });
    } catch (error) {
      // `subscribe` connected implicitly, so it must also disconnect on failure. The application
      // never called `connect`, and would not know that it has to disconnect.
      if (!this.running) await cluster.disconnect();
      throw error;
    }
    this.fromBeginning = fromBeginning;
    for (const topic of to.topics) this.topics.add(topic);
  }

  async run(handler: (message: SharedMessage) => unknown): Promise<void> {
    if (typeof handler !== 'function') {
      throw rejection('run expects a function: run(async (message) => { ... }).');
    }
    await this.start(handlerReceiver(handler));
  }

  async messages(signal: AbortSignal | undefined): Promise<AsyncIterator<SharedMessage>> {
    const loop = new LoopReceiver();
    const running = await this.start(loop, signal);
    return {
      next: async () => {
        const next = loop.next();
        running.run.wake();
        const step = await next;
        if (!step.done) return step;
        await running.stopped;
        return step;
      },
      // Called when the application leaves its `for await` loop early, possibly because of an
      // exception. So release the unacknowledged records immediately, without waiting for the
      // application to acknowledge them.
      return: async () => {
        running.hasLeftLoop = running.stopped === undefined;
        await this.halt(running, 0);
        return DONE;
      },
    };
  }

  /** Called when the worker is paused or resumed. */
  wake(): void {
    this.running?.run.wake();
  }

  async stop(options: { graceMs?: Duration }): Promise<void> {
    const graceMs = optionalDuration(options, 'graceMs', undefined);
    this.stops += 1;
    if (this.running) return this.halt(this.running, graceMs);
    await this.context.cluster.disconnect();
    if (!this.running) this.closed.settle();
  }

  private async start(receiver: Receiver, signal?: AbortSignal): Promise<Running> {
    const { running: before, stops } = this;
    if (before?.stopped) {
      await before.stopped;
      // If the application called `stop` while this start was waiting for the previous run to end,
      // do not start a new run.
      if (this.stops !== stops) {
        receiver.end();
        return before;
      }
    }
    if (this.running) throw rejection('The worker is already running.');
    if (this.topics.size === 0)
      throw rejection('This worker has no topics; call subscribe() first.');
    const { context, fromBeginning = true } = this;
    const memberId = uuidToText(context.platform.random.bytes(16));
    const member = { ...context, memberId, topics: [...this.topics], fromBeginning, blockMsMax: 0 };
    const abort = (): void => void this.halt(running, undefined);
    const run = new ShareRun(member, receiver);
    const running: Running = { run, unlisten: listenForAbort(signal, abort) };
    this.running = running;
    this.closed.reopen();
    if (signal?.aborted) abort();
    try {
      if (!running.stopped) await context.cluster.connect();
      if (!running.stopped) await running.run.start();
    } catch (error) {
      if (running.stopped) return running;
      running.failure = error as Error;
      await this.halt(running, 0);
      throw error;
    }
    return running;
  }

  /**
   * Stops the worker after giving its running jobs `graceMs` to finish. If this is called again
   * with a shorter grace period, the worker stops sooner.
   */
  private halt(running: Running, graceMs: number | undefined): Promise<void> {
    running.unlisten();
    const drained = (running.drained ??= deferred());
    running.stopped ??= drained.promise.then(async () => {
      await running.run.finish(running.hasLeftLoop ?? false);
      await this.context.cluster.disconnect();
      this.running = undefined;
      this.closed.settle(running.failure);
    });
    void running.run.drain(graceMs).then(drained.resolve);
    return running.stopped;
  }
}

function rejection(message: string): Error {
  return new KafkaJSNonRetriableError(message);
}
