/**
 * Manages partition directories, which are named `<data>/<topic>-<partition>`, as in Kafka. The
 * file `partition.metadata` holds the topic id, so that a re-created topic never opens the old
 * topic's log. A directory is renamed before it is deleted, so that a partly deleted directory is
 * not mistaken for a partition after a crash.
 *
 * If the directory exists but has a different topic id, it is renamed and kept. Suppose that a
 * topic was deleted and re-created. While replaying the metadata, the broker might briefly ask for
 * the old topic. The new topic's log must still exist when the replay reaches the new topic.
 *
 * macOS and Windows treat `Orders-0` and `orders-0` as the same name. On those systems the second
 * topic gets a directory named after its id.
 */
import { isUuidText } from '../../base/kafka-uuid-base64url.ts';
import { uuid, type Uuid } from '../../model/ids.ts';
import type { PartitionId } from '../../model/topic-partition.ts';
import { DiskFault, type Disk } from '../../platform/disk.ts';
import { LOG_START, RESET } from '../../storage/log-files.ts';
import { LogDamage } from '../../storage/log.ts';

export const METADATA = 'partition.metadata';
const DELETED = '.deleted';
/**
 * Matches a partition directory that was renamed for deletion. The pattern checks the whole name,
 * because an operator may have other directories that end in `.deleted`.
 */
const DELETED_NAME = /^.{22}-\d+\.deleted$/;
const STRAY = '.stray';

export function partitionDirectory(data: string, topic: string, partition: number): string {
  return `${data}/${topic}-${partition}`;
}

export interface PreparedDirectory {
  readonly path: string;
  /**
   * The generation of the replica in this directory. It distinguishes a re-created replica from
   * earlier replicas of the same partition on this broker.
   */
  readonly generation: number;
}

/** The partition directories of one broker. */
export class PartitionDirectories {
  private readonly disk: Disk;
  private readonly data: string;
  private readonly preparing = new Map<string, Promise<unknown>>();
  /**
   * The topic id of each directory that this process has prepared, by path. It lets the broker
   * delete a directory whose `partition.metadata` has been corrupted since.
   */
  private readonly topicIds = new Map<string, Uuid>();

  constructor(disk: Disk, data: string) {
    this.disk = disk;
    this.data = data;
  }

  /**
   * Creates or finds the directory of this partition. Calls for partitions whose directory names
   * could collide are serialized.
   */
  prepare(topic: string, id: PartitionId, generation = 0): Promise<PreparedDirectory> {
    const wanted = partitionDirectory(this.data, topic, id.partition);
    return this.runExclusive(wanted, async () => {
      // Remove the cached topic id first. `preparePartitionDirectory` might rename the old
      // directory and then fail, which would leave a stale id in the cache.
      this.topicIds.delete(wanted);
      const prepared = await preparePartitionDirectory(this.disk, wanted, id, generation);
      this.topicIds.set(prepared.path, id.topicId);
      return prepared;
    });
  }

  private async runExclusive<T>(wanted: string, work: () => Promise<T>): Promise<T> {
    const name = wanted.toLowerCase();
    const before = this.preparing.get(name) ?? Promise.resolve();
    const done = before.then(work);
    const ended = done.catch(() => undefined);
    this.preparing.set(name, ended);
    await ended;
    if (this.preparing.get(name) === ended) this.preparing.delete(name);
    return done;
  }

  /**
   * Returns the generation of this broker's replica of the partition, or undefined if the broker
   * has no such replica. The generation distinguishes a re-created replica from earlier replicas on
   * this broker.
   */
  async generationOf(topic: string, id: PartitionId): Promise<number | undefined> {
    const wanted = partitionDirectory(this.data, topic, id.partition);
    for (const place of [
      wanted,
      caseCollisionPath(wanted, id),
      movedAsidePath(wanted, id, STRAY),
    ]) {
      const owner = await readOwner(this.disk, place);
      if (owner?.topicId === id.topicId) return owner.generation;
    }
    return undefined;
  }

