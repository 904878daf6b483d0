import type {
  BrokerApi,
  FetchRequest,
  FetchResult,
  ListOffsetsRequest,
  ListedOffset,
  PartitionDescription,
  ProduceReceipt,
  ProduceRequest,
} from '../../../src/api/broker-api.ts';
import { nodeId, offset, term, uuid, type Term } from '../../../src/model/ids.ts';
import type { TopicPartition } from '../../../src/model/topic-partition.ts';
import { BrokerError, type ErrorName } from '../../../src/model/errors.ts';
import {
  baseOffsetAt,
  lastOffsetDeltaAt,
  readBatchHeader,
  recordsCountAt,
  stampBatch,
} from '../../../src/record/batch-header.ts';
import { iterateRecords } from '../../../src/record/iterate-records.ts';

/**
 * The scripted outcome of one produce request. Each request consumes the next step. When no steps
 * are left, requests are written normally.
 */
export type Step =
  | { readonly kind: 'write' }
  /** An error before anything was written. */
  | { readonly kind: 'refuse'; readonly error: ErrorName }
  /** The batch is written, but the response is lost. */
  | { readonly kind: 'write-and-lose-answer' }
  /** The write is acknowledged but then lost, as if the leader had failed before replicating it. */
  | { readonly kind: 'write-and-forget' }
  /** The batch is not written, and the client gets a network error. */
  | { readonly kind: 'lose-request' }
  /**
   * The leader appends the batch, but the response is lost. The batch is committed only after
   * `fetches` more fetch requests.
   */
  | { readonly kind: 'write-late'; readonly fetches: number };

/**
 * A dummy partition number. The 'write-and-forget' step appends its batch to this partition, so the
 * batch is acknowledged but missing from the real partition.
 */
const LOST = -1;

/**
 * A fake in-memory broker for testing the CLI's producer and consumer. It leads every partition.
 */
export class MemoryBroker {
  leaderEpoch: Term = term(1);
  readonly requests: ProduceRequest[] = [];
  inFlightMost = 0;
  fetchErrors: ErrorName[] = [];
  /** Records below this offset are treated as deleted by retention. */
  logStartOffset = 0;

  private readonly steps: Step[];
  private readonly logs = new Map<number, { batches: Uint8Array[]; highWatermark: number }>();
  private uncommittedFor = 0;
  private readonly inFlight = new Map<number, number>();
  /**
   * The state of each idempotent producer: its next expected sequence number and the receipts for
   * its batches. The key consists of the partition, the producer id and the epoch.
   */
  private readonly sequences = new Map<
    string,
    { next: number; receipts: Map<number, ProduceReceipt> }
  >();
  private lastProducerId = 0;
  private waiters: (() => void)[] = [];

  readonly partitionCount: number;

  constructor(options: { partitionCount?: number; steps?: readonly Step[] } = {}) {
    this.partitionCount = options.partitionCount ?? 1;
    this.steps = [...(options.steps ?? [])];
  }

  /** Casts this fake broker to `BrokerApi`. It implements only the methods that the tests call. */
  api(): BrokerApi {
    return this as unknown as BrokerApi;
  }

  values(partition = 0): string[] {
    return this.log(partition)
      .batches.flatMap((batch) => [...iterateRecords(batch)])
      .map((record) => new TextDecoder().decode(record.value ?? new Uint8Array(0)));
  }

  async produce(request: ProduceRequest): Promise<ProduceReceipt> {
    this.requests.push(request);
    const { partition } = request;
    const inFlight = (this.inFlight.get(partition) ?? 0) + 1;
    this.inFlight.set(partition, inFlight);
    this.inFlightMost = Math.max(this.inFlightMost, inFlight);
    await new Promise((resolve) => setImmediate(resolve));
    this.inFlight.set(partition, this.inFlight.get(partition)! - 1);
    const step = this.steps.shift() ?? { kind: 'write' };
    switch (step.kind) {
      case 'write':
        return this.write(request);
      case 'refuse':
        throw new BrokerError(step.error);
      case 'write-and-lose-answer':
        this.write(request);
        throw new BrokerError('NETWORK_EXCEPTION');
      case 'write-and-forget':
        return this.append({ ...request, partition: LOST });
      case 'lose-request':
        throw new BrokerError('NETWORK_EXCEPTION');
      case 'write-late': {
        const committed = this.log(partition).highWatermark;
        this.write(request);
        this.log(partition).highWatermark = committed;
        this.uncommittedFor = step.fetches;
        throw new BrokerError('REQUEST_TIMED_OUT');
      }
    }
  }

  async initProducerId() {
    this.lastProducerId += 1;
    return { producerId: this.lastProducerId, producerEpoch: 0 };
  }

