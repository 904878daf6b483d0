/** The sizes of topics, as reported by their partition leaders. */
import type { SilentBroker } from '../../api/views/brokers.ts';
import type { CompactionView } from '../../api/views/topics.ts';
import type { Replica } from '../../partition/replica.ts';
import type { BrokerApi } from '../../api/broker-api.ts';
import type { OperationContext, AdminQuery } from './operation-context.ts';
import {
  resultsFromWire,
  resultsToWire,
  successesIn,
  failuresIn,
  type BrokerResult,
} from '../../cluster/query-result.ts';
import { compactionOf } from './compaction-status.ts';
import { operation } from './define-admin-operation.ts';
import { responseIn, requestIn } from './codecs.ts';
import { readableStart } from '../../partition/remote-log.ts';
import { readJson, textIn } from '../../cluster/broker-query.ts';

export interface LogSizesRequest {
  /**
   * The topic whose partition sizes are requested. If undefined, the response has the totals of all
   * topics.
   */
  readonly topic: string | undefined;
}

export interface PartitionSize {
  readonly partition: number;
  readonly startOffset: number;
  /** The end of the committed records (exclusive). */
  readonly endOffset: number;
  /** The size on the leader's disk. */
  readonly sizeBytes: number;
  /**
   * The partition's compaction status. Absent if the topic is not compacted, or if the leader runs
   * an older version.
   */
  readonly compaction?: CompactionView;
  /**
   * Set if the leader knows of transactions in this partition. The offset range then overstates the
   * number of readable records, because transaction markers and aborted records also take up
   * offsets.
   */
  readonly hasTransactions?: true;
}

/** The totals for those partitions of a topic that one broker leads. */
export interface TopicSize {
  readonly topic: string;
  readonly partitions: number;
  readonly records: number;
  /** The total number of records ever written. Its growth is the write rate. */
  readonly written: number;
  readonly sizeBytes: number;
  readonly hasTransactions?: true;
}

/** The sizes of the partitions that one broker leads. */
type OwnSizes = readonly (PartitionSize | TopicSize)[];

const ownSizes: AdminQuery<LogSizesRequest, OwnSizes> = {
  olderVersion: 'does not report log sizes',
  asked: {
    toWire: ({ topic = '' }) => ({ logSizes: topic }),
    fromWire: ({ logSizes: topic }) => (topic == null ? undefined : { topic: topic || undefined }),
  },
  own: textIn('logSizes', Array.isArray),
  answer: async (broker, { topic }) => {
    const led = ledBy(broker);
    return topic === undefined ? topicSizesOf(led) : partitionSizesOf(led, topic);
  },
};

export const logSizes = operation({
  name: 'log-sizes',
  needs: 'describe',
  subjectOf: ({ topic: name }) =>
    name === undefined ? { kind: 'cluster' } : { kind: 'topic', name },
  request: requestIn(
    'logSizes',
    ({ topic }): LogSizesRequest => ({ topic: topic || undefined }),
    ({ topic = '' }) => ({ topic }),
  ),
  answer: responseIn(
    'logSizes',
    ({ brokers }) =>
      resultsFromWire(brokers, ({ sizes }) => readJson<OwnSizes>(sizes, Array.isArray)),
    (responses) => ({
      brokers: resultsToWire(responses, (sizes) => ({ sizes: JSON.stringify(sizes) })),
    }),
  ),
  question: ownSizes,
  execute: async ({ locate, queryEach }, request) => {
    if (request.topic !== undefined) locate({ topic: request.topic, partition: 0 });
    return queryEach(ownSizes, request);
  },
});

export interface LogSizes<Size> {
  readonly sizes: readonly Size[];
  /** Brokers that could not be queried. The partitions that they lead are missing. */
  readonly notAsked: readonly SilentBroker[];
}

export async function partitionSizes(
  broker: Pick<BrokerApi, 'ask'>,
  topic: string,
): Promise<LogSizes<PartitionSize>> {
  const responses = await broker.ask(logSizes, { topic });
  return {
    sizes: sizesIn(responses).flatMap((one) => ('topic' in one ? [] : one)),
    notAsked: failuresIn(responses),
  };
}

/**
 * Returns the sizes of all topics. Each broker reports a total for the partitions that it leads, so
 * a topic can have several entries.
 */
export async function topicSizes(broker: Pick<BrokerApi, 'ask'>): Promise<LogSizes<TopicSize>> {
  const responses = await broker.ask(logSizes, { topic: undefined });
  return {
    sizes: sizesIn(responses).flatMap((one) => ('topic' in one ? one : [])),
    notAsked: failuresIn(responses),
  };
}

function sizesIn(responses: readonly BrokerResult<OwnSizes>[]): OwnSizes {
  return successesIn(responses).flatMap(({ own }) => own);
}

type Led = readonly { readonly topic: string; readonly replica: Replica }[];

function ledBy({ host, image }: OperationContext): Led {
  return [...host.allReplicas()].flatMap((replica) => {
    const topic = replica.isLeader
      ? image().topicById(replica.options.id.topicId)?.name
      : undefined;
    return topic === undefined ? [] : [{ topic, replica }];
  });
}

function partitionSizesOf(led: Led, topic: string): PartitionSize[] {
  return led.filter((one) => one.topic === topic).map(({ replica }) => sizeOf(replica));
}

function topicSizesOf(led: Led): TopicSize[] {
  const byTopic = new Map<string, TopicSize>();
  for (const { topic, replica } of led) {
    const { startOffset, endOffset, sizeBytes, hasTransactions } = sizeOf(replica);
    const before = byTopic.get(topic) ?? NOTHING;
    byTopic.set(topic, {
      ...before,
      ...(hasTransactions && { hasTransactions }),
      topic,
      partitions: before.partitions + 1,
      records: before.records + endOffset - startOffset,
      written: before.written + endOffset,
      sizeBytes: before.sizeBytes + sizeBytes,
    });
  }
  return [...byTopic.values()];
}

const NOTHING = { partitions: 0, records: 0, written: 0, sizeBytes: 0 };

function sizeOf(replica: Replica): PartitionSize {
  const { options, log, highWatermark } = replica;
  const compaction = compactionOf(replica);
  return {
    partition: options.id.partition,
    startOffset: Math.min(readableStart(replica), highWatermark),
    endOffset: highWatermark,
    sizeBytes: log.sizeBytes,
    ...(compaction && { compaction }),
    ...(replica.producers?.transactions.isEmpty === false && { hasTransactions: true }),
  };
}
