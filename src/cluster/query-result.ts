/** One broker's response to a query, or the reason why it could not be queried. */
import type { SilentBroker } from '../api/views/brokers.ts';

export type BrokerResult<Own> =
  | { readonly nodeId: number; readonly own: Own }
  | { readonly nodeId: number; readonly problem: string };

export const UNREADABLE = 'Its response cannot be parsed.';

/** Returns the responses of the brokers that responded, each with its broker id. */
export function successesIn<Own>(
  responses: readonly BrokerResult<Own>[],
): { readonly nodeId: number; readonly own: Own }[] {
  return responses.flatMap((one) => ('own' in one ? one : []));
}

export function failuresIn(responses: readonly BrokerResult<unknown>[]): SilentBroker[] {
  return responses.flatMap((one) =>
    'problem' in one ? { nodeId: one.nodeId, reason: one.problem } : [],
  );
}

/**
 * Encodes the result of each broker: its response, or in `problem` the reason why it could not be
 * queried. This works for every query type, because each query's message in cluster.proto has the
 * fields `nodeId` and `problem`.
 */
export function resultsToWire<Own, Encoded extends object>(
  responses: readonly BrokerResult<Own>[],
  encodeOwn: (own: Own) => Encoded,
): (Encoded | { problem: string })[] {
  return responses.map((one) =>
    'own' in one ? { nodeId: one.nodeId, ...encodeOwn(one.own) } : { ...one },
  );
}

interface WireOfBroker {
  readonly nodeId?: number | null;
  readonly problem?: string | null;
}

/**
 * Decodes the result of each broker. `ownOf` decodes one broker's response, and returns undefined
 * if it cannot be parsed.
 */
export function resultsFromWire<Wire extends WireOfBroker, Own>(
  wire: readonly Wire[] | null | undefined,
  ownOf: (wire: Wire) => Own | undefined,
): readonly BrokerResult<Own>[] {
  return (wire ?? []).map((one) => {
    const nodeId = one.nodeId ?? 0;
    if (one.problem != null) return { nodeId, problem: one.problem };
    const own = ownOf(one);
    return own === undefined ? { nodeId, problem: UNREADABLE } : { nodeId, own };
  });
}
