/** Where things are stored in the bucket (docs/internals/formats/archive.md). */
import { uuidToText } from '../base/kafka-uuid-base64url.ts';
import type { PartitionId } from '../model/topic-partition.ts';
import type { Random } from '../platform/random.ts';

export const OWNER = 'owner';
export const HEAD = 'head';
/**
 * Matches an object name in a partition's archive. The name has the form VERSION-RANDOM. Each
 * partition has a versioned manifest that lists its objects, and VERSION is the manifest version
 * that added this object.
 *
 * Older parts of the manifest are stored as separate objects, whose names have the same form.
 */
export const OBJECT_NAME = /^(\d{1,15})-[\w-]{22}$/;

const CATALOG_NAME = /\/catalog\/(\d{4}-\d\d-\d\dT\d\d)-(\d\d)-(\d\d\.\d{3}Z)$/;

export function ownerKey(clusterId: string): string {
  return `${clusterId}/${OWNER}`;
}

export function probeKey(clusterId: string, nodeId: number): string {
  return `${clusterId}/probe-${nodeId}`;
}

/**
 * The key of the marker object that records that a partition has been archived. It is outside the
 * topic's key prefix, so that it survives an accidental deletion of that prefix.
 */
export function partitionMarkerKey(clusterId: string, topicId: string, partition: number): string {
  return `${clusterId}/partitions/${topicId}.${partition}`;
}

export function catalogPrefix(clusterId: string): string {
  return `${clusterId}/catalog/`;
}

/**
 * The object key of a catalog, which is a snapshot of the metadata and group offsets. The keys sort
 * by time. They contain no colons, because Windows does not allow colons in file names.
 */
export function catalogKey(clusterId: string, timeMs: number): string {
  return catalogPrefix(clusterId) + new Date(timeMs).toISOString().replaceAll(':', '-');
}

/**
 * Returns the time that is encoded in the object key of an archive catalog, or undefined for any
 * other key.
 */
export function timeOfCatalog(key: string): number | undefined {
  const [, hour, minute, second] = CATALOG_NAME.exec(key) ?? [];
  const timeMs = Date.parse(`${hour}:${minute}:${second}`);
  return Number.isNaN(timeMs) ? undefined : timeMs;
}

export function topicPrefix(clusterId: string, topicId: string): string {
  return `${clusterId}/${topicId}/`;
}

export function partitionPrefix(clusterId: string, { topicId, partition }: PartitionId): string {
  return `${topicPrefix(clusterId, topicId)}${partition}/`;
}

export function newObjectName(version: number, random: Pick<Random, 'bytes'>): string {
  return `${version}-${uuidToText(random.bytes(16))}`;
}

/**
 * Returns the manifest version at the start of an object name that `newObjectName` generated.
 * Returns undefined for any other name.
 */
export function versionOfObject(name: string): number | undefined {
  const [, version] = OBJECT_NAME.exec(name) ?? [];
  return version === undefined ? undefined : Number(version);
}
