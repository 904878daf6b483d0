// Goal: the controller accepts and rejects the same metadata requests as Kafka. Each request is
// atomic, and each rejection has a one-sentence message.
// Method: the controller runs on a single-node metadata partition. The tests check which records it
// wrote and which requests it rejected.
import { describe, expect, it } from 'vitest';
import { InvariantViolation } from '../../../src/base/invariant.ts';
import { MetadataImage } from '../../../src/metadata/metadata-image.ts';
import { encodeRecord } from '../../../src/metadata/records.ts';
import { decodeSnapshot, encodeSnapshot } from '../../../src/metadata/metadata-snapshot-codec.ts';
import {
  decodeMetadataRequest,
  encodeMetadataRequest,
  type MetadataRequest,
} from '../../../src/metadata/controller-requests.ts';
import { nodeId } from '../../../src/model/ids.ts';
import type { AdvertisedListener } from '../../../src/model/advertised-listeners.ts';
import { brokerOf, contextOf, idOf, Metadata } from './samples.ts';

const LISTENERS: readonly AdvertisedListener[] = [
  { door: 'http', name: 'HTTP', host: 'localhost', port: 443 },
  { door: 'kafka', name: 'INTERNAL', host: 'broker-1', port: 9092 },
  { door: 'kafka', name: 'EXTERNAL', host: 'localhost', port: 19_092 },
];

describe('registering a broker', () => {
  it('adds it to the cluster metadata, and repeating the registration changes nothing', () => {
    const metadata = new Metadata(0);
    metadata.handle({ kind: 'register-broker', broker: brokerOf(1) });
    metadata.handle({ kind: 'register-broker', broker: brokerOf(1) });
    expect(metadata.log).toHaveLength(1);
    expect(metadata.image.broker(nodeId(1))).toEqual(brokerOf(1));
  });

  it('that is already registered at a different address updates its address', () => {
    const metadata = new Metadata(1);
    const moved = { ...brokerOf(1), host: 'elsewhere', kafkaPort: 9092 };
    metadata.handle({ kind: 'register-broker', broker: moved });
    expect(metadata.image.brokers).toEqual([moved]);
  });

  it('stores its listeners in the metadata log and in snapshots', () => {
    const metadata = new Metadata(1);
    const named = { ...brokerOf(1), listeners: LISTENERS };
    const request: MetadataRequest = { kind: 'register-broker', broker: named };
    metadata.handle(decodeMetadataRequest(encodeMetadataRequest(request)));
    metadata.handle(request);
    expect(metadata.log).toHaveLength(2);
    expect(metadata.image.brokers).toEqual([named]);
    expect(MetadataImage.fromSnapshot(metadata.image.snapshot()).brokers).toEqual([named]);
    const changed = { ...named, listeners: LISTENERS.slice(1) };
    metadata.handle({ kind: 'register-broker', broker: changed });
    expect(metadata.image.brokers).toEqual([changed]);
  });

  it('is rejected if its id is already registered with a different data directory', () => {
    const metadata = new Metadata(3);
    const broker = { ...brokerOf(2), directoryId: idOf(77) };
    const { error, message } = metadata.refusal({ kind: 'register-broker', broker });
    expect(error).toBe('DUPLICATE_BROKER_REGISTRATION');
    expect(message).toMatch(
      /^Broker 2 is registered with the data directory .*wiped disk.*broker replace 2 NEW_ID$/,
    );
  });

  it.each([
    { host: '' },
    { host: 'x'.repeat(256) },
    { httpPort: 0 },
    { peerPort: 65_536 },
    { listeners: [{ ...LISTENERS[0]!, port: 0 }] },
    { listeners: [{ ...LISTENERS[0]!, host: '' }] },
    { listeners: Array.from({ length: 65 }, () => LISTENERS[0]!) },
  ])('with an invalid address is rejected: %j', (wrong) => {
    const broker = { ...brokerOf(1), ...wrong };
    const { error } = new Metadata(0).refusal({ kind: 'register-broker', broker });
    expect(error).toBe('INVALID_REQUEST');
  });
});

