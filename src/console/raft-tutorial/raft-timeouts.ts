/**
 * The tutorial's Raft timeouts, in ticks. Its messages travel unrealistically slowly relative to
 * these timeouts, so that the user can watch them. In a real data center, hundreds of messages fit
 * between two heartbeats.
 */
export const TIMES = { electionTicksMin: 60, electionTicksMax: 160, heartbeatTicks: 25 } as const;
