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
  ListGroups: ['statesFilter', 'typesFilter'],
  OffsetCommit: ['retentionTimeMs'],
  Metadata: ['topicId', 'includeClusterAuthorizedOperations'],
};

/** What the library returns for a field that only later versions have. */
const DEFAULTS = /^(?:-?1|0|true|false|null|-2147483648|[0-]{36}|)$/;

describe('@platformatic/kafka', () => {
  it.each(SHARED.filter(([, { name }]) => name in PLATFORMATIC_ARGUMENTS))(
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

  it.each(SHARED)(
    'correctly decodes a %s response that Flotilla encodes',
    (_, { name, version }) => {
      const layout = layoutOf(name, version, 'response');
      const value = withoutErrors(withBatches(sampleValue(layout, 'untagged'))) as Value;
      const chunks = encodeResponse({ name, version, correlationId: 7 }, value as never);
      const bytes = Buffer.concat(chunks).subarray(headerBytes(name, version));
      const reader = platformatic.Reader.from(bytes);
      const read = apiOf(name, version)!.parseResponse(7, APIS[name].key, version, reader);
      const written = inItsTypes(layout.fields, presentIn(layout, value));
      const others = leaves(without(read, 'records'));
      for (const leaf of leaves(without(written, 'records'))) {
        expect(others).toContain(leaf);
        others.splice(others.indexOf(leaf), 1);
      }
      expect(others.filter((leaf) => !DEFAULTS.test(leaf))).toEqual([]);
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