  async delete(topic: string, id: PartitionId): Promise<void> {
    const wanted = partitionDirectory(this.data, topic, id.partition);
    await deletePartitionDirectory(this.disk, wanted, id);
    // The call above recognizes a directory by its `partition.metadata`. It misses one in which
    // that file is corrupt, or was never written because of a crash. Remove such a directory here.
    //
    // A directory that is still being created has no such file either. `runExclusive` ensures that
    // no creation is in progress.
    await this.runExclusive(wanted, async () => {
      for (const path of [wanted, caseCollisionPath(wanted, id)]) {
        if (this.topicIds.get(path) !== id.topicId) continue;
        if ((await readOwner(this.disk, path))?.topicId === id.topicId) continue;
        const remains = (await namesIn(this.disk, path)) !== undefined;
        if (remains) await moveAndRemove(this.disk, path, movedAsidePath(wanted, id, DELETED));
        this.topicIds.delete(path);
      }
      if ((await readOwner(this.disk, wanted)) === undefined) await removeUnused(this.disk, wanted);
    });
  }
}

/**
 * Finds or creates the partition's directory, normally at the path `wanted`. A new directory stores
 * `generation`, the number that distinguishes successive replicas of the partition on this broker.
 *
 * The path might be taken by another topic's directory. If that topic has the same name but a
 * different id, its directory is renamed, never deleted. If the two names differ only in case, the
 * existing directory stays and this partition uses a different path.
 */
export async function preparePartitionDirectory(
  disk: Disk,
  wanted: string,
  id: PartitionId,
  generation = 0,
): Promise<PreparedDirectory> {
  const topic = wanted.slice(parentOf(wanted).length + 1, wanted.lastIndexOf('-'));
  const owner = await readOwner(disk, wanted);
  if (owner?.topicId === id.topicId) return { path: wanted, generation: owner.generation };
  const apart = caseCollisionPath(wanted, id);
  const there = await readOwner(disk, apart);
  if (there?.topicId === id.topicId) return { path: apart, generation: there.generation };
  const hasOtherCase = owner !== undefined && !(await isOfTopic(disk, { wanted, topic, owner }));
  const directory = hasOtherCase ? apart : wanted;
  if (owner !== undefined && !hasOtherCase) {
    await move(disk, directory, movedAsidePath(directory, { ...id, ...owner }, STRAY));
  }
  const stray = movedAsidePath(directory, id, STRAY);
  const strayed = await readOwner(disk, stray);
  if (strayed?.topicId === id.topicId) {
    await removeUnused(disk, directory);
    await move(disk, stray, directory);
    return { path: directory, generation: strayed.generation };
  }
  await disk.makeDirectory(directory);
  const file = await disk.open(`${directory}/${METADATA}`, 'write');
  try {
    const replica = generation === 0 ? '' : `replica: ${generation}\n`;
    const text = `version: 0\ntopic_id: ${id.topicId}\ntopic: ${topic}\n${replica}`;
    await file.truncate(0);
    await file.write(0, [new TextEncoder().encode(text)]);
    await file.sync();
  } finally {
    await file.close();
  }
  await disk.syncDirectory(directory);
  await disk.syncDirectory(parentOf(directory));
  return { path: directory, generation };
}

/**
 * Throws if the log is missing from a partition in which this broker has taken part before. A
 * missing log must not be treated as an empty one, or the replica would take part in elections and
 * replication as if it had never acknowledged any records.
 */
export async function requireLog(disk: Disk, directory: string): Promise<void> {
  const names = await namesIn(disk, directory);
  if (names?.some((name) => name === LOG_START || name === RESET)) return;
  throw new LogDamage(
    `${directory} has lost its log, so this replica no longer knows what it acknowledged and cannot take part; restore the directory`,
  );
}

export async function deletePartitionDirectory(
  disk: Disk,
  directory: string,
  id: PartitionId,
): Promise<void> {
  const toDelete = movedAsidePath(directory, id, DELETED);
  const apart = caseCollisionPath(directory, id);
  for (const place of [directory, apart, movedAsidePath(directory, id, STRAY)]) {
    if ((await readOwner(disk, place))?.topicId !== id.topicId) continue;
    await moveAndRemove(disk, place, toDelete);
  }
}

async function moveAndRemove(disk: Disk, directory: string, toDelete: string): Promise<void> {
  await move(disk, directory, toDelete);
  await removeTree(disk, toDelete);
}

