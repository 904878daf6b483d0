/**
 * Keeps a marker file (a "mark") for each partition that has ever been moved off this broker. Each
 * time the partition moves back, its new replica gets a higher number, called the generation. The
 * mark stores the latest generation, and whether the broker still has that replica.
 *
 * Marks solve two problems:
 *
 * - While a broker replays old metadata, it can briefly be assigned a replica that has since been
 * removed. The files on disk might belong to a newer replica, so the broker must not open or delete
 * them.
 * - The Raft term and vote of a removed replica must be kept. Otherwise, the next replica on this
 * broker could vote twice in one term, or follow a stale leader.
 *
 * A mark is an empty file with all the data in its name, so writing it is atomic. The partition
 * directory also stores the generation, in case the mark is lost.
 */
import { isUuidText } from '../../base/kafka-uuid-base64url.ts';
import { uuid } from '../../model/ids.ts';
import { partitionKey, type PartitionId, type PartitionKey } from '../../model/topic-partition.ts';
import type { Disk } from '../../platform/disk.ts';

export interface ReplicaMark {
  /**
   * The number that distinguishes successive replicas of a partition on the same broker (see
   * model/replica-generation.ts).
   */
  readonly generation: number;
  readonly isHere: boolean;
}

interface StoredMark extends ReplicaMark {
  readonly id: PartitionId;
  readonly name: string;
}

const NAME = /^(.{22})-(\d+)\.(\d+)\.(here|left)$/;
const FIRST: ReplicaMark = { generation: 0, isHere: true };

export class ReplicaMarks {
  private readonly disk: Disk;
  private readonly data: string;
  private readonly marks = new Map<PartitionKey, StoredMark>();

  private constructor(disk: Disk, data: string) {
    this.disk = disk;
    this.data = data;
  }

  static async open(disk: Disk, data: string): Promise<ReplicaMarks> {
    const marks = new ReplicaMarks(disk, data);
    for (const { name } of await disk.list(data)) {
      const mark = parse(name);
      if (mark === undefined) continue;
      const key = partitionKey(mark.id);
      const other = marks.marks.get(key);
      const isNewer = other === undefined || isAfter(mark, other);
      if (isNewer) marks.marks.set(key, mark);
      // Two files exist for one partition if the broker crashed between writing the newer one and
      // removing the older one.
      if (other !== undefined) await disk.remove(`${data}/${(isNewer ? other : mark).name}`);
    }
    return marks;
  }

  get(key: PartitionKey): ReplicaMark {
    return this.marks.get(key) ?? FIRST;
  }

  has(key: PartitionKey): boolean {
    return this.marks.has(key);
  }

  /**
   * The partitions whose replica was removed from this broker and has not been replaced by a new
   * one.
   */
  get left(): readonly PartitionId[] {
    return [...this.marks.values()].filter((mark) => !mark.isHere).map(({ id }) => id);
  }

  /**
   * Writes the partition's marker file, which records the generation of this broker's last replica
   * and whether the broker still has it. Resolves when the file is durable.
   */
  async set(id: PartitionId, { generation, isHere }: ReplicaMark): Promise<void> {
    const key = partitionKey(id);
    const before = this.marks.get(key);
    const name = `${id.topicId}-${id.partition}.${generation}.${isHere ? 'here' : 'left'}`;
    if (before?.name === name) return;
    const file = await this.disk.open(`${this.data}/${name}`, 'write');
    await file.close();
    await this.disk.syncDirectory(this.data);
    this.marks.set(key, { id, generation, isHere, name });
    if (before !== undefined) await this.disk.remove(`${this.data}/${before.name}`);
  }

  /**
   * Deletes the partition's marker file, which records the generation of its replica on this
   * broker. Called when the partition is deleted.
   */
  async forget(key: PartitionKey): Promise<void> {
    const mark = this.marks.get(key);
    if (mark === undefined) return;
    this.marks.delete(key);
    await this.disk.remove(`${this.data}/${mark.name}`);
    await this.disk.syncDirectory(this.data);
  }
}

export function isReplicaMark(name: string): boolean {
  return parse(name) !== undefined;
}

function isAfter(a: ReplicaMark, b: ReplicaMark): boolean {
  return a.generation === b.generation ? !a.isHere : a.generation > b.generation;
}

function parse(name: string): StoredMark | undefined {
  const [, topicId, partition, generation, state] = NAME.exec(name) ?? [];
  if (topicId === undefined || !isUuidText(topicId)) return undefined;
  const id = { topicId: uuid(topicId), partition: Number(partition) };
  return { id, name, generation: Number(generation), isHere: state === 'here' };
}
