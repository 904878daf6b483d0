/**
 * Handles GET: streams the records of a topic as JSON lines or as Server-Sent Events.
 *
 * Each partition is read in its own loop. A partition that is caught up waits in a long poll, which
 * it shares with WebSocket subscribers.
 *
 * The partitions take turns to fetch older records and to write to the HTTP response. A partition
 * holds no records while it waits for its turn. So a slow client ties up only one chunk of memory,
 * regardless of the number of partitions.
 */
import { setImmediate as nextEventLoopTurn } from 'node:timers/promises';
import { MalformedBytes } from '../../../base/byte-reader.ts';
import type { FetchResult, TopicDescription } from '../../../api/broker-api.ts';
import type { ListOffset } from '../../../api/read-range.ts';
import { partitionCountOf } from '../../../api/partition-count.ts';
import { listenForAbort } from '../../../base/abort-signal-listeners.ts';
import { refusalOf, topicOf } from '../../../broker/access-control/authorizer-types.ts';
import { rejectReadOfScheduleTopic } from '../../../cluster/topic-errors.ts';
import { BrokerError } from '../../../model/errors.ts';
import { offset } from '../../../model/ids.ts';
import { endFor, sizeOf } from '../../../partition/reader.ts';
import type { Timer } from '../../../platform/clock.ts';
import { backoffMs, sleep } from '../../../platform/timers.ts';
import { CodecMissing } from '../../../record/compression.ts';
import { READ_BYTES_MAX } from '../../../record/batch-cursor.ts';
import { jsonLineOf } from '../../../record/json-line.ts';
import { iterateRecords } from '../../../record/iterate-records.ts';
import { ConnectionReaders } from '../../key-filters/connection-readers.ts';
import type { Fetcher } from '../../reading/fan-out.ts';
import type { Allowance } from '../../ws/limits.ts';
import { ReadPosition } from '../../reading/read-position.ts';
import { isOnlyProgress, SubscriptionReads } from '../../reading/subscription-reads.ts';
import type { AuthenticatedRequest } from '../request-handling/authenticated-request.ts';
import type { ClientCall } from '../request-handling/client-call.ts';
import { EVENT_STREAM, namedEvent } from '../request-handling/server-sent-events.ts';
import { HttpError, invalidRequest, noContent, type HttpResponse } from '../response-builders.ts';
import { parseReadOptions, type ReadOptions, type Since } from './parse-request.ts';
import { deletedError, findRange } from './partition-range.ts';
import {
  checkPartition,
  describeTopic,
  FAILOVER_MS_MAX,
  findTopic,
  hasName,
  RETRY_BACKOFF,
  retryDuringFailover,
  type LookupModules,
} from './topic-lookup.ts';

export interface ReadModules extends LookupModules {
  readonly fanOut: Fetcher;
  /**
   * The gateway's subscription limit. Each partition that a client reads counts as one
   * subscription.
   */
  readonly allowance: Allowance;
}

/** Where the lines go: an HTTP response, or a JSON socket. */
export interface RecordSink {
  /** `positions` is like `lines`, and adds the id of an event to each line. */
  readonly format: 'lines' | 'positions' | 'events';
  /** True if the offsets come from an event id. */
  readonly isResumed: boolean;
  /** Resolves when it can take more. It calls `authorize` during a long wait. */
  send(text: string, authorize: () => void): Promise<unknown>;
}

interface PartitionCursor {
  readonly partition: number;
  readonly position: ReadPosition;
  /** The offset at which a bounded read stops. Infinity for other reads. */
  readonly end: number;
  /** The log start, if a read without an end began there. It may move until a record is sent. */
  readonly beginning: number | undefined;
}

const CHUNK_BYTES = 256 * 1024;
/**
 * The time limit for encoding one chunk of the response. It ends a chunk early if the batches are
 * slow to decompress and have few matching records.
 */
const ENCODE_MS_MAX = 10;
/**
 * The byte limit and wait time of a long poll. They match those of WebSocket subscriptions, so that
 * both kinds of reader can share a fetch.
 */
const POLL_BYTES = 64 * 1024;
const POLL_MS = 5000;
const NEW_PARTITIONS_CHECK_MS = 5000;
/**
 * The maximum number of partitions in a Server-Sent Events stream. An event id lists every
 * partition, and it has to fit into the headers of the request with which the client reconnects.
 */