describe('creating a topic', () => {
  it('places every partition, with the first replica as preferred leader', () => {
    const metadata = new Metadata(3);
    const response = metadata.create('demo', 3, 3);
    expect(response).toEqual({
      kind: 'topic-created',
      topic: {
        name: 'demo',
        topicId: idOf(1),
        partitionCount: 3,
        replicationFactor: 3,
        warnings: [],
      },
    });
    const topic = metadata.image.topic('demo');
    expect(topic?.partitions.map((replicas) => replicas.map((r) => r.nodeId))).toEqual([
      [1, 2, 3],
      [2, 3, 1],
      [3, 1, 2],
    ]);
    expect(metadata.image.replicas({ topic: 'demo', partition: 1 })?.[0]).toEqual({
      nodeId: 2,
      directoryId: brokerOf(2).directoryId,
    });
    expect(metadata.changes.at(-1)).toEqual({ kind: 'topic-created', topic });
  });

  it('without a partition count or replication factor uses the defaults of the broker', () => {
    const metadata = new Metadata(3);
    metadata.context = contextOf({ 'num.partitions': 5, 'default.replication.factor': 1 });
    expect(metadata.create('demo')).toMatchObject({
      topic: { partitionCount: 5, replicationFactor: 1 },
    });
  });

  it('with validateOnly gives the same response as a real creation, but writes nothing', () => {
    const metadata = new Metadata(3);
    const written = metadata.log.length;
    const request = { kind: 'create-topic', topicId: idOf(5), name: 'demo' } as const;
    const response = metadata.handle({ ...request, validateOnly: true });
    expect(response).toMatchObject({ topic: { name: 'demo', partitionCount: 1 } });
    expect(metadata.log).toHaveLength(written);
    expect(metadata.refusal({ ...request, name: '..', validateOnly: true }).error).toBe(
      'INVALID_TOPIC_EXCEPTION',
    );
  });

  it('fails with TOPIC_ALREADY_EXISTS if the name is taken, but a retry of the original request gets the original response', () => {
    const metadata = new Metadata(3);
    const request: MetadataRequest = {
      kind: 'create-topic',
      topicId: idOf(5),
      name: 'demo',
      partitionCount: 2,
    };
    const first = metadata.handle(request);
    const written = metadata.log.length;
    expect(metadata.handle(request)).toEqual(first);
    expect(metadata.log).toHaveLength(written);
    expect(metadata.refusal({ ...request, topicId: idOf(6) })).toEqual({
      error: 'TOPIC_ALREADY_EXISTS',
      message: 'The topic demo already exists.',
    });
  });

  it.each([
    ['', 'is empty'],
    ['.', 'is not allowed'],
    ['..', 'is not allowed'],
    ['a/b', 'ASCII letters'],
    ['a b', 'ASCII letters'],
    ['ä', 'ASCII letters'],
    ['a\n', 'ASCII letters'],
    ['x'.repeat(250), '249'],
    ['__consumer_offsets', 'reserved for the broker'],
    ['__transaction_state', 'reserved for the broker'],
    ['__cluster_metadata', 'reserved for the broker'],
  ])('with an invalid name (%j) is rejected', (name, reason) => {
    const metadata = new Metadata(3);
    const { error, message } = metadata.refusal(() => metadata.create(name));
    expect(error).toBe('INVALID_TOPIC_EXCEPTION');
    expect(message).toContain(reason);
  });

  it('with a name that begins with "__" is allowed, and the topic can then be expanded and deleted', () => {
    const metadata = new Metadata(3);
    const name = '__debezium-heartbeat.shop';
    metadata.create(name);
    metadata.handle({ kind: 'add-partitions', name, partitionCount: 2 });
    metadata.handle({ kind: 'delete-topic', name });
    expect(metadata.image.topic(name)).toBeUndefined();
  });

  it('with a reserved name succeeds only if the broker creates it as an internal topic', () => {
    const metadata = new Metadata(3);
    const topic = { kind: 'create-topic', topicId: idOf(5), name: '__consumer_offsets' } as const;
    expect(metadata.refusal(topic).error).toBe('INVALID_TOPIC_EXCEPTION');
    const request = decodeMetadataRequest(encodeMetadataRequest({ ...topic, isInternal: true }));
    metadata.handle(request);
    expect(metadata.image.topic('__consumer_offsets')?.partitions).toHaveLength(1);
  });

  it.each(['a', 'x'.repeat(249), '_ok', 'A.b-c_9', '...', 'constructor', '0'])(
    'with a valid name (%j) is allowed',
    (name) => {
      const metadata = new Metadata(3);
      metadata.create(name);
      expect(metadata.image.topic(name)?.name).toBe(name);
    },
  );

  it.each([0, -1, -2_147_483_648, 1.5, Number.NaN])(
    'with an invalid partition count (%d) is rejected',
    (count) => {
      const metadata = new Metadata(3);
      expect(metadata.refusal(() => metadata.create('a', count)).error).toBe('INVALID_PARTITIONS');
    },
  );

  it('with more replicas than brokers is rejected, and the error gives the number of brokers', () => {
    for (const [brokers, sentence] of [
      [0, 'there are 0 brokers'],
      [1, 'there is 1 broker;'],
      [2, 'there are 2 brokers'],
    ] as const) {
      const metadata = new Metadata(brokers);
      const { error, message } = metadata.refusal(() => metadata.create('a', 1, 3));
      expect(error).toBe('INVALID_REPLICATION_FACTOR');
      expect(message).toContain(sentence);
    }
    const metadata = new Metadata(3);
    for (const factor of [0, -1, 1.5]) {
      expect(metadata.refusal(() => metadata.create('a', 1, factor)).error).toBe(
        'INVALID_REPLICATION_FACTOR',
      );
    }
  });

  it('with two replicas is allowed with a warning', () => {
    const response = new Metadata(3).create('a', 1, 2);
    expect(response).toMatchObject({ topic: { warnings: [expect.stringContaining('factor 2')] } });
  });

  it('with min.insync.replicas above its replication factor is allowed with a warning', () => {
    const response = new Metadata(3).create('a', 1, 1, { 'min.insync.replicas': '2' });
    expect(response).toMatchObject({
      topic: { warnings: [expect.stringContaining('only 1 replicas')] },
    });
  });

  it("with a topic-level compression codec is allowed, with a warning that batches keep the producer's codec", () => {
    const response = new Metadata(3).create('a', 1, 3, { 'compression.type': 'lz4' });
    expect(response).toMatchObject({ topic: { warnings: [expect.stringContaining('lz4')] } });
  });

  it('with a config that is unknown or out of range is rejected', () => {
    const metadata = new Metadata(3);
    expect(metadata.refusal(() => metadata.create('a', 1, 1, { 'retention.mss': '1' }))).toEqual({
      error: 'INVALID_CONFIG',
      message: '"retention.mss" is not a topic config; the nearest name is retention.ms.',
    });
    expect(metadata.refusal(() => metadata.create('a', 1, 1, { __proto__x: '1' })).error).toBe(
      'INVALID_CONFIG',
    );
  });

  it('is rejected if it would exceed the partition limit per topic or per broker', () => {
    const metadata = new Metadata(3);
    metadata.context = contextOf({ 'topic.partitions.max': 10, 'broker.partitions.max': 12 });
    for (const count of [11, 2_147_483_647]) {
      const { error, message } = metadata.refusal(() => metadata.create('a', count, 1));
      expect(error).toBe('POLICY_VIOLATION');
      expect(message).toContain('topic.partitions.max');
    }
    metadata.create('a', 10, 3);
    const { error, message } = metadata.refusal(() => metadata.create('b', 3, 3));
    expect(error).toBe('POLICY_VIOLATION');
    expect(message).toContain('broker.partitions.max');
    metadata.create('b', 2, 3);
    expect(metadata.image.partitionCount).toBe(12);
  });

  it('avoids unreachable brokers where possible', () => {
    const metadata = new Metadata(4);
    metadata.context = contextOf({}, [2]);
    metadata.create('a', 12, 3);
    const nodes = metadata.image.topic('a')!.partitions.map((p) => p.map((r) => Number(r.nodeId)));
    expect(nodes.flat()).not.toContain(2);
    metadata.create('b', 4, 4);
    const leaders = metadata.image.topic('b')!.partitions.map((p) => p[0]?.nodeId);
    expect(leaders).not.toContain(2);
  });
});

