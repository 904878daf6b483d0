/**
 * Helpers for admin queries about one specific broker. They encode and decode that broker's id, and
 * extract its response from the result. A client can send such a query to any broker in the
 * cluster.
 */
import { BrokerError } from '../../model/errors.ts';
import { nodeId, type NodeId } from '../../model/ids.ts';
import type { BrokerResult } from '../../cluster/query-result.ts';

export interface OfNode {
  readonly nodeId: NodeId;
}

export function nodeFromWire(wire: { readonly nodeId?: number | null }): OfNode {
  return { nodeId: nodeId(wire.nodeId ?? 0) };
}

export function nodeToWire({ nodeId: id }: OfNode): { nodeId: number } {
  return { nodeId: id };
}

/**
 * Returns the response of the single broker that was queried. Throws a BrokerError if it did not
 * respond.
 */
export function onlyResult<Own>(responses: readonly BrokerResult<Own>[]): Own {
  const [response] = responses;
  if (response !== undefined && 'own' in response) return response.own;
  throw new BrokerError('REQUEST_TIMED_OUT', response?.problem);
}
