/**
 * Checkpoints the state of all streams (stream-table.ts) to a compacted topic, so that a
 * broker does not have to replay the whole streams topic at startup. Partition N of the compacted
 * topic holds the checkpoint for partition N of the streams topic.
 *
 * A checkpoint has a record for each row and for each entry of the `ProducerTable`, and a final
 * record with the offset at which the replay starts. Each record includes all changes before that
 * offset, and can include some later changes too.
 */
import { messageOf } from '../../base/error-message.ts';
import type { Topic } from '../../metadata/entities.ts';
import { STREAMS_CONFIG } from '../../metadata/durable-stream-topics.ts';
import { BrokerError } from '../../model/errors.ts';
import { STREAM_TABLE_TOPIC } from '../../model/topic-partition.ts';
import type { Replica } from '../../partition/replica.ts';
import { retryInBackground } from '../../platform/background-retry.ts';
import { BatchBuilder } from '../../record/batch-builder.ts';
import { iterateRecords } from '../../record/iterate-records.ts';
import { endOffsetOf } from '../../storage/reading/find-timestamp.ts';
import { withRetries } from './retry-stream-operation.ts';
import type { StreamPartition } from './stream-partition.ts';
import { parseStoredProducer } from './producer-table.ts';
import type { StreamTable } from './stream-table.ts';
import { decodeRow, isEncodedRow, ROW_PRODUCERS_MAX } from './stream-state-transitions.ts';
import { LeaderTerm } from '../../cluster/leader-term.ts';

/**
 * The key of the checkpoint record. No stream can have this name, because the leading slash makes
 * its first path segment empty.
 */
const CHECKPOINT_KEY = '/checkpoint';
const FETCH_BYTES = 256 * 1024;
const COMMIT_MS_MAX = 5000;
const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

interface Checkpoint {
  readonly nextOffset: number;
  readonly trimmedBefore: number;
}

export function parseCheckpoint(text = ''): Checkpoint | undefined {
  const [, next, trimmed] = /^1 (\d{1,15}) (\d{1,15})$/.exec(text) ?? [];
  return next === undefined
    ? undefined
    : { nextOffset: Number(next), trimmedBefore: Number(trimmed) };
}

/**
 * Returns the topic that stores the checkpoints. Returns undefined if the topic with that name was
 * created by a client, or belongs to an earlier incarnation of the streams topic.
 */
export function checkpointTopicOf({ id, modules }: StreamPartition): Topic | undefined {
  const topic = modules.metadata.image.topic(STREAM_TABLE_TOPIC);
  return topic?.configs.get(STREAMS_CONFIG) === id.topicId ? topic : undefined;
}

/**
 * Loads the stored checkpoint into the partition's table of streams, which must be empty. The table
 * stays empty if there is no usable checkpoint. Never rejects.
 */
export async function restoreCheckpoint(partition: StreamPartition): Promise<void> {
  const { id, table, modules } = partition;
  const load = async (): Promise<void> => {
    await modules.metadataCaughtUp();
    const topic = checkpointTopicOf(partition);
    if (topic === undefined) return;
    const { values } = await readStored(partition, topic);
    const checkpoint = parseCheckpoint(values.get(CHECKPOINT_KEY));
    values.delete(CHECKPOINT_KEY);
    const end = await modules.broker().listOffsets({ ...id, at: { kind: 'latest' } });
    if (checkpoint === undefined || checkpoint.nextOffset > end.offset!) return;
    loadCheckpoint(table, checkpoint, values);
  };
  try {
    await withRetries(modules.clock, () => partition.isStopped, load);
  } catch (error) {
    if (partition.isStopped || checkpointTopicOf(partition) === undefined) return;
    const details = { partition: partition.name, reason: messageOf(error) };
    modules.logger.warn('stream-checkpoint-not-read', details);
  }
}

/** Fills an empty table, unless one of the values is unreadable. */
export function loadCheckpoint(
  table: StreamTable,
  checkpoint: Checkpoint,
  values: ReadonlyMap<string, string>,
): void {
  const producers = [];
  for (const [key, text] of values) {
    const stored = parseStoredProducer(key, text);
    if (stored !== undefined) producers.push(stored);
    else if (!isEncodedRow(text)) return;
  }
  table.nextOffset = checkpoint.nextOffset;
  table.trimmedBefore = checkpoint.trimmedBefore;
  const openStreams = new Set<number>();
  for (const [name, text] of values) {
    if (name.startsWith('/')) continue;
    // Each producer takes at least six characters, so most rows need not be decoded.
    const row = text.length > 6 * ROW_PRODUCERS_MAX ? decodeRow(text) : undefined;
    if (row?.closed === '' && row.producers.length > ROW_PRODUCERS_MAX) {
      // An earlier version wrote this row, and may have forgotten producers. Replay the stream.
      table.nextOffset = Math.min(table.nextOffset, row.createOffset);
      continue;
    }
    if (row?.closed === '') openStreams.add(row.createOffset);
    table.set(name, text);
  }
  // The other producers belong to streams that have ended, or that the replay rebuilds.
  for (const { createOffset, producer } of producers) {
    if (openStreams.has(createOffset)) table.producers.set(createOffset, producer);
  }
}

