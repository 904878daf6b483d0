/** Implements `kafka.read`, as in `for await (const record of kafka.read('orders'))`. */
import { listenForAbort } from '../../base/abort-signal-listeners.ts';
import { checkName } from '../admin/validate-arguments.ts';
import type { ClientContext } from '../client-context.ts';
import { deferred } from '../deferred.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import type { Resource } from '../lifecycle.ts';
import { throwIfAborted } from '../retry.ts';
import type { ReadOptions, ReadRecord, RecordLoop } from '../types/topic-reader.ts';
import { closedError, TopicReader } from './topic-reader.ts';
import { isWanted, wantedRecords } from './read-options.ts';
import { READ } from '../options/reader.ts';

type Step = IteratorResult<ReadRecord, undefined>;

/** Nothing runs until the first record is requested, or `ready` is used. */
export function readRecords(
  context: ClientContext,
  topic: string,
  options: ReadOptions = {},
): RecordLoop {
  checkName('topic', topic);
  context.checker.check(READ, options);
  const wanted = wantedRecords(options, context.platform.clock.now());
  const { signal } = options;
  const lifetime = new AbortController();
  const started = deferred<void>();
  let hasBegun = false;
  /** The step that `ready` has requested, until the loop takes it. */
  let first: Promise<Step> | undefined;
  let hasLeft = false;
  /** Set if `close()` interrupted a read with `until`, whose result must not look complete. */
  let interrupted: Error | undefined;
  const resource: Resource = {
    stage: 'calls',
    stop: () => {
      if (wanted.isBounded) {
        interrupted = new KafkaJSNonRetriableError(`close() interrupted the read of ${topic}.`);
      }
      return leave();
    },
  };

  async function* records(): AsyncGenerator<ReadRecord, undefined, undefined> {
    const giveUp = (): void => {
      lifetime.abort(signal?.reason);
      // The generator may be waiting for a loop that never begins, and only its next step closes it.
      if (first) prefetch(first.then(() => loop.next()));
    };
    const unlisten = listenForAbort(signal, giveUp);
    if (signal?.aborted) giveUp();
    try {
      context.lifecycle.add(resource);
      const reader = new TopicReader(context, topic, wanted, { started: started.resolve });
      for await (const batch of reader.batches(lifetime.signal)) {
        if (batch === 'current') continue;
        const { partition } = batch;
        const end = reader.endOf(partition);
        for (const message of batch.iterate()) {
          if (Number(message.offset) >= end) break;
          if (wanted.keys && !isWanted(wanted.keys, message.key)) continue;
          const { key, value, timestamp, attributes, offset, headers } = message;
          yield { topic, partition, key, value, timestamp, attributes, offset, headers };
          throwIfAborted(lifetime.signal);
        }
      }
      started.resolve();
    } catch (error) {
      if (hasLeft) return undefined;
      started.reject(error);
      throw error;
    } finally {
      unlisten();
      context.lifecycle.delete(resource);
    }
    return undefined;
  }

  const loop = records();
  const prefetch = (step: Promise<Step>): void => {
    first = step;
    step.catch(() => undefined);
  };
  const next = (): Promise<Step> => {
    hasBegun = true;
    const step = first ?? loop.next();
    first = undefined;
    return step;
  };
  const leave = (): Promise<Step> => {
    hasLeft = true;
    first = undefined;
    started.reject(closedError(`The read of ${topic}`));
    // Abort first, because a call of `next` may still be waiting for a record.
    lifetime.abort();
    return loop.return(undefined);
  };
  const unlessInterrupted = (step: Step): Step => {
    if (interrupted) throw interrupted;
    return step;
  };
  return {
    get ready() {
      if (!hasBegun) prefetch(next());
      return started.promise;
    },
    next: () => (wanted.isBounded ? next().then(unlessInterrupted) : next()),
    return: leave,
    [Symbol.asyncIterator]() {
      return this;
    },
    [Symbol.asyncDispose]: async () => void (await leave()),
  };
}
