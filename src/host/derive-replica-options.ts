/** Derives a replica's options from the host's options. */
import type { ReplicaOptions } from '../partition/replica-options.ts';
import type { HostOptions, PartitionSpec } from './multi-raft-options.ts';

/** Half the time between a consumer's automatic commits, so that one never delays the next. */
const DEFERRAL_MS_MAX = 50;

export interface HostedReplica {
  readonly spec: PartitionSpec;
  readonly name: string;
  /** Picks a random election timeout in this range, in ticks. */
  readonly draw: (ticksMin: number, ticksMax: number) => number;
}

export function replicaOptions(
  options: HostOptions,
  { spec, name, draw }: HostedReplica,
): ReplicaOptions {
  const { electionTicksMin, electionTicksMax, limits } = options;
  return {
    id: spec.id,
    name,
    self: spec.self ?? options.self,
    lagTicksMax: options.lagTicksMax,
    uncommittedBytesMax: limits.uncommittedBytesMax,
    waitersMax: limits.waitersPerPartitionMax,
    defersWrites: options.tickMs <= DEFERRAL_MS_MAX,
    snapshotEveryBytes: limits.snapshotEveryBytes,
    raft: {
      electionTicksMin,
      electionTicksMax,
      heartbeatTicks: options.heartbeatTicks,
      appendBytesMax: limits.appendBytesMax,
      inflightBytesMax: limits.inflightBytesMax,
      inflightMessagesMax: 512,
      usesIdleHeartbeats: true,
      // Announce a new commit index immediately only if the followers have a state machine that is
      // waiting to apply the entries. Doing so for every partition would double the number of
      // messages on a broker with many partitions.
      sendsCommitsEagerly: spec.stateMachine !== undefined,
      drawElectionTicks: () => draw(electionTicksMin, electionTicksMax),
    },
  };
}
