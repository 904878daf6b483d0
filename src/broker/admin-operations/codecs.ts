/** Maps requests and responses to the messages of cluster.proto and peer.proto. */
import { MalformedBytes } from '../../base/byte-reader.ts';
import type { flotilla } from '../../protocol/generated/cluster.js';
import type { PartialForm } from '../../cluster/broker-query.ts';

export type WireRequest = flotilla.cluster.v1.ClusterRequest.$Properties;
export type WireAnswer = flotilla.cluster.v1.ClusterResponse.$Properties;

/**
 * Converts a value to and from its wire form. `fromWire` throws MalformedBytes for invalid input.
 */
export interface WireForm<Wire, Value> {
  toWire(value: Value): Wire;
  fromWire(wire: Wire): Value;
}

type Field<Wire, Name extends keyof Wire> = NonNullable<Wire[Name]>;

/** Defines the encoding of a request that is carried in the field `name` of ClusterRequest. */
export function requestIn<Name extends keyof WireRequest, Request>(
  name: Name,
  fromWire: (field: Field<WireRequest, Name>) => Request,
  toWire: (request: Request) => Field<WireRequest, Name>,
): PartialForm<WireRequest, Request> {
  return {
    toWire: (request) => ({ [name]: toWire(request) }),
    fromWire: ({ [name]: field }) => (field == null ? undefined : fromWire(field)),
  };
}

/** Defines the encoding of a response that is carried in the field `name` of ClusterResponse. */
export function responseIn<Name extends keyof WireAnswer, Answer>(
  name: Name,
  fromWire: (field: Field<WireAnswer, Name>) => Answer,
  toWire: (response: Answer) => Field<WireAnswer, Name>,
): WireForm<WireAnswer, Answer> {
  return {
    toWire: (response) => ({ [name]: toWire(response) }),
    fromWire: ({ [name]: field }) => {
      if (field == null) throw new MalformedBytes('the response does not match the request');
      return fromWire(field);
    },
  };
}

/** A request without fields. */
export type Empty = Readonly<Record<string, never>>;

export function emptyIn(name: keyof WireRequest): PartialForm<WireRequest, Empty> {
  return requestIn(
    name,
    () => ({}),
    () => ({}),
  );
}

/** The empty response of admin operations that make a change and have no result to return. */
export const DONE: WireForm<WireAnswer, void> = responseIn(
  'changed',
  () => undefined,
  () => ({}),
);
