/**
 * Computes the next membership change that moves a partition from its current replicas toward the
 * target. New replicas are first added as learners. Once they have caught up, the voters are
 * changed (Raft paper, section 6).
 *
 * The leader recomputes the next step after each change, so a new leader continues where the
 * previous one stopped.
 */
import type { Configuration, Membership, ReplicaId } from '../model/log-entry.ts';
import { isSameList, isSameReplica } from '../raft/quorum.ts';

/**
 * Returns the next set of voters and learners. Returns undefined if a change is in progress, or if
 * the voters already equal `target`, including their order.
 *
 * The caller must check that Raft allows the returned change before applying it, because the change
 * might promote a learner that is still lagging.
 *
 * `keepsUp` returns true for a learner that has caught up. It is used only to decide which learners
 * can be promoted early, without waiting for the others.
 */
export function nextMembership(
  now: Configuration,
  target: readonly ReplicaId[],
  keepsUp: (learner: ReplicaId) => boolean,
): Membership | undefined {
  const { voters, learners } = now;
  if (now.oldVoters !== undefined) return undefined;
  const missing = target.filter((replica) => !isIn(replica, voters));
  // A replica may be replaced by a new one on the same broker. The two must never be members at the
  // same time, so the old replica is removed first. If several brokers are affected, they are
  // handled one at a time.
  const replaced = voters.filter((voter) => isOnSameBroker(voter, missing));
  const joining = missing.filter((replica) => !isOnSameBroker(replica, replaced));
  if (!isSameSet(joining, learners)) return { voters, learners: joining };
  if (isSameList(voters, target)) return undefined;
  const ready = joining.filter(keepsUp);
  const late = joining.filter((replica) => !ready.includes(replica));
  if (replaced.length > 0) {
    // The replica being replaced has lost its log, so it is removed without waiting for any learner
    // to catch up.
    const others = [...voters.filter((voter) => voter !== replaced[0]), ...ready];
    return others.length === 0 ? undefined : { voters: others, learners: late };
  }
  // If some learners are lagging, for example on a dead broker, promote the caught-up ones now if
  // that lets the partition survive more failures.
  const more = [...voters, ...ready.slice(0, Math.max(0, target.length - voters.length))];
  const isSafer = late.length > 0 && failuresSurvived(more) > failuresSurvived(voters);
  if (isSafer) return { voters: more, learners: joining.filter((replica) => !isIn(replica, more)) };
  return { voters: target, learners: [] };
}

function failuresSurvived(voters: readonly ReplicaId[]): number {
  return Math.floor((voters.length - 1) / 2);
}

function isOnSameBroker(replica: ReplicaId, others: readonly ReplicaId[]): boolean {
  return others.some(({ nodeId }) => nodeId === replica.nodeId);
}

function isIn(replica: ReplicaId, others: readonly ReplicaId[]): boolean {
  return others.some((other) => isSameReplica(other, replica));
}

function isSameSet(a: readonly ReplicaId[], b: readonly ReplicaId[]): boolean {
  return a.length === b.length && a.every((replica) => isIn(replica, b));
}
