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
import { offset } from '../../model/ids.ts';
import { responseIn, requestIn, type WireRequest } from './codecs.ts';
import { readableStart } from '../../partition/remote-log.ts';
import { readJson, textIn } from '../../cluster/broker-query.ts';

export interface LogSizesRequest {
  /**
   * The topic whose partition sizes are requested. If undefined, the response has the totals of all
   * topics.
   */
  readonly topic: string | undefined;
  /** By partition, the offset for which to report `freedBytes`. */
  readonly trimOffsets?: readonly number[];
}

export interface PartitionSize {
  readonly partition: number;
  readonly startOffset: number;
  /** The end of the committed records (exclusive). */
  readonly endOffset: number;
  /** The size on the leader's disk. */
  readonly sizeBytes: number;
  /** What a trim before the requested offset would free on the leader's disk. */
  readonly freedBytes?: number;
  /** Absent if the topic is not compacted. */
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
  asked: {
    toWire: (request) =>
      request.trimOffsets
        ? { trimSizes: requestToWire(request) }
        : { logSizes: request.topic ?? '' },
    fromWire: ({ logSizes: topic, trimSizes }) => {
      if (trimSizes != null) return requestFromWire(trimSizes);
      return topic == null ? undefined : requestFromWire({ topic });
    },
  },
  own: textIn('logSizes', Array.isArray),
  answer: async (broker, { topic, trimOffsets }) => {
    const led = ledBy(broker);
    return topic === undefined ? topicSizesOf(led) : partitionSizesOf(led, topic, trimOffsets);
  },
};

export const logSizes = operation({
  name: 'log-sizes',
  needs: 'describe',
  subjectOf: ({ topic: name }) =>
    name === undefined ? { kind: 'cluster' } : { kind: 'topic', name },
  request: requestIn('logSizes', requestFromWire, requestToWire),
  answer: responseIn(
    'logSizes',
    ({ brokers }) =>
      resultsFromWire(brokers, ({ sizes }) => readJson<OwnSizes>(sizes, Array.isArray)),
    (responses) => ({
      brokers: resultsToWire(responses, (sizes) => ({ sizes: JSON.stringify(sizes) })),
    }),
  ),
  question: ownSizes,
  execute: async ({ locate, storedImage, queryEach }, request) => {
    const { topic } = request;
    if (topic !== undefined && !storedImage().topic(topic)) locate({ topic, partition: 0 });
    return queryEach(ownSizes, request);
  },
});

function requestFromWire({
  topic,
  trimOffsets,
}: NonNullable<WireRequest['logSizes']>): LogSizesRequest {
  return { topic: topic || undefined, ...(trimOffsets?.length && { trimOffsets }) };
}

function requestToWire({ topic = '', trimOffsets }: LogSizesRequest) {
  return { topic, ...(trimOffsets && { trimOffsets: [...trimOffsets] }) };
}

export interface LogSizes<Size> {
  readonly sizes: readonly Size[];
  /** Brokers that could not be queried. The partitions that they lead are missing. */
  readonly notAsked: readonly SilentBroker[];
}

export async function partitionSizes(
  broker: Pick<BrokerApi, 'ask'>,
  topic: string,
  trimOffsets?: readonly number[],
): Promise<LogSizes<PartitionSize>> {
  const responses = await broker.ask(logSizes, { topic, ...(trimOffsets && { trimOffsets }) });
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

async function partitionSizesOf(
  led: Led,
  topic: string,
  trimOffsets: readonly number[] = [],
): Promise<PartitionSize[]> {
  const sizes: PartitionSize[] = [];
  for (const { replica } of led.filter((one) => one.topic === topic)) {
    const size = sizeOf(replica);
    const before = trimOffsets[size.partition] ?? 0;
    if (before <= 0) sizes.push(size);
    else sizes.push({ ...size, freedBytes: await replica.log.bytesFreedBy(offset(before)) });
  }
  return sizes;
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
