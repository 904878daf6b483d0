/** The options of a consumer. */
import {
  decisive,
  flag,
  knownOptions,
  PLAIN,
  type KnownOptions,
} from '../../model/option-checker.ts';
import type {
  Consumer,
  ConsumerConfig,
  ConsumerRunConfig,
  ConsumerSubscribeTopic,
  ConsumerSubscribeTopics,
  RetryLater,
  StreamOptions,
  TopicPartitionOffset,
  TopicPartitionOffsetAndMetadata,
} from '../types/consumer.ts';
import { RETRY } from './client.ts';

export const FROM_BEGINNING = /^(?:(?:auto)?offsetreset|from(?:start|earliest)|earliest)$/;
/** The names of other clients for a start position. */
export const POSITION =
  /^(?:since|(?:from|start)?(?:offset|time|timestamp)|from|start(?:at|from)?)$/;
const NO_POSITION = [
  POSITION,
  'use fromBeginning in subscribe(), seek(), or kafka.read() with since',
] as const;

export const CONSUMER = knownOptions<ConsumerConfig>(
  'consumer()',
  {
    groupId: decisive(/^(?:consumer)?group(?:id|name)?$/),
    readUncommitted: {
      ...flag(false, /^isolation(?:level)?$/),
      usual: /^(?:false|read.?committed)$/i,
    },
    gapPolicy: decisive(undefined, /^continue$/),
    retry: RETRY,
    groupProtocol: PLAIN,
    groupInstanceId: PLAIN,
    sessionTimeout: PLAIN,
    heartbeatInterval: PLAIN,
    rebalanceTimeout: PLAIN,
    partitionAssigners: PLAIN,
    metadataMaxAge: PLAIN,
    maxBytes: PLAIN,
    maxBytesPerPartition: PLAIN,
    allowAutoTopicCreation: PLAIN,
    minBytes: PLAIN,
    maxWaitTimeInMs: PLAIN,
    maxInFlightRequests: PLAIN,
    rackId: PLAIN,
  },
  {
    unsupported: [NO_POSITION],
    tolerated: /^(?:readUncommitted|isolationLevel|isolation\.level)$/,
  },
);

/** Any unknown key could be meant as the group, without which every instance reads every record. */
export const GROUPLESS_CONSUMER: KnownOptions = {
  ...CONSUMER,
  call: 'A consumer without a groupId',
  isStrict: true,
};

const USE_ASSIGN = 'call assign() on a consumer without a group';

export const SUBSCRIBE = knownOptions<ConsumerSubscribeTopic | ConsumerSubscribeTopics>(
  'subscribe()',
  { topic: PLAIN, topics: PLAIN, fromBeginning: flag(false, FROM_BEGINNING) },
  {
    unsupported: [
      NO_POSITION,
      [/^partition$/, USE_ASSIGN],
      // A number is the partition count, from an object that also describes the topic.
      [/^partitions$/, USE_ASSIGN, /^(?:false|[1-9]\d*)$/],
    ],
    tolerated: /^(?:partitions?|fromBeginning)$/,
  },
);

const RETRY_LATER = knownOptions<RetryLater>(
  'retryLater',
  { delays: PLAIN, parkIn: decisive(/^(?:deadletter(?:topic|queue)?|dlq)$/) },
  { unsupported: [[/^(?:max)?(?:attempts|retries)$/, 'list one delay for each retry']] },
);

const COMMITTING = {
  autoCommit: flag(true, /^enableautocommit$/),
  autoCommitInterval: PLAIN,
  autoCommitThreshold: PLAIN,
  partitionsConsumedConcurrently: PLAIN,
};

export const RUN = knownOptions<ConsumerRunConfig>(
  'run()',
  {
    eachMessage: PLAIN,
    eachBatch: PLAIN,
    concurrency: PLAIN,
    eachBatchAutoResolve: flag(true, /^autoresolve$/),
    retryLater: { ...decisive(), fields: RETRY_LATER },
    ...COMMITTING,
  },
  {
    unsupported: [NO_POSITION, [/^signal$/, 'call stop(), or use stream()']],
    tolerated: /^signal$/,
  },
);

export const STREAM = knownOptions<StreamOptions>(
  'stream()',
  { signal: decisive(/^abortsignal$/), ...COMMITTING },
  {
    unsupported: [NO_POSITION, [/^(?:eachmessage|eachbatch|concurrency|retrylater)$/, 'use run()']],
  },
);

export const SEEK = knownOptions<TopicPartitionOffset>(
  'seek()',
  { topic: PLAIN, partition: PLAIN, offset: PLAIN },
  // These come with the offsets from the admin client.
  { ignored: ['high', 'low', 'metadata'] },
);

export const COMMIT = knownOptions<TopicPartitionOffsetAndMetadata>(
  'commitOffsets()',
  { topic: PLAIN, partition: PLAIN, offset: PLAIN, metadata: PLAIN },
  { ignored: ['high', 'low'] },
);

export const PAUSE = knownOptions<Parameters<Consumer['pause']>[0][number]>('pause() or resume()', {
  topic: PLAIN,
  partitions: PLAIN,
});
