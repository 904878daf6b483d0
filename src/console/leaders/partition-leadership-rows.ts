/**
 * Builds the rows of the console's leadership map, one per partition, and classifies each
 * partition's problems.
 */
import type { LeaderMap, LeaderRow, TopicLeaders } from '../../api/views/partition-leader-map.ts';
import { internalTopicsLast } from '../../model/topic-partition.ts';
import type { ClusterView } from '../response-types.ts';
import { COLLATOR } from '../sorted-rows.ts';

export interface MapRow {
  readonly topic: string;
  readonly partition: number;
  readonly leader: number | null;
  readonly term: number;
  /** The partition's replicas. The first one is the preferred leader. */
  readonly replicas: readonly number[];
  readonly inSync: readonly number[];
  readonly target: readonly number[] | undefined;
  /** The lag of the slowest replica, in offsets. */
  readonly lag: number;
  readonly lags: Readonly<Record<string, number>>;
}

/** The states of a partition, the most important first. */
export const STATES = ['no-leader', 'under-replicated', 'moving', 'not-preferred'] as const;
export type MapState = (typeof STATES)[number];

export interface MapFilter {
  /** Matches partitions whose topic name contains this string. */
  readonly topic: string;
  /** Matches partitions that have, or are getting, a replica on this broker. */
  readonly broker?: number | undefined;
}

/** Caches rows, so that a partition that is unchanged between updates keeps the same row object. */
const known = new WeakMap<LeaderRow, MapRow>();

export function rowsOf({ topics }: LeaderMap): MapRow[] {
  const sorted = topics.toSorted((a, b) => COLLATOR.compare(a.name, b.name));
  return internalTopicsLast(sorted).flatMap((topic) =>
    topic.partitions.map((row, at) => rowOf(topic, row, at)),
  );
}

function rowOf({ name }: TopicLeaders, shown: LeaderRow, partition: number): MapRow {
  const before = known.get(shown);
  if (before?.topic === name && before.partition === partition) return before;
  const [leader, term, replicas, { inSync = replicas, target, lag: lags = {} } = {}] = shown;
  const lag = Math.max(0, ...Object.values(lags));
  const row = { topic: name, partition, leader, term, replicas, inSync, target, lag, lags };
  known.set(shown, row);
  return row;
}

export function isIn(state: MapState, { leader, replicas, inSync, target }: MapRow): boolean {
  switch (state) {
    case 'no-leader':
      return leader === null;
    case 'under-replicated':
      return leader !== null && inSync.length < replicas.length;
    case 'moving':
      return target !== undefined;
    case 'not-preferred':
      return leader !== null && leader !== replicas[0];
  }
}

/** The row's most important state, or undefined if it is healthy. */
export function stateOf(row: MapRow): MapState | undefined {
  return STATES.find((state) => isIn(state, row));
}

export function matching(rows: readonly MapRow[], { topic, broker }: MapFilter): readonly MapRow[] {
  if (topic === '' && broker === undefined) return rows;
  const part = topic.toLowerCase();
  return rows.filter(
    (row) =>
      row.topic.toLowerCase().includes(part) &&
      (broker === undefined || row.replicas.includes(broker)),
  );
}

export interface MapBroker {
  readonly id: number;
  /** Why the broker is not expected to lead anything. */
  readonly status: 'down' | 'draining' | undefined;
}

/** Includes the registered brokers that have no replicas, because they affect the balance. */
export function brokersOf(
  rows: readonly MapRow[],
  registered: readonly Pick<
    ClusterView['brokers'][number],
    'nodeId' | 'isConnected' | 'isDraining'
  >[],
): MapBroker[] {
  const statuses = new Map<number, MapBroker['status']>();
  for (const { replicas, leader } of rows) {
    for (const id of replicas) statuses.set(id, undefined);
    if (leader !== null) statuses.set(leader, undefined);
  }
  for (const { nodeId, isConnected, isDraining } of registered) {
    if (isConnected) statuses.set(nodeId, isDraining ? 'draining' : undefined);
    else statuses.set(nodeId, 'down');
  }
  return Array.from(statuses, ([id, status]) => ({ id, status })).toSorted((a, b) => a.id - b.id);
}

export { showTopicPartition as nameOf } from '../../model/topic-partition.ts';
