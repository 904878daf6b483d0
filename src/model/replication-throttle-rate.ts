/**
 * The replication throttle for partition reassignments, in bytes per second for each broker that
 * sends data as a leader (cluster/reassignments/replication-throttle.ts). 0 means unlimited. Where
 * the rate is optional, undefined means that the broker's own setting applies.
 */
export type CopyRate = number;
