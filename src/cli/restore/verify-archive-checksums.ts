/** Reads everything that a restore would read, and verifies its checksums. */
import { bytesOf } from '../../archive/partition-manifest.ts';
import {
  ArchiveDamage,
  type StoredPartition,
} from '../../archive/read-and-write-archived-partitions.ts';
import { mapConcurrently } from '../../archive/concurrency-limiter.ts';
import { isArchivedTopic } from '../../metadata/archive-owner-and-restore-status.ts';
import { CliError } from '../cli-error.ts';
import type { ArchiveSource } from './archive-reader.ts';

export interface CheckedPartition {
  readonly topic: string;
  readonly partition: number;
  readonly startOffset?: number;
  readonly endOffset?: number;
  readonly bytes?: number;
  readonly problem?: string;
}

type Findings = Omit<CheckedPartition, 'topic' | 'partition'>;

const PARTITIONS_AT_ONCE = 4;

export async function checkArchive(
  source: ArchiveSource,
  topicName: string | undefined,
): Promise<{ readonly catalogMs: number; readonly partitions: readonly CheckedPartition[] }> {
  const [newest] = await source.catalogs();
  const { image } = await source.readCatalog(newest!);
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
    return { topic, partition: id.partition, ...(await checkPartition(source.partition(id))) };
  });
  return { catalogMs: newest!.timeMs, partitions };
}

/**
 * Verifies the archived objects of one partition. A running cluster may be changing the archive, so
 * an object counts as missing only if the partition's current manifest still lists it.
 */
async function checkPartition(stored: StoredPartition): Promise<Findings> {
  const verified = new Set<string>();
  for (let previous = ''; ;) {
    try {
      const { start, end, entries, hasDiverged } = (await stored.readHead()).head;
      for await (const object of stored.objectsOf(entries)) {
        if (!verified.has(object.name)) await stored.readObject(object);
        verified.add(object.name);
      }
      const findings = { startOffset: start, endOffset: end, bytes: bytesOf(entries) };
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
