// Goal: the streams API follows the Durable Streams Protocol, and its topics behave as documented.
// Method: calls to the API of simulated brokers.
import { describe, expect, test } from 'vitest';
import { BrokerError } from '../../../src/model/errors.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { STREAM_TABLE_TOPIC } from '../../../src/model/topic-partition.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { TIERED, withArchive } from '../../support/archive-world.ts';
import { MemoryBucket } from '../../support/memory-bucket.ts';
import { batchOf, leaderOf, readAll } from '../../support/sim-broker.ts';
import {
  appendText,
  bytesOf,
  failureOf,
  readText,
  reasonOf,
  TEXT,
  textOf,
  withStreams,
  type StreamWorld,
} from '../../support/stream-world.ts';

const name = 'chat/42';
const text = { name, contentType: TEXT };
const LOG = { topic: 'streams', partition: 0 };

async function topicNames({ cluster }: StreamWorld): Promise<string[]> {
  return (await cluster.broker(1).describeTopics()).map((topic) => topic.name);
}

/** Returns the leader of the streams topic's only partition, and one of its followers. */
async function leaderAndFollower({ cluster }: StreamWorld): Promise<[number, number]> {
  const leader = (await leaderOf(cluster.broker(1), 'streams'))!;
  return [leader, cluster.ids.find((id) => id !== leader)!];
}

