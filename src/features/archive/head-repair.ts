/**
 * `archive repair`: makes a head consistent with the leader's log. Archived records that the log
 * does not have move to a generation first, so a repair loses nothing.
 */
import type { ArchiveRepair } from '../../api/archive-status.ts';
import { ObjectBuilder } from './format/object-format.ts';
import { bytesOf, type Head, type ObjectRef } from './format/partition-manifest.ts';
import { ArchiveDamage } from './format/stored-partition.ts';
import { position } from '../../model/log-position.ts';
import { baseOffsetAt, crcAt } from '../../record/batch-header.ts';
import { endOffsetOf } from '../../storage/reading/find-timestamp.ts';
import { checksumOf } from './batch-checksum.ts';
import type { RoundModules } from './upload-cycle.ts';
import { readLogPart } from './log-source.ts';
import { GenerationWriter } from './generation-writer.ts';

interface Cut {
  readonly offset: number;
  /** The batches before `offset` of the object that it falls into. */
  readonly kept: readonly Uint8Array[];
}

export async function repairHead(
  modules: RoundModules,
  validateOnly: boolean,
): Promise<ArchiveRepair> {
  const { replica, head, context } = modules;
  const base = await head.load();
  // The head may be ahead of the log only because another broker has become the leader.
  await replica.confirmLeadership();
  const { start, end, entries } = base.head;
  const update = head.update(base);
  if (await head.matchesLog(base.head)) {
    const { logStartOffset } = replica.log;
    if (end >= logStartOffset) return { kind: 'none' };
    update.skipTo(logStartOffset);
    if (!validateOnly) await head.commit(update);
    return { kind: 'gap', from: end, to: logStartOffset };
  }
  const { offset, kept } = await findCut(base.head, modules);
  await update.truncate(offset, replica.termAt(position(offset, 0)) ?? 0);
  const builder = new ObjectBuilder(context.limits.blockBytes);
  // The head's start may come from a DeleteRecords that the log does not know. It must not hide the
  // records that the log has at those offsets now.
  if (offset <= start || update.entries.length + kept.length === 0) {
    update.clear(replica.log.logStartOffset, 'repair');
  } else {
    for (const batch of kept) builder.add(batch);
  }
  const bytes = bytesOf(entries) - bytesOf(update.entries) - builder.bytes;
  const from = Math.max(start, offset);
  const isKept = entries.some(({ to }) => to > from);
  const generation = isKept
    ? await GenerationWriter.find(replica.options.id, base.head, context)
    : undefined;
  if (!validateOnly) {
    await generation?.write(head.stored, from);
    const cut = entries.filter((one) => one.from < offset && offset < one.to);
    if (builder.bytes > 0) await update.uploadAgain(builder, cut);
    await head.commit(update);
  }
  return { kind: 'cut', from, to: end, bytes, ...(generation && { generation: generation.url }) };
}

/** What `archive reset` would drop. */
export async function planReset({ replica, head }: RoundModules): Promise<ArchiveRepair> {
  const log = { topicId: replica.options.id.topicId, logStartOffset: replica.log.logStartOffset };
  try {
    const { start, end, entries } = (await head.load()).head;
    return { kind: 'reset', from: start, to: end, bytes: bytesOf(entries), ...log };
  } catch (error) {
    if (!(error instanceof ArchiveDamage)) throw error;
    return { kind: 'unreadable', ...log };
  }
}

/**
 * Finds the end of the last batch on which the archive and the log agree. Two histories never agree
 * again once they differ, so this is a binary search. What the log no longer has is kept: a replica
 * drops a segment only while the head matches its log.
 */
async function findCut({ start, end, entries }: Head, modules: RoundModules): Promise<Cut> {
  const { replica, head } = modules;
  const first = Math.min(Math.max(start, replica.log.logStartOffset), end);
  const objects: ObjectRef[] = [];
  for await (const object of head.stored.objectsOf(entries, first)) objects.push(object);
  let cut: Cut = { offset: objects.at(-1)?.to ?? first, kept: [] };
  for (let [low, high] = [0, objects.length]; low < high;) {
    const middle = (low + high) >> 1;
    const found = await compare(objects[middle]!, objects[middle - 1]?.to ?? first, modules);
    if (found === undefined) low = middle + 1;
    else [cut, high] = [found, middle];
  }
  return cut;
}

/** Undefined if the object has exactly the batches that the log has from `from` to the object's end. */
async function compare(
  object: ObjectRef,
  from: number,
  { replica, head, context }: RoundModules,
): Promise<Cut | undefined> {
  const before = Math.min(object.to, replica.lastStableOffset);
  if (from >= before && from <= object.from) return { offset: from, kept: [] };
  const batches = await head.stored.readObject(object).catch((error: unknown) => {
    // The log replaces a damaged object, if it has all of its records.
    if (error instanceof ArchiveDamage && from <= object.from) return [];
    throw error;
  });
  let agreed = batches.filter((batch) => endOffsetOf(batch) <= from).length;
  let hasDiffered = false;
  const visit = (batch: Uint8Array, logged: Uint8Array): void => {
    // An older broker archived a committed batch with only its transactional flag cleared.
    const crcs = [crcAt(batch) >>> 0, checksumOf(logged)?.crc];
    const archived = batches[agreed];
    hasDiffered ||=
      archived === undefined ||
      baseOffsetAt(archived) !== baseOffsetAt(batch) ||
      !crcs.includes(crcAt(archived) >>> 0);
    if (!hasDiffered) agreed += 1;
  };
  for (let next = from; next < before;) {
    next = (await readLogPart(replica, { from: next, before }, context.limits, visit)).end;
    if (hasDiffered) break;
  }
  if (!hasDiffered && agreed > 0 && agreed === batches.length) return undefined;
  const kept = batches.slice(0, agreed);
  return { offset: Math.max(from, agreed === 0 ? 0 : endOffsetOf(kept.at(-1)!)), kept };
}
