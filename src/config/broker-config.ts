/**
 * Resolves a broker's configuration from three layers: a YAML file with a flat mapping of dotted
 * names, the environment (`FLOTILLA_CONFIG_HTTP_PORT=8081`), and the command line. Later layers
 * override earlier ones, and the origin of each value is recorded.
 */
import { isLoopback } from './classify-listener-addresses.ts';
import { ConfigError, type ConfigLayer, DEFAULT_ORIGIN, oneLine } from './layers.ts';
import { refuseIdleProtection } from './ineffective-settings.ts';
import { checkListeners, loginsOf } from './listeners.ts';
import {
  connectionsMaxAt,
  divideMemory,
  type ExplicitSizes,
  settingOf,
  SHARE_NAMES,
} from './memory-shares.ts';
import { showUrl } from './validate-sasl-settings.ts';
import { rangeOf, readSetting, showValue } from './setting-definition.ts';
import { batchFrameSetting, type BrokerConfig, camelCase, configValue } from './resolved-config.ts';
import { type SettingName, SETTING_NAMES, SETTINGS } from './settings.ts';
import { adviceOn } from './unknown-settings.ts';
import { yamlLayer } from './yaml-layer.ts';

export {
  ConfigError,
  type ConfigLayer,
  DEFAULT_ORIGIN,
  defaultsLayer,
  environmentLayer,
} from './layers.ts';

/**
 * `origin` is the file name for error messages. `layers` override the file, and later layers
 * override earlier ones.
 */
export function parseBrokerConfig(
  yamlText: string,
  origin: string,
  layers: readonly ConfigLayer[] = [],
  defaults: readonly ConfigLayer[] = [],
): BrokerConfig {
  return resolveBrokerConfig([...defaults, yamlLayer(yamlText, origin), ...layers]);
}

/** Applies the layers on top of the defaults. */
export function resolveBrokerConfig(layers: readonly ConfigLayer[]): BrokerConfig {
  const values = new Map<SettingName, unknown>();
  const origins = new Map<SettingName, string>();
  for (const name of SETTING_NAMES) {
    values.set(name, SETTINGS[name].default);
    origins.set(name, DEFAULT_ORIGIN);
  }
  rejectUnknownNames(layers);
  const explicit: ExplicitSizes = {};
  for (const layer of layers) {
    for (const [name, raw] of Object.entries(layer.settings) as [SettingName, unknown][]) {
      const from = originOf(layer, name);
      const read = readSetting(SETTINGS[name].schema, raw);
      if (read.kind === 'fault') {
        const fault = SECRET_URLS.includes(name)
          ? `not ${rangeOf(SETTINGS[name].schema)}`
          : read.fault;
        throw new ConfigError(`${name} (${from}) is ${fault}.`);
      }
      values.set(name, read.value);
      origins.set(name, from);
      if (SIZE_SETTINGS.includes(name)) explicit[name] = read.value as number;
    }
  }
  const memoryBytes = values.get('memory.bytes') as number;
  if (origins.get('connections.max') === DEFAULT_ORIGIN)
    values.set('connections.max', connectionsMaxAt(memoryBytes));
  const shares = divideMemory(memoryBytes, explicit);
  for (const share of SHARE_NAMES) {
    const name = settingOf(share);
    if (name !== undefined) values.set(name, shares[share]);
  }
  const config = Object.fromEntries([...values].map(([name, value]) => [camelCase(name), value]));
  const resolved = {
    ...config,
    origins: Object.fromEntries(origins),
    shares,
  } as unknown as BrokerConfig;
  checkRelatedSettings(resolved);
  const isSecured = loginsOf(resolved).size > 0;
  const isDefault = origins.get('anonymous.access') === DEFAULT_ORIGIN;
  return Object.freeze(isSecured && isDefault ? { ...resolved, anonymousAccess: 'acl' } : resolved);
}

/** The settings whose default depends on `memory.bytes`. */
const SIZE_SETTINGS: readonly SettingName[] = SHARE_NAMES.flatMap(
  (share) => settingOf(share) ?? [],
);

export function explicitSizesOf(config: BrokerConfig): ExplicitSizes {
  const names = SIZE_SETTINGS.filter((name) => config.origins[name] !== DEFAULT_ORIGIN);
  return Object.fromEntries(names.map((name) => [name, configValue(config, name) as number]));
}

/** URL settings that may contain a password. */
const SECRET_URLS: readonly SettingName[] = [
  'sasl.oauthbearer.jwks.endpoint.url',
  'schema.registry.url',
  'remote.storage.url',
  'remote.storage.endpoint',
];