const EVENT_PARTITIONS_MAX = 500;
/** The progress of all partitions that arrives within this time is sent as one position. */
const POSITION_DELAY_MS = 20;
/** How many partitions of one reader look up their offsets at a time. */
const OPENING_MAX = 64;
const RECONNECT_MS = 1000;
const FROM_BEGINNING: Since = { kind: 'offsets', offsets: new Map() };

export async function readRecords(
  call: AuthenticatedRequest,
  topic: string,
  modules: ReadModules,
): Promise<HttpResponse | undefined> {
  call.access.check('read', topicOf({ topic }));
  // The first fetch would refuse it only after the status 200 has been sent.
  rejectReadOfScheduleTopic(topic);
  const lastEventId = call.headers['last-event-id']?.toString();
  const options = parseReadOptions(call.query, lastEventId, call.clock.now());
  call.becomeReader();
  const sendsEvents = call.headers.accept?.includes(EVENT_STREAM) === true;
  const reader = new TopicReader(call, topic, options, modules, {
    format: sendsEvents ? 'events' : 'lines',
    isResumed: Boolean(lastEventId),
    send: (text, authorize) => call.send(text, authorize),
  });
  // Only the last chunk shows that an export in JSON lines is complete. SSE has the `end` event.
  if (options.isBounded && !sendsEvents && !call.supportsChunks) {
    const reason =
      'until=now needs HTTP/1.1, because over HTTP/1.0 a truncated response looks complete. In nginx, set proxy_http_version 1.1.';
    throw new HttpError(505, 'HTTP_VERSION_NOT_SUPPORTED', reason);
  }
  // An EventSource gives up after a 429, so its events are only delayed.
  if (!sendsEvents) call.quota.check('consumer_byte_rate');
  try {
    await modules.fanOut.starts.run(() => reader.open());
    // The client has reconnected but has nothing left to read. Respond with 204, which is how a
    // server stops an EventSource from reconnecting.
    if (lastEventId && reader.isComplete) return noContent();
    call.startResponse(sendsEvents ? EVENT_STREAM : 'application/x-ndjson');
    // JSON allows spaces before the next record, whereas an empty line is not valid JSON. Exports
    // get none, because they could end with a line of spaces.
    if (!sendsEvents && !options.isBounded) call.keepAliveWith(' ');
    await reader.run();
    return undefined;
  } finally {
    reader.close();
  }
}

export class TopicReader {
  private readonly sink: RecordSink;
  private readonly call: ClientCall;
  private readonly topic: string;
  private readonly options: ReadOptions;
  private readonly modules: ReadModules;
  private readonly cursors: PartitionCursor[] = [];
  private subscriptions = 0;
  private readonly filtered: ConnectionReaders;
  private sentId = '';
  /** Set until the position has been sent, so that a slow client queues at most one. */
  private positionTimer: Timer | undefined;
  private isClosed = false;
  /**
   * The number of partitions that are fetching a backlog, writing to the HTTP response, or waiting
   * to do either. Only one partition at a time may fetch a backlog or write.
   */
  private queued = 0;
  private queue: Promise<unknown> = Promise.resolve();

  constructor(
    call: ClientCall,
    topic: string,
    options: ReadOptions,
    modules: ReadModules,
    sink: RecordSink,
  ) {
    this.call = call;
    this.topic = topic;
    this.options = options;
    this.modules = modules;
    this.sink = sink;
    this.filtered = new ConnectionReaders(modules.fanOut, call.access);
  }

  get isComplete(): boolean {
    return this.cursors.every(({ position, end }) => position.next >= end);
  }

  /**
   * Finds the start offsets. The HTTP response has not started yet, so an error here can still be
   * reported with a status code.
   */
  async open(): Promise<void> {
    const { partition, since } = this.options;
    let description = await findTopic(this.call, this.topic, this.modules, []);
    const { metadataCaughtUp } = this.modules;
    const named = since.kind === 'offsets' ? [...since.offsets.keys()] : [];
    // Another broker may have given the client a partition that this one does not know yet.
    if (metadataCaughtUp && named.some((one) => one >= partitionCountOf(description))) {
      await retryDuringFailover(this.call, metadataCaughtUp);
      description = await describeTopic(this.call, this.topic, []);
    }
    // A time of day such as 14:30 looks like offsets.
    if (!this.sink.isResumed) {
      for (const one of named) checkPartition(this.topic, one, partitionCountOf(description));
    }
    if (partition === undefined) return void (await this.addPartitions(description, since));
    checkPartition(this.topic, partition, partitionCountOf(description));
    this.reserve(1);
    this.cursors.push(await this.openPartition(description, partition, since));
  }

