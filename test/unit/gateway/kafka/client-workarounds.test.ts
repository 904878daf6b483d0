// Goal: the request versions that identify a client are the ones that it really sends, and similar clients are told apart.
// Method: the tables against the installed packages, and sequences of requests against the recognizer.
import { readdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import {
  ClientRecognizer,
  KAFKAJS_VERSIONS,
  PLATFORMATIC_VERSIONS,
  type Workarounds,
} from '../../../../src/gateway/kafka/client-workarounds.ts';
import {
  decodeRequest,
  encodeRequest,
  type KafkaRequest,
} from '../../../../src/protocol/kafka/frames.ts';
import {
  apiNameOf,
  type ApiName,
  type RequestDraft,
} from '../../../../src/protocol/kafka/registry.ts';

const require = createRequire(import.meta.url);

test('the versions of kafkajs are the newest that it implements', () => {
  const keys = require('kafkajs/src/protocol/requests/apiKeys') as Record<string, number>;
  const { requests } = require('kafkajs/src/protocol/requests') as {
    requests: Record<string, { versions?: string[] }>;
  };
  const newest = Object.entries(requests).flatMap(([name, { versions = [] }]) =>
    versions.length === 0 ? [] : [[apiNameOf(keys[name]!), Math.max(...versions.map(Number))]],
  );
  expect(KAFKAJS_VERSIONS).toEqual(Object.fromEntries(newest));
});

test('the versions of @platformatic/kafka are the newest that it implements', () => {
  const apis = join(dirname(require.resolve('@platformatic/kafka')), 'apis');
  const files = ['producer', 'consumer'].flatMap((folder) => readdirSync(join(apis, folder)));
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

/** For the last of these requests of one connection. */
function workaroundsAfter(...requests: readonly KafkaRequest[]): Workarounds {
  const recognizer = new ClientRecognizer();
  return requests.map((one) => recognizer.workaroundsFor(one, '')).at(-1)!;
}

const fetchOf = (partition: object = {}) => ({
  ...{ maxWaitMs: 0, minBytes: 1, isolationLevel: 0 },
  topics: [
    {
      topic: 't',
      partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1, ...partition }],
    },
  ],
});
const ONE_TOPIC = { topics: [{ name: 't' }] };

test('sarama is not taken for kafkajs', () => {
  expect(workaroundsAfter(request('Fetch', 11, fetchOf()))).toHaveProperty('emptyBatchAs');
  expect(workaroundsAfter(request('Fetch', 11, fetchOf({ logStartOffset: 0 })))).toEqual({});
  expect(workaroundsAfter(request('Metadata', 6, ONE_TOPIC, { clientId: 'sarama' }))).toEqual({});
});

test('a connection that began like sarama is kafkajs once it sends a request that sarama would not', () => {
  const bootstrap = request('Metadata', 6, { topics: null, allowAutoTopicCreation: false });
  const metadata = request('Metadata', 6, ONE_TOPIC);
  const produce = request('Produce', 7, { acks: -1, timeoutMs: 1, topicData: [] });
  expect(workaroundsAfter(bootstrap, metadata).seesOneLeader).toBeUndefined();
  expect(workaroundsAfter(bootstrap, produce, metadata).seesOneLeader).toBe(true);
  expect(workaroundsAfter(metadata, bootstrap).seesOneLeader).toBe(true);
});

test('Fetch 4 gets the workarounds of kafka-python 2.0 only if the client counts its requests from 1', () => {
  const fetch = (correlationId: number) => request('Fetch', 4, fetchOf(), { correlationId });
  expect(workaroundsAfter(fetch(1)).emptyBatchAs).toBe('earlier-record');
  expect(workaroundsAfter(fetch(0), fetch(1))).toEqual({});
});
