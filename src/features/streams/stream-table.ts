/**
 * The in-memory table of all streams in one partition, as of an offset of its log. Each row holds
 * the state of one stream. Every broker builds the same table by applying the same records.
 */
import { baseOffsetAt, recordsCountAt } from '../../record/batch-header.ts';
import { iterateRecords } from '../../record/iterate-records.ts';
import { endOffsetOf } from '../../storage/reading/find-timestamp.ts';
import { parseStoredProducer, ProducerTable } from './producer-table.ts';
import { decodeStreamRecord, type StreamRecord } from '../../record/stream-record.ts';
import { decodeRow, encodeRow, nextRow, type StreamRow } from './stream-state-transitions.ts';
import type { StreamPage, StreamProducer } from './durable-streams-interface.ts';
import { outcomeOf, type WriteOutcome } from './write-rules.ts';

/** The data that one call of `apply` added to a stream. */
export interface NewData {
  /** The stream's end offset before this data. */
  readonly fromOffset: number;
  readonly values: Uint8Array[];
  /**
   * Caches the response to a stream read that returns these `values`. The first reader that needs
   * the response builds it, and the other readers reuse it.
   */
  page?: StreamPage;
}

export type StreamWatcher = (added?: NewData) => void;

export class StreamTable {
  /** The encoded state (row) of each stream, by stream name. */
  readonly rows = new Map<string, string>();
  readonly producers = new ProducerTable((key) => this.changedKeys?.add(key));
  /** The offset of the next record to apply. */
  nextOffset = 0;
  /**
   * The offset from which the table was built. Streams that were created before it are missing from
   * the table.
   */
  firstOffset = 0;
  /**
   * Streams created before this offset have been deleted. It is the highest offset in any `trim`
   * record applied so far.
   */
  trimmedBefore = 0;
  /**
   * The number of calls to `reset` and `replace`. A caller that sees this number change knows that
   * the table might have skipped records.
   */
  resets = 0;
  /**
   * Collects the checkpoint keys of the rows and producers that change. If it is undefined, changes
   * are not tracked.
   */
  changedKeys: Set<string> | undefined;
  /**
   * This broker's pending write requests, by id. The value is undefined until the request's record
   * is applied, and then holds the outcome.
   */
  readonly pendingRequests = new Map<string, WriteOutcome | undefined>();
  private readonly watchers = new Map<string, Set<StreamWatcher>>();
  private rowBytes = 0;

  /** The size of all names, encoded rows and producers. */
  get sizeBytes(): number {
    return this.rowBytes + this.producers.sizeBytes;
  }

  get hasWatchers(): boolean {
    return this.watchers.size > 0;
  }

  get(name: string): StreamRow | undefined {
    const text = this.rows.get(name);
    return text === undefined ? undefined : decodeRow(text);
  }

  /** The last accepted request of a producer. */
  producerOf(row: StreamRow, id: string): StreamProducer | undefined {
    return row.producers.find((one) => one.id === id) ?? this.producers.get(row.createOffset, id);
  }

  /** Stores a stream's encoded state, or deletes it if `text` is undefined. */
  set(name: string, text: string | undefined): void {
    const before = this.rows.get(name);
    if (before !== undefined) this.rowBytes -= name.length + before.length;
    if (text === undefined) this.rows.delete(name);
    else {
      this.rows.set(name, text);
      this.rowBytes += name.length + text.length;
    }
    this.changedKeys?.add(name);
  }

  /** True if the batches lack a record from `nextOffset` on, which may have ended a stream. */
  hasGapIn(batches: readonly Uint8Array[]): boolean {
    let next = this.nextOffset;
    for (const batch of batches) {
      const [baseOffset, endOffset] = [baseOffsetAt(batch), endOffsetOf(batch)];
      if (endOffset <= next) continue;
      if (baseOffset > next || baseOffset + recordsCountAt(batch) < endOffset) return true;
      next = endOffset;
    }
    return false;
  }

