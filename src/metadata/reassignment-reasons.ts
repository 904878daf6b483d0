/**
 * Human-readable reasons for partition reassignments.
 *
 * The reason also shows who chose the target brokers (see `isPlanned`). If the cluster chose them,
 * it can replace a target broker that dies. If an operator or a tool chose them, they are never
 * replaced, because the exact placement might matter. The reasons are stored in the metadata, so
 * test/golden/released-names.txt pins them.
 */
import type { NodeId } from '../model/ids.ts';

export const BALANCE_REASON = 'balances the cluster';

export const leaveReason = (id: NodeId): string => `broker ${id} leaves`;
export const joinReason = (ids: Iterable<NodeId>): string =>
  `broker ${[...ids].slice(0, 10).join(', ')} joined`;
export const replicationReason = (count: number): string =>
  `${count} ${count === 1 ? 'replica' : 'replicas'} wanted`;
export const lostReason = (id: NodeId): string => `in place of broker ${id}, which does not answer`;

const PLANNED = [
  /^balances the cluster$/,
  /^broker \d+ leaves$/,
  /^broker [\d, ]+ joined$/,
  /^\d+ replicas? wanted$/,
  /^in place of broker \d+, which does not answer$/,
];

export function isPlanned(reason: string): boolean {
  return PLANNED.some((pattern) => pattern.test(reason));
}
