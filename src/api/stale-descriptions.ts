import type { BrokerApi } from './broker-api.ts';

export const STALE_NOTICE =
  'This broker cannot reach a majority of the brokers, so the topics and configs that it shows may be out of date.';

/**
 * For commands and pages that an operator needs on the last surviving broker. The returned broker
 * describes topics even if it is cut off, and calls `onStale` when it has done so.
 */
export function allowingStale(broker: BrokerApi, onStale: () => void): BrokerApi {
  const stale = async <T>(description: Promise<T>): Promise<T> => {
    const described = await description;
    onStale();
    return described;
  };
  const overrides: Pick<BrokerApi, 'describeTopics' | 'describeTopicConfig'> = {
    describeTopics: async (names, options) => {
      const topics = await broker.describeTopics(names, options).catch(unlessUnavailable);
      if (topics?.every(({ error }) => error?.name !== 'LEADER_NOT_AVAILABLE')) return topics;
      return stale(broker.describeTopics(names, { ...options, allowStale: true }));
    },
    describeTopicConfig: async (name) =>
      (await broker.describeTopicConfig(name).catch(unlessUnavailable)) ??
      stale(broker.describeTopicConfig(name, { allowStale: true })),
  };
  // A connection's methods are on its prototype, and must run on the connection itself.
  return new Proxy(broker, {
    get: (target, name) => {
      const member: unknown = Reflect.get(
        Object.hasOwn(overrides, name) ? overrides : target,
        name,
      );
      return typeof member === 'function' ? (member.bind(target) as unknown) : member;
    },
  });
}

/** Rethrows any error but that of a broker whose metadata is not current. */
export function unlessUnavailable(error: unknown): undefined {
  if ((error as { errorName?: string }).errorName === 'LEADER_NOT_AVAILABLE') return undefined;
  throw error;
}
