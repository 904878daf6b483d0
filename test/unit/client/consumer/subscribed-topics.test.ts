// Goal: a group's leader notices every change since the metadata with which it assigned partitions.
// Method: a real topic cache over a cluster whose one topic comes and goes.
import { expect, it } from 'vitest';
import { TopicCache, type TopicCacheOptions } from '../../../../src/client/cluster/topic-cache.ts';
import type { ConsumerContext } from '../../../../src/client/consumer/consumer-context.ts';
import { SubscribedTopics } from '../../../../src/client/consumer/subscribed-topics.ts';

it('a topic that was absent during the assignment is a change when it is back', async () => {
  let exists = true;
  const partitions = [{ partition: 0, leader: 1, replicas: [1], inSyncReplicas: [1] }];
  const absent = { partitions: [], error: { name: 'UNKNOWN_TOPIC_OR_PARTITION', message: '' } };
  const describe = async (names: readonly string[]) =>
    names.map((name) => ({ name, ...(exists ? { partitions } : absent) }));
  const options = { clock: { monotonic: () => 0 }, maxAgeMs: 0, describe, poll: describe };
  const cluster = { topics: new TopicCache(options as unknown as TopicCacheOptions) };
  const topics = new SubscribedTopics({ cluster, settings: {} } as unknown as ConsumerContext);
  await topics.subscribe(['orders'], false);
  expect(await topics.refresh()).toBe('none');
  exists = false;
  await topics.load(['orders']);
  exists = true;
  expect(await topics.refresh(true)).toBe('partitions');
});
