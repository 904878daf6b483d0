/** Reads everything that a restore would read, and verifies its checksums. */
import {
  countRecentCatalogs,
  type Catalog,
  type CatalogRef,
  type ForgottenTopic,
} from '../../features/archive/format/catalog.ts';
import { bytesOf, type Head } from '../../features/archive/format/partition-manifest.ts';
import {
  ArchiveDamage,
  type StoredPartition,
} from '../../features/archive/format/stored-partition.ts';
import { mapConcurrently } from '../../base/map-concurrently.ts';
import { isArchivedTopic } from '../../metadata/archive-entries.ts';
import { CliError } from '../cli-error.ts';
import type { ArchiveReader } from './archive-reader.ts';

export interface CheckedPartition {
  readonly topic: string;
  readonly partition: number;
  readonly startOffset?: number;
  readonly endOffset?: number;
  readonly bytes?: number;
  readonly gaps?: Head['gaps'];
  readonly problem?: string;
  /** Set if the problem is only that uploads are behind. */
  readonly isBehind?: boolean;
}

type Findings = Omit<CheckedPartition, 'topic' | 'partition'>;

const PARTITIONS_AT_ONCE = 4;
/** These limits match those of the health check: three upload intervals, and at least a minute. */
const INTERVALS_BEHIND_MAX = 3;
const LAG_MS_MIN = 60_000;

export async function checkArchive(
  source: ArchiveReader,
  topicName: string | undefined,
): Promise<{
  readonly catalogMs: number;
  readonly partitions: readonly CheckedPartition[];
  readonly forgotten: readonly ForgottenTopic[];
}> {
  const catalogs = await source.catalogs();
  const [newest] = catalogs;
  const catalog = await source.readCatalog(newest!);
  const { image, ends, forgotten = [] } = catalog;
  const copied = new Set(ends.map(({ topicId }) => topicId));
  const due = await readDueEnds(source, catalogs, catalog);
  const topics = image.topics
    .filter(({ name }) => isArchivedTopic(name))
    .filter(({ name }) => name === (topicName ?? name));
  if (topicName !== undefined && topics.length === 0) {
    throw new CliError(`The newest catalog has no topic ${topicName}.`);
  }
  const all = topics.flatMap(({ name, topicId, partitions }) =>
    partitions.map((_, partition) => ({ topic: name, topicId, partition })),
  );
  const partitions = await mapConcurrently(all, PARTITIONS_AT_ONCE, async ({ topic, ...id }) => {
    const found = {
      topic,
      partition: id.partition,
      ...(await checkPartition(source.partition(id))),
    };
    const end = (copied.has(id.topicId) && due?.ends.get(id.topicId)?.[id.partition]) || 0;
    if (found.problem !== undefined || found.endOffset! >= end) return found;
    const time = new Date(due!.timeMs).toISOString();
    return {
      ...found,
      isBehind: true,
      problem: `uploads are behind: the log had reached offset ${end} by ${time}`,
    };
  });
  return { catalogMs: newest!.timeMs, partitions, forgotten };
}

/** Returns the high watermarks that a healthy archive had reached when the newest catalog was written. */
async function readDueEnds(
  source: ArchiveReader,
  catalogs: readonly CatalogRef[],
  newest: Catalog,
) {
  for (const ref of catalogs.slice(countRecentCatalogs(catalogs, newest, INTERVALS_BEHIND_MAX))) {
    if (catalogs[0]!.timeMs - ref.timeMs < LAG_MS_MIN) continue;
    try {
      const { ends } = await source.readCatalog(ref);
      return { timeMs: ref.timeMs, ends: new Map(ends.map((one) => [one.topicId, one.offsets])) };
    } catch (error) {
      if (!(error instanceof ArchiveDamage)) throw error;
    }
  }
  return undefined;
}

/**
 * Verifies the archived objects of one partition. A running cluster may be changing the archive, so
 * an object counts as missing only if the partition's current manifest still lists it.
 */
async function checkPartition(stored: StoredPartition): Promise<Findings> {
  const verified = new Set<string>();
  for (let previous = ''; ;) {
    try {
      const { start, end, entries, gaps, hasDiverged } = (await stored.readHead()).head;
      for await (const object of stored.objectsOf(entries)) {
        if (!verified.has(object.name)) await stored.readObject(object);
        verified.add(object.name);
      }
      const findings = { startOffset: start, endOffset: end, bytes: bytesOf(entries), gaps };
      if (!hasDiverged) return findings;
      return {
        ...findings,
        problem: 'uploads have stopped, because the log has a different history',
      };
    } catch (error) {
      if (!(error instanceof ArchiveDamage)) throw error;
      if (error.message === previous) return { problem: error.message };
      previous = error.message;
    }
  }
}
