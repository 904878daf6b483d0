// Goal: every topic config that is documented as effective works over the Kafka protocol, whether
// it is set at creation, altered at runtime, or reset. Method: compares the responses before and
// after the change. Time-dependent cases use brokers with a controlled clock.
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { errorNameOf, type ErrorName } from '../../../src/model/errors.ts';
import { TOPIC_SETTING_NAMES, TOPIC_SETTINGS } from '../../../src/metadata/topic-configs.ts';
import { batchSizeAt } from '../../../src/record/batch-header.ts';
import type { RequestDraft } from '../../../src/protocol/kafka/api-registry.ts';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import { iterateRecords } from '../../../src/record/iterate-records.ts';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import { KafkaClient } from '../../support/kafka-client.ts';

const SECOND_MS = 1000;
const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const TOPIC_RESOURCE = 2;
const SET = 0;
const DELETE = 1;
const APPEND = 2;
const SUBTRACT = 3;
const LIST_TYPE = 7;
const GZIP = 1;
const NONE = -1;

/** Null resets a config to its default. */
type Configs = Readonly<Record<string, string | null>>;
type Outcome = { readonly error: ErrorName | 'NONE'; readonly message: string | null };

interface Write {
  readonly timestampMs?: number;
  readonly key?: string;
  readonly bytes?: number;
  readonly compression?: typeof GZIP;
  readonly acks?: number;
}

/** A Kafka protocol client for one broker. */
class KafkaEndpoint {
  readonly cluster: TestCluster;
  private readonly address: string;
  private client: KafkaClient;
  private aheadMs = 0;

  private constructor(cluster: TestCluster, address: string, client: KafkaClient) {
    this.cluster = cluster;
    this.address = address;
    this.client = client;
  }

  static async open(cluster: TestCluster, broker = 1): Promise<KafkaEndpoint> {
    const address = cluster.kafkaAddresses[broker - 1]!;
    return new KafkaEndpoint(cluster, address, await KafkaClient.connect(address));
  }

  /** The brokers' current time. */
  get nowMs(): number {
    return Date.now() + this.aheadMs;
  }

  async advance(ms: number): Promise<void> {
    await this.cluster.advance(ms);
    this.aheadMs += ms;
    // Reconnect, because advancing the clock can make the connection exceed the broker's idle
    // timeout.
    this.client.close();
    this.client = await KafkaClient.connect(this.address);
  }

  async create(name: string, configs: Configs = {}): Promise<Outcome> {
    const wanted = Object.entries(configs).map(([key, value]) => ({ name: key, value }));
    const { topics } = await this.client.ask('CreateTopics', 7, {
      topics: [{ name, numPartitions: 1, replicationFactor: -1, assignments: [], configs: wanted }],
      timeoutMs: 10 * SECOND_MS,
      validateOnly: false,
    });
    return outcomeOf(topics[0]!);
  }

  async alter(name: string, changes: Configs): Promise<Outcome> {
    const configs = Object.entries(changes).map(([key, value]) => ({
      name: key,
      configOperation: value === null ? DELETE : SET,
      value,
    }));
    return this.change(name, configs);
  }

  async change(
    resourceName: string,
    configs: RequestDraft<'IncrementalAlterConfigs'>['resources'][number]['configs'],
  ): Promise<Outcome> {
    const { responses } = await this.client.ask('IncrementalAlterConfigs', 1, {
      resources: [{ resourceType: TOPIC_RESOURCE, resourceName, configs }],
      validateOnly: false,
    });
    return outcomeOf(responses[0]!);
  }

  async describe(resourceName: string) {
    const { results } = await this.client.ask('DescribeConfigs', 4, {
      resources: [{ resourceType: TOPIC_RESOURCE, resourceName, configurationKeys: null }],
      includeSynonyms: false,
      includeDocumentation: true,
    });
    return results[0]!.configs;
  }

  /** Writes a batch of one record. Returns its offset, or the error name. */
  async write(topic: string, write: Write = {}): Promise<number | ErrorName> {
    const { errorCode, baseOffset } = await this.produce(topic, this.batch(write), write.acks);
    return errorCode === 0 ? baseOffset : errorNameOf(errorCode);
  }

