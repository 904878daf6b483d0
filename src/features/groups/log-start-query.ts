import { readJson, textIn, type BrokerQuery } from '../../cluster/broker-query.ts';
import type { ClusterContext } from '../../cluster/context.ts';
import type { Uuid } from '../../model/ids.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';

/** With the topic's id, because the peer may have missed that the topic was recreated. */
type Requested = TopicPartition & { readonly topicId: Uuid };

/** For a coordinator that has no link to the partition's leader. The peer asks the leader for it. */
export const logStartQuery: BrokerQuery<
  Requested,
  { readonly offset?: number | undefined },
  Pick<ClusterContext, 'broker'>
> = {
  asked: {
    toWire: (requested) => ({ logStart: JSON.stringify(requested) }),
    fromWire: ({ logStart }) => (logStart ? readJson(logStart, isRequested) : undefined),
  },
  own: textIn('logStart'),
  answer: async ({ broker }, { topic, partition, topicId }) => {
    const tp = { topic, partition, topicId };
    const { offset } = await broker().listOffsets({ ...tp, at: { kind: 'earliest' } });
    return { offset };
  },
};

function isRequested({ topic, partition, topicId }: Requested): boolean {
  return typeof topic === 'string' && Number.isInteger(partition) && typeof topicId === 'string';
}
