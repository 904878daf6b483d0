/**
 * Resolves the client listeners from the settings: either named lists (`listeners`,
 * `http.listeners`), or a single listener per protocol (`kafka.port`, `http.port`). Invalid
 * combinations are rejected before the broker starts.
 */
import { type ListenerKind, UNNAMED_LISTENER } from '../model/advertised-listeners.ts';
import { authenticates, type SecurityProtocol } from '../model/security-protocol.ts';
import type { BrokerConfig } from './resolved-config.ts';
import { isAnyAddress, isHost, isLoopback } from './classify-listener-addresses.ts';
import { ConfigError, oneLine } from './layers.ts';
import { protocolOf, refuseOpenByMistake } from './listener-protocols.ts';
import type { SettingName } from './settings.ts';
import { checkSasl } from './validate-sasl-settings.ts';
import {
  checkTls,
  requiresAuthentication,
  type ProtectedListener,
} from './validate-tls-settings.ts';

export interface ListenerSettings {
  readonly name: string;
  /** The security protocol. On an HTTP listener, SSL means `https` and `wss`. */
  readonly protocol: SecurityProtocol;
  /** The bind address. */
  readonly host: string;
  /** The port to bind. 0 picks a free port. */
  readonly port: number;
  /** The address advertised to clients, if one is set. */
  readonly advertised: { readonly host: string; readonly port: number } | undefined;
}

interface ListenerSettingNames {
  readonly listeners: 'listeners' | 'http.listeners';
  readonly advertised: 'advertised.listeners' | 'advertised.http.listeners';
  readonly host: 'kafka.host' | 'http.host';
  readonly port: 'kafka.port' | 'http.port';
}

const LISTENER_KINDS: Readonly<Record<ListenerKind, ListenerSettingNames>> = {
  kafka: {
    listeners: 'listeners',
    advertised: 'advertised.listeners',
    host: 'kafka.host',
    port: 'kafka.port',
  },
  http: {
    listeners: 'http.listeners',
    advertised: 'advertised.http.listeners',
    host: 'http.host',
    port: 'http.port',
  },
};

const LISTENERS_MAX = 16;
const LISTENER = /^([a-z][a-z0-9_.-]{0,62}):\/\/(\[[0-9a-f:.]+\]|[^\s:/[\]]*):(\d{1,5})$/i;
const PORT_MAX = 65_535;
const ANY_ADDRESS = '0.0.0.0';
/** The end of the error message for an unauthenticated listener on a non-loopback address. */
const REACHED_BY_OTHERS =
  'which other machines can reach, but clients do not authenticate there; use SASL_SSL, or SSL with ssl.client.auth: required, or, if you trust the network, set allow.unauthenticated: true';

/**
 * Returns the listeners of one kind (HTTP or Kafka) from a validated configuration. There are no
 * Kafka listeners by default.
 */
export function listenersOf(config: BrokerConfig, door: ListenerKind): readonly ListenerSettings[] {
  const names = LISTENER_KINDS[door];
  const bound = boundOf(config, door);
  const advertised = parseAll(config, names.advertised);
  return bound.map((listener) => {
    const told = advertised.find(({ name }) => name === listener.name);
    return {
      ...listener,
      protocol: protocolOf(config, listener.name),
      advertised: told === undefined ? undefined : { host: told.host, port: told.port },
    };
  });
}

/** The ways in which clients can log in on any of the listeners. */
export function loginsOf(config: BrokerConfig): ReadonlySet<'certificate' | 'password' | 'token'> {
  const listeners = [...listenersOf(config, 'http'), ...listenersOf(config, 'kafka')];
  const sasl = config.saslEnabledMechanisms.map((one) =>
    one === 'OAUTHBEARER' ? 'token' : 'password',
  );
  return new Set(
    listeners.flatMap(({ protocol }) => {
      if (authenticates(protocol)) return sasl;
      return protocol === 'SSL' && config.sslClientAuth !== 'none' ? ['certificate' as const] : [];
    }),
  );
}

