// Goal: correct responses for a client that contacts the wrong broker, long-polls, or fetches
// several partitions. Method: three in-process brokers and a raw Kafka protocol client.
import { connect } from 'node:net';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { deferred } from '../../../src/client/deferred.ts';
import { KAFKA_LIMITS } from '../../../src/gateway/kafka/limits.ts';
import { decodeResponse } from '../../../src/protocol/kafka/frames.ts';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import { batchSizeAt, replaceRecords } from '../../../src/record/batch-header.ts';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import type { RestartableBroker } from '../../../src/testing/restartable-broker.ts';
import { TcpNetwork } from '../../../src/transport/tcp-network.ts';
import { goldenBytes } from '../../support/golden-bytes.ts';
import { KafkaClient } from '../../support/kafka-client.ts';
import { LONGER_THAN_TEST_MS } from '../../support/time-limits.ts';

const TOPIC = 't';
const PARTITIONS = 6;
const NOT_LEADER = 6;
const NOT_COORDINATOR = 16;

let cluster: TestCluster;
const clients = new Map<number, KafkaClient>();

beforeAll(async () => {
  cluster = await startCluster({ brokers: 3, topics: { [TOPIC]: PARTITIONS } });
  for (const { id, kafkaAddress } of cluster.brokers) {
    clients.set(id, await KafkaClient.connect(kafkaAddress));
  }
});
afterAll(async () => {
  for (const client of clients.values()) await client[Symbol.asyncDispose]();
  await cluster?.[Symbol.asyncDispose]();
});

function batch(bytes: number): Uint8Array {
  const builder = new BatchBuilder();
  builder.append({ key: null, value: new Uint8Array(bytes), timestampMs: 1 });
  return builder.finish();
}

async function produce(partition: number, bytes: number, to?: number) {
  const leader = to ?? (await cluster.leaderOf(TOPIC, partition));
  const { responses, nodeEndpoints } = await clients.get(leader)!.ask('Produce', 10, {
    acks: -1,
    timeoutMs: 1000,
    topicData: [{ name: TOPIC, partitionData: [{ index: partition, records: batch(bytes) }] }],
  });
  return { ...responses[0]!.partitionResponses[0]!, nodeEndpoints };
}

interface Fetching {
  readonly minBytes?: number;
  readonly maxBytes?: number;
  readonly maxWaitMs?: number;
  readonly currentLeaderEpoch?: number;
  readonly lastFetchedEpoch?: number;
  /** The fetch offset of each partition. */
  readonly offsets: Readonly<Record<number, number>>;
}

async function fetch(from: number, { offsets, ...asked }: Fetching) {
  const { minBytes = 1, maxBytes = 1e6, maxWaitMs = 0, ...check } = asked;
  return clients.get(from)!.ask('Fetch', 12, {
    maxWaitMs,
    minBytes,
    maxBytes,
    isolationLevel: 0,
    topics: [
      {
        topic: TOPIC,
        partitions: Object.entries(offsets).map(([partition, fetchOffset]) => ({
          partition: Number(partition),
          fetchOffset,
          partitionMaxBytes: 1e6,
          ...check,
        })),
      },
    ],
  });
}

async function otherThanLeader(partition: number): Promise<number> {
  const leader = await cluster.leaderOf(TOPIC, partition);
  return cluster.brokers.find(({ id }) => id !== leader)!.id;
}

/** Returns the partitions that this broker leads. */
async function ledBy(broker: number): Promise<number[]> {
  const all = Array.from({ length: PARTITIONS }, (_, at) => at);
  const leaders = await Promise.all(all.map((at) => cluster.leaderOf(TOPIC, at)));
  return all.filter((at) => leaders[at] === broker);
}

