import type { ConfigEntry } from '../../api/broker-api.ts';
import type { GroupConfigEntry } from '../../model/group-configs.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { protocolError } from '../error-mapping.ts';
import { ConfigResourceTypes, ConfigSource } from '../kafkajs-enums.ts';
import { KafkaJSNonRetriableError, KafkaJSNotImplemented } from '../errors.ts';
import type {
  Admin,
  ConfigEntries,
  DescribeConfigResponse,
  ResourceConfigQuery,
} from '../types/admin.ts';
import { checkName, configsOf, idOf } from './validate-arguments.ts';

const { TOPIC, GROUP, BROKER } = ConfigResourceTypes;
const SOURCES = {
  topic: ConfigSource.TOPIC_CONFIG,
  // Kafka's DYNAMIC_GROUP_CONFIG, which the types of kafkajs lack.
  group: 8 as ConfigSource,
  broker: ConfigSource.STATIC_BROKER_CONFIG,
  default: ConfigSource.DEFAULT_CONFIG,
} as const;

export async function describeConfigs(
  cluster: Cluster,
  resources: ResourceConfigQuery[],
): Promise<DescribeConfigResponse> {
  checkResources(resources, [TOPIC, GROUP, BROKER]);
  for (const { configNames } of resources) {
    if (!configNames || Array.isArray(configNames)) continue;
    throw new KafkaJSNonRetriableError('configNames must be an array.');
  }
  const described = await Promise.all(
    resources.map(async ({ type, name, configNames }) => {
      const entries: (ConfigEntry | GroupConfigEntry)[] =
        type === GROUP
          ? await (await import('./group-configs.ts')).groupEntries(cluster, name)
          : await (type === BROKER ? brokerEntries : topicEntries)(cluster, name);
      const wanted = configNames && configNames.length > 0 ? configNames : undefined;
      return {
        resourceType: type as ConfigResourceTypes,
        resourceName: name,
        errorCode: 0,
        errorMessage: '',
        configEntries: entries
          .filter((entry) => wanted === undefined || wanted.includes(entry.name))
          .map(type === BROKER ? toBrokerEntry : toConfigEntry),
      };
    }),
  );
  return { resources: described, throttleTime: 0 };
}

/** Unlike Kafka's AlterConfigs, this leaves the configs that are not named as they are. */
export async function alterConfigs(
  cluster: Cluster,
  { resources, validateOnly = false }: Parameters<Admin['alterConfigs']>[0],
): ReturnType<Admin['alterConfigs']> {
  checkResources(resources, [TOPIC, GROUP]);
  if (validateOnly)
    throw new KafkaJSNotImplemented('validateOnly is not supported yet for configurations.');
  for (const { type, name, configEntries } of resources) {
    const changes = configsOf(name, configEntries);
    if (type === GROUP) {
      await (await import('./group-configs.ts')).changeGroupConfigs(cluster, name, changes);
    } else
      await cluster.request('AlterConfigs', (broker) => broker.alterTopicConfig(name, changes));
  }
  return {
    resources: resources.map(({ type, name }) => ({
      resourceType: type as ConfigResourceTypes,
      resourceName: name,
      errorCode: 0,
      errorMessage: null,
    })),
    throttleTime: 0,
  };
}

function topicEntries(cluster: Cluster, name: string): Promise<ConfigEntry[]> {
  return cluster.request('DescribeConfigs', (broker) => broker.describeTopicConfig(name));
}

async function brokerEntries(cluster: Cluster, name: string): Promise<ConfigEntry[]> {
  const request = { brokerSettings: { nodeId: idOf('broker id', name) } };
  const { send } = await import('./cluster-request.ts');
  const [found] = (await send(cluster, 'DescribeConfigs', request)).brokerSettings?.brokers ?? [];
  if (found?.settings) return JSON.parse(found.settings) as ConfigEntry[];
  throw protocolError('REQUEST_TIMED_OUT', found?.problem ?? `Broker ${name} did not respond.`);
}

function toBrokerEntry(entry: ConfigEntry | GroupConfigEntry): ConfigEntries {
  return { ...toConfigEntry(entry), isDefault: entry.source === 'default', readOnly: true };
}

function toConfigEntry({ name, value, source }: ConfigEntry | GroupConfigEntry): ConfigEntries {
  return {
    configName: name,
    configValue: value,
    configSource: SOURCES[source],
    isDefault: source !== 'topic' && source !== 'group',
    isSensitive: false,
    readOnly: false,
    configSynonyms: [],
  };
}

function checkResources(
  resources: readonly { type: number; name: string }[],
  types: readonly number[],
): void {
  if (!Array.isArray(resources) || resources.length === 0) {
    throw new KafkaJSNonRetriableError('The resources must be a non-empty array.');
  }
  for (const { type, name } of resources) {
    checkName('resource name', name);
    if (types.includes(type)) continue;
    throw new KafkaJSNotImplemented(
      'Only topics, groups and brokers have configs, and those of a broker are changed in its file.',
    );
  }
}
