// Goal: the broker recognizes each Kafka client by the API versions that it sends, and does not
// confuse similar clients.
// Method: compare the broker's version tables with the installed client packages, and pass
// sequences of requests to `ClientRecognizer`.
import { readdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import {
  ClientRecognizer,
  KAFKAJS_VERSIONS,
  PLATFORMATIC_VERSIONS,
  type Workarounds,
} from '../../../../src/gateway/kafka/client-recognizer.ts';
import {
  decodeRequest,
  encodeRequest,
  type KafkaRequest,
} from '../../../../src/protocol/kafka/frames.ts';
import {
  apiNameOf,
  type ApiName,
  type RequestDraft,
} from '../../../../src/protocol/kafka/api-registry.ts';

const require = createRequire(import.meta.url);

test('the API versions used to recognize kafkajs match the newest versions that the installed kafkajs package supports', () => {
  const keys = require('kafkajs/src/protocol/requests/apiKeys') as Record<string, number>;
  const { requests } = require('kafkajs/src/protocol/requests') as {
    requests: Record<string, { versions?: string[] }>;
  };
  const newest = Object.entries(requests).flatMap(([name, { versions = [] }]) =>
    versions.length === 0 ? [] : [[apiNameOf(keys[name]!), Math.max(...versions.map(Number))]],
  );
  expect(KAFKAJS_VERSIONS).toEqual(Object.fromEntries(newest));
});

test('the API versions used to recognize @platformatic/kafka match the newest versions that its installed package supports', () => {
  const apis = join(dirname(require.resolve('@platformatic/kafka')), 'apis');
  const files = ['producer', 'consumer', 'metadata'].flatMap((folder) =>
    readdirSync(join(apis, folder)),
  );
  for (const [name, version] of Object.entries(PLATFORMATIC_VERSIONS)) {
    const file = new RegExp(`^${name.replaceAll(/\B[A-Z]/g, '-$&')}-v(\\d+)\\.js$`, 'i');
    expect(Math.max(...files.map((one) => Number(file.exec(one)?.[1] ?? 0)))).toBe(version);
  }
});

function request<Name extends ApiName>(
  name: Name,
  version: number,
  draft: RequestDraft<Name>,
  { correlationId = 0, clientId = 'shop' } = {},
): KafkaRequest {
  const frame = Buffer.concat(encodeRequest({ name, version, correlationId, clientId }, draft));
  return decodeRequest(frame.subarray(4)) as KafkaRequest;
}

/** Sends the requests on one connection, and returns the workarounds for the last one. */
function workaroundsAfter(...requests: readonly KafkaRequest[]): Workarounds {
  const recognizer = new ClientRecognizer();
  return requests.map((one) => recognizer.workaroundsFor(one, '')).at(-1)!;
}

const fetchOf = (partition: object = {}) => ({
  maxWaitMs: 0,
  minBytes: 1,
  isolationLevel: 0,
  topics: [
    {
      topic: 't',
      partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1, ...partition }],
    },
  ],
});
const ONE_TOPIC = { topics: [{ name: 't' }] };

test('sarama is not mistaken for kafkajs', () => {
  expect(workaroundsAfter(request('Fetch', 11, fetchOf()))).toHaveProperty('emptyBatchAs');
  expect(workaroundsAfter(request('Fetch', 11, fetchOf({ logStartOffset: 0 })))).toEqual({});
  expect(workaroundsAfter(request('Metadata', 6, ONE_TOPIC, { clientId: 'sarama' }))).toEqual({});
});

test('a connection that first looked like sarama is treated as kafkajs once it sends a request that sarama would not', () => {
  const bootstrap = request('Metadata', 6, { topics: null, allowAutoTopicCreation: false });
  const metadata = request('Metadata', 6, ONE_TOPIC);
  const produce = request('Produce', 7, { acks: -1, timeoutMs: 1, topicData: [] });
  expect(workaroundsAfter(bootstrap, metadata).forwardsReads).toBeUndefined();
  expect(workaroundsAfter(bootstrap, produce, metadata).forwardsReads).toBe('always');
  expect(workaroundsAfter(produce, bootstrap).forwardsReads).toBe('always');
});

test('a later request for all topics, as from kafka_exporter, sees the real leaders, but a kafkajs producer does not', () => {
  const offsets = request('ListOffsets', 3, { replicaId: -1, isolationLevel: 0, topics: [] });
  const all = request('Metadata', 6, { topics: null, allowAutoTopicCreation: false });
  const named = request('Metadata', 6, { ...ONE_TOPIC, allowAutoTopicCreation: false });
  expect(workaroundsAfter(offsets, all).forwardsReads).toBeUndefined();
  expect(workaroundsAfter(offsets, all, named).forwardsReads).toBe('always');
});

test("Fetch v4 gets the kafka-python 2.0 workarounds only if the client's correlation ids start at 1", () => {
  const fetch = (correlationId: number) => request('Fetch', 4, fetchOf(), { correlationId });
  expect(workaroundsAfter(fetch(1)).emptyBatchAs).toBe('earlier-record');
  expect(workaroundsAfter(fetch(0), fetch(1))).toEqual({});
});

const handshake = (version: number) => request('ApiVersions', version, {});
const produceIn = (version: number) =>
  request('Produce', version, { acks: -1, timeoutMs: 1, topicData: [] });

