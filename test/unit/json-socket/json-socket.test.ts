// Goal: a bare WebSocket can write, read and be a member of a group, under the same rules as other
// clients, and every mistake gets one sentence. Method: real sockets to an in-process cluster.
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { WebSocket } from 'ws';
import { listenerMemory } from '../../../src/gateway/memory/listener-memory.ts';
import { NodeClock } from '../../../src/nodejs/node-clock.ts';
import { groupHistory } from '../../../src/broker/admin-operations/describe-group-history.ts';
import { RecordWorker } from '../../../src/client/consumer/record-worker.ts';
import { CompressionTypes } from '../../../src/client/kafkajs-enums.ts';
import { PartitionQueue } from '../../../src/client/producer/partition-queue.ts';
import { FanOut } from '../../../src/gateway/reading/fan-out.ts';
import { JsonSocket } from '../../../src/json-socket/json-socket.ts';
import type { Authentication } from '../../../src/model/sasl-authentication-interfaces.ts';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import { eventually } from '../../support/eventually.ts';
import { addAcls, nodeOf, startListener, type TestListener } from '../../support/http-data.ts';
import { endOf, type JsonClient, jsonClient } from '../../support/json-socket.ts';
import { recordingLogger } from '../../support/recording-logger.ts';
import { silentMeter } from '../gateway/broker.ts';

let cluster: TestCluster;
let topics = 0;

beforeAll(async () => {
  cluster = await startCluster({ config: { 'auto.create.topics.enable': false } });
  await addAcls(cluster, 'allow User:a all topic *', 'allow User:a all group *');
});
afterAll(() => cluster[Symbol.asyncDispose]());

const range = (end: number): number[] => Array.from({ length: end }, (_, at) => at);
const valuesOf = ({ frames }: JsonClient): number[] => frames.map(({ value }) => Number(value));
const urlOf = (topic: string, query = '', base = cluster.urls[0]!): string =>
  `${base.replace('http:', 'ws:')}/v1/topics/${topic}/records${query}`;

async function newTopic(partitionCount = 1, count = 0, keys = count): Promise<string> {
  const name = `topic-${(topics += 1)}`;
  await nodeOf(cluster).broker.createTopic({ name, partitionCount });
  await cluster.ready(name);
  await using topic = cluster.kafka().topic(name);
  if (count > 0)
    await topic.send(range(count).map((value) => ({ key: `k${value % keys}`, value })));
  return name;
}

async function committed(topic: string, groupId = topic): Promise<number[]> {
  await using admin = cluster.kafka().admin();
  await admin.connect();
  const [found] = await admin.fetchOffsets({ groupId, topics: [topic] });
  return found!.partitions.map(({ offset }) => Number(offset));
}