  async run(): Promise<void> {
    const { call, cursors, options, sink } = this;
    const sendsEvents = sink.format === 'events';
    // A filtered poll has no time limit, so it would not notice that the call has ended.
    listenForAbort(call.signal, () => this.close());
    // Send an event id right away, so that the client can resume even if it is disconnected before
    // the first record. Some clients ignore the id of an event without data.
    if (sendsEvents) {
      await this.send(
        `retry: ${RECONNECT_MS}\nid: ${this.eventId()}\n${namedEvent('start', '{}')}`,
      );
    }
    if (sink.format === 'positions') await this.send(`{"position":"${this.eventId()}"}\n`);
    if (options.isBounded) {
      await Promise.all(cursors.map((cursor) => this.follow(cursor)));
      if (sendsEvents) await this.send(`id: ${this.eventId()}\n${namedEvent('end', '{}')}`);
      return;
    }
    for (let added = [...cursors]; ;) {
      for (const cursor of added) this.follow(cursor).catch((error) => call.abort(error));
      await sleep(call.clock, NEW_PARTITIONS_CHECK_MS, call.signal);
      this.schedulePosition();
      added = options.partition === undefined ? await this.addNewPartitions() : [];
    }
  }

  close(): void {
    this.isClosed = true;
    this.positionTimer?.cancel();
    for (const { position } of this.cursors) position.close();
    for (; this.subscriptions > 0; this.subscriptions -= 1) this.modules.allowance.giveBack();
  }

  private reserve(subscriptions: number): void {
    const { allowance } = this.modules;
    for (let left = subscriptions; left > 0; left -= 1) {
      if (!allowance.take()) throw new HttpError(503, 'TOO_MANY_CONNECTIONS', allowance.refusal);
      this.subscriptions += 1;
    }
  }

  private async addNewPartitions(): Promise<PartitionCursor[]> {
    const description = await describeTopic(this.call, this.topic, []).catch((error: unknown) => {
      // The broker's metadata is not current. The next check asks again.
      if (!hasName(error, 'LEADER_NOT_AVAILABLE')) throw error;
    });
    return description ? this.addPartitions(description, FROM_BEGINNING) : [];
  }

  /** Opens the partitions that are not being read yet. */
  private async addPartitions(
    description: TopicDescription,
    since: Since,
  ): Promise<PartitionCursor[]> {
    const count = partitionCountOf(description);
    if (this.sink.format !== 'lines' && count > EVENT_PARTITIONS_MAX) {
      throw invalidRequest(
        `${this.sink.format === 'events' ? 'Server-Sent Events' : 'A reader with positions'} can follow at most ${EVENT_PARTITIONS_MAX} partitions; add "partition".`,
      );
    }
    const first = this.cursors.length;
    this.reserve(count - first);
    const added: PartitionCursor[] = [];
    let next = first;
    const openRest = async (): Promise<void> => {
      while (next < count && !this.isClosed) {
        const partition = next++;
        added[partition - first] = await this.openPartition(description, partition, since);
      }
    };
    await Promise.all(Array.from({ length: Math.min(count - first, OPENING_MAX) }, openRest));
    this.call.signal.throwIfAborted();
    this.cursors.push(...added);
    return added;
  }

  private async openPartition(
    description: TopicDescription,
    partition: number,
    since: Since,
  ): Promise<PartitionCursor> {
    const { call, topic, options, modules } = this;
    const list: ListOffset = (at, readCommitted) => {
      const request = { topic, partition, at, readCommitted };
      return modules.fanOut.starts.run(() => call.broker.listOffsets(request));
    };
    const tp = { topic, partition };
    const filter = options.keyPrefix && { bytes: options.keyPrefix, isExact: options.isExactKey };
    const reads = new SubscriptionReads(modules.fanOut, this.filtered, {
      tp,
      filter,
      mayCommit: false,
    });
    const position = new ReadPosition(tp, call.broker, reads);
    await position.find(description);
    const { start, end } = await findRange(call, list, tp, { ...options, since });
    if (options.isBounded) this.filtered.awaitOffset(tp, end);
    position.next = offset(start);
    const isFromBeginning = since.kind === 'offsets' && !since.offsets.has(partition);
    const beginning = isFromBeginning && !options.isBounded ? start : undefined;
    return { partition, position, end, beginning };
  }

