/**
 * Lets an admin request wait for the controller until its own timeout. Some clients do not retry
 * NOT_CONTROLLER, and none expects it from a cluster that is only moving its controller.
 */
import type { LocalBroker } from '../../cluster/local-broker.ts';
import { BrokerError } from '../../model/errors.ts';
import type { Clock } from '../../platform/clock.ts';
import type { ApiName } from '../../protocol/kafka/api-registry.ts';
import type { KafkaRequest } from '../../protocol/kafka/frames.ts';
import { retryAdminChange } from '../retry-admin-change.ts';

const CHANGES_METADATA: ReadonlySet<ApiName> = new Set<ApiName>([
  'CreateTopics',
  'DeleteTopics',
  'CreatePartitions',
  'AlterConfigs',
  'IncrementalAlterConfigs',
  'AlterPartitionReassignments',
  'CreateAcls',
  'DeleteAcls',
  'AlterClientQuotas',
  'AlterUserScramCredentials',
  'UnregisterBroker',
]);

/** For a request without a timeout. Long enough for several elections. */
const DEFAULT_WAIT_MS = 5000;
const WAIT_MS_MAX = 300_000;
const NO_CONTROLLER = 'The metadata partition has no leader that this broker can reach.';

/**
 * Returns the broker that should handle `request`. `leaving` is aborted when the connection is about
 * to close.
 */
export function waitingForController(
  broker: LocalBroker,
  { name, body }: KafkaRequest,
  { clock, leaving }: { readonly clock: Clock; readonly leaving: AbortSignal },
): LocalBroker {
  if (!CHANGES_METADATA.has(name)) return broker;
  const timeoutMs = 'timeoutMs' in body && body.timeoutMs > 0 ? body.timeoutMs : DEFAULT_WAIT_MS;
  const startMs = clock.monotonic();
  // A broker that may be cut off from the controller lets its client try another broker.
  const deadlineMs = (): number =>
    startMs +
    Math.min(timeoutMs, broker.connectivity().isPartial() ? DEFAULT_WAIT_MS : WAIT_MS_MAX);
  const retry = <T>(change: () => Promise<T>): Promise<T> => {
    // A connection's admin requests run one at a time, and each attempt waits for an election. Those
    // waits would add up, and hold up the writes behind them.
    const isOverdue = clock.monotonic() >= Math.max(deadlineMs(), startMs + DEFAULT_WAIT_MS);
    if (isOverdue && broker.connectivity().lacksController()) {
      return Promise.reject(new BrokerError('LEADER_NOT_AVAILABLE', NO_CONTROLLER));
    }
    return retryAdminChange(change, { clock, leaving }, deadlineMs);
  };
  return {
    ...broker,
    createTopic: (...args) => retry(() => broker.createTopic(...args)),
    deleteTopic: (...args) => retry(() => broker.deleteTopic(...args)),
    addPartitions: (...args) => retry(() => broker.addPartitions(...args)),
    alterTopicConfig: (...args) => retry(() => broker.alterTopicConfig(...args)),
    changeTopicConfig: (...args) => retry(() => broker.changeTopicConfig(...args)),
    limitCopies: (...args) => retry(() => broker.limitCopies(...args)),
    ask: (operation, asked) => retry(() => broker.ask(operation, asked)),
  };
}