describe('a broker that is not the leader', () => {
  it('includes the current leader in Produce and Fetch responses', async () => {
    const leader = await cluster.leaderOf(TOPIC, 0);
    const other = await otherThanLeader(0);
    const written = await produce(0, 10, other);
    expect([written.errorCode, written.currentLeader.leaderId]).toEqual([NOT_LEADER, leader]);
    const [host, port] = cluster.brokers[leader - 1]!.kafkaAddress.split(':');
    expect(written.nodeEndpoints).toEqual([
      { nodeId: leader, host, port: Number(port), rack: null },
    ]);
    const read = await fetch(other, { offsets: { 0: 0 }, maxWaitMs: LONGER_THAN_TEST_MS });
    const { errorCode, currentLeader } = read.responses[0]!.partitions[0]!;
    expect([errorCode, currentLeader.leaderId]).toEqual([NOT_LEADER, leader]);
  });

  it('forwards the writes of a client that mishandles leader hints, and gives it none', async () => {
    const other = await otherThanLeader(0);
    await using client = await KafkaClient.connect(cluster.brokers[other - 1]!.kafkaAddress);
    await client.ask('ApiVersions', 3, {
      clientSoftwareName: 'platformatic-kafka',
      clientSoftwareVersion: '1.35.0',
    });
    const written = await client.ask('Produce', 10, {
      acks: -1,
      timeoutMs: LONGER_THAN_TEST_MS,
      topicData: [{ name: TOPIC, partitionData: [{ index: 0, records: batch(1) }] }],
    });
    expect(written.responses[0]!.partitionResponses[0]!.errorCode).toBe(0);
    const { responses, nodeEndpoints } = await client.ask('Fetch', 12, {
      maxWaitMs: 0,
      minBytes: 1,
      maxBytes: 1e6,
      isolationLevel: 0,
      topics: [
        { topic: TOPIC, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1e6 }] },
      ],
    });
    const { errorCode, currentLeader } = responses[0]!.partitions[0]!;
    expect([errorCode, currentLeader.leaderId, nodeEndpoints]).toEqual([NOT_LEADER, -1, []]);
  });

  it('rejects ListOffsets and OffsetForLeaderEpoch requests', async () => {
    const other = clients.get(await otherThanLeader(0))!;
    const listed = await other.ask('ListOffsets', 4, {
      replicaId: -1,
      topics: [{ name: TOPIC, partitions: [{ partitionIndex: 0, timestamp: -1 }] }],
    });
    expect(listed.topics[0]!.partitions[0]!.errorCode).toBe(NOT_LEADER);
    const ends = await other.ask('OffsetForLeaderEpoch', 2, {
      topics: [{ topic: TOPIC, partitions: [{ partition: 0, leaderEpoch: 0 }] }],
    });
    expect(ends.topics[0]!.partitions[0]!.errorCode).toBe(NOT_LEADER);
  });

  it("rejects group requests with NOT_COORDINATOR if it is not the group's coordinator", async () => {
    const found = await clients.get(1)!.ask('FindCoordinator', 2, { key: 'g', keyType: 0 });
    expect(found.errorCode).toBe(0);
    for (const [id, client] of clients) {
      const { errorCode } = await client.ask('Heartbeat', 0, {
        groupId: 'g',
        generationId: 1,
        memberId: 'nobody',
      });
      // Only the coordinator looks up the member id, so only the coordinator returns
      // UNKNOWN_MEMBER_ID (25).
      expect([id, errorCode]).toEqual([id, id === found.nodeId ? 25 : NOT_COORDINATOR]);
    }
    const shares = await clients.get(1)!.ask('FindCoordinator', 2, { key: 'g', keyType: 2 });
    expect([shares.errorCode, shares.nodeId]).toEqual([42, -1]);
  });

  it("serves group admin requests even if another broker is the group's coordinator", async () => {
    const found = await clients.get(1)!.ask('FindCoordinator', 2, { key: 'g', keyType: 0 });
    const partitions = [{ partitionIndex: 0, committedOffset: 1, committedMetadata: null }];
    await clients.get(found.nodeId)!.ask('OffsetCommit', 2, {
      groupId: 'g',
      memberId: '',
      topics: [{ name: TOPIC, partitions }],
    });
    const codes = [...clients].map(async ([id, client]) => {
      const asked = [{ name: TOPIC, partitionIndexes: [0] }];
      const fetched = await client.ask('OffsetFetch', 4, { groupId: 'g', topics: asked });
      const described = await client.ask('DescribeGroups', 2, { groups: ['g'] });
      const deleted = await client.ask('OffsetDelete', 0, { groupId: 'nobody', topics: [] });
      const gone = await client.ask('DeleteGroups', 1, { groupsNames: ['nobody'] });
      return {
        id,
        offset: fetched.topics[0]?.partitions[0]?.committedOffset,
        state: described.groups[0]!.groupState,
        errors: [deleted.errorCode, gone.results[0]!.errorCode],
      };
    });
    const GROUP_ID_NOT_FOUND = 69;
    const errors = [GROUP_ID_NOT_FOUND, GROUP_ID_NOT_FOUND];
    expect(await Promise.all(codes)).toEqual(
      [...clients.keys()].map((id) => ({ id, offset: 1, state: 'Empty', errors })),
    );
  });
});