describe('writes', () => {
  test('a write through any broker is visible at once on every broker', () =>
    withStreams({ brokers: 3 }, async ({ on, cluster }) => {
      await on(2).create({ ...text, body: bytesOf('0') });
      let expected = '0';
      for (const writer of cluster.ids) {
        const { position } = await appendText(on(writer), name, `${writer}`);
        expected += writer;
        for (const reader of cluster.ids) {
          expect(await on(reader).head(name)).toMatchObject({ position });
          expect(await readText(on(reader), name)).toBe(expected);
        }
      }
      for (const id of cluster.ids) {
        const mismatch = appendText(on(id), name, '1', { contentType: 'text/html' });
        expect(await reasonOf(mismatch)).toBe('content-type-mismatch');
      }
    }));

  test('creating a stream again succeeds only with the same configuration', () =>
    withStreams({}, async ({ on }) => {
      const request = { ...text, ttlSeconds: 60, body: bytesOf('a') };
      const results = await Promise.all([on(1).create(request), on(1).create(request)]);
      expect(results.map(({ isCreated }) => isCreated)).toEqual([true, false]);
      await on(1).create({ ...request, contentType: 'TEXT/plain; charset=utf-8' });
      for (const other of [{ ttlSeconds: 61 }, { contentType: 'text/html' }, { close: true }]) {
        expect(await reasonOf(on(1).create({ ...request, ...other }))).toBe('already-exists');
      }
      expect(await readText(on(1), name)).toBe('a');
    }));

  test('concurrent writes to a stream are validated in order, each against the state that the previous writes left', () =>
    withStreams({}, async ({ on }) => {
      const { position } = (await on(1).create(text)).stream;
      const producer = (epoch: number, seq: number) => ({ producer: { id: 'p', epoch, seq } });
      const failures = await Promise.all(
        [
          appendText(on(1), name, 'a', { ifPosition: position }),
          appendText(on(1), name, 'x', { ifPosition: position }),
          appendText(on(1), name, 'b', { ...producer(1, 0), streamSeq: '2' }),
          appendText(on(1), name, 'x', { ...producer(1, 0), streamSeq: '2' }),
          appendText(on(1), name, 'x', { streamSeq: '10' }),
          appendText(on(1), name, 'x', producer(1, 2)),
          appendText(on(1), name, 'x', producer(0, 1)),
          appendText(on(1), name, 'x', producer(2, 1)),
          appendText(on(1), name, 'c', { ...producer(2, 0), close: true }),
          appendText(on(1), name, 'x', { ...producer(2, 0), close: true }),
          appendText(on(1), name, 'x', producer(2, 1)),
          appendText(on(1), name, '', { close: true }),
        ].map(failureOf),
      );
      expect(failures).toMatchObject([
        undefined,
        { reason: 'position-mismatch' },
        undefined,
        undefined,
        { reason: 'stream-seq-conflict' },
        { reason: 'sequence-gap', expectedSeq: 1, receivedSeq: 2 },
        { reason: 'stale-epoch', epoch: 1 },
        { reason: 'invalid' },
        undefined,
        undefined,
        { reason: 'closed', position: (await on(1).head(name)).position },
        undefined,
      ]);
      expect(await readText(on(1), name)).toBe('abc');
    }));

  test('appending a JSON array to a JSON stream adds each top-level element as a message, and large numbers keep their precision', () =>
    withStreams({}, async ({ on }) => {
      const json = { name, contentType: 'application/json' };
      await on(1).create({ ...json, body: bytesOf('[ ]') });
      expect(await readText(on(1), name)).toBe('[]');
      for (const body of ['12345678901234567890', ' [[1],"]"] ', '{"a":[]}']) {
        await appendText(on(1), name, body, json);
      }
      for (const body of ['[]', '{', '']) {
        expect(await reasonOf(appendText(on(1), name, body, json))).toBe('invalid');
      }
      expect(await readText(on(1), name)).toBe('[12345678901234567890,[1],"]",{"a":[]}]');
    }));

  test('to a recreated stream are not returned to a reader whose position is from the deleted stream', () =>
    withStreams({}, async ({ on }) => {
      await on(1).create(text);
      // Send the requests concurrently, so that both versions of the stream get the same creation
      // timestamp.
      const [, { stream }] = await Promise.all([
        on(1).delete(name),
        on(1).create({ ...text, body: bytesOf('old') }),
        on(1).delete(name),
        on(1).create({ ...text, body: bytesOf('new') }),
      ]);
      expect(await reasonOf(on(1).read({ name, from: stream.position }))).toBe('gone');
      expect(await readText(on(1), name)).toBe('new');
    }));

  test('that have not happened yet cannot be read: a position beyond the end is invalid', () =>
    withStreams({}, async ({ on }) => {
      const { stream } = await on(1).create({ ...text, body: bytesOf('a') });
      const from = `${stream.position.slice(0, -3)}999`;
      expect(await reasonOf(on(1).read({ name, from }))).toBe('invalid');
    }));

  test('are rejected if they would exceed the maximum number of streams or the maximum message size', () =>
    withStreams({ settings: { 'streams.max': 2, 'message.max.bytes': 4096 } }, async ({ on }) => {
      const created = ['a', 'b', 'c'].map((one) => reasonOf(on(1).create({ ...text, name: one })));
      expect(await Promise.all(created)).toEqual(['succeeded', 'succeeded', 'too-many-streams']);
      await on(1).delete('a');
      await on(1).create(text);
      expect(await reasonOf(appendText(on(1), name, 'x'.repeat(4096)))).toBe('too-large');
    }));

  test('fail without storing any data while the disk is full', () =>
    withStreams({}, async ({ on, simulation, sleep }) => {
      await on(1).create({ ...text, ttlSeconds: 100, body: bytesOf('a') });
      const disk = simulation.disk(hostOf(1));
      await sleep(12_000);
      disk.isFull = true;
      // The first writes still fit into the space that the broker has reserved.
      const chunk = 'x'.repeat(100_000);
      let written = 0;
      while ((await reasonOf(appendText(on(1), name, chunk))) === 'succeeded') written += 1;
      expect(await reasonOf(appendText(on(1), name, chunk))).toBe('unavailable');
      expect(await readText(on(1), name)).toHaveLength(1 + written * chunk.length);
      disk.isFull = false;
      await appendText(on(1), name, 'b');
      expect(await readText(on(1), name)).toHaveLength(2 + written * chunk.length);
    }));
});

