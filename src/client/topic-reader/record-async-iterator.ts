/** Implements `kafka.read`, as in `for await (const record of kafka.read('orders'))`. */
import { listenForAbort } from '../../base/abort-signal-listeners.ts';
import { checkName } from '../admin/validate-arguments.ts';
import { newTokenOwner, type ClientContext } from '../client-context.ts';
import { deferred } from '../deferred.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import type { Resource } from '../lifecycle.ts';
import { unlessAborted } from '../retry.ts';
import { isPromise, type MaybePromise } from '../topic/maybe-promise.ts';
import type { ReadOptions, ReadRecord, ReadStart } from '../types/topic-reader.ts';
import { closedError, TopicReader } from './topic-reader.ts';
import { isWanted, isWithin, wantedRecords } from './read-options.ts';
import { READ } from '../options/reader.ts';

/** Nothing runs until the first record is requested, or `ready` is used. */
export function readRecords<Item = ReadRecord>(
  context: ClientContext,
  topic: string,
  options: ReadOptions = {},
  decode?: (record: ReadRecord) => MaybePromise<Item>,
): AsyncIterableIterator<Item> & AsyncDisposable & ReadStart {
  type Step = IteratorResult<Item, undefined>;
  checkName('topic', topic);
  context.checker.check(READ, options);
  const wanted = wantedRecords(options, context.platform.clock.now());
  const { signal } = options;
  const tokenOwner = newTokenOwner(context);
  const lifetime = new AbortController();
  const started = deferred<void>();
  let hasBegun = false;
  /** The step that `ready` has requested, until the loop takes it. It holds no record yet. */
  let first: Promise<Step> | undefined;
  const requested = deferred<void>();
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

  async function* records(): AsyncGenerator<Item, undefined, undefined> {
    const giveUp = (): void => lifetime.abort(signal?.reason);
    const unlisten = listenForAbort(signal, giveUp);
    if (signal?.aborted) giveUp();
    const reader = new TopicReader({ ...context, tokenOwner }, topic, wanted, {
      started: started.resolve,
    });
    const unwatch = context.logins.onSession(tokenOwner, (session) =>
      reader.sessionChanged(session),
    );
    try {
      context.lifecycle.add(resource);
      for await (const batch of reader.batches(lifetime.signal)) {
        if (batch === 'current') continue;
        if (first) await unlessAborted(requested.promise, lifetime.signal);
        const { partition } = batch;
        const end = reader.endOf(partition);
        for (const message of batch.iterate()) {
          if (Number(message.offset) >= end) break;
          const { key, value, timestamp, attributes, offset, headers } = message;
          if (wanted.keys && !isWanted(wanted.keys, key)) continue;
          if (wanted.times && !isWithin(wanted.times, Number(timestamp))) continue;
          while (reader.mustWait()) await reader.changed(lifetime.signal);
          if (!reader.allows(key)) continue;
          const record = { topic, partition, key, value, timestamp, attributes, offset, headers };
          let item = decode ? decode(record) : (record as Item);
          if (isPromise(item)) {
            item = await unlessAborted(item, lifetime.signal);
            // The user may have changed meanwhile.
            while (reader.mustWait()) await reader.changed(lifetime.signal);
            if (!reader.allows(key)) continue;
          }
          yield item;
          lifetime.signal.throwIfAborted();
        }
      }
      started.resolve();
    } catch (error) {
      if (hasLeft) return undefined;
      started.reject(error);
      throw error;
    } finally {
      unlisten();
      unwatch();
      context.lifecycle.delete(resource);
    }
    return undefined;
  }

  const loop = records();
  const next = (): Promise<Step> => {
    hasBegun = true;
    if (first) requested.resolve();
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
      if (!hasBegun) (first = next()).catch(() => undefined);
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
