import type { Cluster } from '../cluster/cluster.ts';

/** The largest `max.message.bytes` of those topics whose configs the client may describe. Undefined if there are none. */
export async function largestBatchOf(
  cluster: Cluster,
  topics: readonly string[],
): Promise<number | undefined> {
  const limits = await Promise.all(
    topics.map(async (topic) => {
      const entries = await cluster
        .request('DescribeConfigs', (broker) => broker.describeTopicConfig(topic), { retry: false })
        .catch(() => []);
      return Number(entries.find(({ name }) => name === 'max.message.bytes')?.value ?? 0);
    }),
  );
  return Math.max(0, ...limits) || undefined;
}
