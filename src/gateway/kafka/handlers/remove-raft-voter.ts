/**
 * RemoveRaftVoter v0: this request never changes the voters, because a broker remains a voter until
 * it leaves the cluster. The response explains how to remove the broker (metadata-voters.ts).
 */
import { BrokerError } from '../../../model/errors.ts';
import type { Handler } from '../handler-types.ts';
import { kafkaError } from '../error-codes.ts';
import { findVoter, rejectOtherCluster, VOTER_NOT_FOUND } from '../voter-checks.ts';
import { withNext } from '../../../model/problem.ts';

export const removeRaftVoter: Handler<'RemoveRaftVoter'> = async ({ body }, at) => {
  const { clusterId, voterId, voterDirectoryId } = body;
  try {
    const rejection = await rejectOtherCluster(clusterId, at);
    if (rejection !== undefined) return rejection;
    const { entry, isVoter } = await findVoter(voterId, at);
    if (!isVoter || entry?.directoryId !== voterDirectoryId) {
      return {
        errorCode: VOTER_NOT_FOUND,
        errorMessage: `No broker ${voterId} with directory ${voterDirectoryId} is a metadata voter.`,
      };
    }
    throw new BrokerError(
      'POLICY_VIOLATION',
      withNext(
        `Broker ${voterId} remains a voter while it belongs to the cluster`,
        `to remove it permanently, so that another broker takes over, run: npx flotilla broker remove ${voterId}`,
      ),
    );
  } catch (error) {
    return kafkaError(error);
  }
};
