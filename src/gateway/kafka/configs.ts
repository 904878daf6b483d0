/** Helpers for Kafka's config requests. */
import type { Access } from '../../broker/access-control/authorizer-types.ts';
import type { BrokerApi } from '../../api/broker-api.ts';
import type { LocalBroker, TopicConfigDecision } from '../../cluster/local-broker.ts';
import { BrokerError } from '../../model/errors.ts';
import type { GroupConfigEntry } from '../../model/group-configs.ts';
import type { ConfigEntry } from '../../model/topic-admin-types.ts';
import { isNamedTwice } from './deduplicate-topic-names.ts';

/** Kafka's config resource types. */
export const TOPIC = 2;
export const BROKER = 4;
export const GROUP = 32;
/**
 * The resource types for loggers and client metrics. Kafka's tools ask for their configs, but
 * Flotilla has none.
 */
export const WITHOUT_CONFIGS: readonly number[] = [8, 16];

export type AnyConfigEntry = ConfigEntry | GroupConfigEntry;

/** Kafka's config source codes. */
export const CONFIG_SOURCES: Readonly<Record<AnyConfigEntry['source'], number>> = {
  group: 8,
  topic: 1,
  broker: 4,
  default: 5,
};

/**
 * The configs that have the type LIST in Kafka. An IncrementalAlterConfigs request can append
 * values to such a config.
 */
export const LISTS: ReadonlySet<string> = new Set([
  'cleanup.policy',
  'log.cleanup.policy',
  'log.dirs',
  'leader.replication.throttled.replicas',
  'follower.replication.throttled.replicas',
]);

export function noSuchConfigs(type: number): BrokerError {
  return new BrokerError(
    'INVALID_REQUEST',
    `Only topics (${TOPIC}), brokers (${BROKER}) and groups (${GROUP}) have configs, not resources of type ${type}.`,
  );
}

/**
 * Returns a function that throws a BrokerError for any resource that the request names twice. As in
 * Kafka, both changes to such a resource are rejected.
 */
export function rejectRepeats(
  resources: readonly { readonly resourceType: number; readonly resourceName: string }[],
): (type: number, name: string) => void {
  const isTwice = isNamedTwice(resources.map((one) => `${one.resourceType} ${one.resourceName}`));
  return (type, name) => {
    if (!isTwice(`${type} ${name}`)) return;
    throw new BrokerError('INVALID_REQUEST', `${name} appears twice in the request.`);
  };
}

/**
 * Changes a topic's configs. `decide` receives the current configs and returns the change to make.
 * The current configs come from the newest metadata, so a recent change made through another broker
 * is not overwritten.
 */
export async function changeFromNewest(
  broker: LocalBroker,
  name: string,
  { decide, validateOnly }: { decide: TopicConfigDecision; validateOnly: boolean },
): Promise<void> {
  if (!validateOnly) return broker.changeTopicConfig(name, decide);
  await broker.own.metadataCaughtUp();
  broker.own.checkTopicConfig(name, decide(await broker.describeTopicConfig(name)));
}

/**
 * Throws unless the resource name is this broker's node id, because a broker's configs must be
 * requested from that broker.
 */
export async function checkOwnName(name: string, broker: BrokerApi): Promise<void> {
  const { nodeId } = await broker.describeCluster();
  if (name === String(nodeId)) return;
  throw new BrokerError(
    'INVALID_REQUEST',
    `This is broker ${nodeId}; send the request to broker ${name}.`,
  );
}

/**
 * Checks the permission to alter a resource other than a topic or group. Changes to topic and group
 * configs are authorized later, by the broker operation.
 */
export function checkAlteration(type: number, access: Access): void {
  if (type !== TOPIC && type !== GROUP) access.check('alter-configs', { kind: 'cluster' });
}

/**
 * Throws unless the resource is a topic. Broker settings cannot be changed at runtime, except for
 * the replication throttles, which IncrementalAlterConfigs handles before it calls this function.
 */
export function rejectUnlessTopic(type: number): void {
  if (type === TOPIC) return;
  if (type !== BROKER) throw noSuchConfigs(type);
  throw new BrokerError(
    'INVALID_CONFIG',
    'The settings of a running broker cannot be changed; edit its configuration file and restart it.',
  );
}