describe('a write whose response is lost', () => {
  test('succeeds exactly once if the leader dies after the commit', () =>
    withStreams({ brokers: 3 }, async (world) => {
      const { on, cluster } = world;
      await on(1).create(text);
      const [leader, follower] = await leaderAndFollower(world);
      const { host } = cluster.node(leader).streams;
      const handleWrite = host.handleWrite.bind(host);
      host.handleWrite = async (request) => {
        await handleWrite(request);
        cluster.kill(leader);
        return new Promise(() => undefined);
      };
      const { position } = await appendText(on(follower), name, 'once');
      expect(await on(follower).head(name)).toMatchObject({ position });
      expect(await readText(on(follower), name)).toBe('once');
    }));

  test('is written exactly once, by the new leader, if the request never reached the old leader', () =>
    withStreams({ brokers: 3 }, async (world) => {
      const { on, cluster, simulation } = world;
      await on(1).create(text);
      const [leader, follower] = await leaderAndFollower(world);
      await on(follower).head(name);
      for (const id of cluster.ids) simulation.network.cut(hostOf(id), hostOf(leader));
      await appendText(on(follower), name, 'once');
      expect(await readText(on(follower), name)).toBe('once');
    }));

  test('fails with the reason "outcome-unknown" if the same leader is still running and might yet execute the write', () =>
    withStreams({ brokers: 3 }, async (world) => {
      const { on, cluster } = world;
      await on(1).create(text);
      const [leader, follower] = await leaderAndFollower(world);
      cluster.node(leader).streams.host.handleWrite = () => new Promise(() => undefined);
      expect(await reasonOf(appendText(on(follower), name, 'x'))).toBe('outcome-unknown');
    }));

  test('is reported as successful if it is a create or delete whose delayed first attempt is applied just before the retry', () =>
    withStreams({ brokers: 3 }, async (world) => {
      const { on, cluster } = world;
      await on(1).create({ name: 'other' });
      const [leader, follower] = await leaderAndFollower(world);
      const { host } = cluster.node(leader).streams;
      const handleWrite = host.handleWrite.bind(host);
      let delayed: Parameters<typeof handleWrite>[0] | undefined;
      host.handleWrite = async (request) => {
        const first = delayed;
        delayed = first === undefined ? request : undefined;
        if (first === undefined) throw new BrokerError('REQUEST_TIMED_OUT');
        await handleWrite(first);
        return handleWrite(request);
      };
      expect(await on(follower).create(text)).toMatchObject({ isCreated: true });
      expect(await reasonOf(on(follower).delete(name))).toBe('succeeded');
      const { table } = cluster.node(follower).streams.host.partitions[0]!.partition;
      expect(table.pendingRequests.size).toBe(0);
    }));

  test('is written only once, even if the delayed first attempt arrives after the original leader has lost and regained leadership', () =>
    withStreams({ brokers: 3 }, async (world) => {
      const { on, cluster, sleep } = world;
      await on(1).create(text);
      const [leader, follower] = await leaderAndFollower(world);
      const { host } = cluster.node(leader).streams;
      const handleWrite = host.handleWrite.bind(host);
      let deliverLate = (): Promise<unknown> => Promise.resolve();
      host.handleWrite = (request) => {
        host.handleWrite = handleWrite;
        deliverLate = () => handleWrite(request);
        return new Promise(() => undefined);
      };
      const appended = appendText(on(follower), name, 'once');
      await sleep(100);
      for (const to of [follower, leader]) {
        await cluster.broker(1).transferLeadership(LOG, nodeId(to));
        await appended;
      }
      await expect(deliverLate()).rejects.toMatchObject({ errorName: 'NOT_LEADER_OR_FOLLOWER' });
      expect(await readText(on(follower), name)).toBe('once');
    }));
});