describe('a writer', () => {
  it('gets one receipt for each frame, in order, and a reader gets the same records', async () => {
    const topic = await newTopic(3);
    using writer = await jsonClient(urlOf(topic));
    writer.send('{"id":"a","partition":1,"value":{"n":12345678901234567890},"timestampMs":0}');
    writer.send({ partition: 1, key: 'k', valueBase64: '/w==', headers: { h: null } });
    for (const id of range(3000)) writer.send({ id, key: `k${id}`, value: 'x' });
    await eventually(() => expect(writer.frames).toHaveLength(3002));
    expect(writer.frames.slice(0, 2)).toEqual([
      { id: 'a', partition: 1, offset: 0 },
      { partition: 1, offset: 1 },
    ]);
    expect(writer.frames.slice(2).map(({ id }) => id)).toEqual(range(3000));

    using reader = await jsonClient(urlOf(topic, '?since=beginning&until=now'));
    expect(await endOf(reader)).toBe('1000');
    expect(reader.frames).toHaveLength(3002);
    expect(reader.frames.filter(({ partition }) => partition === 1).slice(0, 2)).toMatchObject([
      { value: '{"n":12345678901234567890}', timestampMs: 0 },
      { key: 'k', valueBase64: '/w==', headers: [{ key: 'h', value: null }] },
    ]);
  });

  it('does not wait behind readers that are starting', async () => {
    const topic = await newTopic(1, 1);
    using fetches = vi.spyOn(FanOut.prototype, 'fetch');
    using member = await jsonClient(urlOf(topic, `?group=${topic}`));
    await eventually(() => expect(member.frames).toHaveLength(1));
    const { starts } = fetches.mock.contexts.at(-1) as FanOut;
    using _full = vi.spyOn(starts, 'admit').mockReturnValue(false);
    using _stuck = vi.spyOn(starts, 'wait').mockReturnValue();
    using writer = await jsonClient(urlOf(topic));
    writer.send({ value: 'a' });
    await eventually(() => expect(writer.frames).toEqual([{ partition: 0, offset: 1 }]));
  });

  it('gets the receipts of earlier frames before an error, and later frames are dropped', async () => {
    const topic = await newTopic();
    using writer = await jsonClient(urlOf(topic));
    for (const frame of [{ value: 'a' }, { id: 2, valeu: 'b' }, { value: 'c' }]) writer.send(frame);
    expect(await endOf(writer)).toMatch(/^1008 INVALID_RECORD: .*nearest name is "value"/);
    expect(writer.frames).toMatchObject([{ offset: 0 }, { id: 2 }]);
    using reader = await jsonClient(urlOf(topic, '?since=beginning&until=now'));
    await reader.closed;
    expect(reader.frames).toHaveLength(1);
  });

  it('that closes without waiting still has its frames written', async () => {
    const topic = await newTopic();
    using reader = await jsonClient(urlOf(topic, '?since=beginning'));
    using writer = await jsonClient(urlOf(topic));
    writer.send({ value: '7' });
    writer.socket.close();
    await eventually(() => expect(valuesOf(reader)).toEqual([7]));
  });

  it('can use a partition that was added later, and nothing follows an unknown one', async () => {
    const topic = await newTopic();
    using writer = await jsonClient(urlOf(topic));
    writer.send({ value: '0' });
    await eventually(() => expect(writer.frames).toHaveLength(1));
    await using admin = cluster.kafka().admin();
    await admin.connect();
    await admin.createPartitions({ topicPartitions: [{ topic, count: 2 }] });
    await nodeOf(cluster).broker.own.metadataCaughtUp();
    for (const [id, partition] of [1, 0, 1, 2, 0].entries()) {
      writer.send({ id, partition, value: String(id + 1) });
    }
    expect(await endOf(writer)).toMatch(/^1008 .*no partition 2; its last partition is 1/);
    expect(writer.frames.slice(1, 5)).toMatchObject([
      { id: 0, partition: 1, offset: 0 },
      { id: 1, partition: 0, offset: 1 },
      { id: 2, partition: 1, offset: 1 },
      { id: 3, error: { name: 'UNKNOWN_TOPIC_OR_PARTITION' } },
    ]);
    using reader = await jsonClient(urlOf(topic, '?since=beginning&until=now'));
    await reader.closed;
    expect(valuesOf(reader).toSorted((a, b) => a - b)).toEqual(range(4));
  });

  it("is neither duplicated nor reordered by a leader's failure, and a member goes on", async () => {
    const topic = await newTopic();
    const leader = await cluster.leaderOf(topic);
    const other = cluster.urls[leader % 3];
    using writer = await jsonClient(urlOf(topic, '', other));
    using member = await jsonClient(urlOf(topic, `?group=${topic}`, other), { acks: true });
    for (const id of range(4000)) writer.send({ id, key: 'k', value: String(id) });
    await new Promise((resolve) => writer.socket.once('message', resolve));
    await cluster.kill(leader);
    await eventually(() => expect(writer.frames).toHaveLength(4000));
    expect(writer.frames.map(({ offset }) => offset)).toEqual(range(4000));
    await eventually(() => expect(valuesOf(member)).toEqual(range(4000)));
    await cluster.restart(leader);
    await cluster.ready();
  });
});

describe('a frame of a writer', () => {
  it('without a key for a compacted topic fails no earlier frame', async () => {
    const configs = { 'cleanup.policy': 'compact' };
    await nodeOf(cluster).broker.createTopic({ name: 'table', partitionCount: 1, configs });
    using writer = await jsonClient(urlOf('table'));
    for (const id of range(20)) writer.send({ id, key: id === 10 ? null : 'k', value: 'a' });
    expect(await endOf(writer)).toMatch(/^1008 INVALID_RECORD: .*compacted/);
    expect(writer.frames).toMatchObject([...range(10).map((id) => ({ offset: id })), { id: 10 }]);
  });

  it('is measured by its record, not by its Base64', async () => {
    using writer = await jsonClient(urlOf(await newTopic()));
    writer.send({ valueBase64: Buffer.alloc(1_000_000, 255).toString('base64') });
    await eventually(() => expect(writer.frames).toEqual([{ partition: 0, offset: 0 }]));
  });
});

