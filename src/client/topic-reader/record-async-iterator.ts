/** Implements `kafka.read`, as in `for await (const record of kafka.read('orders'))`. */
import { listenForAbort } from '../../base/abort-signal-listeners.ts';
import { checkName } from '../admin/validate-arguments.ts';
import type { ClientContext } from '../client-context.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import type { Resource } from '../lifecycle.ts';
import { throwIfAborted } from '../retry.ts';
import type { ReadOptions, ReadRecord, RecordLoop } from '../types/topic-reader.ts';
import { TopicReader } from './topic-reader.ts';
import { isWanted, wantedRecords } from './read-options.ts';
import { READ } from '../options/reader.ts';

/** Nothing runs until the first record is requested. */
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
    const giveUp = (): void => lifetime.abort(signal?.reason);
    const unlisten = listenForAbort(signal, giveUp);
    if (signal?.aborted) giveUp();
    try {
      context.lifecycle.add(resource);
      const reader = new TopicReader(context, topic, wanted);
      for await (const batch of reader.batches(lifetime.signal)) {
        if (batch === 'current') continue;
        const { partition } = batch;
        const end = reader.endOf(partition);
        for (const message of batch.iterate()) {
          if (Number(message.offset) >= end) break;
          if (wanted.keys && !isWanted(wanted.keys, message.key)) continue;
          yield { topic, partition, ...message };
          throwIfAborted(lifetime.signal);
        }
      }
    } catch (error) {
      if (!hasLeft) throw error;
    } finally {
      unlisten();
      context.lifecycle.delete(resource);
    }
    return undefined;
  }

  const loop = records();
  const leave = (): Promise<IteratorResult<ReadRecord, undefined>> => {
    hasLeft = true;
    // Abort first, because a call of `next` may still be waiting for a record.
    lifetime.abort();
    return loop.return(undefined);
  };
  const unlessInterrupted = <Step>(step: Step): Step => {
    if (interrupted) throw interrupted;
    return step;
  };
  return {
    next: () => (wanted.isBounded ? loop.next().then(unlessInterrupted) : loop.next()),
    return: leave,
    [Symbol.asyncIterator]() {
      return this;
    },
    [Symbol.asyncDispose]: async () => void (await leave()),
  };
}
