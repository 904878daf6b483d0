/**
 * Describes the broker's settings for Kafka's tools. It reports effective values, which can differ
 * from the configured values, and adds Kafka's name for any setting that Flotilla names
 * differently.
 */
import { DEFAULT_ORIGIN, showSetting } from '../config/broker-config.ts';
import { listenersOf } from '../config/listeners.ts';
import { showValue } from '../config/setting-definition.ts';
import { SETTING_NAMES, type SettingName, SETTINGS } from '../config/settings.ts';
import type { BrokerConfig } from '../config/resolved-config.ts';
import type { NodeId } from '../model/ids.ts';
import type {
  AdvertisedListener,
  BrokerAddresses,
  ListenerKind,
} from '../model/advertised-listeners.ts';
import type { ConfigEntry } from '../model/topic-admin-types.ts';

/**
 * The run-time state needed to describe a broker's settings. `registered` is the broker's
 * registration in the cluster metadata, or undefined until it has registered.
 */
export interface BrokerFacts {
  readonly nodeId: NodeId;
  readonly registered: BrokerAddresses | undefined;
  /** The replication throttle, if one was set at run time (reassignments/replication-throttle-rate.ts). */
  readonly copyRate: number | undefined;
}

/**
 * Settings that Kafka's tools can change at run time (reassignments/replication-throttle-rate.ts). Changes to all other
 * settings take effect at the next restart.
 */
export const CHANGES_AT_RUN_TIME: ReadonlySet<string> = new Set<SettingName>([
  'leader.replication.throttled.rate',
]);

export function describeBrokerConfig(config: BrokerConfig, facts: BrokerFacts): ConfigEntry[] {
  const inForce = valuesInForce(config, facts);
  const entries = SETTING_NAMES.map((name) => entryOf(config, name, inForce[name]));
  const named = (name: string, as: SettingName): ConfigEntry => ({
    ...entries.find((entry) => entry.name === as)!,
    name,
    documentation: `Kafka's name for \`${as}\`.`,
    synonyms: [],
  });
  return [...entries, named('broker.id', 'node.id'), named('log.dirs', 'data.dir')];
}

/**
 * Returns the values in use for settings that can differ from the broker's configuration. For
 * example, the replication throttle can be changed at run time.
 */
function valuesInForce(
  config: BrokerConfig,
  { nodeId, registered, copyRate }: BrokerFacts,
): Partial<Record<SettingName, string>> {
  const advertised = (door: ListenerKind) =>
    shown((registered?.listeners ?? []).filter((listener) => listener.door === door));
  return {
    'node.id': String(nodeId),
    listeners: shown(listenersOf(config, 'kafka')),
    'http.listeners': shown(listenersOf(config, 'http')),
    'advertised.listeners': advertised('kafka'),
    'advertised.http.listeners': advertised('http'),
    ...(copyRate === undefined ? {} : { 'leader.replication.throttled.rate': String(copyRate) }),
  };
}

function shown(listeners: readonly Omit<AdvertisedListener, 'door'>[]): string {
  return listeners.map(({ name, host, port }) => `${name}://${host}:${port}`).join(',');
}

function entryOf(config: BrokerConfig, name: SettingName, inForce?: string): ConfigEntry {
  const { default: fallback, doc: documentation } = SETTINGS[name];
  const isSet = config.origins[name] !== DEFAULT_ORIGIN;
  const value = inForce ?? showSetting(config, name);
  const source = isSet || (inForce !== undefined && inForce !== '') ? 'broker' : 'default';
  const own = { name, value, source } as const;
  const before = { name, value: showValue(fallback), source: 'default' } as const;
  const hasDefault = source === 'broker' && before.value !== '';
  return {
    ...own,
    documentation,
    hasEffect: true,
    synonyms: hasDefault ? [own, before] : [own],
  };
}