describe('a reader', () => {
  it('resumes at the position of its first frame or of any record, on any broker', async () => {
    const name = await newTopic(3, 30);
    await using topic = cluster.kafka().topic(name);
    const open = (since: string, broker: number, until = '&until=now') =>
      jsonClient(urlOf(name, `?positions=true&since=${since}${until}`, cluster.urls[broker]));
    using first = await open('now', 0, '');
    await topic.send(range(6).map((value) => ({ partition: value % 2, value })));
    await eventually(() => expect(first.frames).toHaveLength(7));
    expect(first.frames[0]).toEqual({ position: expect.stringMatching(/^0:\d+,1:\d+,2:\d+$/) });
    for (const [at, { position }] of first.frames.entries()) {
      using next = await open(position!, at % 3);
      await next.closed;
      expect(
        valuesOf(next)
          .slice(1)
          .toSorted((a, b) => a - b),
      ).toEqual(
        valuesOf(first)
          .slice(at + 1)
          .toSorted((a, b) => a - b),
      );
    }
  });

  // Python's websockets reports a close inside an unfinished message as a protocol error.
  it('gets no start of a message from a fetch that has no record for it', async () => {
    const topic = await newTopic(1, 3);
    using sends = vi.spyOn(WebSocket.prototype, 'send');
    using reader = await jsonClient(urlOf(topic, '?since=beginning&until=now&key=absent'));
    expect(await endOf(reader)).toBe('1000');
    expect(reader.frames).toEqual([]);
    expect(sends.mock.calls.filter(([, options]) => options?.fin === false)).toEqual([]);
  });

  it('opens only when "now" is fixed, and gets only records unless it asks', async () => {
    const name = await newTopic(1, 1);
    await using topic = cluster.kafka().topic(name);
    const { broker } = nodeOf(cluster);
    const listOffsets = broker.listOffsets.bind(broker);
    using _ = vi.spyOn(broker, 'listOffsets').mockImplementationOnce(async (request) => {
      await topic.send({ value: 1 });
      isFixed = true;
      return listOffsets(request);
    });
    let isFixed = false;
    using reader = await jsonClient(urlOf(name, '?since=now'));
    expect(isFixed).toBe(true);
    await topic.send({ value: 2 });
    await eventually(() => expect(valuesOf(reader)).toEqual([2]));
    expect(reader.frames[0]).not.toHaveProperty('position');
  });
});

describe('pings', () => {
  /** Returns how many seconds of the listener's time it took until the socket closed. */
  async function pass(
    listener: TestListener,
    client: JsonClient,
    seconds: number,
    each?: () => unknown,
  ) {
    for (let passed = 0; passed < seconds; passed += 5) {
      if (client.socket.readyState === client.socket.CLOSED) return passed;
      await each?.();
      const pinged = new Promise((resolve) => client.socket.once('ping', resolve));
      await listener.clock.advance(5000);
      await Promise.race([pinged, client.closed]);
    }
    return Infinity;
  }

  it.each(['', '?since=now', '?group=pinging'])('of a page are answered on %j', async (query) => {
    using client = await jsonClient(urlOf(await newTopic(), query));
    client.send({ ping: 1 });
    client.send('{ "ping": 1798532820968 }');
    await eventually(() => expect(client.frames).toEqual([{ pong: 1 }, { pong: 1798532820968 }]));
    client.send({ ping: true });
    await client.closed;
    expect(JSON.stringify(client.frames[2])).toContain('A ping has a non-negative number');
  });

  it('find a dead reader although records are written to it', async () => {
    const name = await newTopic();
    await using topic = cluster.kafka().topic(name);
    await using listener = await startListener(cluster, {});
    using reader = await jsonClient(urlOf(name, '?since=now', listener.url), { isSilent: true });
    const write = async (): Promise<void> => {
      const received = new Promise((resolve) => reader.socket.once('message', resolve));
      await Promise.all([topic.send({ value: 1 }), Promise.race([received, reader.closed])]);
    };
    expect(await pass(listener, reader, 100, write)).toBeLessThanOrEqual(35);
    expect(await reader.closed).toBe(1006);
  });

  it('end a silent member only when it owes no acknowledgement', async () => {
    const name = await newTopic();
    await using topic = cluster.kafka().topic(name);
    await topic.send({ value: 1 });
    await using listener = await startListener(cluster, { limits: { pingMs: 30 } });
    using member = await jsonClient(urlOf(name, `?group=${name}&ackTimeout=30m`, listener.url), {
      isSilent: true,
    });
    let missedPings = 0;
    member.socket.on('ping', () => {
      if (member.frames.length === 0) member.socket.pong();
      else missedPings += 1;
    });
    await eventually(() => expect(missedPings).toBeGreaterThan(30));
    member.send({ ack: member.frames[0]!.ack });
    expect(await member.closed).toBe(1006);
    await eventually(async () => expect(await committed(name)).toEqual([1]));
  });
});