describe('live readers', () => {
  test('a reader receives new data, then an empty page when its wait times out, and then a notification that the stream is closed', () =>
    withStreams({ brokers: 3 }, async ({ on, cluster }) => {
      await on(1).create({ ...text, body: bytesOf('old') });
      const readers = await Promise.all(
        cluster.ids.map((id) => on(id).openReader({ name, from: 'now' })),
      );
      const nextPages = () => Promise.all(readers.map((reader) => reader.next(1000)));
      const [pages, { position }] = await Promise.all([nextPages(), appendText(on(1), name, 'a')]);
      expect(pages.map(({ body }) => textOf(body))).toEqual(['a', 'a', 'a']);
      const timedOut = { isEmpty: true, next: position, isUpToDate: true, isClosed: false };
      for (const page of await nextPages()) expect(page).toMatchObject(timedOut);
      const [last] = await Promise.all([nextPages(), appendText(on(1), name, '', { close: true })]);
      for (const page of last) expect(page).toMatchObject({ ...timedOut, isClosed: true });
    }));

  test('a waiting reader fails with not-found when its stream is deleted, even if a new stream is created with the same name', () =>
    withStreams({}, async ({ on }) => {
      await on(1).create(text);
      const next = reasonOf((await on(1).openReader({ name })).next(10_000));
      await Promise.all([on(1).delete(name), on(1).create({ ...text, body: bytesOf('new') })]);
      expect(await next).toBe('not-found');
    }));

  test('a reader on an isolated broker fails instead of waiting forever', () =>
    withStreams({ brokers: 3 }, async ({ on, simulation }) => {
      await on(1).create(text);
      const reader = await on(3).openReader({ name });
      for (const id of [1, 2]) {
        simulation.network.cut(hostOf(id), hostOf(3));
        simulation.network.cut(hostOf(3), hostOf(id));
      }
      await reader.next(25_000);
      expect(await reasonOf(reader.next(25_000))).toBe('unavailable');
    }));
});

describe('expiry', () => {
  test("a stream's TTL is extended by reads and long polls, but not by a HEAD request", () =>
    withStreams({}, async ({ on, sleep }) => {
      await on(1).create({ ...text, ttlSeconds: 2 });
      // The first read comes so soon after the stream's creation that the broker writes no record
      // to extend the TTL. The stream must still survive for a full TTL after that read.
      for (const ms of [150, 1950, 1950]) {
        await sleep(ms);
        await on(1).read({ name });
      }
      await (await on(1).openReader({ name })).next(6000);
      await sleep(1900);
      await on(1).head(name);
      await sleep(400);
      expect(await reasonOf(on(1).head(name))).toBe('not-found');
    }));

  test('streams are deleted at their expiry time or after retention.ms, even if no client accesses them', () =>
    withStreams({ settings: { 'log.retention.ms': 10_000 } }, async ({ on, sleep }) => {
      const { createdMs } = (await on(1).create(text)).stream;
      await on(1).create({ name: 'short', expiresAtMs: createdMs + 3000 });
      const totals = [];
      for (const ms of [2000, 3000, 7000]) {
        await sleep(ms);
        totals.push((await on(1).list({})).total);
      }
      expect(totals).toEqual([2, 1, 0]);
    }));

  test('an expiry beyond retention.ms is rejected until retention allows it', () =>
    withStreams({ settings: { 'log.retention.ms': 10_000 } }, async ({ on, cluster, sleep }) => {
      const { createdMs } = (await on(1).create({ name: 'first', ttlSeconds: 10 })).stream;
      const requests = [
        { name: 'ttl', ttlSeconds: 60 },
        { name: 'date', expiresAtMs: createdMs + 60_000 },
      ];
      for (const one of requests) await expect(on(1).create(one)).rejects.toThrow('retention.ms');
      await cluster.broker(1).alterTopicConfig('streams', { 'retention.ms': '-1' });
      for (const one of requests) await on(1).create(one);
      await sleep(30_000);
      expect((await on(1).list({})).total).toBe(2);
    }));

  test('a stream reports when retention.ms will end it, even if it is in use', () =>
    withStreams({ settings: { 'log.retention.ms': 10_000 } }, async ({ on, cluster }) => {
      const { stream } = await on(1).create({ ...text, ttlSeconds: 5 });
      const expiry = { ttlSeconds: 5, expiresAtMs: stream.createdMs + 10_000 };
      const reports = [stream, await on(1).head(name), ...(await on(1).list({})).streams];
      expect(reports).toMatchObject([expiry, expiry, expiry]);
      await cluster.broker(1).alterTopicConfig('streams', { 'retention.ms': '-1' });
      expect((await on(1).head(name)).expiresAtMs).toBeUndefined();
    }));

  test("the brokers' default for retention.bytes does not apply to streams", () =>
    withStreams({ settings: { 'log.retention.bytes': 5000 } }, async ({ on, cluster }) => {
      await on(1).create(text);
      expect(await cluster.broker(1).describeTopicConfig('streams')).toContainEqual(
        expect.objectContaining({ name: 'retention.bytes', value: '-1' }),
      );
    }));

  test('a read that extends the TTL does not count as a write', () =>
    withStreams({}, async ({ on, sleep }) => {
      await on(1).create({ ...text, ttlSeconds: 100 });
      await sleep(1000);
      await appendText(on(1), name, 'a');
      const { usedMs: writtenMs } = await on(1).head(name);
      await sleep(20_000);
      await on(1).read({ name });
      const info = await on(1).head(name);
      expect([info.writtenMs, info.usedMs > writtenMs]).toEqual([writtenMs, true]);
    }));
});

