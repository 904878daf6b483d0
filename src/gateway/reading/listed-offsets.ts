/**
 * The latest offsets that clients have listed while a read of the partition was in flight. Such a
 * client may join that read, whose high watermark is then below the offset that it waits for.
 */
import type { TopicPartition } from '../../model/topic-partition.ts';

export class ListedOffsets {
  private readonly partitions = new Map<string, { reads: number; offset: number }>();

  /** Call the result when the read has ended. It returns the highest listed offset, or 0. */
  startRead(tp: TopicPartition): () => number {
    const name = nameOf(tp);
    const entry = this.partitions.getOrInsertComputed(name, () => ({ reads: 0, offset: 0 }));
    entry.reads += 1;
    return () => {
      entry.reads -= 1;
      if (entry.reads === 0) this.partitions.delete(name);
      return entry.offset;
    };
  }

  add(tp: TopicPartition, offset: number): void {
    const entry = this.partitions.get(nameOf(tp));
    if (entry) entry.offset = Math.max(entry.offset, offset);
  }
}

function nameOf({ topic, partition }: TopicPartition): string {
  return `${partition} ${topic}`;
}