it('a member that does not read has no other timeout than its deadline', async () => {
  const name = await newTopic();
  await using topic = cluster.kafka().topic(name);
  for (const _ of range(16)) await topic.send({ value: 'x'.repeat(1_000_000) });
  await using listener = await startListener(cluster, { limits: { stallMsMax: 10 } });
  using stalls = vi.spyOn(JsonSocket.prototype as unknown as { giveUp(): void }, 'giveUp');
  const url = urlOf(name, `?group=${name}&ackTimeout=30m`, listener.url);
  using member = await jsonClient(url, { acks: true });
  member.socket.pause();
  await eventually(() => expect(stalls).toHaveBeenCalled());
  member.socket.resume();
  await eventually(() => expect(member.frames.filter(({ ack }) => ack)).toHaveLength(16));
});

it('the byte metrics count each frame once', async () => {
  const topic = await newTopic();
  const counted = new Map<string, number>();
  const counter = (name: string) => ({
    add: (amount: number) => void counted.set(name, (counted.get(name) ?? 0) + amount),
  });
  await using listener = await startListener(cluster, { meter: { ...silentMeter, counter } });
  using writer = await jsonClient(urlOf(topic, '', listener.url));
  using member = await jsonClient(urlOf(topic, `?group=${topic}`, listener.url));
  writer.send('{"value":"tea"}');
  const frames = () => [...writer.frames, ...member.frames].map((one) => JSON.stringify(one));
  await eventually(() => expect(frames()).toHaveLength(2));
  expect(counted.get('flotilla_websocket_received_bytes_total')).toBe(15);
  expect(counted.get('flotilla_websocket_sent_bytes_total')).toBe(frames().join('').length);
});

