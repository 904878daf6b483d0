import { BrokerError } from '../model/errors.ts';
import type { NodeId } from '../model/ids.ts';
import { SCHEDULE_TOPIC } from '../model/topic-partition.ts';
import type { MetadataContext, MetadataDecision } from './controller-handler-types.ts';
import { isClientsScheduleTopic } from './topic-lookup.ts';
import type { MetadataImage } from './metadata-image.ts';
import { BASE_LEVEL, METADATA_LEVEL } from './metadata-feature-level.ts';
import { DONE, type MetadataRequestOf } from './controller-requests.ts';
import { unfencedBrokers } from './fenced-brokers.ts';
import { formingOf, requireFormed } from './forming.ts';

/**
 * Handles a request to finalize an upgrade, which raises the cluster's metadata level (feature
 * version). Brokers on an older release can no longer join after that, so an operator has to
 * request it. Only a new cluster finalizes automatically, because it has no older release to roll
 * back to.
 */
export function finalizeUpgrade(
  image: MetadataImage,
  request: MetadataRequestOf<'finalize-upgrade'>,
  context: MetadataContext,
): MetadataDecision {
  if (request.isAutomatic) return levelOfNewCluster(image, request, context);
  if (request.level !== undefined) return baseLevelOf(image);
  if (image.level >= METADATA_LEVEL) return NOTHING;
  const behind = brokersBehind(image, context, METADATA_LEVEL);
  if (behind.length > 0) {
    requireFormed(image, 'The metadata level can be raised');
    const brokers = behind.length === 1 ? 'Broker' : 'Brokers';
    throw new BrokerError(
      'UNSUPPORTED_VERSION',
      `${brokers} ${behind.join(', ')} did not yet register with this version; upgrade and start them, then try again.`,
    );
  }
  return upgradedTo(image, METADATA_LEVEL);
}

/**
 * Raises a cluster that an older release created. This does not wait for absent brokers, because
 * the running ones already use every feature of that level. One that returns unupgraded is refused.
 */
function baseLevelOf(image: MetadataImage): MetadataDecision {
  if (image.level >= BASE_LEVEL || formingOf(image) !== undefined) return NOTHING;
  return upgradedTo(image, BASE_LEVEL);
}

function upgradedTo(image: MetadataImage, level: number): MetadataDecision {
  // Reject the upgrade if a client has created a topic with the name reserved for scheduled
  // records. That topic would become the internal one, and the brokers would deliver its records
  // without any permission check.
  if (isClientsScheduleTopic(image, SCHEDULE_TOPIC)) {
    throw new BrokerError(
      'POLICY_VIOLATION',
      `This version reserves the topic name ${SCHEDULE_TOPIC}; delete that topic, then try again.`,
    );
  }
  return raisedTo(level);
}

const NOTHING: MetadataDecision = { response: DONE, records: [] };

/**
 * Sets the initial metadata level (feature version) of a new cluster. An existing level is never
 * raised here, even if a newer broker joins, because raising it would prevent the brokers from
 * being downgraded.
 */
function levelOfNewCluster(
  image: MetadataImage,
  { expectedBrokers = 0, level = 0 }: MetadataRequestOf<'finalize-upgrade'>,
  context: MetadataContext,
): MetadataDecision {
  const wanted = Math.min(level, METADATA_LEVEL);
  const isNew = image.level === 0 && wanted > 0;
  if (!isNew || image.brokers.length < expectedBrokers) return NOTHING;
  return brokersBehind(image, context, wanted).length > 0 ? NOTHING : raisedTo(wanted);
}

function raisedTo(level: number): MetadataDecision {
  return { response: DONE, records: [{ kind: 'level-raised', level }] };
}

/**
 * Returns the brokers that might not support the `wanted` metadata level (feature version). A
 * broker that has a metadata replica but has never registered is included too. Its version is
 * unknown, and it would halt on a record that it does not understand.
 */
function brokersBehind(
  image: MetadataImage,
  { metadataMembers }: MetadataContext,
  wanted: number,
): NodeId[] {
  const older = unfencedBrokers(image).filter(({ level = 0 }) => level < wanted);
  const unknown = [...metadataMembers].filter((id) => image.broker(id) === undefined);
  return [...older.map(({ nodeId }) => nodeId), ...unknown].toSorted((a, b) => a - b);
}