  batch({ timestampMs = this.nowMs, key, bytes = 1, compression }: Write): Uint8Array {
    const builder = new BatchBuilder(compression === undefined ? {} : { compression });
    const keyBytes = key === undefined ? null : new TextEncoder().encode(key);
    builder.append({ key: keyBytes, value: new Uint8Array(bytes), timestampMs });
    return builder.finish();
  }

  async produce(name: string, records: Uint8Array, acks = -1) {
    const { responses } = await this.client.ask('Produce', 9, {
      acks,
      timeoutMs: 10 * SECOND_MS,
      topicData: [{ name, partitionData: [{ index: 0, records }] }],
    });
    return responses[0]!.partitionResponses[0]!;
  }

  /** The whole log, as a consumer gets it. */
  async fetch(topic: string): Promise<Uint8Array> {
    const { responses } = await this.client.ask('Fetch', 12, {
      maxWaitMs: 0,
      minBytes: 0,
      isolationLevel: 0,
      topics: [{ topic, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1e6 }] }],
    });
    return responses[0]!.partitions[0]!.records!;
  }

  async start(topic: string): Promise<number> {
    const { topics } = await this.client.ask('ListOffsets', 7, {
      replicaId: -1,
      topics: [{ name: topic, partitions: [{ partitionIndex: 0, timestamp: -2 }] }],
    });
    return topics[0]!.partitions[0]!.offset;
  }

  /** The number of in-sync replicas, according to the leader. */
  async inSync(topic: string): Promise<number> {
    const { topics } = await this.client.ask('Metadata', 12, { topics: [{ name: topic }] });
    return topics[0]!.partitions[0]!.isrNodes.length;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.client[Symbol.asyncDispose]();
  }
}

function outcomeOf(answer: { errorCode: number; errorMessage: string | null }): Outcome {
  const { errorCode, errorMessage: message } = answer;
  return { error: errorCode === 0 ? 'NONE' : errorNameOf(errorCode), message };
}

