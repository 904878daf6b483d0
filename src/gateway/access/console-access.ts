/**
 * Makes the console read-only when `console.writes` is off. The broker recognizes the console by
 * the client name in its handshake, and any program can send a different name. So this only
 * prevents mistakes. For security, use permissions (broker/access-control/authorize.ts).
 */
import type { BrokerApi, ShareApi } from '../../api/broker-api.ts';
import { definitionOf } from '../../broker/admin-operations/define-admin-operation.ts';
import type { GroupRequestKind } from '../../api/group/requests.ts';
import { BrokerError } from '../../model/errors.ts';

/** The client name that console/broker-client/broker-connection.ts sends. */
const CONSOLE = 'flotilla-console';
/** The feature flag that tells the console that it may make changes. */
export const CONSOLE_WRITES = 'console-writes';

const GROUP_READS: readonly GroupRequestKind[] = ['list', 'describe', 'fetch-offsets', 'inspect'];

/**
 * Returns a read-only wrapper around `broker` if the client is the console and console writes are
 * disabled. Otherwise returns `broker` unchanged.
 */
export function brokerFor(clientName: string, broker: BrokerApi, consoleWrites = false): BrokerApi {
  return clientName === CONSOLE && !consoleWrites ? readOnly(broker) : broker;
}

function readOnly(broker: BrokerApi & Partial<ShareApi>): BrokerApi & ShareApi {
  return {
    describeCluster: () => broker.describeCluster(),
    describeTopics: (...request) => broker.describeTopics(...request),
    fetch: (request) => broker.fetch(request),
    listOffsets: (request) => broker.listOffsets(request),
    describeTopicConfig: (...request) => broker.describeTopicConfig(...request),
    describePartition: (tp) => broker.describePartition(tp),
    clusterHealth: () => broker.clusterHealth(),
    group: (request, options) =>
      GROUP_READS.includes(request.kind) ? broker.group(request, options) : reject(),
    share: (request) =>
      (request.kind === 'describe' || request.kind === 'offsets') && broker.share !== undefined
        ? broker.share(request)
        : reject(),
    transaction: (request) =>
      request.kind === 'list' || request.kind === 'describe'
        ? broker.transaction(request)
        : reject(),
    ask: (operation, request) => {
      const { needs } = definitionOf(operation);
      return needs === 'read' || needs.startsWith('describe')
        ? broker.ask(operation, request)
        : reject();
    },
    produce: reject,
    createTopic: reject,
    deleteTopic: reject,
    addPartitions: reject,
    alterTopicConfig: reject,
    transferLeadership: reject,
    initProducerId: reject,
    // Rejected because finding a coordinator can create the offsets topic.
    findCoordinator: reject,
  };
}

function reject(): Promise<never> {
  return Promise.reject(
    new BrokerError(
      'POLICY_VIOLATION',
      'The console of this broker is read-only. To allow writes, set console.writes to true and restart the broker.',
    ),
  );
}
