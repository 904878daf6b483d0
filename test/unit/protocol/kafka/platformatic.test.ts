// Goal: Flotilla's codec and @platformatic/kafka agree on the wire format of every API version that
// both support. Nearly all of these are flexible versions, unlike the versions that kafkajs uses.
// Method: the library encodes a sample request, and Flotilla decodes it. Flotilla encodes a sample
// response, and the library parses it.
import * as platformatic from '@platformatic/kafka';
import { describe, expect, it } from 'vitest';
import { uuidToBytes } from '../../../../src/base/kafka-uuid-base64url.ts';
import { encodeResponse } from '../../../../src/protocol/kafka/frames.ts';
import { APIS, type ApiName } from '../../../../src/protocol/kafka/api-registry.ts';
import type { Fields, WireType } from '../../../../src/protocol/kafka/message-schema-dsl.ts';
import {
  comparable,
  decodeWholeRequest,
  layoutOf,
  leaves,
  presentIn,
  withBatches,
  without,
} from './comparison.ts';
import { LAYOUTS, sampleValue, type Layout, type Value } from './messages.ts';
import { PLATFORMATIC_ARGUMENTS } from './platformatic-arguments.ts';

interface PlatformaticApi {
  createRequest(...given: readonly unknown[]): platformatic.Writer;
  parseResponse(
    correlationId: number,
    key: number,
    version: number,
    reader: platformatic.Reader,
  ): unknown;
}

function apiOf(name: string, version: number): PlatformaticApi | undefined {
  const exported = `${name[0]!.toLowerCase()}${name.slice(1)}V${version}`;
  return (platformatic as unknown as Record<string, PlatformaticApi>)[exported];
}

const SHARED = LAYOUTS.filter(
  ({ name, version, direction }) => direction === 'request' && apiOf(name, version) !== undefined,
).map((layout) => [`${layout.name} ${layout.version}`, layout] as const);

/**
 * Request fields that the test does not compare, because the library omits them or changes their
 * values. For example, it converts group states to PascalCase, and sets its own timestamps in
 * record batches.
 */
const UNSAID: { readonly [Name in ApiName]?: readonly string[] } = {
  Produce: ['records'],
  Fetch: [
    'clusterId',
    'forgottenTopicsData',
    'logStartOffset',
    'replicaDirectoryId',
    'replicaId',
    'replicaState',
  ],
  ListGroups: ['statesFilter'],
  Metadata: ['topicId', 'includeClusterAuthorizedOperations'],
};

/**
 * The response fields to leave out of the comparison. The library either omits them, or returns
 * them for an API version that does not have them.
 */
const UNREAD: Readonly<Record<string, readonly string[]>> = {
  'Metadata 9': ['clusterAuthorizedOperations', 'topicId'],
  'Metadata 10': ['clusterAuthorizedOperations'],
  'JoinGroup 6': ['protocolType', 'skipAssignment'],
  'JoinGroup 7': ['skipAssignment'],
  'JoinGroup 8': ['skipAssignment'],
  'AddPartitionsToTxn 3': ['errorCode', 'transactionalId'],
  'DescribeLogDirs 2': ['errorCode', 'totalBytes', 'usableBytes'],
  'DescribeLogDirs 3': ['totalBytes', 'usableBytes'],
  'DescribeCluster 0': ['endpointType'],
};

/**
 * The API versions that @platformatic/kafka 1.35.0 encodes or decodes differently from Kafka's
 * schemas. The tests skip them. These are bugs in that library: the Java client (kafka-clients
 * 4.3.0) matches Flotilla byte for byte.
 */
const DEFECTS = {
  request: new Set([
    // In both of these requests, the library writes an extra boolean field that does not exist in
    // that API version.
    'Metadata 11',
    'DescribeConfigs 2',
    // The library writes an extra section of tagged fields.
    'AlterUserScramCredentials 0',
    // The library encodes version 0 with the layout of version 1.
    'DescribeClientQuotas 0',
  ]),
  response: new Set([
    // The library expects compact strings in version 2, but Kafka uses them only from version 4.
    'DescribeConfigs 2',
    // The library reads the partition before the error code, but the error code comes first.
    'OffsetForLeaderEpoch 4',
    // The library reads subscribedTopicNames as a single string, but the field is a list.
    'ConsumerGroupDescribe 0',
    // The library's schema lacks the allowReplicationFactorChange field.
    'AlterPartitionReassignments 1',
    // The library decodes this version 0 response as if it were version 1.
    'DescribeClientQuotas 0',
  ]),
};

