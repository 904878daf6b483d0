/** UnregisterBroker v0: removes a broker that has no replicas. Its id is never reused. */
import { setBrokerState } from '../../../broker/admin-operation-registry.ts';
import { BrokerError } from '../../../model/errors.ts';
import { nodeId } from '../../../model/ids.ts';
import type { Handler } from '../handler-types.ts';
import { kafkaError, NO_ERROR } from '../error-codes.ts';

export const unregisterBroker: Handler<'UnregisterBroker'> = async ({ body }, { broker }) => {
  const { brokerId } = body;
  try {
    if (brokerId < 0) {
      throw new BrokerError('BROKER_ID_NOT_REGISTERED', `There is no broker ${brokerId}.`);
    }
    await broker.ask(setBrokerState, { nodeId: nodeId(brokerId), state: 'removed' });
    return { errorCode: NO_ERROR, errorMessage: null };
  } catch (error) {
    return kafkaError(error);
  }
};