describe('deleting a topic', () => {
  it('removes it by name and by id, and reports the deleted topic', () => {
    const metadata = new Metadata(3);
    metadata.create('demo', 2);
    const topic = metadata.image.topic('demo');
    metadata.handle({ kind: 'delete-topic', name: 'demo' });
    expect(metadata.image.topic('demo')).toBeUndefined();
    expect(metadata.image.topicById(idOf(1))).toBeUndefined();
    expect(metadata.image.partitionCount).toBe(0);
    expect(metadata.changes.at(-1)).toEqual({ kind: 'topic-deleted', topic });
    metadata.create('demo', 1);
    expect(metadata.image.topic('demo')?.topicId).toBe(idOf(2));
  });

  it('is rejected for an unknown or internal topic', () => {
    const metadata = new Metadata(3);
    const refusal = (name: string) => metadata.refusal({ kind: 'delete-topic', name }).error;
    expect(refusal('demo')).toBe('UNKNOWN_TOPIC_OR_PARTITION');
    expect(refusal('__cluster_metadata')).toBe('INVALID_TOPIC_EXCEPTION');
    expect(refusal('constructor')).toBe('UNKNOWN_TOPIC_OR_PARTITION');
  });
});

describe('adding partitions', () => {
  it('leaves the existing partitions unchanged', () => {
    const metadata = new Metadata(3);
    metadata.create('demo', 2, 2);
    const before = metadata.image.topic('demo')!.partitions;
    metadata.handle({ kind: 'add-partitions', name: 'demo', partitionCount: 5 });
    const topic = metadata.image.topic('demo')!;
    expect(topic.partitions).toHaveLength(5);
    expect(topic.partitions.slice(0, 2)).toEqual(before);
    expect(topic.partitions.every((replicas) => replicas.length === 2)).toBe(true);
    expect(metadata.image.topicById(idOf(1))).toBe(topic);
    expect(metadata.image.partitionCount).toBe(5);
    expect(metadata.changes.at(-1)).toEqual({ kind: 'partitions-added', topic, firstAdded: 2 });
  });

  it.each([2, 1, 0, -1])(
    "is rejected unless the new total (here %d) is greater than the topic's current count of 2",
    (partitionCount) => {
      const metadata = new Metadata(3);
      metadata.create('demo', 2);
      const request = { kind: 'add-partitions', name: 'demo', partitionCount } as const;
      const { error, message } = metadata.refusal(request);
      expect(error).toBe('INVALID_PARTITIONS');
      expect(message).toContain('has 2 partitions');
    },
  );

  it('beyond the partition limit is rejected', () => {
    const metadata = new Metadata(3);
    metadata.create('demo', 2);
    for (const partitionCount of [1001, 2_147_483_647]) {
      const request = { kind: 'add-partitions', name: 'demo', partitionCount } as const;
      expect(metadata.refusal(request).error).toBe('POLICY_VIOLATION');
    }
  });
});

