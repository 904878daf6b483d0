/**
 * How much a recovery adds to a partition's Raft term. Lost brokers, and copies of data directories
 * that were taken at other times, may have used later terms than any that is known. The new term
 * must be higher than all of them, for Raft's safety and because clients ignore a leader with a
 * lower epoch. No partition has this many elections during one backup or outage.
 */
export const RECOVERY_TERMS = 1000;
