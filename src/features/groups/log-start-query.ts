import { readJson, textIn, type BrokerQuery } from '../../cluster/broker-query.ts';
import type { ClusterContext } from '../../cluster/context.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';

/** For a coordinator that has no link to the partition's leader. The peer asks the leader for it. */
export const logStartQuery: BrokerQuery<
  TopicPartition,
  { readonly offset?: number | undefined },
  Pick<ClusterContext, 'broker'>
> = {
  asked: {
    toWire: ({ topic, partition }) => ({ logStart: JSON.stringify({ topic, partition }) }),
    fromWire: ({ logStart }) => (logStart ? readJson(logStart, isTopicPartition) : undefined),
  },
  own: textIn('logStart'),
  answer: async ({ broker }, { topic, partition }) => {
    const { offset } = await broker().listOffsets({ topic, partition, at: { kind: 'earliest' } });
    return { offset };
  },
};

function isTopicPartition({ topic, partition }: TopicPartition): boolean {
  return typeof topic === 'string' && Number.isInteger(partition);
}