describe('manually assigned replicas', () => {
  const placedOf = (metadata: Metadata, name = 'demo'): number[][] =>
    metadata.image
      .topic(name)!
      .partitions.map((replicas) => replicas.map((replica) => replica.nodeId));
  const create = (placed: number[][], others = {}): MetadataRequest =>
    decodeMetadataRequest(
      encodeMetadataRequest({
        kind: 'create-topic',
        topicId: idOf(1),
        name: 'demo',
        placed,
        ...others,
      }),
    );

  it('are placed as requested with the first as preferred leader, both for a new topic and for added partitions', () => {
    const metadata = new Metadata(3);
    const response = metadata.handle(create([[3], [1], [3]]));
    expect(placedOf(metadata)).toEqual([[3], [1], [3]]);
    expect(response).toMatchObject({ topic: { partitionCount: 3, replicationFactor: 1 } });
    const more = { kind: 'add-partitions', name: 'demo', partitionCount: 5 } as const;
    metadata.handle(decodeMetadataRequest(encodeMetadataRequest({ ...more, placed: [[2], [2]] })));
    expect(placedOf(metadata)).toEqual([[3], [1], [3], [2], [2]]);
  });

  it.each([
    ['an unknown broker', [[1, 4]], /no broker 4/],
    ['a negative broker id', [[-1]], /no broker -1/],
    ['the same broker twice', [[1, 1]], /contain a broker twice/],
    ['an empty replica list', [[]], /has no replica/],
    ['a different number of replicas', [[1, 2], [1]], /1 replicas where others have 2/],
  ])('are rejected if the assignment is invalid (here it has %s)', (_, placed, text) => {
    const { error, message } = new Metadata(3).refusal(create(placed));
    expect(error).toBe('INVALID_REPLICA_ASSIGNMENT');
    expect(message).toMatch(text);
  });

  it('are rejected if the request also specifies a partition count', () => {
    const { error } = new Metadata(3).refusal(create([[1]], { partitionCount: 1 }));
    expect(error).toBe('INVALID_REQUEST');
  });

  it('for new partitions are rejected if the number of partitions or the replication factor is wrong', () => {
    const metadata = new Metadata(3);
    metadata.create('demo', 1, 2);
    const add = (placed: number[][]) =>
      metadata.refusal({ kind: 'add-partitions', name: 'demo', partitionCount: 3, placed }).error;
    expect(add([[1, 2]])).toBe('INVALID_REPLICA_ASSIGNMENT');
    expect(add([[1], [2]])).toBe('INVALID_REPLICA_ASSIGNMENT');
  });

  it('are not written to the metadata log when partitions are added with validateOnly', () => {
    const metadata = new Metadata(3);
    metadata.create('demo', 1, 1);
    const request = { kind: 'add-partitions', name: 'demo', validateOnly: true } as const;
    const written = metadata.log.length;
    metadata.handle(
      decodeMetadataRequest(encodeMetadataRequest({ ...request, partitionCount: 2 })),
    );
    expect(metadata.log).toHaveLength(written);
    expect(metadata.refusal({ ...request, partitionCount: 1 }).error).toBe('INVALID_PARTITIONS');
  });
});

