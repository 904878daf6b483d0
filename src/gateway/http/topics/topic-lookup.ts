/** Looks up topics, and retries broker calls through a failover. */
import type { TopicDescription } from '../../../api/broker-api.ts';
import { BrokerError, type ErrorName } from '../../../model/errors.ts';
import { retry } from '../../../platform/timers.ts';
import type { ClientCall } from '../request-handling/client-call.ts';

/** How long a request waits for a partition to get a leader. */
export const FAILOVER_MS_MAX = 20_000;
export const RETRY_BACKOFF = { initialMs: 20, maxMs: 1000 };

export interface LookupModules {
  /** Resolves when this broker has all metadata that was committed before the call. */
  readonly metadataCaughtUp?: (() => Promise<void>) | undefined;
}

/** Rejects with a BrokerError if this broker does not know the topic, or the client may not see it. */
export async function describeTopic(
  { broker }: ClientCall,
  topic: string,
  only?: readonly number[],
): Promise<TopicDescription> {
  const [found] = await broker.describeTopics([topic], { only });
  if (found?.topicId !== undefined) return found;
  const name = (found?.error?.name ?? 'UNKNOWN_TOPIC_OR_PARTITION') as ErrorName;
  throw new BrokerError(name, found?.error?.message);
}

/**
 * Like `describeTopic`, but if the topic is unknown, this catches up with the latest metadata and
 * tries again. A Kafka client would retry an unknown topic itself, but an HTTP client does not.
 */
export async function findTopic(
  call: ClientCall,
  topic: string,
  { metadataCaughtUp }: LookupModules,
  only?: readonly number[],
): Promise<TopicDescription> {
  try {
    return await describeTopic(call, topic, only);
  } catch (error) {
    if (isUnavailable(error)) {
      return retryDuringFailover(call, () => describeTopic(call, topic), isUnavailable);
    }
    if (!hasName(error, 'UNKNOWN_TOPIC_OR_PARTITION') || !metadataCaughtUp) throw error;
    await retryDuringFailover(call, metadataCaughtUp);
    return describeTopic(call, topic, only);
  }
}

/** Waits until this broker's ACLs are current. */
export function awaitPermissions(call: ClientCall): Promise<void> {
  return retryDuringFailover(call, async () => call.access.checkCurrent?.());
}

function isUnavailable(error: unknown): boolean {
  return hasName(error, 'LEADER_NOT_AVAILABLE');
}

export function hasName(error: unknown, name: ErrorName): boolean {
  return error instanceof BrokerError && error.errorName === name;
}

export function checkPartition(topic: string, partition: number, partitionCount: number): void {
  if (partition < partitionCount) return;
  throw new BrokerError(
    'UNKNOWN_TOPIC_OR_PARTITION',
    `Topic ${topic} has no partition ${partition}; its last partition is ${partitionCount - 1}.`,
  );
}

/** Repeats `attempt` while it fails with a retriable error that `isSafe` accepts. */
export function retryDuringFailover<T>(
  { clock, signal }: ClientCall,
  attempt: () => Promise<T>,
  isSafe: (error: BrokerError) => boolean = () => true,
): Promise<T> {
  const deadlineMs = clock.monotonic() + FAILOVER_MS_MAX;
  const mayRetry = (error: unknown): boolean =>
    error instanceof BrokerError &&
    error.retriable &&
    isSafe(error) &&
    clock.monotonic() < deadlineMs;
  return retry(clock, attempt, { backoff: RETRY_BACKOFF, mayRetry, signal });
}
