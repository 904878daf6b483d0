/** Chooses the follower that should take over leadership from this replica. */
import type { NodeId } from '../model/ids.ts';
import type { RaftNode } from '../raft/raft-node.ts';
import type { ReplicaOptions } from './replica-options.ts';

/**
 * Picks the follower that is closest to the log end, and avoids a slow disk. Returns undefined if
 * none is reachable.
 */
export function successorOf(
  { raft, options }: { readonly raft: RaftNode; readonly options: ReplicaOptions },
  isConnected: (broker: NodeId) => boolean = () => true,
): NodeId | undefined {
  const { electionTicksMax } = options.raft;
  return raft
    .followers()
    .filter(({ isVoter, lacksRoom }) => isVoter && !lacksRoom)
    .filter(
      ({ nodeId, ticksSinceContact }) =>
        ticksSinceContact <= electionTicksMax && isConnected(nodeId),
    )
    .toSorted(
      (a, b) => Number(a.isSlow) - Number(b.isSlow) || a.ticksSinceCaughtUp - b.ticksSinceCaughtUp,
    )[0]?.nodeId;
}