describe('a member', () => {
  it('has at most its window and one record of each key, and commits what it acknowledges', async () => {
    const topic = await newTopic(1, 10, 4);
    using member = await jsonClient(urlOf(topic, `?group=${topic}&window=3`));
    await eventually(() => expect(valuesOf(member)).toEqual([0, 1, 2]));
    expect(member.frames[0]).toMatchObject({
      topic,
      partition: 0,
      offset: 0,
      key: 'k0',
      headers: [],
    });
    member.send({ ack: 'unknown' });
    member.send({ ack: member.frames[1]!.ack });
    member.send({ ack: member.frames[2]!.ack });
    await eventually(() => expect(valuesOf(member)).toEqual([0, 1, 2, 3, 5]));
    member.send({ ack: member.frames[0]!.ack });
    member.socket.close();
    await eventually(async () => expect(await committed(topic)).toEqual([3]));

    using next = await jsonClient(urlOf(topic, `?group=${topic}&window=1`), { acks: true });
    await eventually(() => expect(valuesOf(next)).toEqual([3, 4, 5, 6, 7, 8, 9]));
  });

  it('shares a group with the client', async () => {
    const topic = await newTopic(2);
    await using kafka = cluster.kafka();
    const seen: unknown[] = [];
    await kafka
      .topic(topic)
      .consumer({ groupId: topic, heartbeatInterval: 100 })
      .run(({ value }) => seen.push(value));
    using member = await jsonClient(urlOf(topic, `?group=${topic}`), { acks: true });
    let sent = 0;
    await eventually(async () => {
      await kafka.topic(topic).send([0, 1].map((partition) => ({ partition, value: sent++ })));
      expect(member.frames).not.toEqual([]);
    });
    const all = () => [...seen, ...valuesOf(member)].map(Number).toSorted((a, b) => a - b);
    await eventually(() => expect(all()).toEqual(range(sent)));
  });

  it('that does not acknowledge is told which frame is missing', async () => {
    const topic = await newTopic(1, 1);
    using member = await jsonClient(urlOf(topic, `?group=${topic}&ackTimeout=1s`));
    expect(await endOf(member)).toMatch(/^1013 ACK_TIMED_OUT: .*\{"ack":"0-0"\}/);
    await eventually(async () => {
      const history = await groupHistory(nodeOf(cluster).broker, topic);
      expect(JSON.stringify(history)).toContain('not acknowledged within 1 s');
    });
  });

  it('is told to reconnect if its broker is cut off from the others', async () => {
    const topic = await newTopic(1, 1);
    await using listener = await startListener(cluster, {});
    using member = await jsonClient(urlOf(topic, `?group=${topic}`, listener.url), { acks: true });
    await eventually(async () => expect(await committed(topic)).toEqual([1]));
    cluster.partition(1, [2, 3]);
    try {
      await eventually(async () => {
        await listener.clock.advance(3000);
        expect(member.frames).toHaveLength(2);
      });
    } finally {
      cluster.heal();
      await cluster.ready();
    }
    expect(await endOf(member)).toMatch(/^1013 LEADER_NOT_AVAILABLE: .*another broker/);
  });

  it('can acknowledge while its broker stops', async () => {
    const topic = await newTopic(1, 2);
    const listener = await startListener(cluster, { limits: { drainMs: 30_000 } });
    using member = await jsonClient(urlOf(topic, `?group=${topic}&window=1`, listener.url));
    await eventually(() => expect(member.frames).toHaveLength(1));
    const stopped = listener.gateway.close();
    member.send({ ack: member.frames[0]!.ack });
    expect(await endOf(member)).toMatch(/^1001 BROKER_STOPPING/);
    await stopped;
    expect([member.frames.length, await committed(topic)]).toEqual([2, [1]]);
  });

  it('waits for memory that silent members hold, and those with small records go on', async () => {
    const [large, small] = [await newTopic(), await newTopic(1, 100)];
    await using topic = cluster.kafka().topic(large);
    await topic.send({ value: 'x'.repeat(3_000_000) }, { compression: CompressionTypes.GZIP });
    const memory = listenerMemory(new NodeClock(), { requests: 2_500_000 });
    await using listener = await startListener(cluster, { memory });
    const open = (name: string, group: string, acks = false) =>
      jsonClient(urlOf(name, `?group=${group}&ackTimeout=30m`, listener.url), { acks });
    const silent = await Promise.all(range(6).map((at) => open(large, `silent-${at}`)));
    const served = () => silent.filter(({ frames }) => frames.length > 0);
    await eventually(() => expect(served()).toHaveLength(2));
    using member = await open(small, small, true);
    await eventually(() => expect(member.frames).toHaveLength(100));
    expect(served()).toHaveLength(2);
    await eventually(() => {
      for (const one of served()) one.send({ ack: one.frames[0]!.ack });
      expect(served()).toHaveLength(6);
    });
    expect(silent.flatMap(({ frames }) => frames).filter(({ error }) => error)).toEqual([]);
    for (const one of silent) one.socket.terminate();
  });

  it('that keeps its large records does not set the pace of another group', async () => {
    const name = await newTopic();
    await using topic = cluster.kafka().topic(name);
    for (const _ of range(20)) await topic.send({ value: 'x'.repeat(200_000) });
    const memory = listenerMemory(new NodeClock(), { requests: 4_000_000 });
    await using listener = await startListener(cluster, { memory });
    const open = (group: string, acks: boolean) =>
      jsonClient(urlOf(name, `?group=${group}&ackTimeout=30m`, listener.url), { acks });
    using slow = await open(`${name}-slow`, false);
    await eventually(() => expect(slow.frames.length).toBeGreaterThan(5));
    using fast = await open(`${name}-fast`, true);
    await eventually(() => expect(fast.frames).toHaveLength(20));
  });

  it('among many on a backlog is never closed, and does not fetch a batch for each window', async () => {
    const name = await newTopic();
    await using topic = cluster.kafka().topic(name);
    await topic.send(range(3000).map((value) => ({ key: `${value}`.padStart(300), value })));
    const memory = listenerMemory(new NodeClock(), { requests: 8_000_000 });
    await using listener = await startListener(cluster, { memory });
    using fetches = vi.spyOn(FanOut.prototype, 'fetch');
    const open = (at: number) => jsonClient(urlOf(name, `?group=${name}-${at}`, listener.url));
    const members = await Promise.all(range(10).map(open));
    await eventually(() =>
      expect(members.filter(({ frames }) => frames.length !== 16)).toEqual([]),
    );
    for (const { socket, frames, send } of members) {
      socket.on('message', () => send({ ack: frames.at(-1)!.ack }));
      for (const { ack } of frames) send({ ack });
    }
    await eventually(() =>
      expect(members.filter(({ frames }) => frames.length < 3000)).toEqual([]),
    );
    for (const member of members) expect(valuesOf(member)).toEqual(range(3000));
    const reads = fetches.mock.calls.filter(([read]) => read.topic === name && read.offset < 3000);
    // Fetching for each read-ahead would take over 300 reads.
    expect(reads.length).toBeLessThan(100);
    for (const { socket } of members) socket.terminate();
  });

  it('is told which batch the broker cannot decode', async () => {
    const name = await newTopic(1, 1);
    await using topic = cluster.kafka().topic(name);
    await topic.send({ value: 'x'.repeat(17_000_000) }, { compression: CompressionTypes.GZIP });
    using member = await jsonClient(urlOf(name, `?group=${name}`), { acks: true });
    expect(await endOf(member)).toMatch(/^1008 INVALID_RECORD: .*before offset 2 of topic-/);
  });

  it('gives a compressed partition as many turns as an uncompressed one', async () => {
    const name = await newTopic(2);
    await using topic = cluster.kafka().topic(name);
    for (const at of range(24)) {
      const records = range(600).map(() => ({ partition: at % 2, value: 'x' }));
      await topic.send(records, {
        compression: at % 2 ? CompressionTypes.GZIP : CompressionTypes.None,
      });
    }
    using member = await jsonClient(urlOf(name, `?group=${name}&window=10`), { acks: true });
    await eventually(() => expect(member.frames.length).toBe(24 * 600));
    const firstHalf = member.frames.slice(0, 12 * 600);
    expect(firstHalf.filter(({ partition }) => partition === 1).length).toBeGreaterThan(4 * 600);
  });

  it.each([1, 4])('gets highly compressed batches one at a time from %i partitions', async (n) => {
    const name = await newTopic(n);
    await using topic = cluster.kafka().topic(name);
    for (const at of range(12)) {
      const record = { partition: at % n, value: 'x'.repeat(2_000_000) };
      await topic.send(record, { compression: CompressionTypes.GZIP });
    }
    const memory = listenerMemory(new NodeClock(), { requests: 20_000_000 });
    await using listener = await startListener(cluster, { memory });
    using member = await jsonClient(urlOf(name, `?group=${name}`, listener.url));
    for (const at of range(12)) {
      await eventually(() => expect(member.frames.length).toBeGreaterThan(at));
      member.send({ ack: member.frames[at]!.ack });
    }
    expect(member.frames.filter(({ error }) => error)).toEqual([]);
  });
});

