/** Fetches names from the cluster for tab completion. */
import type { BrokerApi } from '../../api/broker-api.ts';
import { systemClock } from '../../client/system-clock.ts';
import { withTimeout } from '../../platform/timers.ts';
import { withCluster, type BrokerOption } from '../connect/broker-urls.ts';

export type NameKind = 'topics' | 'partitions' | 'groups' | 'brokers' | 'transactional-ids';

/**
 * The timeout for fetching names from the cluster. A longer wait would make tab completion seem
 * broken.
 */
const RESPONSE_MS_MAX = 700;
const NAMES_MAX = 2000;

const READ: Readonly<Record<NameKind, (broker: BrokerApi) => Promise<string[]>>> = {
  topics: async (broker) => (await broker.describeTopics()).map(({ name }) => name),
  partitions: async (broker) =>
    (await broker.describeTopics()).flatMap(({ name, partitions }) =>
      partitions.map(({ partition }) => `${name}/${partition}`),
    ),
  groups: async (broker) => {
    const { groups } = await broker.group({ kind: 'list', allowsPartial: true });
    return groups.map(({ groupId }) => groupId);
  },
  'transactional-ids': async (broker) => {
    const listed = await broker.transaction({ kind: 'list', phases: [], producerIds: [] });
    return listed.transactions.map(({ transactionalId }) => transactionalId);
  },
  brokers: async (broker) =>
    (await broker.describeCluster()).brokers.map(({ nodeId }) => String(nodeId)),
};

/** Returns no names if the cluster does not respond within `answerMsMax`. */
export async function readNames(
  kind: NameKind,
  options: BrokerOption,
  answerMsMax = RESPONSE_MS_MAX,
): Promise<readonly string[]> {
  const names = withCluster(options, (client) => client.use(READ[kind])).catch(() => []);
  return (await withTimeout(systemClock, answerMsMax, names, () => [])).slice(0, NAMES_MAX);
}
