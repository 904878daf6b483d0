/**
 * Lets an admin request wait for the controller until its own timeout. Some clients do not retry
 * NOT_CONTROLLER, and none expects it from a cluster that is only moving its controller.
 */
import type { LocalBroker } from '../../cluster/local-broker.ts';
import { BrokerError, type ErrorName } from '../../model/errors.ts';
import type { Clock } from '../../platform/clock.ts';
import { backoffMs, sleep } from '../../platform/timers.ts';
import type { ApiName } from '../../protocol/kafka/api-registry.ts';
import type { KafkaRequest } from '../../protocol/kafka/frames.ts';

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

/** The controller is missing or busy, and nothing has been changed. */
const NOT_ACCEPTED: ReadonlySet<ErrorName> = new Set<ErrorName>([
  'NOT_CONTROLLER',
  'NOT_LEADER_OR_FOLLOWER',
  'LEADER_NOT_AVAILABLE',
  'THROTTLING_QUOTA_EXCEEDED',
]);

/** For a request without a timeout. Long enough for several elections. */
const DEFAULT_WAIT_MS = 5000;
const WAIT_MS_MAX = 300_000;
const BACKOFF = { initialMs: 20, maxMs: 500 };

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
  const retry = async <T>(change: () => Promise<T>): Promise<T> => {
    for (let retries = 0; ; retries += 1) {
      try {
        return await change();
      } catch (error) {
        if (!(error instanceof BrokerError && NOT_ACCEPTED.has(error.errorName))) throw error;
        const pauseMs = backoffMs(retries, BACKOFF);
        // A broker that may be cut off from the controller lets its client try another broker.
        const waitMsMax = broker.connectivity().isPartial() ? DEFAULT_WAIT_MS : WAIT_MS_MAX;
        if (clock.monotonic() + pauseMs - startMs >= Math.min(timeoutMs, waitMsMax)) throw error;
        await sleep(clock, pauseMs, leaving).catch(() => Promise.reject(error));
      }
    }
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