describe('the streams topic', () => {
  test('is not created by reads or appends', () =>
    withStreams({}, async (world) => {
      const streams = world.on(1);
      const calls = [streams.head(name), streams.delete(name), appendText(streams, name, 'a')];
      for (const call of calls) expect(await reasonOf(call)).toBe('not-found');
      expect(await streams.list({})).toMatchObject({ streams: [], total: 0 });
      expect(await topicNames(world)).toEqual([]);
    }));

  test('is not created if streams.max is 0', () =>
    withStreams({ settings: { 'streams.max': 0 } }, async (world) => {
      expect(await reasonOf(world.on(1).create(text))).toBe('disabled');
      expect(await topicNames(world)).toEqual([]);
    }));

  test('can be consumed, but rejects requests to produce, add partitions or enable compaction', () =>
    withStreams({}, async ({ on, cluster }) => {
      await on(1).create({ ...text, body: bytesOf('a') });
      const broker = cluster.broker(1);
      expect(await readAll(broker, 'streams')).toEqual(['a']);
      await expect(
        broker.produce({ ...LOG, acks: -1, records: batchOf('x'), timeoutMs: 1000 }),
      ).rejects.toMatchObject({ errorName: 'INVALID_TOPIC_EXCEPTION' });
      const violation = { errorName: 'POLICY_VIOLATION' };
      await expect(broker.addPartitions('streams', 2)).rejects.toMatchObject(violation);
      await expect(
        broker.alterTopicConfig('streams', { 'cleanup.policy': 'compact' }),
      ).rejects.toMatchObject(violation);
      await broker.alterTopicConfig('streams', { 'retention.ms': '-1' });
      await expect(
        broker.createTopic({ name: 'fake', configs: { 'flotilla.streams': 'log' } }),
      ).rejects.toMatchObject({ errorName: 'INVALID_CONFIG' });
    }));

  test('keeps its cleanup.policy if a client resets all configs that it does not name', () =>
    withStreams({}, async ({ on, cluster }) => {
      await on(1).create(text);
      const changes = { 'retention.ms': '-1', 'cleanup.policy': null };
      await cluster.broker(1).alterTopicConfig('streams', changes);
      const { configs } = cluster.node(1).streams.host.topics.known!;
      expect(Object.fromEntries(configs)).toMatchObject({ ...changes, 'cleanup.policy': 'delete' });
    }));

  test('is never recommended for "topic create", which would disable streams', () =>
    withStreams({}, async ({ cluster }) => {
      const [topic] = await cluster.broker(1).describeTopics(['streams']);
      expect(topic!.error!.message).toContain('PUT /v1/stream/');
      expect(topic!.error!.message).not.toContain('topic create');
      await expect(cluster.broker(1).describeTopicConfig('streams')).rejects.toThrow('PUT');
    }));

  test('is not created if an ordinary topic already has its name, so creating a stream fails', () =>
    withStreams({}, async ({ on, cluster }) => {
      const broker = cluster.broker(1);
      await broker.createTopic({ name: 'streams', partitionCount: 1 });
      expect(await reasonOf(on(1).create(text))).toBe('disabled');
      await broker.produce({ ...LOG, acks: -1, records: batchOf('mine'), timeoutMs: 1000 });
      expect(await readAll(broker, 'streams')).toEqual(['mine']);
    }));

  test('can be created after deleting an ordinary topic that was auto-created with the same name', () =>
    withStreams({ settings: { 'auto.create.topics.enable': true } }, async ({ on, cluster }) => {
      await cluster.broker(1).createTopic({ name: 'streams', isAutomatic: true });
      await expect(on(1).create(text)).rejects.toThrow('npx flotilla topic delete streams');
      await cluster.broker(1).deleteTopic('streams');
      expect(await on(1).create(text)).toMatchObject({ isCreated: true });
    }));

  test('can be read through brokers that have no replica of it', () =>
    withStreams(
      { brokers: 3, settings: { 'default.replication.factor': 1 } },
      async ({ on, cluster }) => {
        await on(1).create({ ...text, body: bytesOf('a') });
        for (const id of cluster.ids) expect(await readText(on(id), name)).toBe('a');
      },
    ));

  test('still serves the other streams after DeleteRecords removes the record that created one stream', () =>
    withStreams({ brokers: 3 }, async ({ on, cluster, sleep }) => {
      await on(1).create({ ...text, body: bytesOf('a') });
      await on(1).create({ ...text, name: 'later', body: bytesOf('b') });
      await appendText(on(1), name, 'c');
      await cluster.broker(1).deleteRecords({ ...LOG, beforeOffset: 1 });
      await cluster.stopBroker(3);
      await cluster.startBroker(3);
      await sleep(2000);
      for (const id of cluster.ids) {
        expect(await reasonOf(on(id).head(name))).toBe('not-found');
        expect(await readText(on(id), 'later')).toBe('b');
      }
    }));
});