describe('requests for all offsets of a group', () => {
  it('identify topics by name before OffsetFetch version 10, and by id in version 10', async () => {
    const groupId = 'all-topics';
    const { topics } = await clients.get(1)!.ask('Metadata', 12, { topics: [{ name: TOPIC }] });
    const { nodeId } = await clients.get(1)!.ask('FindCoordinator', 2, { key: groupId });
    const coordinator = clients.get(nodeId)!;
    const partitions = [{ partitionIndex: 0, committedOffset: 7, committedMetadata: '' }];
    const commit = async (): Promise<number> => {
      const answer = await coordinator.ask('OffsetCommit', 8, {
        groupId,
        generationIdOrMemberEpoch: -1,
        memberId: '',
        topics: [{ name: TOPIC, partitions }],
      });
      return answer.topics[0]!.partitions[0]!.errorCode;
    };
    // The coordinator may still be loading.
    await expect.poll(commit).toBe(0);
    for (let version = 8; version <= 10; version += 1) {
      const groups = [{ groupId, topics: null }];
      const answer = await coordinator.ask('OffsetFetch', version, { groups });
      const [topic] = answer.groups[0]!.topics;
      expect(topic!.partitions[0]!.committedOffset).toBe(7);
      if (version < 10) expect(topic!.name).toBe(TOPIC);
      else expect(topic!.topicId).toBe(topics[0]!.topicId);
    }
  });
});

describe('a fetch over several partitions', () => {
  it('waits until the partitions together have enough data', async () => {
    const leader = await cluster.leaderOf(TOPIC, 0);
    const offsets = Object.fromEntries((await ledBy(leader)).map((at) => [at, 0]));
    const [first, second] = Object.keys(offsets).map(Number);
    const reading = fetch(leader, { offsets, minBytes: 1500, maxWaitMs: LONGER_THAN_TEST_MS });
    await using producer = await KafkaClient.connect(cluster.brokers[leader - 1]!.kafkaAddress);
    for (const index of [first!, second!]) {
      await producer.ask('Produce', 3, {
        acks: -1,
        timeoutMs: 1000,
        topicData: [{ name: TOPIC, partitionData: [{ index, records: batch(1000) }] }],
      });
    }
    const { responses } = await reading;
    const sizes = responses[0]!.partitions.map(({ records }) => records!.length);
    expect(sizes.filter((size) => size > 1000)).toHaveLength(2);
  });

  it('returns one whole batch even if it exceeds max_bytes, and takes it from a different partition each time', async () => {
    const leader = await cluster.leaderOf(TOPIC, 0);
    const led = await ledBy(leader);
    for (const partition of led) await produce(partition, 5000);
    const offsets = Object.fromEntries(led.map((at) => [at, 0]));
    const seen = new Set<number>();
    for (const _ of led) {
      const { responses } = await fetch(leader, { offsets, maxBytes: 1 });
      const filled = responses[0]!.partitions.filter(({ records }) => records!.length > 0);
      expect(filled).toHaveLength(1);
      const { records, partitionIndex } = filled[0]!;
      expect(batchSizeAt(records!)).toBe(records!.length);
      seen.add(partitionIndex);
    }
    expect([...seen].toSorted((a, b) => a - b)).toEqual(led);
  });

  it('returns immediately if one partition cannot be read', async () => {
    const leader = await cluster.leaderOf(TOPIC, 0);
    const { responses } = await fetch(leader, {
      offsets: { 0: 0, 99: 0 },
      minBytes: 1e6,
      maxWaitMs: LONGER_THAN_TEST_MS,
    });
    expect(responses[0]!.partitions.map(({ errorCode }) => errorCode)).toEqual([0, 3]);
  });

  it('gets errors for an out-of-range offset and a stale epoch', async () => {
    const leader = await cluster.leaderOf(TOPIC, 0);
    const codeOf = async (asked: Fetching) => {
      const { responses } = await fetch(leader, asked);
      return responses[0]!.partitions[0]!.errorCode;
    };
    const end = await produce(0, 10, leader);
    const { responses } = await fetch(leader, { offsets: { 0: 1000 } });
    const { errorCode, highWatermark, logStartOffset } = responses[0]!.partitions[0]!;
    expect([errorCode, logStartOffset, highWatermark]).toEqual([1, 0, end.baseOffset + 1]);
    expect(await codeOf({ offsets: { 0: 0 }, currentLeaderEpoch: 0 })).toBe(74);
    expect(await codeOf({ offsets: { 0: 0 }, currentLeaderEpoch: 99 })).toBe(75);
  });

  it('with an unknown session id is rejected', async () => {
    const body = await clients.get(1)!.ask('Fetch', 12, {
      maxWaitMs: 0,
      minBytes: 1,
      isolationLevel: 0,
      sessionId: 5,
      sessionEpoch: 1,
      topics: [],
    });
    expect(body.errorCode).toBe(70);
  });
});

