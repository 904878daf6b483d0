import { BrokerError } from '../model/errors.ts';
import { isOwnTopic, SCHEDULE_TOPIC, STREAM_TABLE_TOPIC } from '../model/topic-partition.ts';
import type { MetadataImage } from './metadata-image.ts';
import { deletedTopicError } from './deleted-topics.ts';
import type { Topic } from './entities.ts';
import { SCHEDULING_LEVEL } from './metadata-feature-level.ts';

const SHOWN_CHARACTERS_MAX = 60;

/** Returns the topic that a client wants to change. Internal topics are rejected. */
export function existingTopic(image: MetadataImage, name: string, topicId?: string): Topic {
  const shown =
    name.length <= SHOWN_CHARACTERS_MAX ? name : `${name.slice(0, SHOWN_CHARACTERS_MAX)}...`;
  // Clients cannot change internal topics, with two exceptions:
  // - STREAM_TABLE_TOPIC, which only holds cached state of durable streams. A client might also
  // have created a topic with this name before the name was reserved.
  // - SCHEDULE_TOPIC, if a client created it before the name was reserved.
  if (isOwnTopic(name) && name !== STREAM_TABLE_TOPIC && !isClientsScheduleTopic(image, name)) {
    throw new BrokerError(
      'INVALID_TOPIC_EXCEPTION',
      `The topic ${shown} is reserved for the broker; clients may not change it.`,
    );
  }
  const topic = image.topic(name);
  if (topic === undefined) {
    throw (
      deletedTopicError(image, name) ??
      new BrokerError('UNKNOWN_TOPIC_OR_PARTITION', `There is no topic "${shown}".`)
    );
  }
  rejectRecreated(topic, topicId);
  return topic;
}

/** The error is not UNKNOWN_TOPIC_ID, which clients would retry. */
export function rejectRecreated({ name, topicId }: Topic, expectedId: string | undefined): void {
  if (expectedId === undefined || expectedId === topicId) return;
  throw new BrokerError(
    'INVALID_REQUEST',
    `The topic ${name} was recreated in the meantime, so nothing was changed.`,
  );
}

/**
 * True if a client created its own topic with the name SCHEDULE_TOPIC, which older versions did not
 * reserve.
 *
 * The brokers create the internal topic of that name only from SCHEDULING_LEVEL on.
 * If the topic exists before then, a client must have created it.
 */
export function isClientsScheduleTopic(image: MetadataImage, name: string): boolean {
  return (
    name === SCHEDULE_TOPIC && image.level < SCHEDULING_LEVEL && image.topic(name) !== undefined
  );
}
