/** Implements the streams API: it validates each call, and routes it to the stream's partition. */
import { BrokerError } from '../../model/errors.ts';
import { partitionForKey } from '../../record/murmur2.ts';
import { LiveReader } from './live-reader.ts';
import type { PartitionReads } from './partition-reads.ts';
import { withRetries } from './retry-stream-operation.ts';
import type { StreamModules } from './context.ts';
import { StreamHost } from './stream-host.ts';
import {
  checkChange,
  checkName,
  invalid,
  notFound,
  storedData,
} from './client-input-validation.ts';
import { NO_DATA } from '../../record/stream-record.ts';
import { DEFAULT_CONTENT_TYPE, describeStream } from './stream-state-transitions.ts';
import type * as api from './durable-streams-interface.ts';
import { StreamError } from './durable-streams-interface.ts';
import type { StreamTable } from './stream-table.ts';
import { batchBytesOf } from './stream-writer.ts';
import { sendWrite } from './write-forwarding.ts';
import type { WriteCommand, WriteOutcome } from './write-rules.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';

const PAGE_BYTES_MAX = 1024 * 1024;
const LISTED_MAX = 1000;
/** The last time that RFC 3339 can express. A longer retention counts as unlimited. */
const DATE_MS_MAX = Date.UTC(9999, 11, 31);

export class Streams implements api.StreamService {
  readonly topic: string;
  readonly host: StreamHost;
  private readonly modules: StreamModules;
  private requestIdPrefix: string | undefined;
  private requestCount = 0;

  constructor(modules: StreamModules) {
    this.modules = modules;
    this.topic = modules.config.streamsTopic;
    this.host = new StreamHost(modules);
  }

  async create(request: api.CreateStreamRequest): Promise<api.CreateStreamResult> {
    const { name, ttlSeconds, expiresAtMs, body = NO_DATA } = request;
    this.checkSize(body.length);
    const contentType = request.contentType || DEFAULT_CONTENT_TYPE;
    const close = request.close || undefined;
    const id = this.nextRequestId();
    const change = checkChange({ op: 'create', id, contentType, ttlSeconds, expiresAtMs, close });
    const outcome = await this.write({ name, change, data: storedData(contentType, body) });
    return { isCreated: outcome.isWritten, stream: this.withRetention(outcome.stream!) };
  }

  async append(request: api.AppendRequest): Promise<api.AppendResult> {
    const { name, body, producer, streamSeq, ifPosition } = request;
    const close = request.close || undefined;
    this.checkSize(body.length);
    let data: Uint8Array = NO_DATA;
    let contentType: string | undefined;
    if (body.length > 0) {
      contentType = request.contentType;
      if (!contentType) throw invalid('An append needs a content type.');
      data = storedData(contentType, body);
      if (data.length === 0) throw invalid('An empty JSON array cannot be appended.');
    } else if (close === undefined) {
      throw invalid('The body may be empty only if the request closes the stream.');
    }
    // The request id makes the append safe to retry. An append from an idempotent producer needs no
    // id, because its sequence number serves the same purpose.
    const id = producer === undefined ? this.nextRequestId() : undefined;
    const change = checkChange({ op: 'append', id, contentType, close, producer, streamSeq });
    const outcome = await this.write({ name, change, data, ifPosition });
    const { position, isClosed } = outcome.stream!;
    return { position, isClosed, isDuplicate: !outcome.isWritten, producer: outcome.producer };
  }

  async delete(name: string): Promise<void> {
    await this.write({ name, change: { op: 'delete', id: this.nextRequestId() }, data: NO_DATA });
  }

  head(name: string): Promise<api.StreamInfo> {
    return this.inPartition(name, false, async (reads) => {
      const row = await reads.find(name, false);
      const writtenMs = row.closed === '' ? await reads.writtenMs(name, row) : undefined;
      return { ...this.withRetention(describeStream(name, row)), writtenMs };
    });
  }

  read({ name, from, bytesMax }: api.ReadStreamRequest): Promise<api.StreamPage> {
    return this.inPartition(name, false, async (reads) => {
      const row = await reads.find(name, true);
      return reads.readPage(name, row, await reads.resolve(row, from), pageBytes(bytesMax));
    });
  }

  openReader({ name, from, bytesMax }: api.ReadStreamRequest): Promise<api.StreamReader> {
    return this.inPartition(name, false, async (reads) => {
      const row = await reads.find(name, true);
      const options = {
        name,
        row,
        from: await reads.resolve(row, from),
        bytesMax: pageBytes(bytesMax),
      };
      return new LiveReader(reads, options);
    });
  }

