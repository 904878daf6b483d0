import { type KafkaConfig, logLevel } from '../../src/client/index.ts';

/** A client config that calls `listener` whenever a consumer starts to read a partition. */
export function onSubscription(listener: () => unknown): Partial<KafkaConfig> {
  return {
    logLevel: logLevel.DEBUG,
    logCreator:
      () =>
      ({ log }) =>
        void (log.message === 'Subscribed to the partition' && listener()),
  };
}
