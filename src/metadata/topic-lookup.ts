import { BrokerError } from '../model/errors.ts';
import { isOwnTopic, SCHEDULE_TOPIC, STREAM_TABLE_TOPIC } from '../model/topic-partition.ts';
import type { MetadataImage } from './image.ts';
import type { Topic } from './broker-and-topic-types.ts';
import { SCHEDULING_LEVEL } from './metadata-feature-level.ts';

const SHOWN_CHARACTERS_MAX = 60;

/** Returns the topic that a client wants to change. Internal topics are rejected. */
export function existingTopic(image: MetadataImage, name: string): Topic {
  const shown =
    name.length <= SHOWN_CHARACTERS_MAX ? name : `${name.slice(0, SHOWN_CHARACTERS_MAX)}...`;
  // Clients cannot change internal topics, with two exceptions. One is STREAM_TABLE_TOPIC, because
  // it only holds cached state of durable streams, and because a client might have created a topic
  // with that name before the name was reserved. The other is SCHEDULE_TOPIC, but only if the
  // existing topic with that name belongs to a client.
  if (isOwnTopic(name) && name !== STREAM_TABLE_TOPIC && !isClientsScheduleTopic(image, name)) {
    throw new BrokerError(
      'INVALID_TOPIC_EXCEPTION',
      `The topic ${shown} is reserved for the broker; clients may not change it.`,
    );
  }
  const topic = image.topic(name);
  if (topic === undefined) {
    throw new BrokerError('UNKNOWN_TOPIC_OR_PARTITION', `There is no topic "${shown}".`);
  }
  return topic;
}

/**
 * True if `name` is SCHEDULE_TOPIC, but the existing topic with that name belongs to a client. The
 * client could have created it in an older version, which did not reserve the name.
 *
 * Brokers create their internal topic only after the upgrade is finalized. So a topic that exists
 * before then must be a client's.
 */
export function isClientsScheduleTopic(image: MetadataImage, name: string): boolean {
  return (
    name === SCHEDULE_TOPIC && image.level < SCHEDULING_LEVEL && image.topic(name) !== undefined
  );
}
