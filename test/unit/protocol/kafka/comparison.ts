/**
 * Helpers to compare decoded values with those of other libraries, which use different names and
 * types.
 */
import { expect } from 'vitest';
import { decodeRequest } from '../../../../src/protocol/kafka/frames.ts';
import type { ApiName } from '../../../../src/protocol/kafka/api-registry.ts';
import type { Field, Fields } from '../../../../src/protocol/kafka/message-schema-dsl.ts';
import { isWithin } from '../../../../src/protocol/kafka/api-version-range.ts';
import { goldenBytes } from '../../../support/golden-bytes.ts';
import { LAYOUTS, type Direction, type Layout, type Value } from './messages.ts';

export function layoutOf(name: ApiName, version: number, direction: Direction): Layout {
  return LAYOUTS.find(
    (layout) =>
      layout.name === name && layout.version === version && layout.direction === direction,
  )!;
}

/** Converts a value to plain data, with bytes as hex and without bigints. */
export function comparable(value: unknown): unknown {
  if (value instanceof Uint8Array) return Buffer.from(value).toString('hex');
  if (typeof value === 'bigint') return Number(value);
  if (Array.isArray(value)) return value.map(comparable);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, of]) => [name, comparable(of)]));
}

/** Returns every scalar in a value as text, except for null and undefined. */
export function leaves(value: unknown): string[] {
  if (value === null || value === undefined) return [];
  const plain = comparable(value);
  return typeof plain === 'object' ? Object.values(plain!).flatMap(leaves) : [`${plain as number}`];
}

/** The value without the fields of these names, at any depth. */
export function without(value: unknown, ...names: readonly string[]): unknown {
  if (Array.isArray(value)) return value.map((element) => without(element, ...names));
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value;
  return Object.fromEntries(
    Object.entries(value)
      .filter(([name]) => !names.includes(name))
      .map(([name, of]) => [name, without(of, ...names)]),
  );
}

/** Keeps only the fields that this version has on the wire, and omits tagged fields. */
export function presentIn({ fields, version }: Layout, value: Value): Value {
  return present(fields, version, value);
}

function present(fields: Fields, version: number, value: Value): Value {
  return Object.fromEntries(
    Object.entries(fields)
      .filter(([, { versions, tag }]) => isWithin(versions, version) && tag === undefined)
      .map(([name, field]) => [name, presentField(field, version, value[name])]),
  );
}

function presentField({ type }: Field, version: number, value: unknown): unknown {
  if (value === null) return null;
  if (type.kind === 'struct') return present(type.fields, version, value as Value);
  if (type.kind !== 'list' || type.element.kind !== 'struct') return value;
  const { fields } = type.element;
  return (value as Value[]).map((element) => present(fields, version, element));
}

/** Puts a valid batch into a Fetch response, because other libraries decode batches eagerly. */
export function withBatches(value: Value): Value {
  const batch = goldenBytes('kafkajs-defaults');
  const topics = (value['responses'] ?? []) as { partitions?: { records?: unknown }[] }[];
  for (const partition of topics.flatMap(({ partitions }) => partitions ?? [])) {
    if (partition.records instanceof Uint8Array) partition.records = batch;
  }
  return value;
}

/**
 * Decodes a request, and checks that the decoder used every byte. `decodeRequest` ignores trailing
 * bytes, so it would not notice an extra field from a client.
 */
export function decodeWholeRequest(frame: Uint8Array): ReturnType<typeof decodeRequest> {
  expect(() => decodeRequest(frame.subarray(0, -1)), 'its last byte is not read').toThrow();
  return decodeRequest(frame);
}
