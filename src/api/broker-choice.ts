/**
 * How the client and the CLI choose among several brokers: they leave one that returns these errors,
 * and prefer one that reaches the controller.
 */
import type { ErrorName } from '../model/errors.ts';
import type { ClusterDescription } from './broker-api.ts';

/** A broker that is cut off keeps returning these, although the others could serve the request. */
export const ISOLATION_ERRORS: readonly ErrorName[] = [
  'LEADER_NOT_AVAILABLE',
  'NOT_LEADER_OR_FOLLOWER',
  'COORDINATOR_NOT_AVAILABLE',
  'NOT_COORDINATOR',
  'NOT_CONTROLLER',
  'REQUEST_TIMED_OUT',
];

/** A broker that is cut off still completes handshakes, and describes the cluster as it sees it. */
export function reachesController({ nodeId, controller, brokers }: ClusterDescription): boolean {
  return (
    controller === nodeId || brokers.some((one) => one.nodeId === controller && one.isConnected)
  );
}
