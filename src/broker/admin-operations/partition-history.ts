/** The history of a partition, including which broker led it when. */
import type { PartitionHistory } from '../../api/views/history.ts';
import { partitionKey, type TopicPartition } from '../../model/topic-partition.ts';
import { topicOf } from '../access-control/authorizer-types.ts';
import type { BrokerApi } from '../../api/broker-api.ts';
import { leadershipAt, leadershipsOf } from '../diagnostics/history/leadership-history.ts';
import { partitionFromWire } from '../../api/wire/requests.ts';
import { queryAll, HISTORIES, joined, ownEvents, timeToWire } from './histories.ts';
import { operation } from './define-admin-operation.ts';
import { requestIn } from './codecs.ts';

interface PartitionHistoryRequest extends TopicPartition {
  /**
   * Selects the partition's history events around this time. If undefined, the latest events are
   * selected.
   */
  readonly atMs: number | undefined;
}

export const describePartitionHistory = operation({
  name: 'partition-history',
  needs: 'describe',
  subjectOf: topicOf,
  request: requestIn(
    'partitionHistory',
    ({ atMs, ...tp }): PartitionHistoryRequest => ({
      ...partitionFromWire(tp),
      atMs: atMs ?? undefined,
    }),
    ({ atMs, ...tp }) => ({ ...tp, atMs: timeToWire(atMs) }),
  ),
  answer: HISTORIES,
  question: ownEvents,
  execute: async (broker, { atMs, ...tp }) =>
    queryAll(broker, { partition: partitionKey(broker.locate(tp).id), atMs }),
});

export async function partitionHistory(
  broker: Pick<BrokerApi, 'ask'>,
  { topic, partition }: TopicPartition,
  atMs?: number,
): Promise<PartitionHistory> {
  const history = joined(await broker.ask(describePartitionHistory, { topic, partition, atMs }));
  const leaderships = leadershipsOf(history.events);
  const at =
    atMs === undefined ? {} : { at: { atMs, leadership: leadershipAt(leaderships, atMs) } };
  return { topic, partition, ...at, leaderships, ...history };
}