describe('librdkafka', () => {
  it('can list all topics, although it sends trailing bytes after the Metadata request', async () => {
    const [host, port] = cluster.kafkaAddresses[0]!.split(':');
    const connection = await new TcpNetwork().connect({ host: host!, port: Number(port) });
    const answer = deferred<Uint8Array>();
    connection.handle({
      frame: (frame) => answer.resolve(frame),
      closed: (reason) => answer.reject(new Error(reason)),
    });
    connection.send([goldenBytes('kafka/librdkafka-metadata-13-all-topics')]);
    const { body } = decodeResponse('Metadata', 13, await answer.promise);
    expect(body.topics.map(({ name }) => name)).toContain(TOPIC);
    connection.close('done');
  });
});

describe('timestamp lookups', () => {
  /** For each timestamp, returns the error and the offset of the first record at or after it. */
  async function lookUp(
    topic: string,
    batches: readonly Uint8Array[],
    times: readonly number[],
    version = 7,
  ) {
    await clients.get(1)!.ask('CreateTopics', 2, {
      topics: [
        { name: topic, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] },
      ],
      validateOnly: false,
    });
    const leader = clients.get(await cluster.leaderOf(topic))!;
    for (const records of batches) {
      const { responses } = await leader.ask('Produce', 3, {
        acks: -1,
        timeoutMs: 1000,
        topicData: [{ name: topic, partitionData: [{ index: 0, records }] }],
      });
      expect(responses[0]!.partitionResponses[0]!.errorCode).toBe(0);
    }
    const found: number[][] = [];
    for (const timestamp of times) {
      const { topics } = await leader.ask('ListOffsets', version, {
        replicaId: -1,
        timeoutMs: 1000,
        topics: [{ name: topic, partitions: [{ partitionIndex: 0, timestamp }] }],
      });
      const { errorCode, offset, timestamp: at } = topics[0]!.partitions[0]!;
      found.push([errorCode, offset, at]);
    }
    return found;
  }

  it('find the first offset at or after a timestamp, and the offset with the maximum timestamp', async () => {
    const batches = [100, 5000, 200, 4000].map((timestampMs) => {
      const builder = new BatchBuilder();
      builder.append({ key: null, value: null, timestampMs });
      return builder.finish();
    });
    expect(await lookUp('times', batches, [101, 5001, -1, -2, -3, -7])).toEqual([
      [0, 1, 5000],
      [0, -1, -1],
      [0, 4, -1],
      [0, 0, -1],
      [0, 1, 5000],
      [35, -1, -1],
    ]);
  });

  it('return no offset for the special tiered storage timestamps, or UNSUPPORTED_VERSION if the ListOffsets version predates them', async () => {
    const [nothing, unknown] = [
      [0, -1, -1],
      [35, -1, -1],
    ];
    expect(await lookUp('tiers-8', [], [-5, -6], 8)).toEqual([unknown, unknown]);
    expect(await lookUp('tiers-10', [], [-5, -6], 10)).toEqual([nothing, unknown]);
    expect(await lookUp('tiers-11', [], [-5, -6, -7], 11)).toEqual([nothing, nothing, unknown]);
  });

  it.each(['snappy', 'lz4', 'zstd'])(
    'find offsets inside compressed batches (codec: %s)',
    async (codec) => {
      const first = 1_700_000_000_000;
      const batches = ['java', 'rdkafka', 'python'].map((client) =>
        goldenBytes(`compressed/${client}-${codec}`),
      );
      expect(await lookUp(`times-${codec}`, batches, [first, first + 17_500])).toEqual([
        [0, 0, first],
        [0, 18, first + 18_000],
      ]);
    },
  );

  it("return the first offset of a batch if the batch's records cannot be decoded", async () => {
    const valid = goldenBytes('compressed/java-lz4');
    // The payload is 17 MiB of zeros instead of valid records. The broker still accepts the batch,
    // because it skips record validation for a batch that decompresses to more than 16 MiB.
    const broken = replaceRecords(valid, gzipSync(new Uint8Array(17 * 1024 * 1024)), 1);
    const [last, later] = [1_700_000_039_000, 1_700_000_039_001];
    expect(await lookUp('times-broken', [broken], [last, later])).toEqual([
      [0, 0, last],
      [0, -1, -1],
    ]);
  });
});

