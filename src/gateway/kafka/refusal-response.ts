/**
 * Builds the response to a request that is refused as a whole, from the schema of its API. Every
 * entry of the request gets the error, because clients take a missing one for a success, or for a
 * partition without an offset.
 */
import type { Struct } from '../../protocol/kafka/compile.ts';
import type { Fields, WireType } from '../../protocol/kafka/message-schema-dsl.ts';
import type { Rejection } from './error-codes.ts';

/** The fields that name an entry. A request and its response often use different ones. */
const NAMES = [
  ...['name', 'topic', 'topicName', 'groupId', 'key', 'user', 'transactionalId'],
  ...['index', 'partition', 'partitionIndex', 'partitionId'],
];

export function refusalResponse(fields: Fields, request: Struct, rejection: Rejection): Struct {
  return builderOf(fields, rejection)(request, true);
}

/** Only first entries get the message, which would multiply the size of the response. */
type Builder<Value> = (asked: Struct, isFirst: boolean) => Value;

function builderOf(fields: Fields, rejection: Rejection): Builder<Struct> {
  // Tagged fields are optional, and each takes a writer of its own to encode.
  const steps = Object.entries(fields)
    .filter(([, { tag }]) => tag === undefined)
    .map(([name, { type }]) => [name, fieldBuilderOf(name, type, rejection)] as const);
  return (asked, isFirst) => {
    const response: Record<string, unknown> = {};
    for (const [name, build] of steps) response[name] = build(asked, isFirst) ?? undefined;
    return response;
  };
}

function fieldBuilderOf(name: string, type: WireType, rejection: Rejection): Builder<unknown> {
  if (/errorCode$/i.test(name)) return () => rejection.errorCode;
  if (name === 'errorMessage') return (_, isFirst) => (isFirst ? rejection.errorMessage : '');
  if (NAMES.includes(name)) {
    const wanted = type.kind === 'string' ? 'string' : 'number';
    return (asked) => asked[NAMES.find((other) => typeof asked[other] === wanted) ?? name];
  }
  // The entity of a quota is its name.
  if (type.kind !== 'list' || name === 'entity') return (asked) => asked[name];
  if (type.element.kind !== 'struct' || !hasErrorCode(type.element.fields)) return () => [];
  const build = builderOf(type.element.fields, rejection);
  return (asked, isFirst) => {
    const results: Struct[] = [];
    for (const field in asked) {
      const list = asked[field];
      if (!Array.isArray(list)) continue;
      for (const entry of list as unknown[]) {
        const struct = typeof entry === 'object' ? (entry as Struct) : { name: entry };
        results.push(build(struct, isFirst && results.length === 0));
      }
    }
    return results;
  };
}

function hasErrorCode(fields: Fields): boolean {
  return Object.entries(fields).some(
    ([name, { type }]) =>
      /errorCode$/i.test(name) ||
      (type.kind === 'list' && type.element.kind === 'struct' && hasErrorCode(type.element.fields)),
  );
}
