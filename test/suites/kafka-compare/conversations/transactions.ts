/**
 * Sends the requests of a whole transaction, from InitProducerId to the commit, along with invalid
 * requests that the coordinator must reject. Uses the topic `a`.
 */
import type { Side } from '../side.ts';
import { until } from '../../../support/eventually.ts';

const ID = 'pay';
const GROUP = 'payers';
const TIMEOUT_MS = 300_000;

interface Producer {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
}

export async function transactions(side: Side): Promise<void> {
  const fenced = await newProducer(side);
  const producer = await newProducer(side);
  await side.ask('a timeout above the limit', 'InitProducerId', 4, {
    transactionalId: 'patient',
    transactionTimeoutMs: 2 ** 31 - 1,
  });
  await open(side, 'a new transaction', producer);
  await add(side, 'an unknown topic', producer, 'nowhere');
  const invalidProducers = {
    'a fenced producer': fenced,
    'an unknown id': { ...producer, transactionalId: 'nobody' },
    'another producer id': { ...producer, producerId: producer.producerId + 1 },
  };
  for (const [title, invalidProducer] of Object.entries(invalidProducers)) {
    await open(side, title, invalidProducer);
    await side.ask(title, 'EndTxn', 3, { ...invalidProducer, committed: true });
  }
  await look(side, 'while a transaction is open');
  await side.ask('a commit', 'EndTxn', 3, { ...producer, committed: true });
  await until(async () => (await stateOf(side)) === 'CompleteCommit');
  await side.ask('the same commit again', 'EndTxn', 3, { ...producer, committed: true });
  await side.ask('an abort after the commit', 'EndTxn', 3, { ...producer, committed: false });
  await look(side, 'after the commit');
  const { producerId, producerEpoch } = producer;
  const topics = [{ name: 'nowhere', partitionIndexes: [0] }];
  await side.ask('an unknown topic', 'WriteTxnMarkers', 1, {
    markers: [{ producerId, producerEpoch, transactionResult: false, topics, coordinatorEpoch: 0 }],
  });
}

async function newProducer(side: Side): Promise<Producer> {
  const wanted = { transactionalId: ID, transactionTimeoutMs: TIMEOUT_MS };
  const producer = { transactionalId: ID, producerId: -1, producerEpoch: -1 };
  await until(async () => {
    await side.askQuietly('FindCoordinator', 3, { key: ID, keyType: 1 });
    const answer = (await side.askQuietly('InitProducerId', 4, wanted))!;
    producer.producerId = answer.producerId;
    producer.producerEpoch = answer.producerEpoch;
    return answer.errorCode === 0;
  });
  return producer;
}

async function open(side: Side, title: string, producer: Producer): Promise<void> {
  await add(side, title, producer, 'a');
  await side.ask(title, 'AddOffsetsToTxn', 3, { ...producer, groupId: GROUP });
  const partitions = [{ partitionIndex: 0, committedOffset: 1, committedMetadata: '' }];
  await side.ask(title, 'TxnOffsetCommit', 3, {
    ...producer,
    groupId: GROUP,
    memberId: '',
    topics: [{ name: 'a', partitions }],
  });
}

async function add(side: Side, title: string, producer: Producer, name: string): Promise<void> {
  await side.ask(title, 'AddPartitionsToTxn', 3, {
    v3AndBelowTransactionalId: producer.transactionalId,
    v3AndBelowProducerId: producer.producerId,
    v3AndBelowProducerEpoch: producer.producerEpoch,
    v3AndBelowTopics: [{ name, partitions: [0] }],
  });
}

async function look(side: Side, title: string): Promise<void> {
  await side.ask(title, 'DescribeTransactions', 0, { transactionalIds: [ID, 'nobody'] });
  await side.ask(title, 'ListTransactions', 1, {
    stateFilters: ['Ongoing', 'Asleep'],
    producerIdFilters: [],
  });
  await side.ask(`a transaction's offset ${title}`, 'OffsetFetch', 7, {
    groupId: GROUP,
    requireStable: true,
    topics: [{ name: 'a', partitionIndexes: [0] }],
  });
}

async function stateOf(side: Side): Promise<string | undefined> {
  const answer = await side.askQuietly('DescribeTransactions', 0, { transactionalIds: [ID] });
  return answer?.transactionStates[0]?.transactionState;
}
