/** Deletes the objects that failed or interrupted updates have left behind (partition-manifest-update.ts). */
import type { Head } from './partition-manifest.ts';
import type { StoredPartition } from './read-and-write-archived-partitions.ts';

export interface SweepResult {
  /** True if the cleanup stopped early because it reached its limit on deletions (`deletesMax`). */
  readonly isIncomplete: boolean;
  /**
   * True if the cleanup kept some unreferenced objects because they are newer than the partition's
   * manifest. An update in progress might be about to add those objects to the manifest. They can
   * be deleted only after the manifest has been written again.
   */
  readonly hasNewerObjects: boolean;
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
  const named = new Set(head.entries.map(({ name }) => name));
  for await (const { name } of stored.objectsOf(head.entries)) named.add(name);
  let hasNewerObjects = false;
  let deletes = 0;
  for await (const { name, version } of stored.listObjects()) {
    if (named.has(name)) continue;
    if (version > head.version) hasNewerObjects = true;
    else if (deletes++ === deletesMax) return { isIncomplete: true, hasNewerObjects };
    else await stored.deleteObject(name);
  }
  return { isIncomplete: false, hasNewerObjects };
}
