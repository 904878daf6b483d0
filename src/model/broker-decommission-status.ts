/**
 * A broker's decommissioning state. A `draining` broker is not assigned any new replicas. A
 * `removed` broker has no replicas and has left the cluster. Its id is never reused.
 */
export type BrokerState = 'active' | 'draining' | 'removed';
