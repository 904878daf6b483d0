import { byController } from './define-controller-operation.ts';

export const setBrokerState = byController('set-broker-state', ({ nodeId, state }) => ({
  resource: `broker ${nodeId}`,
  state,
}));
