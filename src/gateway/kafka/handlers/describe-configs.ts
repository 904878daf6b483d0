/**
 * DescribeConfigs v1-4: the configs of a topic, a group or this broker, each with the source of its
 * value. From v3 the response includes types and documentation.
 */
import { groupConfigs } from '../../../broker/admin-operation-registry.ts';
import {
  isInt32,
  kindOf,
  type Setting,
  type SettingKind,
} from '../../../config/setting-definition.ts';
import { SETTINGS } from '../../../config/settings.ts';
import { GROUP_SETTINGS } from '../../../metadata/group-configs.ts';
import { TOPIC_SETTINGS } from '../../../metadata/topic-configs.ts';
import type { RequestBody, ResponseDraft } from '../../../protocol/kafka/api-registry.ts';
import type { CallContext, Handler } from '../handler-types.ts';
import {
  type AnyConfigEntry,
  BROKER,
  checkOwnName,
  CONFIG_SOURCES,
  GROUP,
  LISTS,
  noSuchConfigs,
  TOPIC,
  WITHOUT_CONFIGS,
} from '../configs.ts';
import { kafkaError, NO_ERROR } from '../error-codes.ts';

type RequestedResource = RequestBody<'DescribeConfigs'>['resources'][number];
type Described = ResponseDraft<'DescribeConfigs'>['results'][number];

/** Kafka's ConfigType. */
const TYPES: Readonly<Record<SettingKind, number>> = {
  boolean: 1,
  string: 2,
  integer: 5,
  number: 6,
  array: 7,
};
const LIST = TYPES.array;
const [INT, SHORT, LONG] = [3, 4, 5];

/**
 * The type reported for a numeric config is normally derived from its range of valid values. For
 * these configs that would differ from the type that Kafka reports, so Kafka's type is listed here.
 */
const TYPES_OF_KAFKA: ReadonlyMap<string, number> = new Map([
  ['index.interval.bytes', INT],
  ['segment.index.bytes', INT],
  ['internal.segment.bytes', INT],
  ['offsets.topic.replication.factor', SHORT],
  ['leader.imbalance.check.interval.seconds', LONG],
  ['replica.lag.time.max.ms', LONG],
  ['offsets.retention.check.interval.ms', LONG],
  ['log.retention.check.interval.ms', LONG],
]);

export const describeConfigs: Handler<'DescribeConfigs'> = async ({ body }, at) => {
  return { results: await Promise.all(body.resources.map((wanted) => describe(wanted, body, at))) };
};

async function describe(
  { resourceType, resourceName, configurationKeys }: RequestedResource,
  { includeSynonyms, includeDocumentation }: RequestBody<'DescribeConfigs'>,
  at: CallContext,
): Promise<Described> {
  try {
    const entries = await entriesOf(resourceType, resourceName, at);
    // An empty list requests all configs, like null.
    const names = new Set(configurationKeys);
    const wanted = entries.filter(({ name }) => names.size === 0 || names.has(name));
    const configs = wanted.map((entry) => {
      const source = CONFIG_SOURCES[entry.source];
      const configType = typeOf(resourceType, entry.name);
      const isUnset = entry.value === '' && configType !== LIST && resourceType !== GROUP;
      return {
        name: entry.name,
        value: isUnset ? null : entry.value,
        readOnly: resourceType === BROKER,
        configSource: source,
        isSensitive: false,
        synonyms: includeSynonyms && !isUnset ? synonymsOf(entry) : [],
        configType,
        documentation: includeDocumentation ? documentationOf(entry) : null,
      };
    });
    return { errorCode: NO_ERROR, errorMessage: null, resourceType, resourceName, configs };
  } catch (error) {
    return { ...kafkaError(error), resourceType, resourceName, configs: [] };
  }
}

function synonymsOf({
  synonyms = [],
  ...entry
}: AnyConfigEntry): Described['configs'][number]['synonyms'] {
  const all = synonyms.length === 0 ? [entry] : synonyms;
  return all.map(({ name, value, source }) => ({ name, value, source: CONFIG_SOURCES[source] }));
}

function documentationOf({ documentation, hasEffect }: AnyConfigEntry): string {
  return hasEffect ? documentation : `Accepted without effect. ${documentation}`;
}

async function entriesOf(
  type: number,
  name: string,
  { broker }: CallContext,
): Promise<readonly AnyConfigEntry[]> {
  if (type === GROUP) return broker.ask(groupConfigs, { groupId: name });
  if (type === TOPIC) {
    // MirrorMaker would copy an inherited config that Kafka does not have, and Kafka would reject it.
    return (await broker.describeTopicConfig(name)).filter(
      (entry) => entry.source === 'topic' || TOPIC_SETTINGS[entry.name]?.isUnlisted !== true,
    );
  }
  if (WITHOUT_CONFIGS.includes(type)) return [];
  if (type !== BROKER) throw noSuchConfigs(type);
  // An empty name requests the cluster-wide dynamic defaults, which Flotilla does not have.
  if (name === '') return [];
  await checkOwnName(name, broker);
  return broker.own.describeConfig();
}

function typeOf(type: number, name: string): number {
  if (LISTS.has(name)) return LIST;
  const known = TYPES_OF_KAFKA.get(name);
  if (known !== undefined) return known;
  const settings: Readonly<Record<string, Setting | undefined>> =
    type === TOPIC ? TOPIC_SETTINGS : type === GROUP ? GROUP_SETTINGS : SETTINGS;
  const setting = settings[name];
  if (setting === undefined) return TYPES.string;
  return isInt32(setting.schema) ? INT : TYPES[kindOf(setting.schema)];
}