it.each([
  ['/', undefined, '1008 NOT_FOUND: For JSON, connect to /v1/topics/TOPIC/records'],
  ['/v1/topics/nothing/records', undefined, '1008 UNKNOWN_TOPIC_OR_PARTITION'],
  ['/v1/topics/nothing/records?group=g', undefined, '1008 UNKNOWN_TOPIC_OR_PARTITION'],
  ['?groupId=g', undefined, '"groupId" is not a query parameter here; use group'],
  ['?group=', undefined, 'must name a consumer group'],
  ['?group=g&window=1001', undefined, 'from 1 to 1000'],
  ['?group=g&since=now', undefined, '"since" is not a query parameter here'],
  ['?group=g&ackTimeout=90', undefined, 'a duration from 1s to 30m'],
  ['?group=g&ackTimeout=1h', undefined, 'a duration from 1s to 30m'],
  ['?since=now&ackTimeout=1m', undefined, '"ackTimeout" needs "group"'],
  ['?since=now&positions=1', undefined, 'must be true or false'],
  ['?until=now', undefined, 'To read, add "since"'],
  ['?access_token=secret', undefined, 'A token does not belong in the URL'],
  ['', 'tea', '1008 INVALID_RECORD: The frame is not a record, such as {"value":"tea"}'],
  ['', { value: 5 }, 'must be a string, such as "5"'],
  ['', { id: {}, value: 'a' }, 'its "id" must be a number'],
  ['', { value: 'a', partition: 9 }, 'has no partition 9'],
  ['', { value: 'a'.repeat(1_100_000) }, '1008 MESSAGE_TOO_LARGE'],
  ['', { ack: '0-0' }, 'add ?group=NAME'],
  ['?group=mistaken', { ack: 5 }, 'A member sends only {"ack":"..."}'],
  ['?group=unready', { reject: '0-0', reason: 'No.' }, 'add deadLetters=true'],
  ['?group=terse&deadLetters=true', { reject: '0-0' }, '"reason":"..."'],
  ['?since=now', { ack: '0-0' }, 'only reads'],
])('the mistake in %j with frame %# gets one sentence', async (where, frame, expected) => {
  const url = where.startsWith('/') ? cluster.urls[0] + where : urlOf(await newTopic(), where);
  using client = await jsonClient(url);
  if (frame !== undefined) client.send(frame);
  const end = await endOf(client);
  expect(end).toContain(expected);
  expect(end).not.toContain('secret');
});

