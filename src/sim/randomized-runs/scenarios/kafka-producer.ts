/**
 * A transactional producer that speaks Kafka's protocol from before KIP-890. It keeps one epoch for all its transactions, so
 * a delayed duplicate looks like a request of the next transaction (KAFKA-17754).
 */
import { errorNameOf, ERRORS, type ErrorName } from '../../../model/errors.ts';
import {
  showTopicPartition,
  TRANSACTIONS_TOPIC,
  type TopicPartition,
} from '../../../model/topic-partition.ts';
import type { ApiName, RequestDraft, ResponseBody } from '../../../protocol/kafka/api-registry.ts';
import { BatchBuilder } from '../../../record/batch-builder.ts';
import type { TransactionalProducer } from '../../../api/transaction/requests.ts';
import { GuaranteeViolation } from '../../checkers/checker-base-class.ts';
import type { LedgerEntry } from '../../checkers/transactions/transaction-history.ts';
import type { RawKafkaClient } from '../../raw-kafka-client.ts';
import type { SimRandom } from '../../sim-random.ts';
import { OUTPUT_PARTITIONS, TRANSACTIONAL_IDS } from '../transactions/topics.ts';
import { pause, type SwarmWorld } from '../shared-simulation-state.ts';
import { DelayingConnections, type ClientProfile } from './delaying-connections.ts';
import { attempt, moveLeader } from './requests.ts';

type DelayChances = Readonly<Partial<Record<ApiName, number>>>;

/** The clients to imitate. aiokafka sends no client software name, while librdkafka does. */
const PROFILES: readonly ClientProfile[] = [
  {
    softwareName: '',
    ApiVersions: 0,
    Produce: 8,
    InitProducerId: 0,
    AddPartitionsToTxn: 0,
    EndTxn: 0,
  },
  {
    softwareName: 'librdkafka',
    ApiVersions: 3,
    Produce: 7,
    InitProducerId: 1,
    AddPartitionsToTxn: 0,
    EndTxn: 1,
  },
];
const TRANSACTIONAL_ID = TRANSACTIONAL_IDS[0]!;
const TRANSACTION_TIMEOUT_MS = 3000;
/**
 * The chance of delaying each kind of request. Each producer picks one of these sets at random. The
 * last set delays only writes, because faults in other requests would mask bugs in writes.
 */
const DELAY_CHANCES: readonly DelayChances[] = [
  { InitProducerId: 0.05, AddPartitionsToTxn: 0.1, Produce: 0.15, EndTxn: 0.4 },
  { AddPartitionsToTxn: 0.05, EndTxn: 0.6 },
  { Produce: 0.5 },
];
const FENCED: readonly ErrorName[] = ['PRODUCER_FENCED', 'INVALID_PRODUCER_EPOCH'];

interface Request<Name extends ApiName> {
  readonly name: Name;
  readonly draft: RequestDraft<Name>;
  readonly errorCodeOf: (response: ResponseBody<Name>) => number;
  /**
   * If set, the request goes to the leader of this partition. Otherwise it goes to the coordinator.
   */
  readonly tp?: TopicPartition;
}

export class KafkaProducer {
  private readonly world: SwarmWorld;
  private readonly random: SimRandom;
  private readonly connections: DelayingConnections;
  private readonly delayChances: DelayChances;
  private readonly sequences = new Map<TopicPartition, number>();
  /**
   * The connections on which an AddPartitionsToTxn request has succeeded in the current
   * transaction.
   */
  private readonly addedOn = new Set<RawKafkaClient>();
  /**
   * True if the producer must get a new epoch before its next transaction.
   *
   * Suppose that an EndTxn gets no response. The request might still arrive later and end the next
   * transaction by mistake. The broker can detect such a stale EndTxn only if the same connection
   * carried the transaction's AddPartitionsToTxn. If it did not, the producer sets this flag
   * (docs/reference/transactions.md).
   */
  private needsNewEpoch = false;

  constructor(world: SwarmWorld, random: SimRandom) {
    this.world = world;
    this.random = random;
    const profile = PROFILES[random.integer(0, PROFILES.length - 1)]!;
    this.connections = new DelayingConnections(world, profile, random);
    this.delayChances = DELAY_CHANCES[random.integer(0, DELAY_CHANCES.length - 1)]!;
  }

  async run(): Promise<void> {
    const started = await this.send({
      name: 'InitProducerId',
      draft: { transactionalId: TRANSACTIONAL_ID, transactionTimeoutMs: TRANSACTION_TIMEOUT_MS },
      errorCodeOf: ({ errorCode }) => errorCode,
    });
    if (started !== undefined) {
      const { producerId, producerEpoch } = started;
      const producer = { transactionalId: TRANSACTIONAL_ID, producerId, producerEpoch };
      while (!this.world.isRepairing && !this.needsNewEpoch) {
        if (!(await this.transact(producer))) break;
      }
    }
    this.connections.close();
  }

  /** Returns false if the producer was fenced, or the run is over. */
  private async transact(producer: TransactionalProducer): Promise<boolean> {
    const { world, random } = this;
    const { ledger, allOrNothing } = world.checks.transactions;
    const transaction = ledger.begin();
    this.addedOn.clear();
    for (const tp of random.chance(0.5) ? OUTPUT_PARTITIONS : OUTPUT_PARTITIONS.toReversed()) {
      if (!(await this.add(producer, tp))) return false;
      // Pause here, so that requests that were delayed earlier can arrive at any step of the
      // transaction.
      await pause(world, random.integer(0, 100));
      if (!(await this.write(producer, transaction, tp))) return false;
      await pause(world, random.integer(0, 100));
    }
    const committed = random.chance(0.6);
    if (committed) transaction.told = 'asked to commit';
    else allOrNothing.told(transaction, 'aborted');
    const ended = await this.send({
      name: 'EndTxn',
      draft: { ...producer, committed },
      errorCodeOf: ({ errorCode }) => errorCode,
    });
    if (ended !== undefined && committed) allOrNothing.told(transaction, 'committed');
    return ended !== undefined;
  }

