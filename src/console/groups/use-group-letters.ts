import { useSignal } from '@preact/signals';
import { useEffect, useRef } from 'preact/hooks';
import type { DeadLetterCount, DeadLetterSource } from '../../api/views/dead-letter-count.ts';
import { decompressBatch } from '../../client/codecs/batch-compression.ts';
import { parkedTopicOf } from '../../client/consumer/retries/retry-headers.ts';
import type { DeadLetter } from '../../client/dead-letters/formats.ts';
import {
  listDeadLetters,
  type DeadLetterQueue,
} from '../../client/dead-letters/list-dead-letters.ts';
import type { BrokerError } from '../../model/errors.ts';
import { topicNameFault } from '../../model/topic-partition.ts';
import { connection } from '../broker-client/broker-connection.ts';
import { useView, type ViewError } from '../broker-client/use-api-subscription.ts';
import { useDeadLetters } from '../overview/use-dead-letters.ts';
import type { TopicView } from '../topics/response-types.ts';
import type { GroupView } from './response-types.ts';
import { partitionsIn, unavailableNotice } from '../../api/views/unavailable-partitions.ts';
import { leaderlessIn } from '../../record/keyless-partition.ts';

/** The page reads only this many offsets at the end of each partition. */
export const LAST_OFFSETS = 2000;
const INTERVAL_MS = 5000;

export interface GroupLetters {
  readonly queue: DeadLetterQueue & DeadLetterSource;
  /** The dead letters, newest first. Undefined while they are loading. */
  readonly found: DeadLetter[] | ViewError | undefined;
  readonly count: DeadLetterCount | undefined;
  /** The dead letters in the group's other topics, after a change of `parkIn`. */
  readonly others: readonly DeadLetterCount[];
  /** Names the partitions that could not be read. */
  readonly missing: string | undefined;
  readonly refresh: () => void;
}

/**
 * Loads a group's dead letters, and again whenever their topic grows. Returns undefined if the
 * group has no dead-letter topic. `group` is 'missing' if it does not exist, which its dead letters
 * still can.
 */
export function useGroupLetters(
  groupId: string,
  group: GroupView | 'missing' | undefined,
): GroupLetters | undefined {
  const counted = useDeadLetters(groupId).filter((one) => one.count !== undefined);
  // The list stays on its topic when the last dead letter there is settled.
  const parkIn = useRef<string | undefined>(undefined);
  parkIn.current = counted[0]?.topic ?? parkIn.current;
  const queue = group && queueOf(groupId, group, parkIn.current);
  const view = useView<TopicView>(queue && `/v1/topics/${queue.topic}`, INTERVAL_MS).value;
  const partitions = view.value?.partitions;
  const ends = partitions?.map(({ endOffset }) => endOffset).join();
  const skipped = queue ? partitionsIn(queue.topic, leaderlessIn(partitions ?? [])) : [];
  const loaded = useSignal<{ groupId: string; found: GroupLetters['found'] } | undefined>(
    undefined,
  );
  const refreshCount = useSignal(0);
  const broker = connection.value;
  useEffect(() => {
    if (broker === undefined || !queue || ends === undefined) return undefined;
    let isWanted = true;
    void listDeadLetters(broker, { ...queue, skipped }, LAST_OFFSETS)
      .then(
        (letters) => letters.toReversed().toSorted((a, b) => b.atMs - a.atMs),
        ({ errorName: name = 'UNKNOWN_SERVER_ERROR', message }: Partial<BrokerError> & Error) => ({
          name,
          message,
        }),
      )
      .then((found) => isWanted && (loaded.value = { groupId, found }));
    return () => void (isWanted = false);
  }, [broker, groupId, queue?.topic, ends, skipped.length, refreshCount.value]);
  if (!queue) return undefined;
  if (queue.groupType === 'consumer' && view.error?.name === 'UNKNOWN_TOPIC_OR_PARTITION')
    return undefined;
  const found = loaded.value?.groupId === groupId ? loaded.value.found : view.error;
  const isPartial =
    skipped.length > 0 ||
    partitions?.some((one) => (one.endOffset ?? 0) - (one.startOffset ?? 0) > LAST_OFFSETS);
  const count = Array.isArray(found)
    ? { ...queue, count: found.length, ...(isPartial && { bound: 'at least' as const }) }
    : undefined;
  return {
    queue,
    missing: unavailableNotice(skipped),
    found,
    count,
    others: counted.filter(({ topic }) => topic !== queue.topic),
    refresh: () => void (refreshCount.value += 1),
  };
}

function queueOf(
  groupId: string,
  group: GroupView | 'missing',
  parkIn = parkedTopicOf(groupId),
): GroupLetters['queue'] | undefined {
  const isShare = group !== 'missing' && group.type === 'share';
  const topic = isShare ? group.rules?.deadLetterTopic : parkIn;
  if (!topic || topicNameFault(topic) !== undefined) return undefined;
  return { groupId, groupType: isShare ? 'share' : 'consumer', topic, decompress: decompressBatch };
}