const LIBRDKAFKA = {
  atStaleBroker: 'librdkafka',
};

test.each([
  ['librdkafka', 12, LIBRDKAFKA],
  ['librdkafka', 13, { ...LIBRDKAFKA, seesLostBrokers: true }],
  ['confluent-kafka-python', 13, { ...LIBRDKAFKA, seesLostBrokers: true }],
  [
    'platformatic-kafka',
    12,
    {
      needsCoordinatorForwarding: true,
      reusesSequences: true,
      failsOnLeaderHints: true,
      retriesAtOneBroker: true,
    },
  ],
  ['apache-kafka-java', 13, { writesToTwoLeaders: true, atStaleBroker: 'java' }],
  ['apache-kafka-java', 6, { writesToTwoLeaders: true, atStaleBroker: 'java' }],
])(
  "a client's workarounds are chosen from its software name (%s) and its Metadata request version (%d)",
  (name, version, expected) => {
    const metadata = request('Metadata', version, ONE_TOPIC);
    expect(new ClientRecognizer().workaroundsFor(metadata, name)).toEqual(expected);
  },
);

test.each([
  ['karafka', 3, 1, LIBRDKAFKA],
  ['ClickHouse', 3, 40, LIBRDKAFKA],
  ['kgo', 3, 0, {}],
  ['sarama', 3, 40, {}],
  ['kafka-python', 3, 1, {}],
  ['shop', 4, 1, {}],
])(
  'librdkafka is recognized by its handshake under any name (%s, version %i, correlation id %i)',
  (name, version, correlationId, expected) => {
    const recognizer = new ClientRecognizer();
    recognizer.workaroundsFor(request('ApiVersions', version, {}, { correlationId }), '');
    expect(recognizer.workaroundsFor(request('Metadata', 12, ONE_TOPIC), name)).toEqual(expected);
  },
);

test('a connection is never treated as kafkajs again after one request that kafkajs would not send', () => {
  expect(workaroundsAfter(produceIn(7)).reusesSequences).toBe(true);
  expect(workaroundsAfter(produceIn(8), produceIn(7), produceIn(7))).toEqual({});
  expect(workaroundsAfter(request('Fetch', 11, fetchOf({ currentLeaderEpoch: 0 })))).toEqual({});
  expect(workaroundsAfter(request('Fetch', 11, { ...fetchOf(), sessionEpoch: 0 }))).toEqual({});
});

test('a client is detected as @platformatic/kafka if it produces without first sending an ApiVersions request', () => {
  expect(workaroundsAfter(produceIn(11)).failsOnLeaderHints).toBe(true);
  expect(workaroundsAfter(handshake(0), produceIn(11))).toEqual({});
});

test('the sarama client is recognized even if its connection starts with a SASL login', () => {
  const login = request('SaslHandshake', 1, { mechanism: 'PLAIN' });
  const bootstrap = request('Metadata', 6, { topics: null, allowAutoTopicCreation: false });
  const password = request('SaslAuthenticate', 1, { authBytes: new Uint8Array(0) });
  expect(workaroundsAfter(login, password, bootstrap)).toEqual({
    failsOnLeaderlessPartition: true,
  });
});

test('a client that sends Fetch v10 is recognized as kafka-go only if it sent ApiVersions v0 first', () => {
  const fetch = request('Fetch', 10, fetchOf());
  expect(workaroundsAfter(handshake(0), fetch)).toEqual({
    forwardsReads: 'if-misdirected',
    emptyBatchAs: 'earlier-record',
  });
  expect(workaroundsAfter(handshake(1), fetch).emptyBatchAs).toBeUndefined();
});

test.each([
  ['Fetch 6', request('Fetch', 6, fetchOf()), undefined],
  ['Fetch 7', request('Fetch', 7, fetchOf()), 'if-misdirected'],
  ['Fetch 10', request('Fetch', 10, fetchOf()), 'if-misdirected'],
  ['Fetch 10 with an epoch', request('Fetch', 10, fetchOf({ currentLeaderEpoch: 0 })), undefined],
  ['Fetch 11', request('Fetch', 11, fetchOf()), undefined],
  [
    'ListOffsets 3',
    request('ListOffsets', 3, { replicaId: -1, isolationLevel: 0, topics: [] }),
    'if-misdirected',
  ],
  [
    'ListOffsets 4',
    request('ListOffsets', 4, { replicaId: -1, isolationLevel: 0, topics: [] }),
    undefined,
  ],
  ['DeleteRecords 1', request('DeleteRecords', 1, { topics: [], timeoutMs: 1 }), 'if-misdirected'],
  ['DeleteRecords 2', request('DeleteRecords', 2, { topics: [], timeoutMs: 1 }), undefined],
])(
  "an unidentified client's reads are forwarded to the leader only if the request looks like one from kafkajs (%s)",
  (_what, read, expected) => {
    expect(workaroundsAfter(handshake(1), read).forwardsReads).toBe(expected);
  },
);

test('@platformatic/kafka is recognized after the ApiVersions request that precedes its login', () => {
  expect(workaroundsAfter(handshake(1), produceIn(11))).toHaveProperty('failsOnLeaderHints');
});
