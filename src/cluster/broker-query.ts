/** Queries between brokers, and their encoding in the messages of peer.proto. */
import type { NodeId } from '../model/ids.ts';
import type { flotilla as peer } from '../protocol/generated/peer.js';

/** A request between brokers. */
export type PeerRequest = peer.peer.v1.ForwardRequest.$Properties;
export type PeerResponse = peer.peer.v1.ForwardResponse.$Properties;

/**
 * Converts one kind of value to and from a wire message that can carry several kinds. `fromWire`
 * returns undefined if the message carries a different kind.
 */
export interface PartialForm<Wire, Value> {
  toWire(value: Value): Wire;
  fromWire(wire: Wire): Value | undefined;
}

/**
 * A query that one broker sends to another, asking about the local state of the receiving broker.
 * `Context` is what `answer` needs from that broker.
 */
export interface BrokerQuery<Requested, Own, Context = never> {
  readonly asked: PartialForm<PeerRequest, Requested>;
  readonly own: PartialForm<PeerResponse, Own>;
  /** Computes the response to the query. It runs on the broker that receives the query. */
  answer(broker: Context, requested: Requested): Promise<Own>;
  /**
   * True for queries that are polled frequently. They get a separate timeout for each broker, so
   * that one slow broker does not hold up the result.
   */
  readonly isWatched?: boolean;
  /** Overrides the default timeout, for a query that takes a long time to answer. */
  readonly waitMsMax?: number;
}

/** Sends a query to broker `to`, or handles it locally if `to` is this broker. */
export type AskBroker = <Requested, Own>(
  to: NodeId,
  query: BrokerQuery<Requested, Own>,
  requested: Requested,
) => Promise<Own>;

type TextField = {
  [Name in keyof PeerResponse]-?: string extends NonNullable<PeerResponse[Name]> ? Name : never;
}[keyof PeerResponse];

/**
 * Returns a codec that stores a broker's response as JSON in the field `name` of ForwardResponse.
 * Decoding returns undefined if the JSON is invalid or does not have the expected shape.
 */
export function textIn<Own>(
  name: TextField,
  isExpected?: (own: Own) => boolean,
): PartialForm<PeerResponse, Own> {
  return {
    toWire: (own) => ({ [name]: JSON.stringify(own) }),
    fromWire: ({ [name]: text }) => readJson(text as string | null | undefined, isExpected),
  };
}

/** Returns undefined if the text is not JSON, or does not have the expected shape. */
export function readJson<Value>(
  text: string | null | undefined,
  isExpected: (value: Value) => boolean = (value) => typeof value === 'object',
): Value | undefined {
  try {
    const value = JSON.parse(text ?? '') as Value | null;
    return value !== null && isExpected(value) ? value : undefined;
  } catch {
    return undefined;
  }
}
