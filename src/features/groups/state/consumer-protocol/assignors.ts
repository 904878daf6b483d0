/**
 * The server-side assignors, which decide which member reads which partitions. Like Kafka's two
 * assignors, they ignore racks.
 */
import type { Uuid } from '../../../../model/ids.ts';
import type { PartitionKey } from '../../../../model/topic-partition.ts';
import { keyOf, numberIn, topicIdIn, type Partitions } from './partition-set.ts';

export interface Subscriber {
  readonly memberId: string;
  readonly groupInstanceId: string | undefined;
  /** The member's subscribed topics, limited to those that this assignment covers. */
  readonly topics: ReadonlySet<Uuid>;
  /** The member's previous target assignment. The targets of different members never overlap. */
  readonly before: Partitions;
}

/** The partition count of each topic to assign. Topics without subscribers are not included. */
export type PartitionCounts = ReadonlyMap<Uuid, number>;

/** Returns the target assignment of each subscriber, in the order of the subscribers. */
type Assignor = (subscribers: readonly Subscriber[], counts: PartitionCounts) => Partitions[];

export const DEFAULT_ASSIGNOR = 'uniform';
export const ASSIGNORS: ReadonlyMap<string, Assignor> = new Map([
  ['uniform', uniform],
  ['range', range],
]);

/**
 * The range assignor gives each member a contiguous range of each topic's partitions. If two topics
 * have the same partition count and subscribers, a member gets the same partition numbers in both.
 * Static members are sorted by instance id, so a new member id does not change their range.
 */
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

interface MemberAssignment {
  readonly topics: ReadonlySet<Uuid>;
  readonly keys: PartitionKey[];
}

/**
 * The sticky, balanced assignor. A member keeps its partitions, unless one of them could go to a
 * member that has at least two partitions fewer.
 */
function uniform(subscribers: readonly Subscriber[], counts: PartitionCounts): Partitions[] {
  const hands = subscribers.map(({ topics, before }): MemberAssignment => {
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
    assignHomogeneous(hands, [...free.values()].flat());
  else assignHeterogeneous(hands, free);
  return hands.map(({ keys }) => new Set(keys));
}

/**
 * Assigns partitions to members that all subscribe to the same topics. If the partitions do not
 * divide evenly, some members get one extra partition. The extra partitions go to the members that
 * currently own the most, so that as few partitions as possible move.
 */
function assignHomogeneous(hands: readonly MemberAssignment[], free: PartitionKey[]): void {
  const total = hands.reduce((sum, { keys }) => sum + keys.length, free.length);
  const shares = hands
    .toSorted((a, b) => b.keys.length - a.keys.length)
    .map(({ keys }, at) => {
      return { keys, size: Math.floor(total / hands.length) + (at < total % hands.length ? 1 : 0) };
    });
  for (const { keys, size } of shares) {
    if (keys.length <= size) continue;
    // This member has too many partitions, so remove those with the highest partition numbers. That
    // takes a few partitions from each of its topics. Removing one whole topic could unbalance the
    // load, because some topics are much busier than others.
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
  readonly hand: MemberAssignment;
  size: number;
}

interface PartitionPool {
  readonly free: readonly PartitionKey[];
  readonly readers: Reader[];
  /**
   * The partitions of this topic that each subscriber holds. Subscribers that hold none have no
   * entry, which is the common case with many topics and many members.
   */
  readonly held: Map<Reader, PartitionKey[]>;
}

/**
 * Assigns partitions when the members subscribe to different topics. It hands out the unassigned
 * partitions, and then moves partitions from more loaded to less loaded members. Each move improves
 * the balance, so the loop terminates.
 */
function assignHeterogeneous(
  hands: readonly MemberAssignment[],
  free: ReadonlyMap<Uuid, readonly PartitionKey[]>,
): void {
  const poolOf = new Map<Uuid, PartitionPool>();
  for (const [topicId, keys] of free)
    poolOf.set(topicId, { free: keys, readers: [], held: new Map() });
  for (const hand of hands) {
    const reader = { hand, size: 0 };
    for (const topicId of hand.topics) poolOf.get(topicId)!.readers.push(reader);
    for (const key of hand.keys.splice(0).toSorted())
      give(poolOf.get(topicIdIn(key))!, reader, key);
  }
  // Assign the topics with the fewest subscribers first, because their partitions have the fewest
  // members to choose from.
  const pools = [...poolOf.values()].toSorted((a, b) => a.readers.length - b.readers.length);
  for (const pool of pools) for (const key of pool.free) give(pool, leastLoaded(pool), key);
  for (let open = pools; open.length > 0;) {
    const moved = open.filter((pool) => moveOne(pool));
    // Stop only after a full pass over all topics has moved no partition.
    open = moved.length > 0 || open === pools ? moved : pools;
  }
  for (const { held } of pools)
    for (const [{ hand }, keys] of held) for (const key of keys) hand.keys.push(key);
}

function give({ held }: PartitionPool, reader: Reader, key: PartitionKey): void {
  const keys = held.get(reader);
  if (keys === undefined) held.set(reader, [key]);
  else keys.push(key);
  reader.size += 1;
}

function leastLoaded({ readers }: PartitionPool): Reader {
  let found = readers[0]!;
  for (const reader of readers) if (reader.size < found.size) found = reader;
  return found;
}

function moveOne(pool: PartitionPool): boolean {
  const to = leastLoaded(pool);
  let from = to;
  for (const reader of pool.held.keys()) if (reader.size > from.size) from = reader;
  if (from.size - to.size < 2) return false;
  const keys = pool.held.get(from)!;
  give(pool, to, keys.pop()!);
  from.size -= 1;
  if (keys.length === 0) pool.held.delete(from);
  return true;
}
