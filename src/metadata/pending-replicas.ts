/**
 * Partitions that are created before the lost brokers of a recovery are replaced have too few
 * replicas. An entry keeps the topic's replication factor until the controller has added them.
 */
import type { Uuid } from '../model/ids.ts';
import { targetsOf } from './apply-reassignment-records.ts';
import type { EntryId } from './entries.ts';
import type { MetadataImage } from './metadata-image.ts';
import type { MetadataRecord } from './records.ts';

const KIND = 'pending-replicas';
const SETTLED_MAX = 1000;

export function growthRecords(topicId: Uuid, placed: number, wanted: number): MetadataRecord[] {
  if (placed >= wanted) return [];
  const set = [{ kind: KIND, key: topicId, value: new TextEncoder().encode(String(wanted)) }];
  return [{ kind: 'entries-changed', set, removed: [] }];
}

export function pendingFactorOf(image: MetadataImage, topicId: string): number | undefined {
  const value = image.entries(KIND).get(topicId);
  return value && Number(new TextDecoder().decode(value));
}

/** The entries of topics that have their replicas by now, or were deleted. */
export function settledEntries(image: MetadataImage): EntryId[] {
  return [...image.entries(KIND).keys()]
    .filter((key) => {
      const [topic, wanted] = [image.topicById(key as Uuid), pendingFactorOf(image, key)!];
      return topic === undefined || targetsOf(topic).every(({ length }) => length >= wanted);
    })
    .slice(0, SETTLED_MAX)
    .map((key) => ({ kind: KIND, key }));
}
