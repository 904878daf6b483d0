/** Validates and describes group configs. */
import { DEFAULT_ORIGIN } from '../config/layers.ts';
import { nearestName } from '../base/nearest-name.ts';
import { readSetting, showValue } from '../config/setting-definition.ts';
import { type BrokerConfig, configValue } from '../config/resolved-config.ts';
import { createDeadLetterTopic } from '../model/dead-letter-topic.ts';
import { BrokerError } from '../model/errors.ts';
import type { GroupConfigEntry } from '../model/group-configs.ts';
import { defaultOf, GROUP_SETTINGS, compute } from './group-configs.ts';
import { changedConfigs, type MetadataImage } from './metadata-image.ts';
import { topicConfigOf } from './topic-configs.ts';
import { withNext, type ErrorDetail } from '../model/problem.ts';

const NAMES = Object.keys(GROUP_SETTINGS);
const DEAD_LETTER_TOPIC = 'errors.deadletterqueue.topic.name';
const TOPIC_NAME = /^(?!__)[\w.-]+$/;
/**
 * The maximum length of a config value. It also applies to numbers and booleans, which could
 * otherwise be padded with any amount of whitespace.
 */
const VALUE_LENGTH_MAX = 1000;

interface ConfigContext {
  readonly image: Pick<MetadataImage, 'topic'>;
  readonly broker: BrokerConfig;
}

/**
 * Applies the changes to the group's configs and returns the result. A null value restores the
 * default. Throws INVALID_CONFIG for an invalid change.
 *
 * Unchanged configs are not validated. One of them might have become invalid, for example because
 * its dead-letter topic was deleted, and that must not block an unrelated change.
 */
export function checkedGroupConfigs(
  before: ReadonlyMap<string, string>,
  changes: ReadonlyMap<string, string | null>,
  { image, broker }: ConfigContext,
): ReadonlyMap<string, string> {
  for (const [name, value] of changes) checkValue(name, value, broker);
  const after = changedConfigs(before, changes);
  const config = compute(after, broker);
  for (const kind of ['consumer', 'share'] as const) {
    const [interval, timeout] = [`${kind}.heartbeat.interval.ms`, `${kind}.session.timeout.ms`];
    const { heartbeatIntervalMs, sessionTimeoutMs } = config[kind];
    if (heartbeatIntervalMs < sessionTimeoutMs) continue;
    if (!changes.has(interval) && !changes.has(timeout)) continue;
    throw invalid(
      `${interval} is ${heartbeatIntervalMs}; it must be less than ${timeout}, which is ${sessionTimeoutMs}.`,
    );
  }
  const { deadLetters } = config.share;
  if (deadLetters !== undefined && changes.has(DEAD_LETTER_TOPIC)) {
    checkDeadLetterTopic(deadLetters.topic, { image, broker });
  }
  return after;
}

function checkValue(name: string, text: string | null, broker: BrokerConfig): void {
  if (!Object.hasOwn(GROUP_SETTINGS, name)) {
    const shown = name.length <= 60 ? name : `${name.slice(0, 60)}...`;
    const nearest = nearestName(name, NAMES);
    const hint = nearest === undefined ? '' : `; the nearest name is ${nearest}`;
    throw invalid(`"${shown}" is not a group config${hint}.`);
  }
  if (text === null) return;
  if (text.length > VALUE_LENGTH_MAX) throw invalid(`The value of ${name} is too long.`);
  const { schema, bounds } = GROUP_SETTINGS[name]!;
  const read = readSetting(schema, text);
  if (read.kind === 'fault') throw invalid(`${name} is ${read.fault}.`);
  if (bounds === undefined) return;
  const value = read.value as number;
  const [least, most] = bounds.map((bound) => configValue(broker, bound)) as [number, number];
  if (value >= least && value <= most) return;
  throw invalid(
    `${name} is ${value}; it must be from ${least} to ${most} (${bounds.join(' and ')} of the brokers).`,
  );
}

/**
 * Validates the name of a dead letter topic. The broker writes dead letters with its own
 * permissions, so the topic must explicitly allow this use.
 */
function checkDeadLetterTopic(name: string, { image, broker }: ConfigContext): void {
  if (!TOPIC_NAME.test(name)) {
    throw invalid(
      `${DEAD_LETTER_TOPIC} must be the name of a topic that does not begin with two underscores.`,
    );
  }
  const prefix = broker.errorsDeadletterqueueTopicNamePrefix;
  if (!name.startsWith(prefix)) {
    throw invalid(
      `The name of a topic for dead letters must begin with "${prefix}" (errors.deadletterqueue.topic.name.prefix of the brokers); ${name} does not.`,
    );
  }
  const topic = image.topic(name);
  if (topic === undefined) {
    if (broker.errorsDeadletterqueueAutoCreateTopicsEnable) return;
    throw invalid({
      ...withNext(
        `There is no topic ${name} for dead letters`,
        `create it: ${createDeadLetterTopic(name)}`,
      ),
      reason: 'no-dead-letter-topic',
    });
  }
  if (topicConfigOf(topic.configs, broker).errorsDeadletterqueueGroupEnable) return;
  throw invalid(
    withNext(
      `The topic ${name} does not accept dead letters`,
      `allow them: npx flotilla topic config ${name} --set errors.deadletterqueue.group.enable=true`,
    ),
  );
}

/**
 * Describes all configs of a group. `own` holds the values that are set on the group itself, and
 * the other configs show their defaults.
 */
export function describeGroupConfigs(
  own: ReadonlyMap<string, string>,
  broker: BrokerConfig,
): GroupConfigEntry[] {
  const names = NAMES.filter((name) => GROUP_SETTINGS[name]!.isUnlisted !== true || own.has(name));
  return names.map((name) => {
    const { fallback, doc, hasEffect = true } = GROUP_SETTINGS[name]!;
    const isOfBroker = fallback !== undefined && broker.origins[fallback] !== DEFAULT_ORIGIN;
    const inherited = {
      name: fallback ?? name,
      value: showValue(defaultOf(name, broker)),
      source: isOfBroker ? 'broker' : 'default',
    } as const;
    const value = own.get(name);
    const set = value === undefined ? [] : [{ name, value, source: 'group' } as const];
    const synonyms = [...set, inherited];
    return { ...synonyms[0]!, name, documentation: doc, hasEffect, synonyms };
  });
}

function invalid(message: string | ErrorDetail): BrokerError {
  return new BrokerError('INVALID_CONFIG', message);
}