/** Formats a setting for display, with secrets removed, because the output may be shared. */
export function showSetting(config: BrokerConfig, name: SettingName): string {
  const text = showValue(configValue(config, name));
  return SECRET_URLS.includes(name) ? showUrl(text) : text;
}

/** Formats every setting as a table with the columns NAME, VALUE and ORIGIN. */
export function showConfig(config: BrokerConfig): string {
  const rows = SETTING_NAMES.map((name) => [name, showSetting(config, name), config.origins[name]]);
  const table = [['NAME', 'VALUE', 'ORIGIN'], ...rows];
  const widths = [0, 1].map((column) => Math.max(...table.map((row) => row[column]!.length)));
  return table
    .map(([name, value, from]) =>
      `${name!.padEnd(widths[0]!)}  ${value!.padEnd(widths[1]!)}  ${from}`.trimEnd(),
    )
    .map((line) => `${line}\n`)
    .join('');
}

function originOf({ origin }: ConfigLayer, name: string): string {
  return typeof origin === 'string' ? origin : origin(name);
}

function rejectUnknownNames(layers: readonly ConfigLayer[]): void {
  const unknown = layers.flatMap((layer) =>
    Object.entries(layer.settings)
      .filter(([name]) => !Object.hasOwn(SETTINGS, name))
      .map(([name, value]) => ({
        name,
        label: `${oneLine(name)} (${originOf(layer, name)})`,
        value,
      })),
  );
  if (unknown.length > 0) throw new ConfigError(adviceOn(unknown));
}

/** Validates constraints that involve several settings. */
function checkRelatedSettings(config: BrokerConfig): void {
  refuseUnknownPeers(config);
  checkListeners(config);
  refuseIdleProtection(config);
  checkKmsKey(config);
  requireOrder(config, 'raft.tick.ms', 'raft.heartbeat.ms');
  checkHeartbeatInterval(config);
  requireOrder(config, 'raft.election.timeout.min.ms', 'raft.election.timeout.max.ms');
  requireOrder(config, 'message.max.bytes', batchFrameSetting(config));
  requireOrder(config, 'frame.max.bytes', 'peer.frame.max.bytes');
  requireOrder(config, 'group.min.session.timeout.ms', 'group.max.session.timeout.ms');
  for (const kind of ['consumer', 'share'] as const) {
    requireOrder(config, `group.${kind}.heartbeat.interval.ms`, `group.${kind}.session.timeout.ms`);
  }
}

function refuseUnknownPeers({ peerHost, peerSsl, allowUnauthenticated, origins }: BrokerConfig) {
  if (isLoopback(peerHost) || peerSsl === 'required' || allowUnauthenticated) return;
  throw new ConfigError(
    `peer.host (${origins['peer.host']}) is ${peerHost}, where other machines could pose as brokers; set peer.ssl: required, or, if you trust the network, allow.unauthenticated: true.`,
  );
}

/**
 * Throws if the heartbeat interval is more than half of the minimum election timeout, because one
 * lost heartbeat could then trigger an election. Both values are first rounded to ticks, as the
 * Raft core counts them.
 */
function checkKmsKey({ remoteStorageKmsKeyId, remoteStorageEncryption, origins }: BrokerConfig) {
  if (remoteStorageKmsKeyId === undefined || remoteStorageEncryption?.startsWith('aws:kms')) return;
  throw new ConfigError(
    `remote.storage.kms.key.id (${origins['remote.storage.kms.key.id']}) requires remote.storage.encryption=aws:kms.`,
  );
}

function checkHeartbeatInterval(config: BrokerConfig): void {
  const { raftTickMs, raftHeartbeatMs, raftElectionTimeoutMinMs, origins } = config;
  const ticksOf = (ms: number): number => Math.max(1, Math.round(ms / raftTickMs));
  if (2 * ticksOf(raftHeartbeatMs) <= ticksOf(raftElectionTimeoutMinMs)) return;
  throw new ConfigError(
    `raft.heartbeat.ms (${origins['raft.heartbeat.ms']}) is ${raftHeartbeatMs}; it must be at most half of raft.election.timeout.min.ms (${origins['raft.election.timeout.min.ms']}), which is ${raftElectionTimeoutMinMs}.`,
  );
}

function requireOrder(config: BrokerConfig, less: SettingName, more: SettingName): void {
  const [low, high] = [configValue(config, less), configValue(config, more)] as [number, number];
  if (low < high) return;
  throw new ConfigError(
    `${less} (${config.origins[less]}) is ${low}; it must be less than ${more}, which is ${high}.`,
  );
}