function sharedBut(defects: ReadonlySet<string>): typeof SHARED {
  return SHARED.filter(([title]) => !defects.has(title));
}

describe('@platformatic/kafka', () => {
  it.each(sharedBut(DEFECTS.request))(
    'encodes a %s request that Flotilla decodes correctly',
    (_, layout) => {
      const { name, version } = layout;
      const value = sampleValue(layout, 'full');
      const args = PLATFORMATIC_ARGUMENTS[name]!(inItsTypes(layout.fields, value), version);
      const body = apiOf(name, version)!.createRequest(...args);
      const read = decodeWholeRequest(frameOf(layout, body));
      expect(read).toMatchObject({ name, version, correlationId: 7, clientId: 'p' });
      const unsaid = UNSAID[name] ?? [];
      expect(comparable(without((read as { body: Value }).body, ...unsaid))).toEqual(
        comparable(without(value, ...unsaid)),
      );
    },
  );

  it.each(sharedBut(DEFECTS.response))(
    'correctly decodes a %s response that Flotilla encodes',
    (title, { name, version }) => {
      const layout = layoutOf(name, version, 'response');
      const value = withoutErrors(withBatches(sampleValue(layout, 'untagged'))) as Value;
      const chunks = encodeResponse({ name, version, correlationId: 7 }, value as never);
      const bytes = Buffer.concat(chunks).subarray(headerBytes(name, version));
      const reader = platformatic.Reader.from(bytes);
      const read = apiOf(name, version)!.parseResponse(7, APIS[name].key, version, reader);
      const written = inItsTypes(layout.fields, presentIn(layout, value));
      const ignored = ['records', ...(UNREAD[title] ?? [])];
      expect(leaves(without(read, ...ignored)).toSorted()).toEqual(
        leaves(without(written, ...ignored)).toSorted(),
      );
    },
  );
});

/** Clears the error codes, because the library throws when it finds one. */
function withoutErrors(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutErrors);
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, of]) => {
      if (/errorCode$/i.test(name)) return [name, 0];
      return [name, /errorMessage$/i.test(name) ? null : withoutErrors(of)];
    }),
  );
}

/**
 * The size of a response header: the length, the correlation id and, in flexible versions, empty
 * tagged fields.
 */
function headerBytes(name: ApiName, version: number): number {
  return version >= APIS[name].flexibleFrom && name !== 'ApiVersions' ? 9 : 8;
}

function frameOf({ name, version }: Layout, body: platformatic.Writer): Uint8Array {
  const { key, flexibleFrom } = APIS[name];
  const header = platformatic.Writer.create()
    .appendInt16(key)
    .appendInt16(version)
    .appendInt32(7)
    .appendString('p', false);
  if (version >= flexibleFrom) header.appendTaggedFields();
  return header.appendFrom(body).buffer;
}

/** Converts to the library's types: 64-bit integers as bigint, and UUIDs as hex. */
function inItsTypes(fields: Fields, value: Value): Value {
  return Object.fromEntries(
    Object.entries(fields).map(([name, { type }]) => [name, inItsType(type, value[name])]),
  );
}

function inItsType(type: WireType, value: unknown): unknown {
  if (value === null || value === undefined) return value;
  switch (type.kind) {
    case 'int64':
      return BigInt(value as number);
    case 'uuid':
      return dashed(Buffer.from(uuidToBytes(value as string)).toString('hex'));
    case 'list':
      return (value as unknown[]).map((element) => inItsType(type.element, element));
    case 'struct':
      return inItsTypes(type.fields, value as Value);
    default:
      return value instanceof Uint8Array ? Buffer.from(value) : value;
  }
}

function dashed(hex: string): string {
  return hex.replace(/(.{8})(.{4})(.{4})(.{4})(.{12})/, '$1-$2-$3-$4-$5');
}