describe('logins', () => {
  it('take a token from the header or a subprotocol, which is neither echoed nor logged', async () => {
    const topic = await newTopic();
    const { logger, events } = recordingLogger();
    await using listener = await startListener(cluster, {
      tokens: { s3cret: { user: 'a' } },
      logger,
    });
    const url = urlOf(topic, '', listener.url);
    const ways = [
      { protocols: ['bearer.s3cret', 'json'] },
      { headers: { Authorization: 'Bearer s3cret' } },
    ];
    for (const way of ways) {
      using writer = await jsonClient(url, way);
      writer.send({ value: 'a' });
      await eventually(() => expect(writer.frames).toMatchObject([{ partition: 0 }]));
      expect(writer.socket.protocol).toBe(way.protocols ? 'json' : '');
    }
    expect(await endOf(await jsonClient(url))).toMatch(/^4401 .*bearer\.TOKEN/);
    const wrong = await jsonClient(url, { protocols: ['json', 'bearer.s3cret2'] });
    expect(await endOf(wrong)).toMatch(/^4401 SASL_AUTHENTICATION_FAILED/);
    await expect(jsonClient(url, { protocols: ['bearer.s3cret'] })).rejects.toThrow('404');
    const foreign = await jsonClient(url, { ...ways[0], headers: { Origin: 'https://a.example' } });
    expect(await endOf(foreign)).toMatch(/^1008 FORBIDDEN_ORIGIN/);
    expect(JSON.stringify(events)).toContain('a.example');
    expect(JSON.stringify(events)).not.toContain('s3cret');
  });

  it("limit the keys and groups, and end with the token after the member's commit", async () => {
    const topic = await newTopic(1, 4, 2);
    const grants = [
      { operations: ['read', 'write'], topic, key: 'k1' },
      { operations: ['read'], group: topic },
    ];
    const tokens = { t: { user: 'a', grants, lifetimeMs: 9000 } };
    await using listener = await startListener(cluster, { tokens });
    const open = (query: string, name = topic) =>
      jsonClient(urlOf(name, query, listener.url), { protocols: ['json', 'bearer.t'], acks: true });
    using writer = await open('');
    for (const key of ['k1', 'k0']) writer.send({ id: key, key, value: '5' });
    expect(await endOf(writer)).toMatch(/^1008 TOPIC_AUTHORIZATION_FAILED/);
    expect(writer.frames).toMatchObject([{ id: 'k1', offset: 4 }, { id: 'k0' }]);
    expect(await endOf(await open('?since=now', await newTopic()))).toMatch(/^1008 TOPIC_AUTH/);
    expect(await endOf(await open('?group=other'))).toMatch(/^1008 GROUP_AUTHORIZATION_FAILED/);
    const rejecting = await open(`?group=${topic}&deadLetters=true`);
    expect(await endOf(rejecting)).toMatch(/^1008 TOPIC_AUTHORIZATION_FAILED: .*retry\.0ms/);
    const longer = { t: { ...tokens.t, lifetimeMs: 3_600_000 } };
    await using patient = await startListener(cluster, { tokens: longer });
    const url = urlOf(topic, `?group=${topic}`, patient.url);
    using member = await jsonClient(url, { protocols: ['json', 'bearer.t'], acks: true });
    await eventually(async () => expect(await committed(topic)).toEqual([5]));
    expect(valuesOf(member)).toEqual([1, 3, 5]);
    const other = { t: { user: 'a', grants: [{ ...grants[0]!, key: 'k0' }, grants[1]!] } };
    await using second = await startListener(cluster, { tokens: other });
    const secondUrl = urlOf(topic, `?group=${topic}`, second.url);
    const refused = await jsonClient(secondUrl, { protocols: ['json', 'bearer.t'] });
    expect(await endOf(refused)).toMatch(/^1008 GROUP_AUTHORIZATION_FAILED: .*key limit/);
    await patient.clock.advance(3_600_000);
    expect(await endOf(member)).toMatch(/^4401 .*expired/);
  });

  it('that are pending have a limit, at which the oldest one is closed', async () => {
    const authentication: Authentication = {
      mechanisms: () => ['OAUTHBEARER'],
      begin: () => ({ answer: () => new Promise(() => undefined) }),
    };
    const limits = { pendingLoginsMax: 1 };
    await using listener = await startListener(cluster, { tokens: {}, authentication, limits });
    const open = () =>
      jsonClient(urlOf('any', '', listener.url), { protocols: ['json', 'bearer.t'] });
    using first = await open();
    using second = await open();
    await listener.clock.advance(30_000);
    expect(await endOf(first)).toMatch(/^1013 TOO_MANY_LOGINS/);
    expect(await endOf(second)).toMatch(/^1013 REQUEST_TIMED_OUT/);
  });

  it("apply a token's byte rate", async () => {
    const topic = await newTopic();
    const grants = [{ operations: ['write'], topic, bytesPerSecond: 100 }];
    await using listener = await startListener(cluster, { tokens: { t: { user: 'a', grants } } });
    using writer = await jsonClient(urlOf(topic, '', listener.url), {
      protocols: ['json', 'bearer.t'],
    });
    writer.send({ value: 'x'.repeat(100_000) });
    await eventually(() => expect(writer.frames).toHaveLength(1));
    writer.send({ value: 'late' });
    await eventually(async () => {
      await listener.clock.advance(10_000);
      expect(writer.frames).toHaveLength(2);
    });
    expect(await endOf(writer)).toMatch(/^1013 THROTTLING_QUOTA_EXCEEDED/);
  });
});