  private async add(producer: TransactionalProducer, tp: TopicPartition): Promise<boolean> {
    const response = await this.send({
      name: 'AddPartitionsToTxn',
      draft: {
        v3AndBelowTransactionalId: producer.transactionalId,
        v3AndBelowProducerId: producer.producerId,
        v3AndBelowProducerEpoch: producer.producerEpoch,
        v3AndBelowTopics: [{ name: tp.topic, partitions: [tp.partition] }],
      },
      errorCodeOf: ({ resultsByTopicV3AndBelow: [topic] }) =>
        topic!.resultsByPartition[0]!.partitionErrorCode,
    });
    return response !== undefined;
  }

  private async write(
    { transactionalId, producerId: id, producerEpoch: epoch }: TransactionalProducer,
    transaction: LedgerEntry,
    tp: TopicPartition,
  ): Promise<boolean> {
    const baseSequence = this.sequences.get(tp) ?? 0;
    this.sequences.set(tp, baseSequence + 1);
    const [key, value] = ['k', `t${transaction.serial}-${tp.partition}`];
    const producer = { id, epoch, baseSequence };
    const builder = new BatchBuilder({ kind: 'transactional', producer });
    const encoder = new TextEncoder();
    builder.append({ key: encoder.encode(key), value: encoder.encode(value), timestampMs: 1000 });
    const partitionData = [{ index: tp.partition, records: builder.finish() }];
    const response = await this.send({
      name: 'Produce',
      draft: {
        transactionalId,
        acks: -1,
        timeoutMs: 2000,
        topicData: [{ name: tp.topic, partitionData }],
      },
      errorCodeOf: ({ responses }) => responses[0]!.partitionResponses[0]!.errorCode,
      tp,
    });
    if (response === undefined) return false;
    const { baseOffset } = response.responses[0]!.partitionResponses[0]!;
    const acknowledged = this.world.checks.transactions.ledger.recordsIn(showTopicPartition(tp));
    acknowledged.set(baseOffset, { key, value, transaction });
    return true;
  }

  /** Retries until the request succeeds. Returns undefined if the producer was fenced, or the run is over. */
  private async send<Name extends ApiName>(
    request: Request<Name>,
  ): Promise<ResponseBody<Name> | undefined> {
    const { world, random } = this;
    while (!world.isOver) {
      const response = await this.sendOnce(request);
      if (response !== undefined) {
        const errorCode = request.errorCodeOf(response);
        if (errorCode === 0) return response;
        const error = errorNameOf(errorCode);
        if (FENCED.includes(error)) return undefined;
        if (!ERRORS[error].retriable) {
          throw new GuaranteeViolation(`a valid ${request.name} request failed with ${error}`);
        }
      }
      await pause(world, random.integer(5, 50));
    }
    return undefined;
  }

  private async sendOnce<Name extends ApiName>({
    name,
    draft,
    errorCodeOf,
    tp,
  }: Request<Name>): Promise<ResponseBody<Name> | undefined> {
    const { random, connections, addedOn } = this;
    const broker = await this.findBroker(tp);
    const connection = broker === undefined ? undefined : await connections.to(broker);
    if (connection === undefined) return undefined;
    const isUnguardedEnd = name === 'EndTxn' && !addedOn.has(connection);
    if (!isUnguardedEnd && random.chance(this.delayChances[name] ?? 0)) {
      connections.delay(connection, name, draft);
      // Often trigger a coordinator failover while the EndTxn is delayed, because in practice a
      // failover is the usual reason for a retry. This is also the harder case to handle, since the
      // new coordinator knows nothing about the old connection.
      if (name === 'EndTxn' && random.chance(0.6)) await this.moveCoordinator(broker!);
      return undefined;
    }
    const response = await connections.send(connection, name, draft);
    if (response === undefined) this.needsNewEpoch ||= isUnguardedEnd;
    else if (name === 'AddPartitionsToTxn' && errorCodeOf(response) === 0) addedOn.add(connection);
    return response;
  }

  private async findBroker(tp: TopicPartition | undefined): Promise<number | undefined> {
    const { world } = this;
    const broker = world.fleet.pick(this.random);
    if (broker === undefined) return undefined;
    if (tp === undefined) {
      const finding = broker.findTransactionCoordinator(TRANSACTIONAL_ID);
      return (await attempt(world, 'find coordinator', finding))?.response.nodeId;
    }
    const described = await attempt(world, 'describe', broker.describeTopics([tp.topic]));
    return described?.response[0]?.partitions[tp.partition]?.leader;
  }

  /**
   * Moves the transaction coordinator to another broker. Sometimes the coordinator is moved back
   * soon afterwards, so that a request that was delayed on its way to the original broker still
   * reaches an active coordinator.
   */
  private async moveCoordinator(from: number): Promise<void> {
    const { world, random } = this;
    const move = async (to: number): Promise<void> => {
      const broker = world.fleet.pick(random);
      if (broker === undefined || world.isRepairing) return;
      await moveLeader(world, broker, { topic: TRANSACTIONS_TOPIC, partition: 0 }, to);
    };
    await move((from % world.plan.brokers) + 1);
    if (random.chance(0.5)) void pause(world, random.integer(20, 150)).then(() => move(from));
  }
}
