/** Decides whether a partition keeps a caught-up majority if it loses one replica. */
import type { NodeId } from '../../model/ids.ts';
import { isAtOrBefore, position } from '../../model/log-position.ts';
import type { FollowerProgress, PartitionDescription } from '../../api/broker-api.ts';

/**
 * A follower counts as reachable if it responded to the leader within this time. An election takes
 * longer than this, so the followers cannot have elected another leader since they responded.
 */
const CONTACT_MS_MAX = 1000;

/**
 * True if the partition can do without the replica on `broker`: even without it, a majority of the
 * voters is reachable and has all committed entries.
 */
export function canSpare(broker: NodeId, { replicas }: PartitionDescription): boolean {
  const leading = replicas.find((replica) => replica.isReachable && replica.role === 'leader');
  if (leading?.isReachable !== true || leading.nodeId === broker) return false;
  const { followers = [] } = leading;
  const committed = position(...leading.commitIndex);
  const voters = followers.filter(({ isLearner }) => isLearner !== true);
  const having = voters.filter(
    (voter) =>
      voter.nodeId !== broker && isNear(voter) && isAtOrBefore(committed, position(...voter.match)),
  );
  return 2 * (having.length + 1) > voters.length + 1;
}

function isNear({ lastContactMs }: FollowerProgress): boolean {
  return lastContactMs !== undefined && lastContactMs <= CONTACT_MS_MAX;
}