/** Deletes the directories whose deletion was interrupted by a crash. */
export async function removeDeletedDirectories(disk: Disk, data: string): Promise<void> {
  for (const entry of await disk.list(data)) {
    if (entry.kind === 'directory' && DELETED_NAME.test(entry.name)) {
      await removeTree(disk, `${data}/${entry.name}`);
    }
  }
}

/**
 * Deletes a directory that a crash left unfinished, meaning that it contains at most an incomplete
 * `partition.metadata`.
 */
async function removeUnused(disk: Disk, directory: string): Promise<void> {
  const names = await namesIn(disk, directory);
  if (names === undefined || names.some((name) => name !== METADATA)) return;
  await removeTree(disk, directory);
}

/** Lists the names in a directory. Returns undefined if the directory does not exist. */
export async function namesIn(disk: Disk, directory: string): Promise<string[] | undefined> {
  try {
    return (await disk.list(directory)).map(({ name }) => name);
  } catch (error) {
    if (error instanceof DiskFault && error.kind === 'not-found') return undefined;
    throw error;
  }
}

export async function removeTree(disk: Disk, directory: string): Promise<void> {
  for (const { name, kind } of await disk.list(directory)) {
    if (kind === 'directory') await removeTree(disk, `${directory}/${name}`);
    else await disk.remove(`${directory}/${name}`);
  }
  await disk.removeDirectory(directory);
}

/**
 * The path to which a partition directory is moved aside. It uses the topic id, because the topic
 * name may already be as long as the file system allows.
 */
function movedAsidePath(directory: string, id: PartitionId, ending: string): string {
  return `${parentOf(directory)}/${id.topicId}-${id.partition}${ending}`;
}

/**
 * The path used when the regular directory name collides with a topic whose name differs only in
 * case. The `~` prefix is safe because no topic name contains it.
 */
function caseCollisionPath(directory: string, id: PartitionId): string {
  return `${parentOf(directory)}/~${id.topicId}-${id.partition}`;
}

interface Owner {
  readonly topicId: Uuid;
  /** The topic name. It is missing if Flotilla's first release created the directory. */
  readonly topic?: string;
  /**
   * The replica generation, which distinguishes a re-created replica from earlier replicas of the
   * partition on this broker (model/replica-generation.ts). It is 0 if an older release
   * created the directory.
   */
  readonly generation: number;
}

/**
 * Whether the topic that owns the directory has exactly this name, rather than one that differs in
 * case.
 */
async function isOfTopic(
  disk: Disk,
  { wanted, topic, owner }: { wanted: string; topic: string; owner: Owner },
): Promise<boolean> {
  if (owner.topic !== undefined) return owner.topic === topic;
  const data = parentOf(wanted);
  return (await namesIn(disk, data))?.includes(wanted.slice(data.length + 1)) === true;
}

async function move(disk: Disk, from: string, to: string): Promise<void> {
  await disk.rename(from, to);
  await disk.syncDirectory(parentOf(from));
}

/**
 * Reads which topic a directory belongs to. Returns undefined if `partition.metadata` is missing or
 * has no valid topic id. Ignoring an invalid id is safe because the log also contains the id,
 * protected by a checksum.
 */
export async function readOwner(disk: Disk, directory: string): Promise<Owner | undefined> {
  try {
    const file = await disk.open(`${directory}/${METADATA}`, 'read');
    try {
      const text = new TextDecoder().decode(await file.read(0, await file.size()));
      const [, id] = /^topic_id: (\S+)$/m.exec(text) ?? [];
      const [, topic] = /^topic: (\S+)$/m.exec(text) ?? [];
      const [, generation = 0] = /^replica: (\d{1,15})$/m.exec(text) ?? [];
      if (id === undefined || !isUuidText(id)) return undefined;
      const names = topic === undefined ? {} : { topic };
      return { topicId: uuid(id), ...names, generation: Number(generation) };
    } finally {
      await file.close();
    }
  } catch (error) {
    if (error instanceof DiskFault && error.kind === 'not-found') return undefined;
    throw error;
  }
}

function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/'));
}
