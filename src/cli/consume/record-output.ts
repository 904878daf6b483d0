import { ByteWriter } from '../../base/byte-writer.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import type { ConsumedRecord, RecordWriter } from './output-formats.ts';

const CHUNK_BYTES = 256 * 1024;

/**
 * Buffers records and writes them in large chunks, one write at a time. A chunk holds only whole
 * records, so records from different partitions never interleave. Callers keep the buffer bounded
 * by awaiting `flush`.
 */
export class RecordOutput {
  records = 0;
  /** The bytes of all values so far. */
  bytes = 0;

  private readonly recordsMax: number;
  private readonly format: RecordWriter;
  private readonly write: (bytes: Uint8Array) => Promise<void>;
  private writer = new ByteWriter(CHUNK_BYTES);
  private writing: Promise<void> = Promise.resolve();

  constructor(options: {
    recordsMax: number;
    format: RecordWriter;
    write: (bytes: Uint8Array) => Promise<void>;
  }) {
    this.recordsMax = options.recordsMax;
    this.format = options.format;
    this.write = options.write;
  }

  /** Whether as many records were written as the user asked for. */
  get isComplete(): boolean {
    return this.records >= this.recordsMax;
  }

  /** Returns true if the chunk is full and the caller should `flush`. */
  add(from: TopicPartition, record: ConsumedRecord): boolean {
    this.format(this.writer, from, record);
    this.records += 1;
    this.bytes += record.value?.length ?? 0;
    return this.writer.length >= CHUNK_BYTES;
  }

  /** Resolves when everything added so far is written. */
  async flush(): Promise<void> {
    if (this.writer.length > 0) {
      const chunk = this.writer.written();
      this.writer = new ByteWriter(CHUNK_BYTES);
      this.writing = this.writing.then(() => this.write(chunk));
    }
    await this.writing;
  }

  /** Called after the last record has been added. */
  async finish(): Promise<void> {
    await this.flush();
  }
}