describe('a broker that stops', () => {
  it('does not wait for a pending fetch to reach its maximum wait time', async () => {
    const id = await otherThanLeader(0);
    await using client = await KafkaClient.connect(cluster.brokers[id - 1]!.kafkaAddress);
    const led = await ledBy(id);
    const { broker } = (cluster.brokers[id - 1] as RestartableBroker).node!;
    const read = vi.spyOn(broker.own, 'read');
    const waiting = client.ask('Fetch', 4, {
      maxWaitMs: LONGER_THAN_TEST_MS,
      minBytes: 1e6,
      isolationLevel: 0,
      topics: [
        {
          topic: TOPIC,
          partitions: led.map((partition) => ({
            partition,
            fetchOffset: 0,
            partitionMaxBytes: 1e6,
          })),
        },
      ],
    });
    await expect.poll(() => read.mock.calls.length).toBeGreaterThan(0);
    expect(read.mock.settledResults).not.toContainEqual(
      expect.objectContaining({ type: 'fulfilled' }),
    );
    const stopped = cluster.stop(id);
    // The test accepts two outcomes. If the stopping broker transfers its leadership first, the
    // fetch gets a response. Otherwise the broker closes the connection without responding, which
    // is safe because the client can retry a fetch.
    await waiting.catch((error: unknown) => expect(String(error)).toMatch(/closed/));
    await stopped;
    await cluster.restart(id);
    clients.set(id, await KafkaClient.connect(cluster.brokers[id - 1]!.kafkaAddress));
  });
});

describe('a socket', () => {
  const closedAfter = (bytes: Uint8Array): Promise<number> =>
    new Promise((resolve) => {
      const [host, port] = cluster.kafkaAddresses[0]!.split(':');
      const socket = connect(Number(port), host);
      let received = 0;
      socket.on('data', (piece) => (received += piece.length));
      socket.on('error', () => undefined);
      socket.on('close', () => resolve(received));
      socket.on('connect', () => socket.write(bytes));
    });

  it('is closed as soon as the client sends the size prefix of an oversized frame', async () => {
    const size = (bytes: number): Buffer => {
      const header = Buffer.alloc(4);
      header.writeUInt32BE(bytes);
      return header;
    };
    expect(await closedAfter(size(0xffff_ffff))).toBe(0);
    expect(await closedAfter(size(KAFKA_LIMITS.frameBytesMax + 1))).toBe(0);
    expect(await closedAfter(size(0))).toBe(0);
    expect(await closedAfter(Buffer.from('GET / HTTP/1.1\r\n\r\n'))).toBe(0);
    expect(await closedAfter(Buffer.from([0x16, 3, 1, 2, 0]))).toBe(0);
  });
});
