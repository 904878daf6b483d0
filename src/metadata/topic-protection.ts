/**
 * Protects topics against accidents. `delete.topic.enable=false` refuses a topic's deletion. If the
 * topic itself sets it, it also refuses trims and config changes that drop records.
 *
 * A topic without the config is protected if any broker has the setting, so that the outcome does
 * not depend on which broker is the controller.
 */
import type { BrokerConfig } from '../config/resolved-config.ts';
import { BrokerError } from '../model/errors.ts';
import type { Uuid } from '../model/ids.ts';
import type { ConfigEntry } from '../model/topic-admin-types.ts';
import { STREAM_TABLE_TOPIC } from '../model/topic-partition.ts';
import { DELETE_ENABLE, liftCommand } from '../model/protection.ts';
import { isRestoring } from './archive-entries.ts';
import { mayDropRecords } from './cleanup-policy.ts';
import { STREAMS_CONFIG } from './durable-stream-topics.ts';
import type { Topic } from './entities.ts';
import { unfencedBrokers } from './fenced-brokers.ts';
import type { MetadataImage } from './metadata-image.ts';
import { TOPIC_SETTINGS, topicConfigOf } from './topic-configs.ts';
import { withNext } from '../model/problem.ts';

type Changes = ReadonlyMap<string, string | null>;

/** Returns the error for deleting the topic, or undefined if it may be deleted. */
export function deletionRefusal(
  image: MetadataImage,
  topic: Topic,
  config: BrokerConfig,
): BrokerError | undefined {
  if (isRestoring(image, topic) || isObsoleteCheckpoints(image, topic)) return undefined;
  const isOwn = topic.configs.has(DELETE_ENABLE);
  if (!(isOwn ? protectsItself(topic.configs, config) : brokersProtect(image, config)))
    return undefined;
  const reason = isOwn
    ? `The topic ${topic.name} is protected by its config ${DELETE_ENABLE}=false.`
    : `The topic ${topic.name} was not deleted, because a broker has ${DELETE_ENABLE}=false.`;
  const next = `To delete it, first run: ${liftCommand(topic.name)}`;
  return new BrokerError('TOPIC_DELETION_DISABLED', withNext(reason, next));
}

/** Returns the error for deleting records by offset, or undefined if the protection allows it. */
export function trimRefusal(
  image: MetadataImage,
  topic: Topic,
  config: BrokerConfig,
): BrokerError | undefined {
  // A restore trims each partition to the start that it had in the archive.
  if (!protectsItself(topic.configs, config) || isRestoring(image, topic)) return undefined;
  return violation(topic, 'its records cannot be deleted');
}

/** Returns the error for these valid config changes, or undefined if the protection allows them. */
export function changeRefusal(
  topic: Topic,
  changes: Changes,
  config: BrokerConfig,
): BrokerError | undefined {
  if (!protectsItself(topic.configs, config)) return undefined;
  if (mayDropRecords(topic.configs, changes, config))
    return violation(topic, 'its configs cannot be changed to keep fewer records');
  // AlterConfigs resets every config that it does not name, which would lift the protection unnoticed.
  if (changes.get(DELETE_ENABLE) !== null) return undefined;
  return violation(
    topic,
    `that config cannot be reset. To keep it, name ${DELETE_ENABLE}=false in the request`,
  );
}

/** Adds the brokers' protection to a topic's described configs. */
export function withBrokersProtection(
  entries: ConfigEntry[],
  image: MetadataImage,
  config: BrokerConfig,
): ConfigEntry[] {
  if (!brokersProtect(image, config)) return entries;
  if (entries.some(({ name }) => name === DELETE_ENABLE)) return entries;
  const own = { name: DELETE_ENABLE, value: 'false', source: 'broker' } as const;
  const documentation = TOPIC_SETTINGS[DELETE_ENABLE]!.doc;
  return [...entries, { ...own, documentation, hasEffect: true, synonyms: [own] }];
}

function protectsItself(configs: ReadonlyMap<string, string>, config: BrokerConfig): boolean {
  return configs.has(DELETE_ENABLE) && !topicConfigOf(configs, config).deleteTopicEnable;
}

/** This broker may not have registered its own setting yet. */
function brokersProtect(image: MetadataImage, config: BrokerConfig): boolean {
  return (
    !config.deleteTopicEnable ||
    unfencedBrokers(image).some(({ defaults }) => defaults?.[DELETE_ENABLE] === 'false')
  );
}

/** The brokers delete these themselves, once the streams topic is gone. */
function isObsoleteCheckpoints(image: MetadataImage, { name, configs }: Topic): boolean {
  const owner = name === STREAM_TABLE_TOPIC ? configs.get(STREAMS_CONFIG) : undefined;
  return owner !== undefined && image.topicById(owner as Uuid) === undefined;
}

function violation({ name }: Topic, consequence: string): BrokerError {
  return new BrokerError(
    'POLICY_VIOLATION',
    withNext(
      `The topic ${name} is protected by its config ${DELETE_ENABLE}=false, so ${consequence}.`,
      `To lift the protection, run: ${liftCommand(name)}`,
    ),
  );
}
