/**
 * AddRaftVoter v0-1. The request never adds a voter, because Flotilla chooses the metadata voters
 * itself (metadata-voters.ts). The response says either that the broker is already a voter, or why
 * it is not one.
 */
import { BrokerError } from '../../../model/errors.ts';
import type { Handler } from '../handler-types.ts';
import { kafkaError } from '../error-codes.ts';
import { DUPLICATE_VOTER, findVoter, rejectOtherCluster } from '../voter-checks.ts';
import { withNext } from '../../../model/problem.ts';

export const addRaftVoter: Handler<'AddRaftVoter'> = async ({ body }, at) => {
  const { clusterId, voterId } = body;
  try {
    const rejection = await rejectOtherCluster(clusterId, at);
    if (rejection !== undefined) return rejection;
    const { entry, isVoter } = await findVoter(voterId, at);
    if (isVoter) {
      return { errorCode: DUPLICATE_VOTER, errorMessage: `Broker ${voterId} is already a voter.` };
    }
    if (entry === undefined) {
      throw new BrokerError(
        'BROKER_ID_NOT_REGISTERED',
        withNext(
          `There is no broker ${voterId}`,
          'start it with: npx flotilla broker join. It becomes a voter when there is a vacancy',
        ),
      );
    }
    throw new BrokerError(
      'POLICY_VIOLATION',
      `Flotilla itself chooses an odd number of voters, up to metadata.voters; broker ${voterId} has a copy of the metadata, and becomes a voter when one of them fails or leaves.`,
    );
  } catch (error) {
    return kafkaError(error);
  }
};
