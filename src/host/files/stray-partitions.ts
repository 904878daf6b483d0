/**
 * Finds stray partitions, so that their files can be deleted. A stray partition is on this broker's
 * disk, but the metadata does not assign it to this broker. For example, the broker was down when
 * the topic was deleted or the partition was moved, or it was killed while deleting the files.
 *
 * The first scan after a restore from backup, or after an upgrade from an older directory format,
 * deletes nothing. The reason is that restored metadata can be older than the files, so a stray
 * partition might hold data that is still needed. That scan lists the stray partitions in the file
 * `unclaimed`, and they are kept forever.
 *
 * A partition that becomes stray later is safe to delete. It was once assigned to this broker, so
 * the cluster must have removed it.
 */
import { partitionKey, type PartitionId, type PartitionKey } from '../../model/topic-partition.ts';
import type { Disk } from '../../platform/disk.ts';
import type { Logger } from '../../platform/logger.ts';
import { decodeCheckedText, encodeCheckedText } from '../../storage/disk/checksummed-text-file.ts';
import { LOG_SUFFIX } from '../../storage/recovery/directory-repair.ts';
import {
  readWholeFile,
  removeIfThere,
  replaceFile,
} from '../../storage/disk/checksummed-binary-file.ts';
import { readOwner } from './partition-directories.ts';

export interface PartitionOnDisk {
  readonly id: PartitionId;
  readonly topic: string;
}

export interface FoundPartitions {
  /** Partitions that the cluster has removed from this broker. */
  readonly left: readonly PartitionOnDisk[];
  /**
   * Partitions that are not assigned to this broker, but whose files are kept because it is not
   * certain that they are safe to delete.
   */
  readonly spared: readonly PartitionOnDisk[];
}

interface FoundDirectory extends PartitionOnDisk {
  readonly directory: string;
  /**
   * True if the directory might be an operator's copy of a partition directory. A copy is normally
   * recognized because its name does not match the topic name stored in it, but the first Flotilla
   * release did not store that name.
   */
  readonly mayBeCopy: boolean;
}

export interface StrayPartitionsModules {
  readonly disk: Disk;
  readonly logger: Logger;
  /**
   * Whether this broker has ever been a member of the partition's Raft group. If not, an operator
   * may have put the partition's files in the data directory, so its log segments must not be
   * deleted.
   */
  readonly hasTakenPart: (key: PartitionKey) => boolean;
}

export const UNCLAIMED = 'unclaimed';
const HEADER = 'flotilla-unclaimed 1';
const BY_TOPIC = /^(.+)-(\d+)$/;
/**
 * Matches the partition directories that are named by topic id instead of topic name (see
 * partition-directories.ts).
 */
const BY_ID = /^(?:~(.{22})-(\d+)|(.{22})-(\d+)\.stray)$/;

export class StrayPartitions {
  private readonly data: string;
  private readonly modules: StrayPartitionsModules;
  /**
   * The partitions listed in the file `unclaimed`, whose files are never deleted. Undefined before
   * the first check for leftover partitions.
   */
  private unclaimed: ReadonlySet<string> | undefined;

  private constructor(
    data: string,
    modules: StrayPartitionsModules,
    unclaimed: ReadonlySet<string> | undefined,
  ) {
    this.data = data;
    this.modules = modules;
    this.unclaimed = unclaimed;
  }

  /** Call this before any partition is opened. */
  static async open(data: string, modules: StrayPartitionsModules): Promise<StrayPartitions> {
    const { disk } = modules;
    const leftovers = new StrayPartitions(data, modules, await readUnclaimed(disk, data));
    if (leftovers.unclaimed !== undefined) return leftovers;
    const names = (await disk.list(data)).map(({ name }) => name);
    if (!names.some((name) => BY_TOPIC.test(name) || BY_ID.test(name))) await leftovers.spare([]);
    return leftovers;
  }

  /**
   * True if the partition is listed in the file `unclaimed`. The files of such a partition are
   * never deleted, even though the metadata does not assign it to this broker.
   */
  spares(id: PartitionId): boolean {
    return this.unclaimed?.has(nameOf(id)) === true;
  }