  /** Throws if the position has moved past records that the client expects. */
  private checkContinuity({ position, end, beginning }: PartitionCursor): void {
    const jump = position.takeContinuity(true);
    if (jump.kind === 'truncated' && end !== Infinity) {
      throw new BrokerError('OFFSET_OUT_OF_RANGE', 'The log was truncated during the read.');
    }
    if (jump.kind !== 'gap' || jump.from === beginning) return;
    if (this.options.gapPolicy !== 'continue') throw deletedError(position.tp, jump.from, jump.to);
  }

  private async follow(cursor: PartitionCursor): Promise<void> {
    const { clock, signal } = this.call;
    const { position, end } = cursor;
    let isBehind = true;
    let retries = 0;
    let progressMs = clock.monotonic();
    while (position.next < end) {
      const [startedMs, from] = [clock.monotonic(), position.next];
      try {
        isBehind = await (isBehind ? this.catchUp(cursor) : this.poll(cursor));
        progressMs = clock.monotonic();
      } catch (error) {
        signal.throwIfAborted();
        const remedy = await position.repair(error);
        if (remedy.kind === 'none') throw remedy.error;
        this.checkContinuity(cursor);
        if (end !== Infinity && clock.monotonic() - progressMs > FAILOVER_MS_MAX) throw error;
        // Retry with `poll` instead of `catchUp`. Only one partition at a time can run `catchUp`,
        // so a partition without a leader would block the other partitions.
        isBehind = false;
      }
      signal.throwIfAborted();
      // Polls return at once during a failover, so back off instead of spinning.
      const isIdle = position.next === from && clock.monotonic() - startedMs < POLL_MS / 2;
      retries = isIdle ? retries + 1 : 0;
      if (retries > 1) await sleep(clock, backoffMs(retries - 2, RETRY_BACKOFF), signal);
    }
  }

  /**
   * Fetches one chunk of records and writes it to the HTTP response. Resolves with true if the
   * partition has more records to read.
   */
  private catchUp(cursor: PartitionCursor): Promise<boolean> {
    return this.exclusively(async () => {
      this.call.signal.throwIfAborted();
      // Do not await the result here, or it would stay in memory while the client reads.
      return this.modules.fanOut.memory
        .read({
          wantedBytes: CHUNK_BYTES,
          read: (bytesMax) => this.fetchChunk(cursor.position, bytesMax),
          chunksOf: ({ batches }) => batches,
          signal: this.call.signal,
          mayTakeLong: cursor.position.isFiltered,
        })
        .then((result) => this.write(cursor, result));
    });
  }

  /** Resolves in a turn of the event loop that has time to encode the records. */
  private async fetchChunk(position: ReadPosition, bytesMax: number): Promise<FetchResult> {
    const { searches, starts } = this.modules.fanOut;
    const result = await new Promise<FetchResult>((resolve) => {
      const read = (): void => resolve(position.fetch(bytesMax));
      if (position.isSearching) searches.add(position.tp, read);
      else if (position.isFiltered) searches.addUrgent(position.tp, read);
      else read();
    });
    return starts.run(async () => result);
  }

  /** Resolves with true if the partition has more records. */
  private async poll(cursor: PartitionCursor): Promise<boolean> {
    const result = await new Promise<FetchResult>((fetched, failed) =>
      cursor.position.poll(POLL_BYTES, POLL_MS, { fetched, failed }),
    );
    cursor.position.answered();
    if (result.batches.length === 0) return false;
    if (isOnlyProgress(result) && !this.options.isBounded) {
      cursor.position.pass(result.batches[0]!);
      this.schedulePosition();
      return cursor.position.next < endFor(result, cursor.position);
    }
    // If another partition is using the HTTP response, or there is no memory, discard these records.
    // Returning true makes the caller fetch them again in this partition's turn.
    if (this.queued > 0 || !this.modules.fanOut.memory.accepts(sizeOf(result.batches))) return true;
    // Write at once, so that the records count before the poll's next reader asks for memory.
    const written = this.write(cursor, result);
    return this.exclusively(() => written);
  }