test('a durable stream stays readable after its records move to tiered storage, and after a cluster restore', async () => {
  const options = { bucket: new MemoryBucket(), settings: { 'streams.num.partitions': 1 } };
  const chunks = Array.from({ length: 30 }, (_, at) => `${at}`.padEnd(200));
  await withArchive(options, async (world) => {
    const { streams } = world.cluster.node(1);
    await streams.create(text);
    await world.broker.alterTopicConfig('streams', TIERED);
    for (const chunk of chunks) await appendText(streams, name, chunk);
    await world.caughtUp('streams');
    await world.until('segments are dropped', () => world.localStart('streams') > 10);
    await world.sleep(2000);
    expect(await readText(streams, name)).toBe(chunks.join(''));
  });
  await withArchive({ ...options, seed: 2 }, async (world) => {
    await world.restore();
    const { streams } = world.cluster.node(1);
    await appendText(streams, name, 'new');
    expect(await readText(streams, name)).toBe(`${chunks.join('')}new`);
  });
});

test('a stream in tiered storage can be read in full even if it does not fit into the block cache', () => {
  const options = {
    settings: { 'streams.num.partitions': 1 },
    limits: { streams: { spanGapBytes: 100 } },
    archiveLimits: { blockBytes: 1000, objectBytes: 4000, blockCacheBytes: 3000 },
  };
  return withArchive(options, async (world) => {
    const { streams } = world.cluster.node(1);
    const letters = 'abcdefghijklmnopqrst';
    await Promise.all([streams.create(text), streams.create({ ...text, name: 'other' })]);
    await world.broker.alterTopicConfig('streams', TIERED);
    for (const letter of letters) {
      await appendText(streams, name, letter);
      for (const size of [200, 400]) await appendText(streams, 'other', 'x'.repeat(size));
    }
    await world.caughtUp('streams');
    await world.until('segments are dropped', () => world.localStart('streams') > 55);
    let [received, from] = ['', '-1'];
    // Like the protocol's clients, this reader retries a request that has failed.
    for (let requests = 0; requests < 20 && received !== letters; requests += 1) {
      const page = await streams.read({ name, from }).catch(() => undefined);
      if (page !== undefined) [received, from] = [received + textOf(page.body), page.next];
    }
    expect(received).toBe(letters);
  });
});

