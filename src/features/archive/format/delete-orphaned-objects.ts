/**
 * Finds what a sweep deletes: the retained heads that have expired, and the objects that no other
 * head names. Failed updates leave such objects too (manifest-update.ts).
 */
import { retainedName, type RetainedRef } from './object-key-layout.ts';
import type { Head, ObjectRef } from './partition-manifest.ts';
import { ArchiveDamage, type StoredPartition } from './stored-partition.ts';

export interface Sweep {
  /**
   * The names to delete, in this order, so that no retained head outlives its objects. No later head
   * can name them, so they can be deleted at any time.
   */
  readonly garbage: string[];
  /** True if there is more garbage than the list has room for. */
  readonly isIncomplete: boolean;
  /**
   * True if some unreferenced objects are newer than the head. An update in progress might be about
   * to add them, so they can be deleted only after the head has been written again.
   */
  readonly hasNewerObjects: boolean;
  /** True if retained heads remain. */
  readonly hasHistory: boolean;
  /** The objects that the head lists and the bucket does not, in offset order. */
  readonly missing: readonly ObjectRef[];
}

const GARBAGE_MAX = 10_000;

/**
 * It is safe to pass an outdated `head`, because objects with a higher version are kept. The head
 * must have been read before this call: whatever it lacks is then in the history that is listed here.
 */
export async function planSweep(
  stored: StoredPartition,
  head: Head,
  isExpired: (retained: RetainedRef) => Promise<boolean>,
): Promise<Sweep> {
  const unseen = new Map<string, ObjectRef>();
  for await (const object of stored.objectsOf(head.entries)) unseen.set(object.name, object);
  const named = new Set([...head.entries.map(({ name }) => name), ...unseen.keys()]);
  const garbage: string[] = [];
  let hasHistory = false;
  // An unreadable head may have named any object up to its version.
  let unreadableVersion = -1;
  for (const retained of await stored.listRetained()) {
    if (garbage.length < GARBAGE_MAX && (await isExpired(retained))) {
      garbage.push(retainedName(retained));
      continue;
    }
    hasHistory = true;
    try {
      await addNames(stored, retained, named);
    } catch (error) {
      if (!(error instanceof ArchiveDamage)) throw error;
      unreadableVersion = retained.version;
    }
  }
  let hasNewerObjects = false;
  for await (const { name, version } of stored.listObjects()) {
    unseen.delete(name);
    if (named.has(name) || version <= unreadableVersion) continue;
    if (version > head.version) hasNewerObjects = true;
    else if (garbage.length < GARBAGE_MAX) garbage.push(name);
  }
  const isIncomplete = garbage.length === GARBAGE_MAX;
  return { garbage, isIncomplete, hasNewerObjects, hasHistory, missing: [...unseen.values()] };
}

async function addNames(
  stored: StoredPartition,
  retained: RetainedRef,
  named: Set<string>,
): Promise<void> {
  for (const entry of (await stored.readRetained(retained)).entries) {
    // Most pages are in many heads, and are read once.
    if (named.has(entry.name)) continue;
    for await (const { name } of stored.objectsOf([entry])) named.add(name);
    named.add(entry.name);
  }
}
