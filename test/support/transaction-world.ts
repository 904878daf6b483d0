/**
 * Transactions on simulated brokers: a producer that the test drives step by step, and a reader for
 * either isolation level.
 */
import type { BrokerApi, ProduceReceipt, ProduceRequest } from '../../src/api/broker-api.ts';
import { showTopicPartition, type TopicPartition } from '../../src/model/topic-partition.ts';
import type { ProducerIdentity, TransactionOutcome } from '../../src/model/transaction-types.ts';
import { endFor } from '../../src/partition/reader.ts';
import type { Isolation } from '../../src/model/isolation-level.ts';
import type { Replica } from '../../src/partition/replica.ts';
import { BatchBuilder } from '../../src/record/batch-builder.ts';
import { iterateRecords } from '../../src/record/iterate-records.ts';
import { endOffsetOf } from '../../src/storage/reading/find-timestamp.ts';
import type { EndRequest, TransactionalProducer } from '../../src/api/transaction/requests.ts';

export interface ProducerOptions {
  /**
   * The version of the transaction protocol. In version 2 (KIP-890), a produce request implicitly
   * adds its partition to the transaction, and each transaction has its own producer epoch.
   */
  readonly protocol?: 1 | 2;
  readonly timeoutMs?: number;
}

export class ScriptedProducer {
  broker: BrokerApi;
  identity: ProducerIdentity;
  readonly transactionalId: string;
  private readonly protocol: 1 | 2;
  private readonly sequences = new Map<string, number>();

  private constructor(broker: BrokerApi, named: TransactionalProducer, protocol: 1 | 2) {
    this.broker = broker;
    this.transactionalId = named.transactionalId;
    this.identity = { producerId: named.producerId, producerEpoch: named.producerEpoch };
    this.protocol = protocol;
  }

  static async start(
    broker: BrokerApi,
    transactionalId: string,
    { protocol = 2, timeoutMs = 60_000 }: ProducerOptions = {},
  ): Promise<ScriptedProducer> {
    const identity = await broker.transaction({ kind: 'init', transactionalId, timeoutMs });
    return new ScriptedProducer(broker, { ...identity, transactionalId }, protocol);
  }

  get named(): TransactionalProducer {
    return { ...this.identity, transactionalId: this.transactionalId };
  }

  /**
   * Builds the next produce request without sending it, so that a test can delay or duplicate it. A
   * value such as `k=text` produces a record with the key `k`.
   */
  write(tp: TopicPartition, ...values: readonly string[]): ProduceRequest {
    const baseSequence = this.sequences.get(showTopicPartition(tp)) ?? 0;
    this.sequences.set(showTopicPartition(tp), baseSequence + values.length);
    const { producerId: id, producerEpoch: epoch } = this.identity;
    const builder = new BatchBuilder({
      kind: 'transactional',
      producer: { id, epoch, baseSequence },
    });
    for (const value of values) {
      const key = value.includes('=') ? encoder.encode(value.split('=')[0]) : null;
      builder.append({ key, value: encoder.encode(value), timestampMs: 1000 });
    }
    const transaction = {
      transactionalId: this.transactionalId,
      addsPartition: this.protocol === 2,
    };
    return { ...tp, acks: -1, timeoutMs: 10_000, records: builder.finish(), transaction };
  }

  async add(...partitions: readonly TopicPartition[]): Promise<void> {
    const { refused } = await this.broker.transaction({ kind: 'add', ...this.named, partitions });
    if (refused.length > 0) throw new Error(`refused: ${JSON.stringify(refused)}`);
  }

  async send(tp: TopicPartition, ...values: readonly string[]): Promise<ProduceReceipt> {
    if (this.protocol === 1) await this.add(tp);
    return this.broker.produce(this.write(tp, ...values));
  }

  async sendOffset(groupId: string, tp: TopicPartition, offset: number): Promise<void> {
    const addsPartition = this.protocol === 2;
    if (!addsPartition)
      await this.broker.transaction({ kind: 'add', ...this.named, partitions: [], groupId });
    const { partitions } = await this.broker.group({
      kind: 'commit-offsets',
      groupId,
      generationId: -1,
      memberId: '',
      offsets: [{ ...tp, offset, metadata: '' }],
      transaction: { ...this.named, addsPartition },
    });
    if (partitions[0]?.error !== undefined) throw new Error(partitions[0].error);
  }

  /** Builds the EndTxn request, for a test that delays or duplicates it. */
  ending(outcome: TransactionOutcome): EndRequest {
    return { kind: 'end', ...this.named, outcome, raisesEpoch: this.protocol === 2 };
  }

  async end(outcome: TransactionOutcome): Promise<void> {
    const { producerId, producerEpoch } = await this.broker.transaction(this.ending(outcome));
    this.identity = { producerId, producerEpoch };
    if (this.protocol === 2) this.sequences.clear();
  }
}

const encoder = new TextEncoder();

/** The values that a reader with this isolation level currently sees, from the start of the log. */
export async function valuesIn(
  broker: BrokerApi,
  tp: TopicPartition,
  { bytesMax = 1 << 20, ...isolation }: Isolation & { readonly bytesMax?: number } = {},
): Promise<string[]> {
  const values: string[] = [];
  let next: number = (await broker.listOffsets({ ...tp, at: { kind: 'earliest' } })).offset!;
  for (;;) {
    const result = await broker.fetch({
      ...tp,
      ...isolation,
      offset: next,
      bytesMin: 1,
      bytesMax,
      waitMsMax: 0,
    });
    for (const batch of result.batches) {
      for (const { offset, value } of iterateRecords(batch)) {
        if (offset >= next) values.push(new TextDecoder().decode(value ?? undefined));
      }
      next = endOffsetOf(batch);
    }
    if (next >= endFor(result, isolation)) return values;
  }
}

/**
 * Creates a hanging transaction, which is open in the partition but unknown to every coordinator.
 * That can happen after some data directories are restored from older backups. No client request
 * can create one, so this function appends directly to the leader's replica.
 */
export async function leaveHanging(
  leader: Replica,
  { producerId: id, producerEpoch: epoch }: ProducerIdentity,
): Promise<void> {
  const producer = { id, epoch, baseSequence: 0 };
  const builder = new BatchBuilder({ kind: 'transactional', producer });
  builder.append({ key: null, value: encoder.encode('hanging'), timestampMs: 1000 });
  const wait = { deadlineMs: Number.MAX_SAFE_INTEGER, replicasMin: 1 };
  await leader.append({ bytes: builder.finish(), offsetCount: 1, wait }).committed;
}