it('sockets count against connections.max', async () => {
  const topic = await newTopic();
  await using listener = await startListener(cluster, { limits: { connectionsMax: 1 } });
  using _first = await jsonClient(urlOf(topic, '', listener.url));
  await expect(jsonClient(urlOf(topic, '', listener.url))).rejects.toThrow('503');
});

// Vitest fails the run on an unhandled rejection, which would stop a real broker.
it.each([
  ['', PartitionQueue.prototype, 'handleResponse'],
  ['?group=buggy', RecordWorker.prototype, 'finish'],
  ['?group=buggier', RecordWorker.prototype, 'readMore'],
])('a bug in the client of %j ends only its socket (%#)', async (query, target, method) => {
  const topic = await newTopic(1, 1);
  const { logger, events } = recordingLogger();
  await using listener = await startListener(cluster, { logger });
  using other = await jsonClient(urlOf(topic, '?since=beginning', listener.url));
  using _ = vi
    .spyOn(target as unknown as Record<string, () => void>, method)
    .mockImplementation(() => {
      throw new TypeError('A bug.');
    });
  using client = await jsonClient(urlOf(topic, query, listener.url), { acks: true });
  if (query === '') client.send({ value: '1' });
  expect(await endOf(client)).toMatch(/^1011 UNKNOWN_SERVER_ERROR: an internal error/);
  expect(JSON.stringify(events)).toContain('connection-failed');
  expect(other.socket.readyState).toBe(other.socket.OPEN);
});
