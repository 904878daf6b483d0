// Goal: a small metadata change is cheap, regardless of the number of partitions.
// Method: changes one topic in a real metadata image, and checks which topics are recomputed.
import { expect, it } from 'vitest';
import { AssignedPartitions } from '../../../../src/cluster/replicas/assigned-partitions.ts';
import { nodeId } from '../../../../src/model/ids.ts';
import { partitionKey } from '../../../../src/model/topic-partition.ts';
import { idOf, Metadata } from '../../metadata/samples.ts';

it('the set of partitions that a broker should host is recomputed only for the topics that changed', () => {
  const metadata = Metadata.upgraded(4);
  for (const id of [1, 2, 3]) {
    const placed = [
      [1, 2, 3],
      [2, 3, 4],
    ];
    metadata.handle({ kind: 'create-topic', topicId: idOf(id), name: `t${id}`, placed });
  }
  const asked: string[] = [];
  const wanted = new AssignedPartitions(nodeId(1), {
    topics: () => metadata.image.topics,
    logSettings: (topicId) => {
      asked.push(metadata.image.topicById(topicId)!.name);
      return { segmentBytes: 1, segmentMs: 1, retentionMs: 1, retentionBytes: 1 };
    },
    groupState: () => expect.unreachable(),
    transactionState: () => expect.unreachable(),
  });
  const keys = (...ids: readonly (readonly [number, number])[]) =>
    ids.map(([topic, partition]) => partitionKey({ topicId: idOf(topic), partition }));
  expect([...wanted.all.keys()]).toEqual(keys([1, 0], [2, 0], [3, 0]));
  expect(asked.splice(0)).toEqual(['t1', 't2', 't3']);
  const moves = [{ topic: 't2', partition: 1, replicas: [1, 3, 4] }];
  metadata.handle({ kind: 'move-partitions', moves, reason: 'test' });
  expect([...wanted.all.keys()]).toEqual(keys([1, 0], [2, 0], [2, 1], [3, 0]));
  expect(asked).toEqual(['t2']);
});
