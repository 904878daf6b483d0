/**
 * Computes the progress of share groups from the state that their coordinator has stored, so that
 * their lag needs no request to the partition leaders.
 */
import type { ShareImage } from './state/share/share-image.ts';
import { uuid } from '../../model/ids.ts';
import { partitionKey, type TopicPartition } from '../../model/topic-partition.ts';
import { backlogOf, pagesByPartition, type Backlog } from './state/share/backlog.ts';
import type { LogEnds } from '../../cluster/replicas/log-ends.ts';
import type { EmptyTails } from './empty-tails.ts';
import type { RetryTopics } from './retry-topics.ts';

interface Progress {
  /** The offset of the first record that the group has not finished processing. */
  readonly offset: number;
  readonly delivered: Backlog;
}

/**
 * Yields the share group's progress in each partition. A partition is skipped if no member has
 * fetched from it yet, because the group has no start offset there until the first fetch.
 */
export function* sharePositionsOf(
  image: ShareImage,
  groupId: string,
  date: () => number,
): Generator<TopicPartition & Progress, void, undefined> {
  const positions = image.all('partition', groupId);
  const pages = pagesByPartition(image.all('page', groupId));
  for (const [id, { name: topic, partitionCount }] of image.all('topic', groupId)) {
    for (let partition = 0; partition < partitionCount; partition += 1) {
      const key = partitionKey({ topicId: uuid(id), partition });
      const state = positions.get(key)?.state;
      if (state === undefined) continue;
      const delivered = backlogOf(state, pages.get(key) ?? [], date);
      yield { topic, partition, offset: delivered.startOffset, delivered };
    }
  }
}

export type Delivered = Partial<Pick<Progress, 'delivered'>>;

interface Log {
  readonly groupId: string;
  readonly retries: Pick<RetryTopics, 'dueEnd'>;
  readonly tails: Pick<EmptyTails, 'lag'>;
  readonly endOf: LogEnds['get'];
}

/**
 * Returns a group's lag in one partition, given the group's position `from`. For a share group, the
 * records that it has already finished beyond that position do not count as lag, nor do those whose
 * retry is not due yet.
 */
export function lagAt(
  position: TopicPartition & Delivered,
  { from, end }: { readonly from: number; readonly end: number },
  { groupId, retries, tails, endOf }: Log,
): number {
  if (position.delivered === undefined) {
    return tails.lag(position, from, retries.dueEnd(groupId, position, { from, end }));
  }
  const { nextOffset, unfinished, delayed } = position.delivered;
  return (
    unfinished -
    delayed +
    tails.lag(position, Math.max(nextOffset, endOf(position, 'earliest') ?? 0), end)
  );
}
