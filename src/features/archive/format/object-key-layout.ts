/** Where things are stored in the bucket (docs/internals/formats/archive.md). */
import { uuidToText, isUuidText } from '../../../base/kafka-uuid-base64url.ts';
import type { PartitionId } from '../../../model/topic-partition.ts';
import type { Random } from '../../../platform/random.ts';
import { uuid } from '../../../model/ids.ts';

export const OWNER = 'owner';
export const HEAD = 'head';
export const HISTORY = 'history/';
/**
 * Matches an object name in a partition's archive. The name has the form VERSION-RANDOM. Each
 * partition has a versioned manifest that lists its objects, and VERSION is the manifest version
 * that added this object.
 *
 * Older parts of the manifest are stored as separate objects, whose names have the same form.
 */
export const OBJECT_NAME = /^(\d{1,15})-[\w-]{22}$/;

const CATALOG_NAME = /\/catalog\/(\d{4}-\d\d-\d\dT\d\d)-(\d\d)-(\d\d\.\d{3}Z)$/;
const RETAINED_NAME = /^history\/(\d{4}-\d\d-\d\dT\d\d)-(\d\d)-(\d\d\.\d{3}Z)-(\d{1,15})$/;

/** Identifies a copy of a head that was stored right before an update dropped something from it. */
export interface RetainedRef {
  readonly version: number;
  /** The head was still current at this time. */
  readonly timeMs: number;
}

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
  return `${markerPrefix(clusterId)}${topicId}.${partition}`;
}

export function markerPrefix(clusterId: string): string {
  return `${clusterId}/partitions/`;
}

/** Undefined for any key that `partitionMarkerKey` did not generate. */
export function parseMarkerKey(key: string): PartitionId | undefined {
  const [, topicId = '', partition] = /\/partitions\/([\w-]+)\.(\d{1,9})$/.exec(key) ?? [];
  return isUuidText(topicId) ? { topicId: uuid(topicId), partition: Number(partition) } : undefined;
}

export function generationsPrefix(clusterId: string): string {
  return `${clusterId}/generations/`;
}

export function catalogPrefix(clusterId: string): string {
  return `${clusterId}/catalog/`;
}

/**
 * The object key of a catalog, which is a snapshot of the metadata and group offsets. The keys sort
 * by time. They contain no colons, because Windows does not allow colons in file names.
 */
export function catalogKey(clusterId: string, timeMs: number): string {
  return catalogPrefix(clusterId) + timeInKey(timeMs);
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

export function retainedName({ timeMs, version }: RetainedRef): string {
  return `${HISTORY}${timeInKey(timeMs)}-${version}`;
}

/** Undefined for any name that `retainedName` did not generate. */
export function parseRetainedName(name: string): RetainedRef | undefined {
  const [, hour, minute, second, version] = RETAINED_NAME.exec(name) ?? [];
  const timeMs = Date.parse(`${hour}:${minute}:${second}`);
  return Number.isNaN(timeMs) ? undefined : { timeMs, version: Number(version) };
}

function timeInKey(timeMs: number): string {
  return new Date(timeMs).toISOString().replaceAll(':', '-');
}