describe('altering the config of a topic', () => {
  it('sets and resets values, and omits changes that have no effect', () => {
    const metadata = new Metadata(3);
    metadata.create('demo', 1, 3, { 'retention.ms': '1000', 'segment.bytes': '4096' });
    const alter = (changes: Record<string, string | null>) =>
      metadata.handle({ kind: 'alter-topic-config', name: 'demo', changes });
    const written = metadata.log.length;
    alter({ 'retention.ms': '1000', 'segment.ms': null });
    expect(metadata.log).toHaveLength(written);
    alter({ 'retention.ms': '2000', 'segment.bytes': null, 'min.insync.replicas': '2' });
    expect(metadata.image.topic('demo')?.configs).toEqual(
      new Map([
        ['retention.ms', '2000'],
        ['min.insync.replicas', '2'],
      ]),
    );
  });

  it('is rejected as a whole if any change is invalid', () => {
    const metadata = new Metadata(3);
    metadata.create('demo');
    const alter = (changes: Record<string, string | null>) =>
      metadata.refusal({ kind: 'alter-topic-config', name: 'demo', changes });
    expect(alter({ 'retention.ms': '1', 'segment.bytes': 'many' })).toEqual({
      error: 'INVALID_CONFIG',
      message: 'segment.bytes is "many"; it must be an integer from 1024 to 2147483647.',
    });
    expect(alter({ 'cleanup.policy': 'compress' }).message).toBe(
      'cleanup.policy is "compress"; it must be a list of delete and compact.',
    );
    expect(alter({ nonsense: null }).error).toBe('INVALID_CONFIG');
    expect(metadata.image.topic('demo')?.configs.size).toBe(0);
  });
});

