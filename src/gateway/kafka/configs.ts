/** Configs as Kafka's messages have them. */
import type { Access } from '../../broker/guard/access.ts';
import type { BrokerApi } from '../../broker/api.ts';
import type { LocalBroker, TopicConfigDecision } from '../../broker/local-api.ts';
import { BrokerError } from '../../model/errors.ts';
import type { GroupConfigEntry } from '../../model/group-configs.ts';
import type { ConfigEntry } from '../../model/topics.ts';
import { isNamedTwice } from './names.ts';

/** Kafka's: kinds of what has configs. */
export const TOPIC = 2;
export const BROKER = 4;
export const GROUP = 32;
/** Loggers and metrics of clients: Kafka's tools ask for their configs, of which there are none here. */
export const WITHOUT_CONFIGS: readonly number[] = [8, 16];

export type AnyConfigEntry = ConfigEntry | GroupConfigEntry;

/** Kafka's: who set the value. */
export const CONFIG_SOURCES: Readonly<Record<AnyConfigEntry['source'], number>> = {
  group: 8,
  topic: 1,
  broker: 4,
  default: 5,
};

/** The settings that are lists in Kafka, to which a request can add values. */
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

/** Kafka refuses both changes of a resource that a request names twice. Throws a BrokerError. */
export function refuseRepeats(
  resources: readonly { readonly resourceType: number; readonly resourceName: string }[],
): (type: number, name: string) => void {
  const isTwice = isNamedTwice(resources.map((one) => `${one.resourceType} ${one.resourceName}`));
  return (type, name) => {
    if (!isTwice(`${type} ${name}`)) return;
    throw new BrokerError('INVALID_REQUEST', `${name} appears twice in the request.`);
  };
}

/** For changes that start from the present configs. The last one may have gone through another broker, and must not be lost here. */
export async function changeFromNewest(
  broker: LocalBroker,
  name: string,
  { decide, validateOnly }: { decide: TopicConfigDecision; validateOnly: boolean },
): Promise<void> {
  if (!validateOnly) return broker.changeTopicConfig(name, decide);
  await broker.own.metadataCaughtUp();
  broker.own.checkTopicConfig(name, decide(await broker.describeTopicConfig(name)));
}

/** Configs of a broker are asked for at that broker. */
export async function checkOwnName(name: string, broker: BrokerApi): Promise<void> {
  const { nodeId } = await broker.describeCluster();
  if (name === String(nodeId)) return;
  throw new BrokerError('INVALID_REQUEST', `This is broker ${nodeId}; ask broker ${name} itself.`);
}

/** The configs of topics and groups are guarded by the broker. */
export function checkAlteration(type: number, access: Access): void {
  if (type !== TOPIC && type !== GROUP) access.check('alter-configs', { kind: 'cluster' });
}

/** Settings of a broker do not change while it runs. */
export function refuseUnlessTopic(type: number): void {
  if (type === TOPIC) return;
  if (type !== BROKER) throw noSuchConfigs(type);
  throw new BrokerError(
    'INVALID_CONFIG',
    'The settings of a running broker cannot be changed; edit its configuration file and restart it.',
  );
}
