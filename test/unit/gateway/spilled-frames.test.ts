// Goal: on every protocol, a response or a request that went through the spill file arrives intact.
// Method: real sockets to an in-process cluster with very little memory. Each reader stops until the
// file is in use, with a batch that is larger than the kernel's buffers.
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { get, type IncomingMessage, request } from 'node:http';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { WebSocket } from 'ws';
import { decodeServerFrame, encodeRequest } from '../../../src/protocol/client-frame.ts';
import * as kafka from '../../../src/protocol/kafka/frames.ts';
import { iterateRecords } from '../../../src/record/iterate-records.ts';
import { RawKafkaClient } from '../../../src/sim/raw-kafka-client.ts';
import { SpillFile } from '../../../src/gateway/memory/spill-file.ts';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import { TcpNetwork } from '../../../src/transport/tcp-network.ts';
import { eventually } from '../../support/eventually.ts';
import { httpUrlOf, nodeOf } from '../../support/http-data.ts';
import { jsonClient } from '../../support/json-socket.ts';
import { batchOf } from '../../support/sim-broker.ts';

const MIB = 2 ** 20;
/** Its characters have one to three bytes, so that slices cut some of them. */
const LARGE = randomBytes(8 * MIB)
  .toString('base64')
  .replaceAll('a', 'é')
  .replaceAll('b', '€');
const VALUES = ['first', LARGE, 'last'];
const partitions = [{ partition: 0, fetchOffset: 1, partitionMaxBytes: 1 }];
const FETCH = {
  maxWaitMs: 0,
  minBytes: 1,
  maxBytes: 1,
  isolationLevel: 0,
  topics: [{ topic: 't', partitions }],
};

let cluster: TestCluster;
let leader: number;

beforeAll(async () => {
  const config = {
    'memory.bytes': 128 * MIB,
    'message.max.bytes': 16 * MIB,
    'frame.max.bytes': 16 * MIB,
  };
  cluster = await startCluster({ brokers: 2, config });
  const { broker } = nodeOf(cluster);
  await broker.createTopic({ name: 't', partitionCount: 1, replicationFactor: 1 });
  await cluster.ready('t');
  leader = (await broker.describeTopics(['t']))[0]!.partitions[0]!.leader!;
  for (const value of VALUES) {
    const records = batchOf(value);
    await broker.produce({ topic: 't', partition: 0, acks: -1, records, timeoutMs: 60_000 });
  }
});
afterAll(() => cluster[Symbol.asyncDispose]());

const valuesOf = (batch: Uint8Array): string[] =>
  [...iterateRecords(batch)].map(({ value }) => Buffer.from(value!).toString());

/** A failed comparison would print megabytes. */
const named = (values: readonly unknown[]): unknown[] =>
  values.map((value) => (value === LARGE ? 'LARGE' : String(value).slice(0, 20)));

/** Starts a paused reader, and lets it go on once the broker has written to the file. */
async function throughFile<T>(start: () => Promise<() => Promise<T>>): Promise<T> {
  using writes = vi.spyOn(SpillFile.prototype, 'write');
  using reads = vi.spyOn(SpillFile.prototype, 'read');
  const goOn = await start();
  await eventually(() => expect(writes).toHaveResolved());
  const result = await goOn();
  expect(reads).toHaveBeenCalled();
  return result;
}

async function socketTo(url: string, protocol: string): Promise<WebSocket> {
  const socket = new WebSocket(url, [protocol]);
  await once(socket, 'open');
  return socket;
}

test.each(['application/x-ndjson', 'text/event-stream'])('an export as %s', async (accept) => {
  const body = await throughFile(async () => {
    const url = `${httpUrlOf(cluster, leader)}/v1/topics/t/records?since=beginning&until=now`;
    const [response] = await once(get(url, { headers: { accept } }), 'response');
    return () => text(response as IncomingMessage);
  });
  const lines = body.split('\n').filter((line) => line.includes('"value"'));
  const records = lines.map(
    (line) => JSON.parse(line.slice(line.indexOf('{'))) as { value: string },
  );
  expect(named(records.map(({ value }) => value))).toEqual(named(VALUES));
});

test('a JSON reader', async () => {
  const frames = await throughFile(async () => {
    const url = `${cluster.urls[leader - 1]}/v1/topics/t/records?since=beginning&until=now`;
    const reader = await jsonClient(url);
    reader.socket.pause();
    return () => (reader.socket.resume(), reader.closed.then(() => reader.frames));
  });
  expect(named(frames.map(({ value }) => value))).toEqual(named(VALUES));
});

