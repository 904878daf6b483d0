// Goal: the client @platformatic/kafka works with Flotilla. It uses the newest API versions,
// almost all of them flexible (KIP-482), whereas kafkajs uses old versions.
//
// Method: run the client against in-process brokers.
import {
  Admin,
  Consumer,
  MessagesStreamModes,
  Producer,
  stringDeserializers,
  stringSerializers,
} from '@platformatic/kafka';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { nodeId } from '../../../src/model/ids.ts';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';

let cluster: TestCluster;
let bootstrapBrokers: string[];
let admin: Admin;

beforeAll(async () => {
  cluster = await startCluster({ brokers: 3 });
  bootstrapBrokers = [...cluster.kafkaAddresses];
  admin = new Admin({ clientId: 'admin', bootstrapBrokers });
});
afterAll(async () => {
  await admin?.close();
  await cluster?.[Symbol.asyncDispose]();
});

async function produce(topic: string, values: readonly string[]): Promise<void> {
  const producer = new Producer({
    clientId: 'producer',
    bootstrapBrokers,
    serializers: stringSerializers,
    idempotent: true,
  });
  const messages = values.map((value) => ({ topic, key: value, value, headers: { h: value } }));
  await producer.send({ messages });
  await producer.close();
}

async function read(topic: string, groupId: string, count: number): Promise<string[]> {
  const consumer = new Consumer({
    clientId: 'consumer',
    groupId,
    bootstrapBrokers,
    deserializers: stringDeserializers,
  });
  const stream = await consumer.consume({
    topics: [topic],
    mode: MessagesStreamModes.COMMITTED,
    fallbackMode: 'earliest',
    autocommit: false,
    maxWaitTime: 100,
    sessionTimeout: 10_000,
    heartbeatInterval: 500,
  });
  // Ignore errors while the consumer is closing. If it closes during a rebalance, it emits an error
  // saying that it could not rejoin the group.
  let isClosing = false;
  consumer.on('error', (error: Error) => {
    if (!isClosing) stream.destroy(error);
  });
  const values: string[] = [];
  for await (const message of stream) {
    expect(message.headers.get('h')).toBe(message.value);
    values.push(message.value);
    await message.commit();
    if (values.length === count) break;
  }
  isClosing = true;
  await stream.close();
  await consumer.close();
  return values.toSorted();
}

describe('@platformatic/kafka', () => {
  it('produces idempotently, consumes in a group, and resumes from its committed offsets', async () => {
    const [topic] = await admin.createTopics({ topics: ['t'], partitions: 3, replicas: 3 });
    expect([topic!.name, topic!.partitions, topic!.replicas]).toEqual(['t', 3, 3]);
    await produce('t', ['a', 'b', 'c', 'd']);
    expect(await read('t', 'g', 4)).toEqual(['a', 'b', 'c', 'd']);
    await produce('t', ['e', 'f']);
    expect(await read('t', 'g', 2)).toEqual(['e', 'f']);
  });

  it('inspects groups, and deletes groups and topics', async () => {
    const groups = await admin.describeGroups({ groups: ['g'] });
    expect(groups.get('g')).toMatchObject({ state: 'Empty', protocolType: 'consumer' });
    expect([...(await admin.listGroups()).keys()]).toEqual(['g']);
    await admin.deleteGroups({ groups: ['g'] });
    expect([...(await admin.listGroups()).keys()]).toEqual([]);
    await admin.deleteTopics({ topics: ['t'] });
    // The request goes to any broker, which may learn of the change slightly later.
    await expect.poll(() => admin.listTopics()).toEqual([]);
  });

  it('continues after a leader moves if its consumer is replaced on an error, as the manual advises', async () => {
    const tp = { topic: 'transferred', partition: 0 };
    await admin.createTopics({ topics: [tp.topic], partitions: 1, replicas: 3 });
    await produce(tp.topic, ['a']);
    const values = new Set<string>();
    let consumer: Consumer<string, string, string, string>;
    const close = () => new Promise((resolve) => consumer.close(true, resolve));
    const consume = async (): Promise<void> => {
      const options = { clientId: 'consumer', groupId: 'replaced', bootstrapBrokers };
      consumer = new Consumer({ ...options, deserializers: stringDeserializers });
      consumer.on('error', () => undefined);
      const stream = await consumer.consume({
        topics: [tp.topic],
        mode: MessagesStreamModes.EARLIEST,
        maxWaitTime: 100,
      });
      stream.on('data', ({ value }) => values.add(value));
      stream.once('error', () => void close().then(consume));
    };
    await consume();
    await expect.poll(() => [...values]).toEqual(['a']);
    const next = ((await cluster.leaderOf(tp.topic)) % 3) + 1;
    await (await cluster.client()).transferLeadership(tp, nodeId(next));
    await produce(tp.topic, ['b']);
    await expect.poll(() => [...values]).toEqual(['a', 'b']);
    await close();
  });

  it('keeps producing and consuming after the partition leader is killed and a new one is elected', async () => {
    await admin.createTopics({ topics: ['moved'], partitions: 1, replicas: 3 });
    await produce('moved', ['a']);
    const leader = await cluster.leaderOf('moved');
    await cluster.kill(leader);
    await cluster.leaderOf('moved');
    await produce('moved', ['b']);
    expect(await read('moved', 'after', 2)).toEqual(['a', 'b']);
    await cluster.restart(leader);
  });
});