  /** Tells a filtered reader how far it has got without a record, so that it resumes from there. */
  private schedulePosition(): void {
    const { call, sink } = this;
    if (sink.format === 'lines' || this.filtered.isEmpty || this.positionTimer) return;
    if (this.position() === this.sentId) return;
    const send = async (): Promise<void> => {
      this.positionTimer = undefined;
      if (this.isClosed || this.position() === this.sentId) return;
      const id = this.eventId();
      const isEvent = sink.format === 'events';
      await this.send(
        isEvent ? `id: ${id}\n${namedEvent('position', '{}')}` : `{"position":"${id}"}\n`,
      );
    };
    this.positionTimer = call.clock.setTimer(POSITION_DELAY_MS, () => {
      this.exclusively(send).catch((error) => call.abort(error));
    });
  }

  private exclusively<T>(step: () => Promise<T>): Promise<T> {
    this.queued += 1;
    const result = this.queue.then(step).finally(() => (this.queued -= 1));
    this.queue = result.catch(() => undefined);
    return result;
  }

  /**
   * Writes the fetched records to the HTTP response, and resolves with true if the partition has
   * more records.
   *
   * Neither this method nor a callback of it may wait. That would keep the fetched batches in memory,
   * uncounted, for as long as the client takes to read the response.
   */
  private write(cursor: PartitionCursor, result: FetchResult): Promise<boolean> {
    const { quota } = this.call;
    const bytesMax = quota.readBytes(CHUNK_BYTES);
    const text = quota.timed(() => this.encode(cursor, result.batches, bytesMax));
    return afterSending(this.send(text), cursor.position.next < endFor(result, cursor.position));
  }

  private send(text: string): Promise<unknown> {
    const { call, topic } = this;
    return this.sink.send(text, () => {
      const refusal = refusalOf(call.access, 'read', topicOf({ topic }));
      // The records were authorized when they were fetched, and the position has passed them. A
      // retry would skip them.
      if (refusal && !refusal.retriable) throw refusal;
    });
  }

  /** Encodes about `bytesMax` of records and advances the position past them. */
  private encode(
    cursor: PartitionCursor,
    batches: readonly Uint8Array[],
    bytesMax: number,
  ): string {
    const { partition, position, end } = cursor;
    const source = { topic: this.topic, partition };
    const deadlineMs = this.call.clock.monotonic() + ENCODE_MS_MAX;
    let text = '';
    for (const batch of batches) {
      const from = position.next;
      // Call `position.pass` to store the batch's leader epoch, which the next fetch sends as
      // `lastFetchedEpoch`. That call also moves the offset to the end of the batch. Move the
      // offset back, because the loop below might send only part of the batch.
      position.pass(batch);
      const batchEnd = position.next;
      position.next = from;
      try {
        for (const record of iterateRecords(batch, READ_BYTES_MAX)) {
          if (record.offset >= end) break;
          if (record.offset < from) continue;
          position.next = offset(record.offset + 1);
          text += this.format(jsonLineOf(source, record));
          if (text.length >= bytesMax) return text;
        }
      } catch (error) {
        if (!(error instanceof MalformedBytes || error instanceof CodecMissing)) throw error;
        // Send the records before the undecodable batch first. The next fetch reaches the same
        // batch and reports the error.
        if (text !== '') return text;
        throw new BrokerError(
          'INVALID_RECORD',
          `The broker cannot decode offset ${from} of partition ${partition}: ${error.message}. To skip the batch, continue at offset ${batchEnd}.`,
        );
      }
      position.next = offset(Math.min(batchEnd, end));
      if (position.next >= end || this.call.clock.monotonic() >= deadlineMs) break;
    }
    return text;
  }

  private format(line: string): string {
    const { format } = this.sink;
    if (format === 'lines') return `${line}\n`;
    if (format === 'events') return `id: ${this.eventId()}\ndata: ${line}\n\n`;
    return `${line.slice(0, -1)},"position":"${this.eventId()}"}\n`;
  }

  /**
   * Returns the id for a Server-Sent Event, which lists the next offset of each partition, as in
   * `0:17,1:4`. A client resumes from that point by sending the id as Last-Event-ID or as the
   * `since` parameter.
   */
  private eventId(): string {
    this.sentId = this.position();
    return this.sentId;
  }

  private position(): string {
    return this.cursors.map(({ partition, position }) => `${partition}:${position.next}`).join(',');
  }
}

/** Yields between chunks, so that a client that reads a backlog quickly cannot delay Raft. */
function afterSending(sent: Promise<unknown>, isBehind: boolean): Promise<boolean> {
  return Promise.all([sent, isBehind && nextEventLoopTurn()]).then(() => isBehind);
}
