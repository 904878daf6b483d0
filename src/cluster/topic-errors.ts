import { shellOperand } from '../base/shell-quoting.ts';
import { deletedTopicError } from '../metadata/deleted-topics.ts';
import type { MetadataImage } from '../metadata/metadata-image.ts';
import { BrokerError } from '../model/errors.ts';
import { METADATA_TOPIC, STREAM_TABLE_TOPIC, topicNameFault } from '../model/topic-partition.ts';
import { GROUPS_TOPIC, SCHEDULE_TOPIC, TRANSACTIONS_TOPIC } from '../model/topic-partition.ts';
import { withNext } from '../model/problem.ts';

/** The maximum length of a topic name in error messages. Longer names are truncated. */
const SHOWN_CHARACTERS_MAX = 60;

/** What makes the brokers create each internal topic. Its name is reserved, so no user can. */
const FIRST_USES: ReadonlyMap<string, string> = new Map([
  [GROUPS_TOPIC, 'consumer group'],
  [TRANSACTIONS_TOPIC, 'transactional producer'],
  [SCHEDULE_TOPIC, 'scheduled record'],
  [STREAM_TABLE_TOPIC, 'checkpoint of durable streams'],
]);

/**
 * Creates an error of which one request can cause thousands. Capturing their stacks took a quarter
 * of the time of such a request, and only the name and message reach the client.
 */
export function withoutStack(create: () => BrokerError): BrokerError {
  const v8 = Error as unknown as { stackTraceLimit: number };
  const { stackTraceLimit } = v8;
  v8.stackTraceLimit = 0;
  try {
    return create();
  } finally {
    v8.stackTraceLimit = stackTraceLimit;
  }
}

export function unknownTopic(
  image: Pick<MetadataImage, 'entries'>,
  name: string,
  streamsTopic?: string,
): BrokerError {
  const deleted = deletedTopicError(image, name);
  if (deleted !== undefined) return deleted;
  const firstUse = FIRST_USES.get(name);
  if (firstUse !== undefined) {
    return new BrokerError(
      'UNKNOWN_TOPIC_OR_PARTITION',
      `There is no topic "${name}" yet; the brokers create it for the first ${firstUse}.`,
    );
  }
  // An ordinary topic with that name would disable streams.
  if (name === streamsTopic) {
    return new BrokerError(
      'UNKNOWN_TOPIC_OR_PARTITION',
      `There is no topic "${name}" yet; the brokers create it for the first durable stream, so send a PUT /v1/stream/NAME first.`,
    );
  }
  return (
    illegalName(name) ??
    new BrokerError(
      'UNKNOWN_TOPIC_OR_PARTITION',
      withNext(
        `There is no topic "${name}"`,
        `create it with: npx flotilla topic create ${shellOperand(name)}`,
      ),
    )
  );
}

/** Clients must not produce to topics that the brokers write themselves. */
export function rejectWriteToInternalTopic(name: string): void {
  if (name === METADATA_TOPIC) {
    throw new BrokerError(
      'CLUSTER_AUTHORIZATION_FAILED',
      `Clients may not write to ${METADATA_TOPIC}; use the topic commands instead.`,
    );
  }
  if (name === GROUPS_TOPIC) {
    throw new BrokerError(
      'INVALID_TOPIC_EXCEPTION',
      `Clients may not write to ${GROUPS_TOPIC}; commit offsets instead.`,
    );
  }
  if (name === TRANSACTIONS_TOPIC) {
    throw new BrokerError(
      'INVALID_TOPIC_EXCEPTION',
      `Clients may not write to ${TRANSACTIONS_TOPIC}; use a transactional producer instead.`,
    );
  }
  if (name === SCHEDULE_TOPIC) {
    throw new BrokerError(
      'INVALID_TOPIC_EXCEPTION',
      `Clients may not write to ${SCHEDULE_TOPIC}; use producer.schedule instead.`,
    );
  }
}

/**
 * Rejects reads of the internal topic that stores scheduled records. It holds records for all
 * topics, so reading it would bypass the ACLs of those topics.
 */
export function rejectReadOfScheduleTopic(name: string): void {
  if (name !== SCHEDULE_TOPIC) return;
  throw new BrokerError(
    'TOPIC_AUTHORIZATION_FAILED',
    withNext(
      `Clients may not read ${SCHEDULE_TOPIC}`,
      'list pending records with: npx flotilla scheduled list TOPIC',
    ),
  );
}

/** Returns the error for an invalid topic name, or undefined if the name is valid. */
export function illegalName(name: string): BrokerError | undefined {
  const fault = topicNameFault(name);
  if (fault === undefined) return undefined;
  return new BrokerError('INVALID_TOPIC_EXCEPTION', `The topic name "${showName(name)}" ${fault}.`);
}

/** Sanitizes a name, which may contain any characters and is printed on terminals. */
function showName(name: string): string {
  const shown = name.replaceAll(/[^\x20-\x7e]/g, '?');
  if (shown.length <= SHOWN_CHARACTERS_MAX) return shown;
  return `${shown.slice(0, SHOWN_CHARACTERS_MAX - 3)}...`;
}

export function configsChanged(topic: string): BrokerError {
  return new BrokerError(
    'INVALID_REQUEST',
    `The configs of ${topic} were changed in the meantime, so this change was not applied.`,
  );
}
