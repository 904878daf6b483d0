/** Who should read what. Racks play no part, as in Kafka's two assignors. */
import type { Uuid } from '../../model/ids.ts';
import type { PartitionKey } from '../../model/topic-partition.ts';
import { keyOf, numberIn, topicIdIn, type Partitions } from './partitions.ts';

export interface Subscriber {
  readonly memberId: string;
  readonly groupInstanceId: string | undefined;
  /** Only topics that are to be assigned. */
  readonly topics: ReadonlySet<Uuid>;
  /** Its last target. No partition is in two of them. */
  readonly before: Partitions;
}

/** How many partitions each topic has. Each has at least one subscriber. */
export type PartitionCounts = ReadonlyMap<Uuid, number>;

/** Returns the targets in the order of the subscribers. */
type Assignor = (subscribers: readonly Subscriber[], counts: PartitionCounts) => Partitions[];

export const DEFAULT_ASSIGNOR = 'uniform';
export const ASSIGNORS: ReadonlyMap<string, Assignor> = new Map([
  ['uniform', uniform],
  ['range', range],
]);

/** Neighbouring partitions, and the same numbers of all topics of the same size. Static members keep their place in the order. */
function range(subscribers: readonly Subscriber[], counts: PartitionCounts): Partitions[] {
  const hands = subscribers.map((subscriber) => ({
    place:
      subscriber.groupInstanceId === undefined
        ? `1${subscriber.memberId}`
        : `0${subscriber.groupInstanceId}`,
    topics: subscriber.topics,
    target: new Set<PartitionKey>(),
  }));
  const inOrder = hands.toSorted((a, b) => (a.place < b.place ? -1 : 1));
  for (const [topicId, count] of counts) {
    const readers = inOrder.filter(({ topics }) => topics.has(topicId));
    let next = 0;
    for (const [at, { target }] of readers.entries()) {
      const end = next + Math.floor(count / readers.length) + (at < count % readers.length ? 1 : 0);
      for (; next < end; next += 1) target.add(keyOf(topicId, next));
    }
  }
  return hands.map(({ target }) => target);
}

interface Hand {
  readonly topics: ReadonlySet<Uuid>;
  readonly keys: PartitionKey[];
}

/** Members keep what they have, unless one with at least two partitions fewer could read it. */
function uniform(subscribers: readonly Subscriber[], counts: PartitionCounts): Partitions[] {
  const hands = subscribers.map(({ topics, before }): Hand => {
    const isKept = (key: PartitionKey) =>
      topics.has(topicIdIn(key)) && numberIn(key) < counts.get(topicIdIn(key))!;
    return { topics, keys: [...before].filter(isKept) };
  });
  const taken = new Set(hands.flatMap(({ keys }) => keys));
  const free = new Map(
    Array.from(counts, ([topicId, count]) => {
      const keys = Array.from({ length: count }, (_, partition) => keyOf(topicId, partition));
      return [topicId, keys.filter((key) => !taken.has(key))];
    }),
  );
  if (hands.every(({ topics }) => topics.size === counts.size))
    dealAlike(hands, [...free.values()].flat());
  else dealUnlike(hands, free);
  return hands.map(({ keys }) => new Set(keys));
}

/** All read the same topics. Those that have the most keep the extra partitions, so as few move as possible. */
function dealAlike(hands: readonly Hand[], free: PartitionKey[]): void {
  const total = hands.reduce((sum, { keys }) => sum + keys.length, free.length);
  const shares = hands
    .toSorted((a, b) => b.keys.length - a.keys.length)
    .map(({ keys }, at) => {
      return { keys, size: Math.floor(total / hands.length) + (at < total % hands.length ? 1 : 0) };
    });
  for (const { keys, size } of shares) {
    if (keys.length <= size) continue;
    // It gives up the highest numbers of all its topics, and not one whole topic, which may be the busy one.
    keys.sort((a, b) => numberIn(a) - numberIn(b) || (a < b ? -1 : 1));
    for (const key of keys.splice(size)) free.push(key);
  }
  free.sort();
  let next = 0;
  for (let short = shares; next < free.length;) {
    short = short.filter(({ keys, size }) => keys.length < size);
    for (const { keys } of short) keys.push(free[next++]!);
  }
}

interface Reader {
  readonly hand: Hand;
  /** What it has of one topic. */
  readonly keys: PartitionKey[];
}

/** Each move makes the sizes more even, so this ends. */
function dealUnlike(
  hands: readonly Hand[],
  free: ReadonlyMap<Uuid, readonly PartitionKey[]>,
): void {
  const readersOf = new Map<Uuid, Reader[]>(Array.from(free.keys(), (topicId) => [topicId, []]));
  const sizes = new Map(hands.map((hand) => [hand, hand.keys.length]));
  for (const hand of hands) {
    const own = new Map<Uuid, PartitionKey[]>(Array.from(hand.topics, (topicId) => [topicId, []]));
    for (const key of hand.keys.splice(0).toSorted()) own.get(topicIdIn(key))!.push(key);
    for (const [topicId, keys] of own) readersOf.get(topicId)!.push({ hand, keys });
  }
  const sizeOf = ({ hand }: Reader): number => sizes.get(hand)!;
  const give = (reader: Reader, key: PartitionKey): void => {
    reader.keys.push(key);
    sizes.set(reader.hand, sizeOf(reader) + 1);
  };
  const poorest = (readers: readonly Reader[]) =>
    readers.reduce((a, b) => (sizeOf(b) < sizeOf(a) ? b : a));
  const moveOne = (readers: readonly Reader[]): boolean => {
    const to = poorest(readers);
    const from = readers.reduce((a, b) => (b.keys.length > 0 && sizeOf(b) > sizeOf(a) ? b : a), to);
    if (sizeOf(from) - sizeOf(to) < 2) return false;
    sizes.set(from.hand, sizeOf(from) - 1);
    give(to, from.keys.pop()!);
    return true;
  };
  // Topics with few readers leave little choice, so they come first.
  const topics = [...readersOf].toSorted(([, a], [, b]) => a.length - b.length);
  for (const [topicId, readers] of topics)
    for (const key of free.get(topicId)!) give(poorest(readers), key);
  for (let open = topics; open.length > 0;) {
    const moved = open.filter(([, readers]) => moveOne(readers));
    // Only a round over all topics in which nothing moves shows that it is done.
    open = moved.length > 0 || open === topics ? moved : topics;
  }
  for (const [, readers] of topics)
    for (const { hand, keys } of readers) for (const key of keys) hand.keys.push(key);
}