describe('topic configs that control writes', () => {
  let cluster: TestCluster;
  let gateway: KafkaEndpoint;

  beforeAll(async () => {
    cluster = await startCluster({ brokers: 1 });
    gateway = await KafkaEndpoint.open(cluster);
  });
  afterAll(async () => {
    await gateway?.[Symbol.asyncDispose]();
    await cluster?.[Symbol.asyncDispose]();
  });

  it('include max.message.bytes, which limits the batch size after compression', async () => {
    const topic = 'sizes';
    await gateway.create(topic, { 'max.message.bytes': '1000' });
    expect(await gateway.write(topic, { bytes: 2000 })).toBe('MESSAGE_TOO_LARGE');
    expect(await gateway.write(topic, { bytes: 500 })).toBe(0);
    expect(await gateway.write(topic, { bytes: 2000, compression: GZIP })).toBe(1);
    await gateway.alter(topic, { 'max.message.bytes': '3000' });
    expect(await gateway.write(topic, { bytes: 2000 })).toBe(2);
    expect(await gateway.write(topic, { bytes: 4000 })).toBe('MESSAGE_TOO_LARGE');
    await gateway.alter(topic, { 'max.message.bytes': null });
    expect(await gateway.write(topic, { bytes: 1_000_000 })).toBe(3);
    expect(await gateway.write(topic, { bytes: 1_100_000 })).toBe('MESSAGE_TOO_LARGE');
  });

  it('cap max.message.bytes at just under 64 MiB', async () => {
    const topic = 'large';
    const bytesMax = 64 * 1024 * 1024;
    const limitNow = async () =>
      (await gateway.describe(topic)).find(({ name }) => name === 'max.message.bytes')!.value;
    await gateway.create(topic, { 'max.message.bytes': '104857600' });
    expect(await limitNow()).toBe(String(bytesMax - 1));
    await gateway.alter(topic, { 'max.message.bytes': '1000' });
    await gateway.alter(topic, { 'max.message.bytes': String(bytesMax) });
    expect(await limitNow()).toBe(String(bytesMax - 1));
    expect(await gateway.write(topic, { bytes: 20_000_000 })).toBe(0);
  });

  it("include message.timestamp.type, which selects between the producer's timestamp and the log append time", async () => {
    const topic = 'append-time';
    const timestampMs = gateway.nowMs - 2 * DAY_MS;
    const stamp = async () => {
      const { logAppendTimeMs } = await gateway.produce(topic, gateway.batch({ timestampMs }));
      const [...records] = iterateRecords(lastBatch(await gateway.fetch(topic)));
      return { logAppendTimeMs, timestampMs: records.at(-1)!.timestampMs };
    };
    const before = gateway.nowMs;
    await gateway.create(topic, { 'message.timestamp.type': 'LogAppendTime' });
    const stamped = await stamp();
    expect(stamped.logAppendTimeMs).toBeGreaterThanOrEqual(before);
    expect(stamped.timestampMs).toBe(stamped.logAppendTimeMs);
    await gateway.alter(topic, { 'message.timestamp.type': 'CreateTime' });
    expect(await stamp()).toEqual({ logAppendTimeMs: NONE, timestampMs });
    await gateway.alter(topic, { 'message.timestamp.type': 'LogAppendTime' });
    expect((await stamp()).logAppendTimeMs).toBeGreaterThanOrEqual(before);
    await gateway.alter(topic, { 'message.timestamp.type': null });
    expect(await stamp()).toEqual({ logAppendTimeMs: NONE, timestampMs });
  });

  it.each([
    ['message.timestamp.before.max.ms', -1, null],
    ['message.timestamp.after.max.ms', 1, HOUR_MS],
  ])(
    'reject a record whose timestamp is outside the range that %s allows, unless the topic uses LogAppendTime',
    async (name, sign, unsetMs) => {
      const at = (ms: number): Write => ({ timestampMs: gateway.nowMs + sign * ms });
      await gateway.create(name, { [name]: String(60 * SECOND_MS) });
      expect(await gateway.write(name, at(90 * SECOND_MS))).toBe('INVALID_TIMESTAMP');
      expect(await gateway.write(name, at(30 * SECOND_MS))).toBe(0);
      await gateway.alter(name, { [name]: String(2 * DAY_MS) });
      expect(await gateway.write(name, at(DAY_MS))).toBe(1);
      expect(await gateway.write(name, at(3 * DAY_MS))).toBe('INVALID_TIMESTAMP');
      await gateway.alter(name, { 'message.timestamp.type': 'LogAppendTime' });
      expect(await gateway.write(name, at(3 * DAY_MS))).toBe(2);
      await gateway.alter(name, { 'message.timestamp.type': null, [name]: null });
      const unset = await gateway.write(name, at(3 * DAY_MS));
      expect(unset).toBe(unsetMs === null ? 3 : 'INVALID_TIMESTAMP');
    },
  );

  it("accept compression.type=lz4, but the broker still stores a producer's gzip batch unchanged", async () => {
    const topic = 'compressed';
    await gateway.create(topic, { 'compression.type': 'lz4' });
    const sent = gateway.batch({ bytes: 1000, compression: GZIP });
    await gateway.produce(topic, Uint8Array.from(sent));
    // Skip the first 21 bytes (base offset, length, leader epoch, magic and CRC), and compare only
    // the part of the batch that the CRC covers.
    expect(Buffer.from(await gateway.fetch(topic)).subarray(21)).toEqual(
      Buffer.from(sent).subarray(21),
    );
    const refused = await gateway.alter(topic, { 'compression.type': 'rar' });
    expect(refused).toMatchObject({ error: 'INVALID_CONFIG' });
  });

  it('let a client add and remove cleanup.policy values with the APPEND and SUBTRACT operations', async () => {
    const topic = 'lists';
    await gateway.create(topic);
    const change = async (name: string, configOperation: number, value: string) => {
      const configs = [{ name, configOperation, value }];
      return (await gateway.change(topic, configs)).message;
    };
    expect(await change('cleanup.policy', APPEND, 'delete')).toBe(null);
    const [policy] = (await gateway.describe(topic)).filter(
      ({ name }) => name === 'cleanup.policy',
    );
    expect([policy!.value, policy!.configType]).toEqual(['delete', LIST_TYPE]);
    const policyNow = async () =>
      (await gateway.describe(topic)).find(({ name }) => name === 'cleanup.policy')!.value;
    expect(await change('cleanup.policy', APPEND, 'compact')).toBe(null);
    expect(await policyNow()).toBe('delete,compact');
    expect(await change('cleanup.policy', SUBTRACT, 'delete')).toBe(null);
    expect(await policyNow()).toBe('compact');
    expect(await change('cleanup.policy', SUBTRACT, 'compact')).toBe(null);
    expect(await policyNow()).toBe('');
    expect(await change('cleanup.policy', APPEND, 'shrink')).toContain(
      'list of delete and compact',
    );
    expect(await change('retention.ms', APPEND, '5')).toContain('retention.ms is not a list');
  });

  it('can all be copied from one topic to another, as mirroring tools do', async () => {
    await gateway.create('original', { 'flush.ms': '1', 'retention.ms': '1000' });
    const described = await gateway.describe('original');
    const configs = Object.fromEntries(described.map(({ name, value }) => [name, value]));
    expect(await gateway.create('copy', configs)).toEqual({ error: 'NONE', message: null });
    expect(await gateway.alter('copy', configs)).toEqual({ error: 'NONE', message: null });
    expect((await gateway.describe('copy')).map(({ name, value }) => [name, value])).toEqual(
      Object.entries(configs),
    );
    expect(configs).toMatchObject({ 'flush.ms': '1', 'retention.ms': '1000' });
    const documentedAsIgnored = described.filter((config) =>
      config.documentation?.startsWith('Accepted without effect. '),
    );
    expect(documentedAsIgnored.map(({ name }) => name)).toEqual(
      described.map(({ name }) => name).filter((name) => !TOPIC_SETTINGS[name]!.hasEffect),
    );
  });

  it('are rejected if their name is misspelled, with an error that suggests the correct name', async () => {
    const refusal: Outcome = {
      error: 'INVALID_CONFIG',
      message: '"retention.sm" is not a topic config; the nearest name is retention.ms.',
    };
    expect(await gateway.create('misspelt', { 'retention.sm': '1' })).toEqual(refusal);
    await gateway.create('spelt');
    expect(await gateway.alter('spelt', { 'retention.sm': '1' })).toEqual(refusal);
  });

  it('can be changed by a request that also resets unknown configs to their defaults', async () => {
    await gateway.create('mirrored');
    const accepted = { error: 'NONE', message: null };
    const defaults = { 'message.format.version': null, 'added.by.kafka.5': null };
    expect(await gateway.alter('mirrored', { ...defaults, 'retention.ms': '2592000000' })).toEqual(
      accepted,
    );
    expect(await gateway.describe('mirrored')).toContainEqual(
      expect.objectContaining({ name: 'retention.ms', value: '2592000000' }),
    );
    expect(await gateway.alter('mirrored', { 'added.by.kafka.5': null })).toEqual(accepted);
    expect((await gateway.alter('missing', { 'added.by.kafka.5': null })).error).toBe(
      'UNKNOWN_TOPIC_OR_PARTITION',
    );
  });

  const withRange = TOPIC_SETTING_NAMES.filter((name) => !name.endsWith('throttled.replicas'));
  it.each(withRange)(
    'are rejected with a clear error if the value of %s is invalid',
    async (name) => {
      const refusal = {
        error: 'INVALID_CONFIG',
        message: expect.stringMatching(
          new RegExp(`^${name} is "\\?"; it must be [^.]+(\\.[^.]+)*\\.`),
        ),
      };
      expect(await gateway.create('nonsense', { [name]: '?' })).toEqual(refusal);
      await gateway.create('sense');
      expect(await gateway.alter('sense', { [name]: '?' })).toEqual(refusal);
    },
  );
});

