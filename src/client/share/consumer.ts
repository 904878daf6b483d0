/**
 * The public share consumer. It validates its options immediately, and loads the implementation on
 * first use.
 */
import { durationMsOf } from '../../model/duration.ts';
import type { RateLimit } from '../../api/share/rate-window.ts';
import { checkName } from '../admin/validate-arguments.ts';
import { type ClientContext, createParts } from '../client-context.ts';
import { Closed } from '../closed.ts';
import { EventEmitter } from '../instrumentation-events.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import { optionalDuration, wholeNumber } from '../parse-numbers.ts';
import type {
  ShareConsumer,
  ShareConsumerConfig,
  ShareConsumerPayloads,
  SharedMessage,
} from '../types/share.ts';
import type { ShareSettings } from './context.ts';
import type { ShareWorker } from './share-worker.ts';
import { MESSAGES, SHARE_CONSUMER, SHARE_RUN, SHARE_SUBSCRIBE, STOP } from '../options/queue.ts';

export function createShareConsumer(
  client: ClientContext,
  config: ShareConsumerConfig,
): ShareConsumer {
  const { platform, checker } = client;
  const settings = shareSettings(config);
  checker.check(SHARE_CONSUMER, config);
  const { cluster, logger } = createParts(client, { namespace: 'shareConsumer', config });
  const emitter = new EventEmitter<ShareConsumerPayloads>({
    types: ['failed'],
    clock: platform.clock,
    logger,
  });
  let isPaused = false;
  const context = {
    ...settings,
    platform,
    cluster,
    logger,
    emitter,
    checker,
    isPaused: () => isPaused,
  };
  const closed = new Closed();
  let loading: Promise<ShareWorker> | undefined;
  // The implementation is imported on first use. Every method awaits the same import promise, so
  // the methods run in the order in which they were called.
  const worker = () =>
    (loading ??= import('./index.ts').then((all) => new all.ShareWorker(context, closed)));
  const stop: ShareConsumer['stop'] = async (options) => {
    checker.check(STOP, options);
    if (loading) await (await loading).stop(options ?? {});
    else closed.settle();
  };
  cluster.closeWith({
    stage: 'handlers',
    stop: () => stop(),
    abandonHandlers: () => void stop({ graceMs: 0 }),
  });
  const setPaused = (wanted: boolean, topics: unknown): void => {
    // A consumer takes a list of topics here.
    if (Array.isArray(topics)) {
      const message = () => 'pause() and resume() of a worker apply to all of its topics.';
      checker.warnOnce(SHARE_RUN, 'topics', message);
    }
    isPaused = wanted;
    void loading?.then((one) => one.wake());
  };
  return {
    subscribe: async (to) => {
      checker.check(SHARE_SUBSCRIBE, to);
      checker.checkMisplaced(SHARE_SUBSCRIBE, to ?? {}, SHARE_CONSUMER, config);
      checker.checkMisplaced(SHARE_CONSUMER, config, SHARE_SUBSCRIBE, to ?? {});
      await (await worker()).subscribe(to);
    },
    run: async (handler, options?: object) => {
      checker.checkMisplaced(SHARE_CONSUMER, config, SHARE_RUN, options ?? {});
      closed.reopen();
      await (await worker()).run(handler);
    },
    messages: (options) => {
      checker.check(MESSAGES, options);
      checker.checkMisplaced(SHARE_CONSUMER, config, MESSAGES, options ?? {});
      let started: Promise<AsyncIterator<SharedMessage>> | undefined;
      const loop: AsyncIterableIterator<SharedMessage> = {
        [Symbol.asyncIterator]: () => loop,
        next: async () =>
          (await (started ??= worker().then((one) => one.messages(options?.signal)))).next(),
        return: async () => (await started)?.return!() ?? { done: true, value: undefined },
      };
      return loop;
    },
    pause: (topics?: unknown) => setPaused(true, topics),
    resume: (topics?: unknown) => setPaused(false, topics),
    on: (type, listener) => emitter.on(type, listener),
    stop,
    disconnect: () => stop(),
    get closed() {
      return closed.promise;
    },
    logger: () => logger,
    status: () => cluster.status(),
    [Symbol.asyncDispose]: () => stop(),
  };
}

export function shareSettings(config: ShareConsumerConfig): ShareSettings {
  checkName('groupId', config?.groupId);
  const retryDelay = config.retryDelay ?? undefined;
  const deadLetterTopic = config.deadLetterTopic ?? undefined;
  if (retryDelay !== undefined && typeof retryDelay !== 'function') {
    throw new KafkaJSNonRetriableError('retryDelay must be a function: (attempt, error) => ms.');
  }
  if (deadLetterTopic !== undefined && deadLetterTopic !== false) {
    checkName('deadLetterTopic', deadLetterTopic);
  }
  const handlerTimeout = optionalDuration(config, 'handlerTimeout', 300_000);
  // Other queues use 0 for "no timeout". Here, every attempt would fail.
  if (handlerTimeout === 0) {
    throw new KafkaJSNonRetriableError('handlerTimeout must be positive; for none, use Infinity.');
  }
  return {
    groupId: config.groupId,
    retryDelay,
    deadLetterTopic,
    concurrency: wholeNumber('concurrency', config.concurrency ?? 10, 1),
    fetchAhead: wholeNumber('fetchAhead', config.fetchAhead ?? 100, 0),
    handlerTimeout,
    attempts: config.attempts == null ? undefined : wholeNumber('attempts', config.attempts, 1),
    rateLimit: config.rateLimit == null ? undefined : rateLimitOf(config.rateLimit),
    allowAutoTopicCreation: config.allowAutoTopicCreation ?? true,
  };
}

function rateLimitOf(given: NonNullable<ShareConsumerConfig['rateLimit']>): RateLimit {
  const max = wholeNumber('rateLimit.max', given.max, 1);
  const perMs = Math.ceil(durationMsOf(given.per) ?? 0);
  if (perMs >= 1) return { max, perMs };
  throw new KafkaJSNonRetriableError(
    "rateLimit.per must be a number of ms, or a duration such as '1s'.",
  );
}