/** Reads the latest value of every key from the leader. */
async function readStored(
  partition: StreamPartition,
  { name: topic, topicId }: Topic,
): Promise<{ values: Map<string, string>; endOffset: number }> {
  const broker = partition.modules.broker();
  const tp = { topic, topicId, partition: partition.id.partition };
  const values = new Map<string, string>();
  // Keep reading until the end offset stops moving. Suppose that a key gets a new value beyond
  // `end`. Compaction might then remove its old value before this loop reaches it, so stopping at
  // `end` would miss the key.
  for (let offset = 0; ;) {
    const end = (await broker.listOffsets({ ...tp, at: { kind: 'latest' } })).offset!;
    if (offset >= end) return { values, endOffset: offset };
    while (offset < end) {
      const request = { ...tp, offset, bytesMin: 1, bytesMax: FETCH_BYTES, waitMsMax: 0 };
      const { batches } = await broker.fetch(request);
      if (batches.length === 0 || partition.isStopped)
        throw new BrokerError('LEADER_NOT_AVAILABLE');
      for (const batch of batches) {
        for (const { key, value } of iterateRecords(batch)) {
          const name = decoder.decode(key ?? undefined);
          if (value === null) values.delete(name);
          else values.set(name, decoder.decode(value));
        }
        offset = endOffsetOf(batch);
      }
    }
  }
}

/** Writes checkpoints while this broker leads the partition of the checkpoint topic. */
export class CheckpointWriter {
  readonly replica: Replica;
  private readonly partition: StreamPartition;
  private readonly term: LeaderTerm;
  private readonly stopping = new AbortController();
  /**
   * The end offset that this writer expects the checkpoint partition to have. The next write fails
   * if the actual end offset differs. Undefined until the writer has read the partition.
   */
  private endOffset: number | undefined;
  private storedCheckpoint: string | undefined;

  constructor(replica: Replica, partition: StreamPartition) {
    this.replica = replica;
    this.partition = partition;
    this.term = new LeaderTerm(replica);
    void this.run();
  }

  get isActive(): boolean {
    return this.term.isActive;
  }

  stop(): void {
    this.term.close();
    this.partition.table.changedKeys = undefined;
    this.stopping.abort();
  }

  private run(): Promise<void> {
    const { table, modules, name: partition } = this.partition;
    const retry = {
      clock: modules.clock,
      signal: this.stopping.signal,
      delayMs: () => modules.tuning.checkpointIntervalMs,
      warn: (error: unknown) =>
        modules.logger.warn('stream-checkpoint-not-written', {
          partition,
          reason: messageOf(error),
        }),
    };
    return retryInBackground(retry, async () => {
      try {
        this.requireActive();
        if (this.endOffset === undefined) await this.findChangedRows();
        await this.writeChangedRows();
      } catch (error) {
        if (this.term.isClosed) return true;
        // After a failed write it is unknown which rows were stored, so the next attempt compares
        // the table with the stored rows again.
        this.endOffset = undefined;
        table.changedKeys = undefined;
        throw error;
      }
      return this.term.isClosed;
    });
  }

  private async findChangedRows(): Promise<void> {
    const { partition } = this;
    const { table } = partition;
    const topic = checkpointTopicOf(partition);
    if (topic === undefined) throw new BrokerError('UNKNOWN_TOPIC_OR_PARTITION');
    const { values, endOffset } = await readStored(partition, topic);
    // Apply the latest log records to the in-memory table before comparing it with the stored rows.
    // Otherwise the table could be older than the stored checkpoint, and would overwrite newer
    // rows.
    await partition.catchUp();
    this.requireActive();
    this.storedCheckpoint = values.get(CHECKPOINT_KEY);
    values.delete(CHECKPOINT_KEY);
    const changed = new Set<string>();
    for (const key of values.keys()) if (valueOf(table, key) === undefined) changed.add(key);
    // Producers go first. An incomplete row of an earlier version must stay until they are stored.
    for (const entries of [table.producers.checkpointEntries(), table.rows]) {
      for (const [key, text] of entries) if (values.get(key) !== text) changed.add(key);
    }
    table.changedKeys = changed;
    this.endOffset = endOffset;
  }

  private async writeChangedRows(): Promise<void> {
    this.requireActive();
    const { table, modules } = this.partition;
    const keys = table.changedKeys!;
    const checkpoint = `1 ${table.nextOffset} ${table.trimmedBefore}`;
    if (keys.size === 0 && checkpoint === this.storedCheckpoint) return;
    table.changedKeys = new Set();
    const builder = new BatchBuilder();
    const timestampMs = modules.clusterTime.latestDate();
    const add = (key: string, text: string | undefined): void => {
      const value = text === undefined ? null : encoder.encode(text);
      builder.append({ key: encoder.encode(key), value, timestampMs });
    };
    for (const key of keys) {
      add(key, valueOf(table, key));
      if (builder.sizeBytes >= modules.tuning.checkpointBatchBytes) await this.append(builder);
    }
    add(CHECKPOINT_KEY, checkpoint);
    await this.append(builder);
    this.storedCheckpoint = checkpoint;
  }

  private async append(builder: BatchBuilder): Promise<void> {
    this.requireActive();
    const offsetCount = builder.count;
    const deadlineMs = this.partition.modules.clock.monotonic() + COMMIT_MS_MAX;
    const { baseOffset, committed } = this.replica.append({
      offsetCount,
      bytes: builder.finish(),
      ifEndOffset: this.endOffset,
      wait: { deadlineMs, replicasMin: 1 },
    });
    this.endOffset = baseOffset + offsetCount;
    await committed;
  }

  private requireActive(): void {
    if (!this.isActive) throw new BrokerError('NOT_LEADER_OR_FOLLOWER');
  }
}

function valueOf({ rows, producers }: StreamTable, key: string): string | undefined {
  return rows.get(key) ?? producers.checkpointValue(key);
}