/** True if every listener for clients demands a password, a token or a certificate. */
export function requiresLogin(config: BrokerConfig): boolean {
  return [...listenersOf(config, 'http'), ...listenersOf(config, 'kafka')].every(
    ({ protocol }) =>
      authenticates(protocol) || (protocol === 'SSL' && config.sslClientAuth === 'required'),
  );
}

/** Validates all listener settings. Throws a ConfigError with a one-sentence message. */
export function checkListeners(config: BrokerConfig): void {
  const bindAddresses: BindAddress[] = [
    { setting: 'peer.port', name: 'peer.port', host: config.peerHost, port: config.peerPort },
  ];
  const listeners: ProtectedListener[] = [];
  const bindings: Named[] = [];
  for (const door of ['http', 'kafka'] as const) {
    const names = LISTENER_KINDS[door];
    rejectConflictingSettings(config, names);
    const bound = boundOf(config, door);
    rejectDuplicateNames(config, names.listeners, bound);
    bindings.push(...bound);
    const isNamed = config.origins[names.listeners] !== 'default';
    for (const { name, host, port } of bound) {
      const setting = isNamed ? names.listeners : names.port;
      const protocol = protocolOf(config, name);
      listeners.push({ door, name, protocol });
      if (isNamed) refuseOpenToAll(config, names.listeners, { name, host, protocol });
      else refuseOpenToAll(config, names.host, { host, protocol });
      const place = isNamed ? `${names.listeners} ${name}` : names.port;
      bindAddresses.push({ setting, name: place, host, port });
    }
    checkAdvertised(config, names, bound);
  }
  refuseOpenByMistake(config, bindings);
  refuseSharedPorts(config, bindAddresses);
  checkAdvertisedHost(config);
  checkTls(config, listeners);
  checkSasl(config, listeners);
}

type Named = Omit<ListenerSettings, 'advertised' | 'protocol'>;

function boundOf(config: BrokerConfig, door: ListenerKind): readonly Named[] {
  const named = parseAll(config, LISTENER_KINDS[door].listeners);
  if (named.length > 0) {
    return named.map((listener) => ({ ...listener, host: listener.host || ANY_ADDRESS }));
  }
  const [host, port] =
    door === 'http' ? [config.httpHost, config.httpPort] : [config.kafkaHost, config.kafkaPort];
  return port === undefined ? [] : [{ name: UNNAMED_LISTENER[door], host, port }];
}

function parseAll(config: BrokerConfig, setting: keyof typeof LISTS): readonly Named[] {
  const items = config[LISTS[setting]];
  if (items.length > LISTENERS_MAX) {
    throw fault(config, setting, `has ${items.length} listeners; the maximum is ${LISTENERS_MAX}`);
  }
  return items.map((item) => parse(config, setting, item));
}

const LISTS = {
  listeners: 'listeners',
  'http.listeners': 'httpListeners',
  'advertised.listeners': 'advertisedListeners',
  'advertised.http.listeners': 'advertisedHttpListeners',
} as const satisfies Partial<Record<SettingName, keyof BrokerConfig>>;

function parse(config: BrokerConfig, setting: SettingName, item: string): Named {
  const [, given, host, digits] = LISTENER.exec(item) ?? [];
  const port = Number(digits);
  if (given === undefined || port > PORT_MAX) {
    throw fault(
      config,
      setting,
      `has "${oneLine(item)}"; write each listener as NAME://HOST:PORT, such as EXTERNAL://broker.example.org:9094`,
    );
  }
  const name = given.toUpperCase();
  return { name, host: host!.replaceAll(/[[\]]/g, ''), port };
}

function rejectConflictingSettings(config: BrokerConfig, names: ListenerSettingNames): void {
  const { origins } = config;
  if (config[LISTS[names.listeners]].length === 0) return;
  const other = [names.port, names.host].find((name) => origins[name] !== 'default');
  if (other === undefined) return;
  throw fault(config, names.listeners, `replaces ${other} (${origins[other]}); remove ${other}`);
}

