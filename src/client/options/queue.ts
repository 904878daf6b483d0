/** The options of a share consumer and its records. */
import { decisive, flag, knownOptions, PLAIN } from '../../model/option-checker.ts';
import type { ShareConsumer, ShareConsumerConfig, JobRetryOptions } from '../types/share.ts';
import { RETRY } from './client.ts';
import { FROM_BEGINNING, POSITION } from './consumer.ts';

type Argument<Call extends (options: never) => unknown> = Extract<Parameters<Call>[0], object>;

const RATE_LIMIT = knownOptions<NonNullable<ShareConsumerConfig['rateLimit']>>('rateLimit', {
  max: PLAIN,
  per: PLAIN,
});
/** For these options, even 0 and false differ from the default. */
const NO_VALUE = /^$/;

export const SHARE_CONSUMER = knownOptions<ShareConsumerConfig>(
  'shareConsumer()',
  {
    groupId: PLAIN,
    concurrency: decisive(),
    fetchAhead: PLAIN,
    handlerTimeout: decisive(/^(?:(?:job|visibility)?timeout|lockduration|ackwait)(?:ms)?$/),
    attempts: decisive(/^(?:max)?(?:attempts|retries|deliver|deliveries)$/, NO_VALUE),
    rateLimit: { ...decisive(/^limiter$/), fields: RATE_LIMIT },
    retryDelay: decisive(/^backoff$/, NO_VALUE),
    deadLetterTopic: decisive(/^(?:deadletter(?:queue)?|dlq)$/, NO_VALUE),
    allowAutoTopicCreation: PLAIN,
    retry: RETRY,
  },
  { unsupported: [[/^readuncommitted$/, 'set share.isolation.level in the configs of the group']] },
);

export const SHARE_SUBSCRIBE = knownOptions<Argument<ShareConsumer['subscribe']>>(
  'subscribe()',
  { topics: PLAIN, fromBeginning: flag(true, FROM_BEGINNING) },
  { unsupported: [[POSITION, 'use fromBeginning, or admin.setShareGroupOffsets()']] },
);

export const MESSAGES = knownOptions<Argument<ShareConsumer['messages']>>('messages()', {
  signal: decisive(/^abortsignal$/),
});

/** `run` has no options, but other queues take those of the worker after the handler. */
export const SHARE_RUN = knownOptions<object>('run()', {});

export const STOP = knownOptions<Argument<ShareConsumer['stop']>>('stop()', { graceMs: PLAIN });

export const RETRY_RECORD = knownOptions<JobRetryOptions>('retry()', {
  delay: decisive(/^(?:(?:retry)?(?:delay|after)(?:ms|seconds)?|in|at|backoff)$/, NO_VALUE),
  reason: PLAIN,
});
