import { byController } from './define-controller-operation.ts';

/** Registers a new broker before its first start, so that the other brokers accept it. */
export const registerBroker = byController('register-broker', ({ broker }) => ({
  resource: `broker ${broker.nodeId}`,
}));
