/**
 * The producers that do not fit into their stream's row, for the streams of one partition. A stream
 * is identified by the offset of its `create` record, so a new stream with the same name inherits
 * nothing.
 */
import type { StreamProducer } from './durable-streams-interface.ts';

/** The memory that a producer needs besides its id. */
const PRODUCER_BYTES = 128;
/** No stream name can start with a slash. */
const CHECKPOINT_KEY = /^\/producer\/(\d{1,15})\/([^\n]+)$/;
const POSITION = /^\d{1,16} \d{1,16}$/;

interface StreamProducers {
  /** The epoch and the sequence number, separated by a space, by producer id. */
  readonly positions: Map<string, string>;
  sizeBytes: number;
}

export class ProducerTable {
  sizeBytes = 0;
  private readonly streams = new Map<number, StreamProducers>();
  private readonly onChange: (checkpointKey: string) => void;

  constructor(onChange: (checkpointKey: string) => void) {
    this.onChange = onChange;
  }

  get(createOffset: number, id: string): StreamProducer | undefined {
    const position = this.streams.get(createOffset)?.positions.get(id);
    return position === undefined ? undefined : producerAt(id, position);
  }

  set(createOffset: number, { id, epoch, seq }: StreamProducer): void {
    const stream = this.streams.getOrInsertComputed(createOffset, () => ({
      positions: new Map(),
      sizeBytes: 0,
    }));
    if (!stream.positions.has(id)) {
      stream.sizeBytes += PRODUCER_BYTES + id.length;
      this.sizeBytes += PRODUCER_BYTES + id.length;
    }
    stream.positions.set(id, [epoch, seq].join(' '));
    this.onChange(keyOf(createOffset, id));
  }

  bytesOf(createOffset: number): number {
    return this.streams.get(createOffset)?.sizeBytes ?? 0;
  }

  deleteStream(createOffset: number): void {
    const stream = this.streams.get(createOffset);
    if (stream === undefined) return;
    this.streams.delete(createOffset);
    this.sizeBytes -= stream.sizeBytes;
    for (const id of stream.positions.keys()) this.onChange(keyOf(createOffset, id));
  }

  *checkpointEntries(): Generator<[string, string]> {
    for (const [createOffset, { positions }] of this.streams) {
      for (const [id, position] of positions) yield [keyOf(createOffset, id), position];
    }
  }

  checkpointValue(key: string): string | undefined {
    const [, createOffset, id] = CHECKPOINT_KEY.exec(key) ?? [];
    return id && this.streams.get(Number(createOffset))?.positions.get(id);
  }
}

/** Returns undefined if the record of the checkpoint does not describe a producer. */
export function parseStoredProducer(
  key: string,
  value: string,
): { createOffset: number; producer: StreamProducer } | undefined {
  const [, createOffset, id] = CHECKPOINT_KEY.exec(key) ?? [];
  if (id === undefined || !POSITION.test(value)) return undefined;
  return { createOffset: Number(createOffset), producer: producerAt(id, value) };
}

function keyOf(createOffset: number, id: string): string {
  return `/producer/${createOffset}/${id}`;
}

function producerAt(id: string, position: string): StreamProducer {
  const [epoch, seq] = position.split(' ');
  return { id, epoch: Number(epoch), seq: Number(seq) };
}
