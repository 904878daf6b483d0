/** Deletes the objects that failed or interrupted updates have left behind (partition-manifest-update.ts). */
import type { Head, ObjectRef } from './partition-manifest.ts';
import type { StoredPartition } from './read-and-write-archived-partitions.ts';

export interface SweepResult {
  /** True if the cleanup left objects because it reached its limit on deletions (`deletesMax`). */
  readonly isIncomplete: boolean;
  /**
   * True if the cleanup kept some unreferenced objects because they are newer than the partition's
   * manifest. An update in progress might be about to add those objects to the manifest. They can
   * be deleted only after the manifest has been written again.
   */
  readonly hasNewerObjects: boolean;
  /** The objects that the manifest lists and the bucket does not, in offset order. */
  readonly missing: readonly ObjectRef[];
}

/**
 * Deletes the archived objects that are not listed in `head`, the partition's manifest.
 *
 * Each object is tagged with the manifest version for which it was uploaded. Objects with a higher
 * version than `head` are kept, so it is safe to pass an outdated manifest.
 */
export async function sweep(
  stored: StoredPartition,
  head: Head,
  deletesMax: number,
): Promise<SweepResult> {
  const unseen = new Map<string, ObjectRef>();
  for await (const object of stored.objectsOf(head.entries)) unseen.set(object.name, object);
  const named = new Set([...head.entries.map(({ name }) => name), ...unseen.keys()]);
  let hasNewerObjects = false;
  let orphans = 0;
  for await (const { name, version } of stored.listObjects()) {
    unseen.delete(name);
    if (named.has(name)) continue;
    if (version > head.version) hasNewerObjects = true;
    else if (orphans++ < deletesMax) await stored.deleteObject(name);
  }
  return { isIncomplete: orphans > deletesMax, hasNewerObjects, missing: [...unseen.values()] };
}
