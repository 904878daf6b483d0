/** The options of a typed topic. Every call rejects unknown keys. */
import {
  knownOptions,
  type KnownOptions,
  type OptionChecker,
  PLAIN,
} from '../../model/option-checker.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import type {
  RunBatchOptions,
  ScheduledTopicMessage,
  TopicOptions,
  TopicScheduleOptions,
  TopicSendOptions,
} from '../topic/types.ts';
import { CONSUMER, RUN } from './consumer.ts';
import { MESSAGE, PRODUCER } from './producer.ts';
import { SHARE_CONSUMER } from './queue.ts';
import { TABLE } from './reader.ts';

const STRICT = { isStrict: true };

/** A strict copy of the options of an existing call, with the options in `added`. */
function derive(call: string, { rules }: KnownOptions, added: string[] = []): KnownOptions {
  const copy = new Map(rules);
  for (const name of added) copy.set(name, RUN.rules.get(name) ?? PLAIN);
  for (const [name, rule] of copy) {
    if (rule.fields) copy.set(name, { ...rule, fields: { ...rule.fields, ...STRICT } });
  }
  return { call, rules: copy, ...STRICT };
}

const { rules: producerRules } = derive('producer', PRODUCER);
const TOPIC_PRODUCER: KnownOptions = {
  call: 'producer',
  rules: new Map([...producerRules].filter(([name]) => !name.startsWith('transaction'))),
  ...STRICT,
};

export const TOPIC = knownOptions<TopicOptions>(
  'topic()',
  {
    schema: PLAIN,
    codec: PLAIN,
    tombstones: PLAIN,
    producer: { fields: TOPIC_PRODUCER, example: '{ lingerMs: 5 }' },
  },
  STRICT,
);
export const TOPIC_MESSAGE = derive('A message', MESSAGE);
export const TOPIC_SEND = knownOptions<TopicSendOptions>(
  'send()',
  { acks: PLAIN, timeout: PLAIN, compression: PLAIN, signal: PLAIN, transaction: PLAIN },
  STRICT,
);
export const TOPIC_SCHEDULED_MESSAGE = knownOptions<ScheduledTopicMessage<unknown>>(
  'A scheduled message',
  { key: PLAIN, value: PLAIN, headers: PLAIN, partition: PLAIN, id: PLAIN },
  STRICT,
);
export const TOPIC_SCHEDULE = knownOptions<TopicScheduleOptions>(
  'schedule()',
  { delay: PLAIN, at: PLAIN },
  STRICT,
);
const CONSUMING = ['fromBeginning', 'deadLetters', 'signal', 'startAt'];
export const TOPIC_CONSUME: KnownOptions = {
  ...derive('consume()', CONSUMER, CONSUMING),
  unsupported: [
    [/^(?:concurrency|retrylater|parkin)$/, 'use consumer(options).run(handler)'],
    [/^(?:maxrecords|batchsize|eachbatch)$/, 'use consumer(options).runBatch(handler)'],
  ],
};
export const TOPIC_CONSUMER = derive('consumer()', CONSUMER, [
  ...CONSUMING,
  'concurrency',
  'retryLater',
]);
export const RUN_BATCH = knownOptions<RunBatchOptions>('runBatch()', { maxRecords: PLAIN }, STRICT);
export const TOPIC_TABLE = derive('table()', TABLE);
export const TOPIC_WORKER = derive('worker()', SHARE_CONSUMER, ['fromBeginning', 'signal']);

export function checkOptions(checker: OptionChecker, known: KnownOptions, options: unknown): void {
  if (typeof options !== 'object' || options === null) {
    const names = [...known.rules.keys()].join(', ');
    throw new KafkaJSNonRetriableError(`${known.call} needs an object; it knows ${names}.`);
  }
  checker.check(known, options);
  const { signal } = options as { signal?: Partial<AbortSignal> };
  if (signal != null && typeof signal.addEventListener !== 'function') {
    throw new KafkaJSNonRetriableError('signal must be an AbortSignal, such as controller.signal.');
  }
}

export function checkBoolean(name: string, value: unknown): boolean | undefined {
  if (value == null || typeof value === 'boolean') return value ?? undefined;
  throw new KafkaJSNonRetriableError(`${name} must be true or false.`);
}
