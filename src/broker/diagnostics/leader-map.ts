/**
 * A compact map of the leaders of all partitions, small enough to poll every second with 10,000
 * partitions. `describeTopics` returns the same information at seven times the size.
 */
import type { BrokerLags, LeaderMap, LeaderRow } from '../../api/views/partition-leader-map.ts';
import { BrokerError } from '../../model/errors.ts';
import type { BrokerApi, PartitionLeadership } from '../../api/broker-api.ts';
import { listLags } from '../admin-operations/list-lagging-replicas.ts';

export async function leaderMap(
  broker: Pick<BrokerApi, 'ask' | 'describeTopics'>,
): Promise<LeaderMap> {
  const [topics, lags] = await Promise.all([broker.describeTopics(), knownLags(broker)]);
  return {
    topics: topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map((row) => rowOf(row, lags.get(`${name}/${row.partition}`))),
    })),
  };
}

function rowOf(
  { leader, leaderEpoch, replicas, inSyncReplicas, target }: PartitionLeadership,
  lag: BrokerLags | undefined,
): LeaderRow {
  const isUsual =
    inSyncReplicas.length === replicas.length && target === undefined && lag === undefined;
  if (isUsual) return [leader ?? null, leaderEpoch, replicas];
  const unusual = {
    ...(inSyncReplicas.length === replicas.length ? {} : { inSync: inSyncReplicas }),
    ...(target && { target }),
    ...(lag && { lag }),
  };
  return [leader ?? null, leaderEpoch, replicas, unusual];
}

/**
 * Returns the replica lag of each partition, or an empty map if the broker rejects the query. That
 * way, a client that has permission to describe topics but not the cluster still gets the list of
 * leaders.
 */
async function knownLags(broker: Pick<BrokerApi, 'ask'>): Promise<ReadonlyMap<string, BrokerLags>> {
  try {
    const rows = (await broker.ask(listLags, {})).flatMap((ofLeader) =>
      Object.entries(ofLeader).flatMap(([topic, partitions]) =>
        Object.entries(partitions).map(([number, lag]) => [`${topic}/${number}`, lag] as const),
      ),
    );
    return new Map(rows);
  } catch (error) {
    if (error instanceof BrokerError) return new Map();
    throw error;
  }
}