describe('a topic that is recreated under the same name', () => {
  it('records the range of producer ids that may have written to the deleted topic', () => {
    const metadata = new Metadata(1);
    const makeAgain = (name: string): number | undefined => {
      metadata.create(name, 1, 1);
      const { producersBefore } = metadata.image.topic(name)!;
      metadata.handle({ kind: 'delete-topic', name });
      return producersBefore;
    };
    metadata.handle({ kind: 'allocate-producer-ids', brokerId: nodeId(1) });
    expect(makeAgain('a')).toBeUndefined();
    expect(makeAgain('a')).toBe(1000);
    metadata.handle({ kind: 'allocate-producer-ids', brokerId: nodeId(1) });
    metadata.image = MetadataImage.fromSnapshot(metadata.image.snapshot());
    expect(makeAgain('a')).toBe(2000);
    expect(makeAgain('b')).toBeUndefined();
    metadata.create('a', 1, 1);
    const resumed = MetadataImage.fromSnapshot(metadata.image.snapshot());
    expect(resumed.topic('a')).toEqual(metadata.image.topic('a'));
  });

  it('counts as new if its name is no longer among the last 1,000 deleted topic names', () => {
    const metadata = new Metadata(1);
    for (let n = 0; n <= 1000; n += 1) {
      metadata.create(`t${n}`, 1, 1);
      metadata.handle({ kind: 'delete-topic', name: `t${n}` });
    }
    expect(metadata.image.hadTopic('t0')).toBe(false);
    expect(metadata.image.hadTopic('t1')).toBe(true);
  });
});

describe('producer ids', () => {
  it('are allocated in blocks that never overlap, even when the same broker asks again', () => {
    const metadata = new Metadata(2);
    const given = [1, 2, 1].map((id) =>
      metadata.handle({ kind: 'allocate-producer-ids', brokerId: nodeId(id) }),
    );
    expect(given).toEqual(
      [1, 2, 1].map((id, n) => ({
        kind: 'producer-ids-allocated',
        ids: { brokerId: id, first: n * 1000, count: 1000 },
      })),
    );
    expect(metadata.image.nextProducerId).toBe(3000);
    const resumed = MetadataImage.fromSnapshot(metadata.image.snapshot());
    expect(resumed.nextProducerId).toBe(3000);
  });

  it('cannot be allocated twice by replaying the same allocation record', () => {
    const ids = { brokerId: nodeId(1), first: 0, count: 1000 };
    const record = encodeRecord({ kind: 'producer-ids-allocated', ids });
    const { image } = new Metadata(1);
    image.replay(record);
    expect(() => image.replay(record)).toThrow(InvariantViolation);
  });

  it('are no longer allocated once the range is exhausted: the request is rejected instead of wrapping around', () => {
    const metadata = new Metadata(1);
    const nextProducerId = Number.MAX_SAFE_INTEGER - 1000;
    const full = { ...decodeSnapshot(metadata.image.snapshot()), nextProducerId };
    metadata.image = MetadataImage.fromSnapshot(encodeSnapshot(full));
    metadata.handle({ kind: 'allocate-producer-ids', brokerId: nodeId(1) });
    expect(
      metadata.refusal({ kind: 'allocate-producer-ids', brokerId: nodeId(1) }).message,
    ).toMatch(/no producer ids left/);
  });
});