  async fetch(request: FetchRequest): Promise<FetchResult> {
    const error = this.fetchErrors.shift();
    if (error !== undefined) throw new BrokerError(error);
    const log = this.log(request.partition);
    if (request.offset < this.logStartOffset) {
      const range = {
        startOffset: offset(this.logStartOffset),
        endOffset: offset(log.highWatermark),
      };
      throw new BrokerError('OFFSET_OUT_OF_RANGE', undefined, range);
    }
    if (this.uncommittedFor > 0) {
      this.uncommittedFor -= 1;
      if (this.uncommittedFor === 0) log.highWatermark = this.endOf(request.partition);
    }
    if (request.offset >= log.highWatermark && request.waitMsMax > 0) {
      await Promise.race([
        new Promise<void>((resolve) => this.waiters.push(resolve)),
        new Promise((resolve) => setTimeout(resolve, Math.min(request.waitMsMax, 20))),
      ]);
    }
    const batches: Uint8Array[] = [];
    let bytes = 0;
    for (const batch of log.batches) {
      const last = baseOffsetAt(batch) + lastOffsetDeltaAt(batch);
      if (last < request.offset || last >= log.highWatermark) continue;
      if (batches.length > 0 && bytes + batch.length > request.bytesMax) break;
      batches.push(batch);
      bytes += batch.length;
    }
    return {
      batches,
      highWatermark: offset(log.highWatermark),
      logStartOffset: offset(this.logStartOffset),
      leaderEpoch: this.leaderEpoch,
    };
  }

  async listOffsets(request: ListOffsetsRequest): Promise<ListedOffset> {
    const latest = this.log(request.partition).highWatermark;
    const value = request.at.kind === 'latest' ? latest : this.logStartOffset;
    return { offset: offset(value), timestampMs: undefined, leaderEpoch: this.leaderEpoch };
  }

  async describePartition(tp: TopicPartition): Promise<PartitionDescription> {
    const log = this.log(tp.partition);
    const end = [this.endOf(tp.partition), 0] as const;
    const leader = nodeId(1);
    return {
      ...tp,
      topicId: uuid('AAAAAAAAAAAAAAAAAAAAAA'),
      leader,
      leaderEpoch: this.leaderEpoch,
      replicas: [
        {
          nodeId: leader,
          isReachable: true,
          role: 'leader',
          term: this.leaderEpoch,
          votedFor: leader,
          leader,
          logStartOffset: offset(0),
          logEnd: end,
          syncedEnd: end,
          commitIndex: [log.highWatermark, 0],
          highWatermark: offset(log.highWatermark),
          followers: [],
        },
      ],
    };
  }

  async describeTopics(names: readonly string[]) {
    const partitions = Array.from({ length: this.partitionCount }, (_, partition) => ({
      partition,
      leader: nodeId(1),
      leaderEpoch: this.leaderEpoch,
      replicas: [nodeId(1)],
      inSyncReplicas: [nodeId(1)],
    }));
    return names.map((name) => ({ name, topicId: uuid('AAAAAAAAAAAAAAAAAAAAAQ'), partitions }));
  }

  async describeTopicConfig() {
    return [{ name: 'max.message.bytes', value: '2000' }];
  }

  /**
   * Appends a batch, with the checks for idempotent producers: a retry gets the original response,
   * and a batch with an out-of-order sequence number is rejected.
   */
  private write(request: ProduceRequest): ProduceReceipt {
    const { producerId, producerEpoch, baseSequence, recordsCount } = readBatchHeader(
      request.records,
    );
    if (producerId < 0) return this.append(request);
    const name = [request.partition, producerId, producerEpoch].join('/');
    const known = this.sequences.get(name) ?? { next: 0, receipts: new Map() };
    this.sequences.set(name, known);
    const written = known.receipts.get(baseSequence);
    if (written !== undefined) return written;
    if (baseSequence !== known.next) throw new BrokerError('OUT_OF_ORDER_SEQUENCE_NUMBER');
    const receipt = this.append(request);
    known.next += recordsCount;
    known.receipts.set(baseSequence, receipt);
    return receipt;
  }

  private append(request: ProduceRequest): ProduceReceipt {
    const log = this.log(request.partition);
    const batch = request.records.slice();
    const baseOffset = this.endOf(request.partition);
    stampBatch(batch, baseOffset, this.leaderEpoch);
    log.batches.push(batch);
    log.highWatermark = baseOffset + recordsCountAt(batch);
    for (const wake of this.waiters.splice(0)) wake();
    return {
      baseOffset: offset(baseOffset),
      lastOffset: offset(log.highWatermark - 1),
      leaderEpoch: this.leaderEpoch,
      logAppendTimeMs: -1,
      logStartOffset: offset(0),
      waitedFor: 'synced-on-majority',
    };
  }

  private endOf(partition: number): number {
    const last = this.log(partition).batches.at(-1);
    return last === undefined ? 0 : baseOffsetAt(last) + lastOffsetDeltaAt(last) + 1;
  }

  private log(partition: number) {
    const known = this.logs.get(partition) ?? { batches: [], highWatermark: 0 };
    this.logs.set(partition, known);
    return known;
  }
}
