/** The options of a producer and its transactions. */
import { decisive, knownOptions, PLAIN, type OptionChecker } from '../../model/option-checker.ts';
import { isEpochSeconds } from '../../model/time.ts';
import { toNumber } from '../parse-numbers.ts';
import type {
  Message,
  Producer,
  ProducerBatch,
  ProducerConfig,
  ProducerRecord,
  ScheduledMessage,
  ScheduleRecord,
  TopicMessages,
} from '../types/producer.ts';
import { RETRY } from './client.ts';

export const PRODUCER = knownOptions<ProducerConfig>('producer()', {
  retry: RETRY,
  createPartitioner: PLAIN,
  metadataMaxAge: PLAIN,
  allowAutoTopicCreation: PLAIN,
  idempotent: PLAIN,
  transactionalId: PLAIN,
  transactionTimeout: PLAIN,
  maxInFlightRequests: PLAIN,
  lingerMs: PLAIN,
  batchBytes: PLAIN,
  bufferBytesMax: PLAIN,
  bufferWaitMsMax: PLAIN,
  deliveryTimeoutMs: PLAIN,
});

const DELAY = /^(?:delay(?:ms|seconds)?|at|(?:deliver|run|send)(?:at|after))$/;
const NO_DELAY = [
  [DELAY, 'to delay a message, call schedule() with delay or at', /^(?:0|false|)$/],
] as const;
/** Programs forward the messages that they consume, from this client or from kafkajs. */
const CONSUMED = [
  ...['topic', 'offset', 'attributes', 'size', 'crc', 'magicByte', 'batchContext'],
  ...['isControlRecord', 'attempt', 'signal', 'ack', 'retry', 'postpone', 'extend', 'reject'],
];
const CONTENT = { key: PLAIN, value: PLAIN, partition: PLAIN, headers: PLAIN };
const SENDING = { acks: PLAIN, timeout: PLAIN, compression: PLAIN, trace: PLAIN, signal: PLAIN };

export const MESSAGE = knownOptions<Message>(
  'A message',
  { ...CONTENT, timestamp: PLAIN },
  { ignored: CONSUMED, unsupported: NO_DELAY },
);

export const SEND = knownOptions<ProducerRecord>(
  'send()',
  { topic: PLAIN, messages: PLAIN, ...SENDING },
  { unsupported: NO_DELAY },
);

const TOPIC_MESSAGES = knownOptions<TopicMessages>(
  'An entry of topicMessages',
  { topic: PLAIN, messages: PLAIN },
  { unsupported: NO_DELAY },
);

export const SEND_BATCH = knownOptions<ProducerBatch>(
  'sendBatch()',
  { topicMessages: { ...decisive(/^topics$/), fields: TOPIC_MESSAGES }, ...SENDING },
  { unsupported: NO_DELAY },
);

const SCHEDULED_MESSAGE = knownOptions<ScheduledMessage>(
  'A scheduled message',
  { ...CONTENT, id: decisive(/^(?:job|message)id$/) },
  {
    ignored: [...CONSUMED, 'timestamp'],
    unsupported: [[DELAY, 'set delay or at for the whole call']],
  },
);

export const SCHEDULE = knownOptions<ScheduleRecord>(
  'schedule()',
  { topic: PLAIN, messages: { fields: SCHEDULED_MESSAGE }, delay: PLAIN, at: PLAIN },
  {
    unsupported: [
      [/^(?:job)?ids?$/, 'set the id of each message'],
      [/^(?:repeat|cron|every|interval)$/, 'schedule the next message when this one is handled'],
    ],
  },
);

export const CANCEL_SCHEDULED = knownOptions<Parameters<Producer['cancelScheduled']>[0]>(
  'cancelScheduled()',
  { topic: PLAIN, ids: PLAIN },
);

/** As in kafkajs, a timestamp is in ms. A program may use seconds throughout, so this only warns. */
export function warnIfSeconds(checker: OptionChecker, timestamp: unknown): void {
  if (!isEpochSeconds(toNumber(timestamp))) return;
  checker.warnOnce(
    MESSAGE,
    'timestamp',
    () =>
      `The timestamp ${toNumber(timestamp)} is before 1974; timestamps are ms since 1970, not seconds.`,
  );
}
