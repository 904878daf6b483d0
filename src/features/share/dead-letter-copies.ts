/**
 * Finds the copy of a retried record that has left its topic, in the dead letter that was retried.
 * The dead-letter cleaner keeps that dead letter as long as the record is unfinished. One instance
 * serves one share partition.
 */
import { SOURCE_TIMESTAMP_HEADER } from '../../api/share/requests.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import type { RecordView } from '../../record/iterate-records.ts';
import {
  boundsOf,
  failedJobIn,
  recordsOf,
  textOf,
  type FailedJob,
  type ScanModules,
} from '../groups/stored-dead-letters.ts';

interface Modules extends ScanModules {
  readonly image: () => MetadataImage;
}

export class DeadLetterCopies {
  private readonly modules: Modules;
  private readonly source: Omit<FailedJob, 'offset'>;
  /** The last scan's result, by the record's offset. Undefined if it found no copy. */
  private places = new Map<number, (TopicPartition & { offset: number }) | undefined>();

  constructor(modules: Modules, source: Omit<FailedJob, 'offset'>) {
    this.modules = modules;
    this.source = source;
  }

  /** `waiting` lists the offsets that may be read next, so that one scan serves all of them. */
  async read(
    topic: string,
    offset: number,
    waiting: () => readonly number[],
  ): Promise<RecordView | undefined> {
    if (!this.places.has(offset)) await this.scan(topic, [offset, ...waiting()]);
    const place = this.places.get(offset);
    if (place === undefined) return undefined;
    const { offset: at, ...tp } = place;
    for await (const copy of recordsOf(this.modules, tp, at, at + 1)) {
      if (copy.offset !== at) break;
      return { ...copy, timestampMs: Number(textOf(copy, SOURCE_TIMESTAMP_HEADER)) };
    }
    return undefined;
  }

  forget(): void {
    this.places.clear();
  }

  private async scan(topic: string, offsets: readonly number[]): Promise<void> {
    const { modules, source } = this;
    const places: typeof this.places = new Map(offsets.map((offset) => [offset, undefined]));
    // The topic may have had fewer partitions when the dead letter was written.
    for (const partition of modules.image().topic(topic)?.partitions.keys() ?? []) {
      const tp = { topic, partition };
      const { start, end } = await boundsOf(modules, tp);
      for await (const record of recordsOf(modules, tp, start, end)) {
        const job = failedJobIn(record);
        const isOwn =
          job?.groupId === source.groupId &&
          job.topic === source.topic &&
          job.partition === source.partition;
        if (isOwn && places.has(job.offset) && textOf(record, SOURCE_TIMESTAMP_HEADER))
          places.set(job.offset, { ...tp, offset: record.offset });
      }
    }
    this.places = places;
  }
}
