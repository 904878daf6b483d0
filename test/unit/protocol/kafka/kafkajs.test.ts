// Goal: our codec and kafkajs agree on the wire format in every version that both support.
// Method: kafkajs encodes a sample request and our codec decodes it. Then our codec encodes a
// sample response and kafkajs decodes it.
import { createRequire } from 'node:module';
import { describe, expect, it } from 'vitest';
import { encodeResponse } from '../../../../src/protocol/kafka/frames.ts';
import type { ApiName } from '../../../../src/protocol/kafka/api-registry.ts';
import { KAFKAJS_ARGUMENTS } from './kafkajs-arguments.ts';
import {
  comparable,
  decodeWholeRequest,
  layoutOf,
  leaves,
  presentIn,
  withBatches,
  without,
} from './comparison.ts';
import { LAYOUTS, sampleValue, type Value } from './messages.ts';

interface KafkajsMessage {
  readonly request: unknown;
  readonly response: { decode(bytes: Buffer): Promise<unknown> };
}
interface KafkajsApi {
  readonly versions: readonly string[];
  protocol(of: { version: number }): (argument: unknown) => KafkajsMessage;
}

const require = createRequire(import.meta.url);
const { requests } = require('kafkajs/src/protocol/requests') as {
  requests: Record<string, KafkajsApi>;
};
const encodeFrame = require('kafkajs/src/protocol/request') as (call: {
  correlationId: number;
  clientId: string;
  request: unknown;
}) => Promise<{ readonly buffer: Buffer }>;

function kafkajsApi(name: ApiName): KafkajsApi | undefined {
  return requests[name === 'FindCoordinator' ? 'GroupCoordinator' : name];
}

const SHARED = LAYOUTS.filter(
  ({ name, version, direction }) =>
    direction === 'request' && kafkajsApi(name)?.versions.includes(String(version)),
).map(({ name, version }) => [`${name} ${version}`, name, version] as const);

function requestValue(name: ApiName, version: number): Value {
  const value = sampleValue(layoutOf(name, version, 'request'), 'full');
  // kafkajs only ever sends one leaving member.
  if (name === 'LeaveGroup') value['members'] = (value['members'] as unknown[]).slice(0, 1);
  return value;
}

function message(name: ApiName, version: number): KafkajsMessage {
  const toArguments = KAFKAJS_ARGUMENTS[name] ?? (() => ({}));
  return kafkajsApi(name)!.protocol({ version })(toArguments(requestValue(name, version)));
}

describe('kafkajs', () => {
  it.each(SHARED)(
    'encodes a %s request that Flotilla decodes correctly',
    async (_, name, version) => {
      const { request } = message(name, version);
      const { buffer } = await encodeFrame({ correlationId: 7, clientId: 'kafkajs', request });
      const read = decodeWholeRequest(buffer.subarray(4));
      expect(read).toMatchObject({ name, version, correlationId: 7, clientId: 'kafkajs' });
      const { body } = read as { body: Value };
      // Leave the records out of the comparison, because kafkajs builds the batches itself and sets
      // its own timestamps.
      expect(comparable(without(body, 'records'))).toEqual(
        comparable(without(requestValue(name, version), 'records')),
      );
      for (const batch of batchesOf(body)) expectBatch(batch);
    },
  );

  it.each(SHARED)(
    'correctly decodes a %s response that Flotilla encodes',
    async (_, name, version) => {
      const layout = layoutOf(name, version, 'response');
      const value = withBatches(sampleValue(layout, 'full'));
      const chunks = encodeResponse({ name, version, correlationId: 7 }, value as never);
      const { response } = message(name, version);
      const read = (await response.decode(Buffer.concat(chunks).subarray(8))) as Value;
      // kafkajs leaves a 4-byte length prefix in `authBytes`, so remove it before comparing.
      if (name === 'SaslAuthenticate')
        read['authBytes'] = (read['authBytes'] as Buffer).subarray(4);
      const written = without(presentIn(layout, value), 'records', ...(SKIPPED[name] ?? []));
      expect(leaves(withoutAdditions(read)).toSorted()).toEqual(leaves(written).toSorted());
    },
  );
});

/** Fields that kafkajs reads but does not return. */
const SKIPPED: { readonly [Name in ApiName]?: readonly string[] } = {
  AlterPartitionReassignments: ['errorMessage'],
  ListPartitionReassignments: ['errorMessage'],
};

/**
 * Removes the fields that kafkajs adds to a decoded response. This includes the `messages` of a
 * Fetch response, which the record batch tests check separately.
 */
function withoutAdditions(read: unknown): unknown {
  const isThrottledHere = Object.hasOwn(read as object, 'clientSideThrottleTime');
  const additions = ['isDefault', 'error', 'messages'];
  return without(read, ...additions, ...(isThrottledHere ? ['throttleTime'] : []));
}

/** Returns the batches of a Produce request. */
function batchesOf(body: Value): Uint8Array[] {
  const topics = (body['topicData'] ?? []) as { partitionData: { records: Uint8Array }[] }[];
  return topics.flatMap(({ partitionData }) => partitionData.map(({ records }) => records));
}

function expectBatch(batch: Uint8Array): void {
  const view = new DataView(batch.buffer, batch.byteOffset, batch.length);
  expect(view.getInt32(8)).toBe(batch.length - 12);
  expect(view.getInt8(16)).toBe(2);
}