function rejectDuplicateNames(
  config: BrokerConfig,
  setting: SettingName,
  listeners: readonly Named[],
): void {
  const names = listeners.map(({ name }) => name);
  const double = names.find((name, at) => names.indexOf(name) !== at);
  if (double === undefined) return;
  throw fault(config, setting, `has two listeners named ${double}; give each one its own name`);
}

interface Reached {
  /** The listener's name, if it has one. */
  readonly name?: string;
  readonly host: string;
  readonly protocol: SecurityProtocol;
}

function refuseOpenToAll(
  config: BrokerConfig,
  setting: SettingName,
  { name, host, protocol }: Reached,
): void {
  if (isLoopback(host) || config.allowUnauthenticated || requiresAuthentication(config, protocol))
    return;
  const what = name === undefined ? `is ${host}` : `has ${name} at ${host}`;
  throw fault(config, setting, `${what}, ${REACHED_BY_OTHERS}`);
}

function checkAdvertised(
  config: BrokerConfig,
  { advertised: setting, port }: ListenerSettingNames,
  bound: readonly Named[],
): void {
  const advertised = parseAll(config, setting);
  rejectDuplicateNames(config, setting, advertised);
  const names = bound.map(({ name }) => name);
  for (const { name, host, port: told } of advertised) {
    if (bound.length === 0) {
      throw fault(
        config,
        setting,
        `is set, but there is no listener for Kafka clients; set ${port} too`,
      );
    }
    if (!names.includes(name)) {
      const known =
        names.length === 1
          ? `the only listener is ${names[0]}; use that name`
          : `the listeners are ${names.join(', ')}; use one of these names`;
      throw fault(config, setting, `names ${name}, but ${known}`);
    }
    if (isAnyAddress(host)) {
      throw fault(
        config,
        setting,
        `advertises "${name}://${host}:${told}", which clients cannot connect to; use the host name or address at which they reach this broker`,
      );
    }
    if (told === 0) {
      throw fault(
        config,
        setting,
        `advertises port 0 for ${name}; use the port at which clients reach this broker`,
      );
    }
  }
}

interface BindAddress {
  readonly setting: SettingName;
  /** The name to use in error messages. */
  readonly name: string;
  readonly host: string;
  readonly port: number;
}

function refuseSharedPorts(config: BrokerConfig, bindAddresses: readonly BindAddress[]): void {
  for (const [at, one] of bindAddresses.entries()) {
    const other = bindAddresses.slice(0, at).find((before) => isSamePort(before, one));
    if (other === undefined) continue;
    throw new ConfigError(
      `${one.name} (${config.origins[one.setting]}) and ${other.name} (${config.origins[other.setting]}) both listen on port ${one.port}; give each its own port.`,
    );
  }
}

function isSamePort(a: BindAddress, b: BindAddress): boolean {
  if (a.port !== b.port || a.port === 0) return false;
  const [one, other] = [a, b].map(({ host }) => (host === 'localhost' ? '127.0.0.1' : host));
  return one === other || isAnyAddress(one!) || isAnyAddress(other!);
}

function checkAdvertisedHost(config: BrokerConfig): void {
  const { advertisedHost } = config;
  if (advertisedHost === undefined) return;
  if (isAnyAddress(advertisedHost)) {
    throw fault(
      config,
      'advertised.host',
      `is ${advertisedHost}, which nobody can connect to; use the host name or address at which clients and other brokers reach this broker`,
    );
  }
  if (/^[^:/]*:\d+$/.test(advertisedHost)) {
    throw fault(
      config,
      'advertised.host',
      `is ${oneLine(advertisedHost)}; remove the port, and set it in advertised.listeners or advertised.http.listeners`,
    );
  }
  if (!isHost(advertisedHost)) {
    throw fault(
      config,
      'advertised.host',
      `is "${oneLine(advertisedHost)}", which is no host; write only a name or an address, such as broker-1.example.org or 10.0.0.1`,
    );
  }
}

function fault(config: BrokerConfig, setting: SettingName, what: string): ConfigError {
  return new ConfigError(`${setting} (${config.origins[setting]}) ${what}.`);
}