describe('topic configs that control retention', () => {
  const RETENTION_CHECK_MS = 6 * 60 * SECOND_MS;
  const KEEP_ALL = { 'retention.ms': '-1' };

  async function withGateway(run: (gateway: KafkaEndpoint) => Promise<void>): Promise<void> {
    await using cluster = await startCluster({ brokers: 1 });
    await using gateway = await KafkaEndpoint.open(cluster);
    await run(gateway);
  }

  /** Writes ten records, each of which takes a little less than 1,024 bytes on disk. */
  async function fill(gateway: KafkaEndpoint, topic: string): Promise<void> {
    for (let at = 0; at < 10; at += 1) await gateway.write(topic, { bytes: 900 });
  }

  it('let retention.bytes delete old records only after the log has rolled a segment at segment.bytes', async () => {
    await withGateway(async (gateway) => {
      const topics = ['one-segment', 'small-segments'];
      const configs = { ...KEEP_ALL, 'retention.bytes': '2500' };
      await gateway.create('one-segment', configs);
      await gateway.create('small-segments', { ...configs, 'segment.bytes': '1024' });
      const startsWhenFilled = async (): Promise<() => Promise<number[]>> => {
        for (const topic of topics) await fill(gateway, topic);
        await gateway.advance(RETENTION_CHECK_MS);
        return () => Promise.all(topics.map((topic) => gateway.start(topic)));
      };
      await expect.poll(await startsWhenFilled()).toEqual([0, 7]);
      await gateway.alter('one-segment', { 'segment.bytes': '1024' });
      await gateway.alter('small-segments', { 'segment.bytes': null });
      // The two topics have swapped their segment sizes. "one-segment" now rolls small segments, so
      // retention deletes all but the last 3 of its 20 records. "small-segments" stops rolling, so
      // it keeps its whole active segment, which starts at offset 9.
      await expect.poll(await startsWhenFilled()).toEqual([17, 9]);
    });
  });

  it('include retention.bytes, and setting, altering or resetting it changes how much data is kept', async () => {
    await withGateway(async (gateway) => {
      const topic = 'bytes';
      await gateway.create(topic, {
        ...KEEP_ALL,
        'segment.bytes': '1024',
        'retention.bytes': '5000',
      });
      await fill(gateway, topic);
      await gateway.advance(RETENTION_CHECK_MS);
      await expect.poll(() => gateway.start(topic)).toBe(5);
      await gateway.alter(topic, { 'retention.bytes': null });
      await fill(gateway, topic);
      await gateway.advance(RETENTION_CHECK_MS);
      expect(await gateway.start(topic)).toBe(5);
      await gateway.alter(topic, { 'retention.bytes': '2500' });
      await gateway.advance(RETENTION_CHECK_MS);
      await expect.poll(() => gateway.start(topic)).toBe(17);
    });
  });

  it('let an old active segment be rolled and then deleted if segment.ms is set', async () => {
    await withGateway(async (gateway) => {
      const kept = { 'retention.ms': String(DAY_MS) };
      await gateway.create('together', kept);
      await gateway.create('apart', { ...kept, 'segment.ms': String(HOUR_MS) });
      await gateway.create('apart-later', kept);
      const topics = ['together', 'apart', 'apart-later'];
      for (const topic of topics) await gateway.write(topic);
      await gateway.alter('apart-later', { 'segment.ms': String(HOUR_MS) });
      await gateway.advance(2 * HOUR_MS);
      for (const topic of topics) await gateway.write(topic);
      await gateway.advance(DAY_MS - HOUR_MS);
      const starts = () => Promise.all(topics.map((topic) => gateway.start(topic)));
      await expect.poll(starts).toEqual([0, 1, 1]);
    });
  });

  it('delete records only if cleanup.policy contains "delete"', async () => {
    await withGateway(async (gateway) => {
      const limits = {
        'segment.bytes': '1024',
        'retention.bytes': '2500',
        'retention.ms': String(7 * DAY_MS),
      };
      const starts = new Map([
        ['delete', 7],
        ['compact,delete', 7],
        ['compact', 0],
        ['', 0],
      ]);
      const topics = [...starts.keys()].map((policy) => `kept-${policy.replace(',', '-')}`);
      for (const [at, policy] of [...starts.keys()].entries()) {
        const created = await gateway.create(topics[at]!, { ...limits, 'cleanup.policy': policy });
        expect(created).toEqual({ error: 'NONE', message: null });
        for (let i = 0; i < 10; i += 1) await gateway.write(topics[at]!, { key: 'k', bytes: 900 });
      }
      const read = () => Promise.all(topics.map((topic) => gateway.start(topic)));
      await gateway.advance(RETENTION_CHECK_MS);
      await expect.poll(read).toEqual([...starts.values()]);
      // Move past the retention time. Only the two topics whose policy
      // contains "delete" lose their records. Then change the compacted topic's policy to "delete",
      // after which it loses its records too.
      await gateway.advance(8 * DAY_MS);
      await expect.poll(read).toEqual([10, 10, 0, 0]);
      await gateway.alter('kept-compact', { 'cleanup.policy': 'delete' });
      await gateway.advance(RETENTION_CHECK_MS);
      await expect.poll(read).toEqual([10, 10, 10, 0]);
    });
  });

  it('take effect when retention.ms is set at topic creation, changed later, or reset to the default', async () => {
    await withGateway(async (gateway) => {
      const topic = 'ages';
      await gateway.create(topic, { 'segment.ms': String(HOUR_MS), 'retention.ms': '-1' });
      for (let day = 0; day < 10; day += 1) {
        await gateway.write(topic);
        await gateway.advance(DAY_MS);
      }
      // The ten records are 1 to 10 days old.
      expect(await gateway.start(topic)).toBe(0);
      await gateway.alter(topic, { 'retention.ms': String(8.5 * DAY_MS) });
      await gateway.advance(RETENTION_CHECK_MS);
      await expect.poll(() => gateway.start(topic)).toBe(2);
      // The default is no limit.
      await gateway.alter(topic, { 'retention.ms': null });
      await gateway.advance(30 * DAY_MS);
      await gateway.alter(topic, { 'retention.ms': String(36.5 * DAY_MS) });
      await gateway.advance(RETENTION_CHECK_MS);
      await expect.poll(() => gateway.start(topic)).toBe(4);
    });
  });
});

