/**
 * Finds files of partitions that the metadata does not give to this broker: it was killed while it deleted them, or it was away
 * when the topic was deleted or the partition moved. Nobody opens such a partition again, so nobody closes it either.
 *
 * A false deletion would be the worst fault of all, and after a restore from backups the metadata can be older than the
 * files. So what the metadata does not know at the first look stays for ever, and the file `unclaimed` names it. That look comes
 * after a restore, and when a directory of an older version got the present format. From then on, this broker makes
 * only what the metadata names, so what it names no longer was given up.
 */
import { partitionKey, type PartitionId, type PartitionKey } from '../../model/topic-partition.ts';
import type { Disk } from '../../platform/disk.ts';
import type { Logger } from '../../platform/logger.ts';
import { decodeCheckedText, encodeCheckedText } from '../../storage/disk/checked-text.ts';
import { LOG_SUFFIX } from '../../storage/recovery/directory-repair.ts';
import { readWholeFile, removeIfThere, replaceFile } from '../../storage/disk/framed-file.ts';
import { readOwner } from './partition-directory.ts';

export interface PartitionOnDisk {
  readonly id: PartitionId;
  readonly topic: string;
}

export interface FoundPartitions {
  /** The cluster has given them up. */
  readonly left: readonly PartitionOnDisk[];
  /** They stay. */
  readonly spared: readonly PartitionOnDisk[];
}

interface FoundDirectory extends PartitionOnDisk {
  readonly directory: string;
  /** The first release did not write down the topic, so a directory of it can be a copy that a person has made. */
  readonly mayBeCopy: boolean;
}

export interface LeftoversModules {
  readonly disk: Disk;
  readonly logger: Logger;
  /** Whether a replica of this broker has taken part in the partition. Else a person may have put the files there. */
  readonly hasTakenPart: (key: PartitionKey) => boolean;
}

export const UNCLAIMED = 'unclaimed';
const HEADER = 'flotilla-unclaimed 1';
const BY_TOPIC = /^(.+)-(\d+)$/;
/** See partition-directory.ts. */
const BY_ID = /^(?:~(.{22})-(\d+)|(.{22})-(\d+)\.stray)$/;

export class Leftovers {
  private readonly data: string;
  private readonly modules: LeftoversModules;
  /** Undefined before the first look. */
  private unclaimed: ReadonlySet<string> | undefined;

  private constructor(
    data: string,
    modules: LeftoversModules,
    unclaimed: ReadonlySet<string> | undefined,
  ) {
    this.data = data;
    this.modules = modules;
    this.unclaimed = unclaimed;
  }

  /** Call this before any partition is opened. */
  static async open(data: string, modules: LeftoversModules): Promise<Leftovers> {
    const { disk } = modules;
    const leftovers = new Leftovers(data, modules, await readUnclaimed(disk, data));
    if (leftovers.unclaimed !== undefined) return leftovers;
    const names = (await disk.list(data)).map(({ name }) => name);
    if (!names.some((name) => BY_TOPIC.test(name) || BY_ID.test(name))) await leftovers.spare([]);
    return leftovers;
  }

  /** Whether the files of the partition stay, though the metadata does not know it. */
  spares(id: PartitionId): boolean {
    return this.unclaimed?.has(nameOf(id)) === true;
  }

  /**
   * The metadata is up to date. `isKnown`: it gives the partition to this broker. `namesInUse` saves later looks into the
   * directories of such partitions. In the first, another topic of that name can be there: it is put aside when the wanted
   * one opens, and the next start finds it.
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

  /** Without records there is nothing to lose: the broker was killed before the replica took part. */
  private async isOwn({ id, directory }: FoundDirectory): Promise<boolean> {
    if (this.modules.hasTakenPart(partitionKey(id))) return true;
    const files = await this.modules.disk.list(`${this.data}/${directory}`);
    return !files.some(({ name }) => name.endsWith(LOG_SUFFIX));
  }

  /** Finds the directories whose name and `partition.metadata` agree. */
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

/** The directory comes from a backup, so its metadata may know less than it did. */
export async function forgetUnclaimed(disk: Disk, data: string): Promise<void> {
  await removeIfThere(disk, `${data}/${UNCLAIMED}`);
  await disk.syncDirectory(data);
}

/** Undefined also if the file is damaged: the next look writes it anew. */
async function readUnclaimed(disk: Disk, data: string): Promise<ReadonlySet<string> | undefined> {
  const bytes = await readWholeFile(disk, `${data}/${UNCLAIMED}`);
  const [header, ...names] = (bytes && decodeCheckedText(bytes)) ?? [];
  return header === HEADER ? new Set(names) : undefined;
}

function nameOf({ topicId, partition }: PartitionId): string {
  return `${topicId}-${partition}`;
}