  async list(request: api.ListStreamsRequest): Promise<api.StreamList> {
    const { limit = 100, timed = (scan) => scan() } = request;
    if (!Number.isInteger(limit) || limit < 1 || limit > LISTED_MAX) {
      throw invalid(`The limit must be between 1 and ${LISTED_MAX}.`);
    }
    const { host } = this;
    const unlisted = await this.retry(async () => {
      if (host.isStopped) throw notServing();
      await host.topics.find();
      const down = host.partitions.filter(
        ({ partition }) =>
          request.allowsPartial && this.modules.lookup.known(partition.id) === undefined,
      );
      await Promise.all(
        host.partitions
          .filter((one) => !down.includes(one))
          .map(({ partition }) => partition.catchUp()),
      );
      return down.map(({ partition }) => partition.id);
    });
    const list = timed(() => this.scan(request, limit, unlisted));
    return unlisted.length === 0 ? list : { ...list, unlisted };
  }

  private scan(
    request: api.ListStreamsRequest,
    limit: number,
    unlisted: readonly TopicPartition[],
  ): api.StreamList {
    const { prefix = '', after = '', isVisible } = request;
    // Sorting all stream names would block the broker, so keep only the lowest `limit + 1` names
    // during the scan. The extra name shows whether there is another page.
    let lowest: string[] = [];
    let highest: string | undefined;
    let total = 0;
    for (const { partition } of this.host.partitions) {
      if (unlisted.includes(partition.id)) continue;
      for (const name of partition.table.rows.keys()) {
        if (!name.startsWith(prefix) || isVisible?.(name) === false) continue;
        total += 1;
        if (name <= after || (highest !== undefined && name > highest)) continue;
        if (lowest.push(name) <= 2 * limit + 2) continue;
        lowest = lowest.toSorted().slice(0, limit + 1);
        highest = lowest.at(-1);
      }
    }
    const names = lowest.toSorted().slice(0, limit);
    const streams = names.map((name) =>
      this.withRetention(
        describeStream(name, this.readsOf(checkName(name)).partition.table.get(name)!),
      ),
    );
    return { streams, total, next: lowest.length > limit ? names.at(-1) : undefined };
  }

  /** Moves the stream's expiry forward to the time at which `retention.ms` ends it. */
  private withRetention(stream: api.StreamInfo): api.StreamInfo {
    const retentionMs = this.host.partitions[0]?.partition.retentionMs ?? -1;
    const retainedUntilMs = stream.createdMs + retentionMs;
    if (retentionMs < 0 || retainedUntilMs >= (stream.expiresAtMs ?? DATE_MS_MAX)) return stream;
    return { ...stream, expiresAtMs: retainedUntilMs };
  }

  private async write(command: WriteCommand): Promise<WriteOutcome> {
    const { op, id } = command.change;
    const tables = new Set<StreamTable>();
    try {
      return await this.inPartition(command.name, op === 'create', ({ partition }, deadlineMs) => {
        this.checkSize(batchBytesOf(command));
        tables.add(partition.table);
        return sendWrite(partition, command, deadlineMs);
      });
    } finally {
      if (id !== undefined) for (const table of tables) table.pendingRequests.delete(id);
    }
  }

  /**
   * Throws if the request body exceeds the topic's `max.message.bytes`. Call this before parsing
   * the body, because parsing a huge JSON document would block the event loop.
   */
  private checkSize(bytes: number): void {
    const topicId = this.host.partitions[0]?.partition.id.topicId;
    if (topicId === undefined) return;
    const { batchBytesMax } = this.modules.settings.writeRules(topicId);
    if (bytes <= batchBytesMax) return;
    const message = `The body is too large for max.message.bytes of the topic ${this.topic}, which is ${batchBytesMax}.`;
    throw new StreamError({ reason: 'too-large' }, message);
  }

  /**
   * Runs `attempt` on the partition that stores the named stream, with retries. The partition is
   * looked up again for each retry, because the topic might have been deleted in the meantime.
   */
  private async inPartition<T>(
    name: string,
    createsTopic: boolean,
    attempt: (reads: PartitionReads, deadlineMs: number) => Promise<T>,
  ): Promise<T> {
    const key = checkName(name);
    const { host } = this;
    return this.retry(async (deadlineMs) => {
      if (host.partitions.length === 0 && !host.isStopped) {
        const topic = await (createsTopic ? host.topics.ensure() : host.topics.find());
        if (topic === undefined) throw notFound();
      }
      return attempt(this.readsOf(key), deadlineMs);
    });
  }

  private readsOf(key: Uint8Array): PartitionReads {
    const { partitions } = this.host;
    if (partitions.length > 0) return partitions[partitionForKey(key, partitions.length)]!.reads;
    throw notServing();
  }

  private retry<T>(attempt: (deadlineMs: number) => Promise<T>): Promise<T> {
    return withRetries(this.modules.clock, () => this.host.isStopped, attempt);
  }

  private nextRequestId(): string {
    const { random } = this.modules;
    this.requestIdPrefix ??= `${random.uint32().toString(36)}${random.uint32().toString(36)}`;
    this.requestCount += 1;
    return `${this.requestIdPrefix}-${this.requestCount.toString(36)}`;
  }
}

function notServing(): BrokerError {
  return new BrokerError('LEADER_NOT_AVAILABLE', 'This broker is not serving streams.');
}

function pageBytes(requested = PAGE_BYTES_MAX): number {
  return Math.min(requested, PAGE_BYTES_MAX);
}
