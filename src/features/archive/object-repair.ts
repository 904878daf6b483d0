/** Uploads missing and unreadable objects again, as long as the leader's log has their records. */
import type { HeadEntry } from './format/partition-manifest.ts';
import { ArchiveDamage, type StoredHead } from './format/stored-partition.ts';
import { messageOf } from '../../base/error-message.ts';
import { StoreMisconfigured } from '../../platform/object-store.ts';
import type { ArchiveSettings } from '../../cluster/metadata/topic-settings.ts';
import { HeadConflict } from './manifest-cache.ts';
import { mayReplace, replaceAll, uploadRange, type RoundModules } from './upload-cycle.ts';

export type RepairResult =
  | { readonly kind: 'intact' | 'unfinished' }
  | { readonly kind: 'unreadable'; readonly problem: string };

/** Limits how long one partition holds up the uploads of the others. */
const CHECKS_MAX = 8;

/** Checks the head's suspects, newest first, because the log is most likely to have their records. */
export async function repairObjects(
  settings: ArchiveSettings,
  modules: RoundModules,
): Promise<RepairResult> {
  const { replica, head, context } = modules;
  const { suspects } = head;
  let base = await head.load();
  for (const entry of [...suspects.values()].toSorted((a, b) => b.to - a.to).slice(0, CHECKS_MAX)) {
    const error = await head
      .unlessOutdated(base.head, () => verify(base, entry, modules))
      .then(
        () => undefined,
        (reason: unknown) => reason,
      );
    if (error instanceof HeadConflict) throw error;
    if (error !== undefined) {
      const isPermanent = error instanceof ArchiveDamage || error instanceof StoreMisconfigured;
      const repaired = isPermanent ? await replace(base, entry, settings, modules) : undefined;
      const [offsets, reason] = [`${entry.from} to ${entry.to - 1}`, messageOf(error)];
      if (repaired === undefined) {
        const problem = `cannot read the archived offsets ${offsets} of ${replica.options.name}: ${reason}`;
        return { kind: 'unreadable', problem };
      }
      base = repaired;
      context.logger.warn('archive-repaired', { partition: replica.options.name, offsets, reason });
    }
    suspects.delete(entry.name);
  }
  return { kind: suspects.size === 0 ? 'intact' : 'unfinished' };
}

async function verify(base: StoredHead, entry: HeadEntry, { head }: RoundModules): Promise<void> {
  if (!(await head.stored.isListed(base.head, entry))) return;
  await (entry.kind === 'page' ? head.stored.readPage(entry) : head.stored.readObject(entry));
}

/** Returns undefined if the log cannot replace the entry. */
async function replace(
  base: StoredHead,
  entry: HeadEntry,
  settings: ArchiveSettings,
  modules: RoundModules,
): Promise<StoredHead | undefined> {
  const { replica, head } = modules;
  const from = Math.max(entry.from, base.head.start);
  if (!settings.isCopied || from < replica.log.logStartOffset) return undefined;
  if (base.head.end > replica.lastStableOffset) return undefined;
  if (!(await head.matchesLog(base.head))) return undefined;
  const update = head.update(base);
  if (settings.isCompacted && !base.head.isTiered) {
    // Compaction may have removed a tombstone from the range, whose key is in an older object.
    if (!(await mayReplace(update, modules))) return undefined;
    await replaceAll(update, replica.lastStableOffset, modules);
  } else {
    await update.remove(entry);
    await uploadRange(update, { from, before: entry.to }, modules);
  }
  // If the bucket refuses the new object too, uploading would never end, and would hide the problem.
  const added = update.entries.find(({ to }) => to > from);
  try {
    if (added?.kind === 'object' && added.from < entry.to) await head.stored.readIndex(added);
  } catch {
    head.mayHaveOrphans = true;
    return undefined;
  }
  head.mayHaveOrphans = true;
  return head.commit(update);
}