describe('checkpoints', () => {
  const limits = { streams: { checkpointIntervalMs: 500, checkpointFromRecords: 1 } };

  test('a restarted broker reads only the records after the checkpoint', () =>
    withStreams({ limits }, async ({ on, cluster, sleep }) => {
      const producer = { id: 'p', epoch: 0, seq: 0 };
      await Promise.all([on(1).create(text), on(1).create({ name: 'deleted' })]);
      await sleep(3000);
      await Promise.all([appendText(on(1), name, 'a', { producer }), on(1).delete('deleted')]);
      await sleep(1000);
      await appendText(on(1), name, 'b');
      cluster.kill(1);
      await cluster.startBroker(1);
      const { own } = cluster.node(1).broker;
      const fetchKnown = own.fetchKnown.bind(own);
      const fetched: number[] = [];
      own.fetchKnown = (request) => (fetched.push(request.offset), fetchKnown(request));
      expect((await on(1).list({})).streams).toMatchObject([{ name }]);
      expect(Math.min(...fetched)).toBe(4);
      expect(await appendText(on(1), name, 'a', { producer })).toMatchObject({ isDuplicate: true });
      expect(await readText(on(1), name)).toBe('ab');
    }));

  test('deleting the streams topic deletes all streams and their checkpoints', () =>
    withStreams({ brokers: 3, limits }, async (world) => {
      const { on, cluster, sleep } = world;
      const { stream } = await on(1).create({ ...text, body: bytesOf('old') });
      await sleep(3000);
      expect(await topicNames(world)).toEqual([STREAM_TABLE_TOPIC, 'streams']);
      const next = reasonOf((await on(2).openReader({ name, from: 'now' })).next(10_000));
      await cluster.broker(1).deleteTopic('streams');
      expect(await next).toBe('not-found');
      await sleep(1000);
      expect(await topicNames(world)).toEqual([]);
      await on(3).create({ ...text, body: bytesOf('new') });
      expect(await readText(on(2), name)).toBe('new');
      expect(await reasonOf(on(2).read({ name, from: stream.position }))).toBe('gone');
    }));

  test('the checkpoints of a deleted streams topic are deleted although the brokers protect topics', () =>
    withStreams({ limits, settings: { 'delete.topic.enable': false } }, async (world) => {
      const broker = world.cluster.broker(1);
      await world.on(1).create({ ...text, body: bytesOf('old') });
      await world.sleep(3000);
      await expect(broker.deleteTopic(STREAM_TABLE_TOPIC)).rejects.toThrow('was not deleted');
      await broker.alterTopicConfig('streams', { 'delete.topic.enable': 'true' });
      await broker.deleteTopic('streams');
      await world.sleep(1000);
      expect(await topicNames(world)).toEqual([]);
    }));

  test('a deleted checkpoint topic is recreated with the state of every stream, and the streams are readable after a restart', () =>
    withStreams({ limits }, async ({ on, cluster, sleep }) => {
      await on(1).create({ ...text, body: bytesOf('a') });
      await sleep(3000);
      await cluster.broker(1).deleteTopic(STREAM_TABLE_TOPIC);
      await sleep(3000);
      expect(await readAll(cluster.broker(1), STREAM_TABLE_TOPIC)).toHaveLength(2);
      await cluster.stopBroker(1);
      await cluster.startBroker(1);
      expect(await readText(on(1), name)).toBe('a');
    }));
});

test('listing streams returns, page by page, the streams that match the prefix and that the client may see', () =>
  withStreams({ settings: { 'streams.num.partitions': 3 } }, async ({ on }) => {
    const names = Array.from({ length: 30 }, (_, at) => `chat/${(at * 7) % 30}`);
    await Promise.all([...names, 'a', 'z'].map((one) => on(1).create({ name: one })));
    const request = { prefix: 'chat/', limit: 4, isVisible: (one: string) => one !== 'chat/7' };
    const listed: string[] = [];
    for (let after: string | undefined = ''; after !== undefined;) {
      const { streams, total, next } = await on(1).list({ ...request, after });
      expect(total).toBe(29);
      listed.push(...streams.map((stream) => stream.name));
      after = next;
    }
    expect(listed).toEqual(names.filter(request.isVisible).toSorted());
  }));