test('a fetch over the WebSocket protocol', async () => {
  const frame = await throughFile(async () => {
    const socket = await socketTo(cluster.urls[leader - 1]!, 'flotilla.v1');
    const hello = { protocolVersionMin: 1, protocolVersionMax: 1 };
    socket.send(Buffer.concat(encodeRequest(1, { hello })));
    await once(socket, 'message');
    socket.pause();
    socket.send(Buffer.concat(encodeRequest(2, { fetch: { topic: 't', offset: 1, bytesMax: 1 } })));
    return async () => {
      socket.resume();
      const [message] = await once(socket, 'message');
      socket.terminate();
      return decodeServerFrame(message as Buffer);
    };
  });
  expect(named(valuesOf(frame.fetch!.records!))).toEqual(['LARGE']);
});

function kafkaAddress(): { host: string; port: number } {
  const { hostname: host, port } = new URL(`tcp://${cluster.kafkaAddresses[leader - 1]}`);
  return { host, port: Number(port) };
}

const FETCH_CALL = { name: 'Fetch', version: 12, correlationId: 1, clientId: '' } as const;

/** Waits until the chunks are a whole response. */
async function fetchedValues(chunks: readonly Buffer[]): Promise<unknown[]> {
  const size = () => chunks.reduce((sum, { length }) => sum + length, 0);
  await eventually(() => expect(size()).toBe(chunks[0]!.readInt32BE() + 4));
  const { responses } = kafka.decodeResponse('Fetch', 12, Buffer.concat(chunks).subarray(4)).body;
  return named(valuesOf(responses[0]!.partitions[0]!.records!));
}

test('a Kafka fetch', async () => {
  const values = await throughFile(async () => {
    const socket = connect(kafkaAddress());
    socket.write(Buffer.concat(kafka.encodeRequest(FETCH_CALL, FETCH)));
    return () => {
      const chunks: Buffer[] = [];
      socket.on('data', (chunk: Buffer) => chunks.push(chunk));
      return fetchedValues(chunks).finally(() => socket.destroy());
    };
  });
  expect(values).toEqual(['LARGE']);
});

test.each(['its leader', 'another broker'])('a Kafka fetch over a WebSocket to %s', async (to) => {
  const values = await throughFile(async () => {
    const url = cluster.urls[to === 'its leader' ? leader - 1 : 2 - leader];
    const socket = await socketTo(`${url}/?broker=${leader}`, 'kafka');
    const messages: Buffer[] = [];
    socket.on('message', (message: Buffer) => messages.push(message));
    socket.pause();
    socket.send(Buffer.concat(kafka.encodeRequest(FETCH_CALL, FETCH)));
    return () => (socket.resume(), fetchedValues(messages).finally(() => socket.terminate()));
  });
  expect(values).toEqual(['LARGE']);
});

const UPLOADS = {
  async http(topic: string): Promise<void> {
    const posting = request(`${httpUrlOf(cluster, leader)}/v1/topics/${topic}/records`, {
      method: 'POST',
      headers: { 'content-type': 'text/plain' },
    });
    const [response] = await once(posting.end(LARGE), 'response');
    expect(await text(response as IncomingMessage)).toContain('"offset":0');
  },
  async kafka(name: string): Promise<void> {
    const network = new TcpNetwork({ frameBytesMax: 32 * MIB });
    await using client = new RawKafkaClient(await network.connect(kafkaAddress()));
    const topicData = [{ name, partitionData: [{ index: 0, records: [batchOf(LARGE)] }] }];
    const { responses } = await client.ask('Produce', 9, {
      acks: -1,
      timeoutMs: 60_000,
      topicData,
    });
    expect(responses[0]!.partitionResponses[0]).toMatchObject({ errorCode: 0 });
  },
};

test.each(['http', 'kafka'] as const)('an upload over %s behind a thin one', async (protocol) => {
  const { broker } = nodeOf(cluster);
  await broker.createTopic({ name: protocol, partitionCount: 1, replicationFactor: 1 });
  await cluster.ready(protocol);
  using reads = vi.spyOn(SpillFile.prototype, 'read');
  const thin = connect(kafkaAddress());
  await new Promise((sent) =>
    thin.write(Buffer.alloc(12 * MIB).fill('\0\xff\0\0', 0, 4, 'latin1'), sent),
  );
  const trickle = setInterval(() => thin.write('x'), 100);
  try {
    await UPLOADS[protocol](protocol);
    expect(thin.destroyed).toBe(false);
  } finally {
    clearInterval(trickle);
    thin.destroy();
  }
  expect(reads).toHaveBeenCalled();
  const wanted = {
    topic: protocol,
    partition: 0,
    offset: 0,
    bytesMin: 0,
    bytesMax: 1,
    waitMsMax: 0,
  };
  expect(named((await broker.fetch(wanted)).batches.flatMap(valuesOf))).toEqual(['LARGE']);
});
