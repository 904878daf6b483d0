/** Determines partition leaders by inspecting all brokers directly. */
import type { TopicDescription } from '../api/broker-api.ts';
import { BrokerError } from '../model/errors.ts';
import { partitionKey } from '../model/topic-partition.ts';
import type { Links, Slot } from './fault-injection-interfaces.ts';

export interface View {
  readonly slots: readonly Slot[];
  readonly links: Links;
}

/**
 * Asks each running broker to describe the topic, and returns the first description. Throws if at
 * least one broker responds and every response says that the topic is unknown. Returns undefined if
 * no broker is running, or if the requests fail for another reason.
 */
export async function describe(
  { slots }: View,
  topic: string,
): Promise<TopicDescription | undefined> {
  const rejections: string[] = [];
  for (const { node } of slots) {
    const [description] = (await node?.broker.describeTopics([topic], { allowStale: true })) ?? [];
    if (description?.error === undefined && description !== undefined) return description;
    rejections.push(...(description?.error === undefined ? [] : [description.error.name]));
  }
  const isUnknown = rejections.length > 0 && rejections.every((name) => name === UNKNOWN);
  if (isUnknown) throw new BrokerError(UNKNOWN, `There is no topic "${topic}"; create it first.`);
  return undefined;
}

const UNKNOWN = 'UNKNOWN_TOPIC_OR_PARTITION';

/**
 * Returns the id of the broker that leads the partition and can reach a majority of its replicas.
 * An isolated broker is ignored, even if it still believes that it is the leader.
 */
export function leaderOf(
  view: View,
  { topicId, partitions }: TopicDescription,
  partition: number,
): number | undefined {
  const place = partitions[partition];
  if (place === undefined || topicId === undefined) return undefined;
  const key = partitionKey({ topicId, partition });
  const leaders = view.slots.filter(
    ({ id, node }) =>
      node?.replicas.replica(key)?.isServing === true && reachesMajority(view, id, place.replicas),
  );
  const termOf = ({ node }: Slot): number => node?.replicas.replica(key)?.raft.currentTerm ?? 0;
  return leaders.toSorted((a, b) => termOf(b) - termOf(a))[0]?.id;
}

/**
 * Returns true if the broker `from` can communicate in both directions with a majority of
 * `brokers`. It counts itself if it is in the list.
 */
export function reachesMajority(
  { slots, links }: View,
  from: number,
  brokers: readonly number[],
): boolean {
  const reached = slots.filter(
    ({ id, isRunning }) =>
      brokers.includes(id) && isRunning && !links.isCut(from, id) && !links.isCut(id, from),
  );
  return reached.length * 2 > brokers.length;
}

/** Whether every partition has a leader and every broker that is not cut off knows it. */
export async function hasLeaders(view: View, topic: string): Promise<boolean> {
  const description = await describe(view, topic);
  if (description === undefined) return false;
  const leaders = description.partitions.map((_, partition) =>
    leaderOf(view, description, partition),
  );
  if (leaders.includes(undefined)) return false;
  const all = view.slots.map(({ id }) => id);
  for (const { id, node } of view.slots) {
    if (node === undefined || !reachesMajority(view, id, all)) continue;
    const [seen] = await node.broker.describeTopics([topic]);
    if (!leaders.every((leader, at) => seen?.partitions[at]?.leader === leader)) return false;
  }
  return true;
}