  /** Applies committed batches. Records below `nextOffset` are skipped. */
  apply(batches: readonly Uint8Array[]): void {
    const watched = new Map<string, NewData>();
    for (const batch of batches) {
      if (endOffsetOf(batch) <= this.nextOffset) continue;
      for (const view of iterateRecords(batch)) {
        const record = view.offset < this.nextOffset ? undefined : decodeStreamRecord(view);
        if (record?.change.op === 'trim') this.trim(record.change.before ?? 0);
        else if (record !== undefined) this.applyRecord(record, watched);
      }
      this.nextOffset = endOffsetOf(batch);
    }
    for (const [name, added] of watched) this.notify(name, added);
  }

  private applyRecord(record: StreamRecord, watched: Map<string, NewData>): void {
    const { name, change, data } = record;
    const before = this.get(name);
    const row = nextRow(before, record);
    if (row !== before) this.set(name, row && encodeRow(row));
    if (before !== undefined && (row?.createOffset !== before.createOffset || row.closed !== '')) {
      this.producers.deleteStream(before.createOffset);
    }
    // This also applies to a record that a row from a checkpoint already includes, because the
    // checkpoint may lack the record's producer.
    const { producer } = change;
    if (producer !== undefined && row?.closed === '' && record.offset >= row.createOffset) {
      const isInRow = row.producers.some(({ id }) => id === producer.id);
      if (!isInRow) this.producers.set(row.createOffset, producer);
    }
    if (change.id !== undefined && this.pendingRequests.has(change.id)) {
      this.pendingRequests.set(change.id, outcomeOf(name, row, true, producer));
    }
    if (before === undefined || change.op === 'touch' || !this.watchers.has(name)) return;
    if (!watched.has(name)) watched.set(name, { fromOffset: before.endOffset, values: [] });
    if (data.length > 0) watched.get(name)!.values.push(data);
  }

  private trim(before: number): void {
    this.trimmedBefore = Math.max(this.trimmedBefore, before);
    for (const [name, text] of this.rows) {
      if (decodeRow(text).createOffset >= before) continue;
      this.delete(name);
      this.notify(name);
    }
  }

  private delete(name: string): void {
    this.producers.deleteStream(this.get(name)!.createOffset);
    this.set(name, undefined);
  }

  /**
   * Empties the table and continues applying records at `offset`. Used when the log no longer
   * contains the next record to apply (`nextOffset`).
   */
  reset(offset: number): void {
    this.replace(Object.assign(new StreamTable(), { nextOffset: offset, firstOffset: offset }));
  }

  /** Takes the contents of another table, and keeps the watchers and pending requests. */
  replace(other: StreamTable): void {
    for (const name of this.rows.keys()) this.delete(name);
    for (const [name, text] of other.rows) this.set(name, text);
    for (const [key, value] of other.producers.checkpointEntries()) {
      const { createOffset, producer } = parseStoredProducer(key, value)!;
      this.producers.set(createOffset, producer);
    }
    this.nextOffset = other.nextOffset;
    this.firstOffset = other.firstOffset;
    this.trimmedBefore = other.trimmedBefore;
    this.resets += 1;
    this.notifyAll();
  }

  /** Calls the watcher whenever the stream gets data, is closed or is deleted. Returns a function that stops this. */
  watch(name: string, watcher: StreamWatcher): () => void {
    const watchers = this.watchers.get(name) ?? new Set();
    this.watchers.set(name, watchers.add(watcher));
    return () => {
      if (watchers.delete(watcher) && watchers.size === 0) this.watchers.delete(name);
    };
  }

  notifyAll(): void {
    for (const name of this.watchers.keys()) this.notify(name);
  }

  private notify(name: string, added?: NewData): void {
    for (const watcher of this.watchers.get(name) ?? []) watcher(added);
  }
}