describe('min.insync.replicas', () => {
  it('applies to writes with acks=all, whether set at creation or altered later', async () => {
    await using cluster = await startCluster({ brokers: 3 });
    const topic = 'three';
    await using maker = await KafkaEndpoint.open(cluster);
    await maker.create(topic, { 'min.insync.replicas': '3' });
    const leader = await cluster.leaderOf(topic);
    await using gateway = await KafkaEndpoint.open(cluster, leader);
    await expect.poll(() => gateway.inSync(topic)).toBe(3);
    expect(await gateway.write(topic)).toBe(0);
    await cluster.kill(cluster.brokers.find(({ id }) => id !== leader)!.id);
    await expect.poll(() => gateway.inSync(topic)).toBe(2);
    expect(await gateway.write(topic)).toBe('NOT_ENOUGH_REPLICAS');
    expect(await gateway.write(topic, { acks: 1 })).toBe(1);
    // The controller applies a config change before this broker learns of it, so retry the write
    // until the new value takes effect.
    await gateway.alter(topic, { 'min.insync.replicas': '2' });
    await expect.poll(() => gateway.write(topic)).toBe(2);
    await gateway.alter(topic, { 'min.insync.replicas': '3' });
    await expect.poll(() => gateway.write(topic)).toBe('NOT_ENOUGH_REPLICAS');
  });
});

function lastBatch(records: Uint8Array): Uint8Array {
  let at = 0;
  while (at + batchSizeAt(records, at) < records.length) at += batchSizeAt(records, at);
  return records.subarray(at);
}