  /**
   * Finds the directories of partitions that are not assigned to this broker, according to
   * `isKnown`. The metadata must be up to date.
   *
   * `namesInUse` holds the directory names of the assigned partitions. A scan normally skips those
   * directories, but the first scan checks them too, for this reason:
   *
   * Suppose that `orders-0` still holds the log of an earlier topic that was also named `orders`.
   * Opening the new partition moves that log aside, and the next startup would delete it. To
   * protect the log, the first scan lists it in the `unclaimed` file.
   */
  async find(
    isKnown: (id: PartitionId) => boolean,
    namesInUse: ReadonlySet<string>,
  ): Promise<FoundPartitions> {
    const passedOver = this.unclaimed === undefined ? new Set<string>() : namesInUse;
    const found = (await this.directories(passedOver)).filter(({ id }) => !isKnown(id));
    if (this.unclaimed === undefined) await this.spare(found);
    const left: PartitionOnDisk[] = [];
    const spared: PartitionOnDisk[] = [];
    for (const one of found) {
      const isOwn = !one.mayBeCopy && !this.spares(one.id) && (await this.isOwn(one));
      (isOwn ? left : spared).push(one);
    }
    return { left, spared };
  }

  private async spare(found: readonly FoundDirectory[]): Promise<void> {
    const { disk, logger } = this.modules;
    const names = found.map(({ id }) => nameOf(id));
    await replaceFile(disk, this.data, UNCLAIMED, encodeCheckedText([HEADER, ...names]));
    this.unclaimed = new Set(names);
    if (found.length === 0) return;
    const directories = found.map(({ directory }) => directory).join(', ');
    logger.warn('unknown-partitions-kept', { directories });
  }

  /**
   * True if this broker created the directory, and is therefore allowed to delete it. Either of
   * these is taken as proof:
   *
   * - The broker has been a member of the partition's Raft group.
   * - The directory has no log segments. Such a directory remains if the broker is killed before a
   * new replica joins its group.
   */
  private async isOwn({ id, directory }: FoundDirectory): Promise<boolean> {
    if (this.modules.hasTakenPart(partitionKey(id))) return true;
    const files = await this.modules.disk.list(`${this.data}/${directory}`);
    return !files.some(({ name }) => name.endsWith(LOG_SUFFIX));
  }

  /**
   * Lists the partition directories, except those in `namesInUse`. A directory is skipped if its
   * `partition.metadata` file names a different topic than the directory name does.
   */
  private async directories(namesInUse: ReadonlySet<string>): Promise<FoundDirectory[]> {
    const { disk } = this.modules;
    const found: FoundDirectory[] = [];
    for (const { name, kind } of await disk.list(this.data)) {
      if (kind !== 'directory' || namesInUse.has(name)) continue;
      const [, apart, apartNumber, stray, strayNumber] = BY_ID.exec(name) ?? [];
      const [, topic, number] = BY_TOPIC.exec(name) ?? [];
      const namedId = apart ?? stray;
      const partition = Number(apartNumber ?? strayNumber ?? number);
      if (!Number.isSafeInteger(partition)) continue;
      const owner = await readOwner(disk, `${this.data}/${name}`);
      if (owner === undefined) continue;
      const isAsNamed =
        namedId === undefined
          ? owner.topic === undefined || owner.topic === topic
          : owner.topicId === namedId;
      if (!isAsNamed) continue;
      const id = { topicId: owner.topicId, partition };
      const mayBeCopy = namedId === undefined && owner.topic === undefined;
      found.push({ id, topic: owner.topic ?? topic ?? owner.topicId, directory: name, mayBeCopy });
    }
    return found;
  }
}

/**
 * Deletes the file `unclaimed`, which lists the unassigned partitions whose files must never be
 * deleted. The next check for leftover partitions then rebuilds the list and deletes nothing. This
 * is called after a restore from backup, because the restored metadata may be older than the
 * partition files.
 */
export async function forgetUnclaimed(disk: Disk, data: string): Promise<void> {
  await removeIfThere(disk, `${data}/${UNCLAIMED}`);
  await disk.syncDirectory(data);
}

/**
 * Reads the `unclaimed` file, which lists the stray partitions that must never be deleted. Returns
 * undefined if the file is missing or damaged. In that case, the next check for stray partitions
 * recreates the file.
 */
export async function readUnclaimed(
  disk: Disk,
  data: string,
): Promise<ReadonlySet<string> | undefined> {
  const bytes = await readWholeFile(disk, `${data}/${UNCLAIMED}`);
  const [header, ...names] = (bytes && decodeCheckedText(bytes)) ?? [];
  return header === HEADER ? new Set(names) : undefined;
}

function nameOf({ topicId, partition }: PartitionId): string {
  return `${topicId}-${partition}`;
}
