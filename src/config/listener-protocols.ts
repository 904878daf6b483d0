/**
 * Determines a listener's security protocol, from `listener.security.protocol.map` or else from its
 * name.
 */
import { SECURITY_PROTOCOLS, type SecurityProtocol } from '../model/security-protocol.ts';
import { isLoopback } from './classify-listener-addresses.ts';
import { ConfigError, oneLine } from './layers.ts';
import { editDistance } from '../base/nearest-name.ts';
import type { BrokerConfig } from './resolved-config.ts';

const MAPPED = /^([a-z][a-z0-9_.-]{0,62}):([a-z_]+)$/i;

/** Listener names that imply a protocol. */
const MEANINGS = new Map<string, SecurityProtocol>([
  ...SECURITY_PROTOCOLS.map((protocol) => [protocol, protocol] as const),
  ['HTTPS', 'SSL'],
  ['WSS', 'SSL'],
]);

/**
 * Returns a listener's security protocol. `name` must be uppercase. Throws a ConfigError if
 * `listener.security.protocol.map` is invalid.
 */
export function protocolOf(config: BrokerConfig, name: string): SecurityProtocol {
  return protocolMap(config).get(name) ?? MEANINGS.get(name) ?? 'PLAINTEXT';
}

const SOUNDS_PROTECTED = /SSL|TLS|SASL/;
/**
 * The minimum name length for the misspelling check. Shorter listener names, such as LAN and WAN,
 * often differ by one letter on purpose.
 */
const MISSPELT_LETTERS_MIN = 4;

interface Listener {
  /** The listener's name, in upper case. */
  readonly name: string;
  readonly host: string;
}

/**
 * Rejects listeners that would be unprotected because their name is misspelled or missing in the
 * protocol map.
 */
export function refuseOpenByMistake(config: BrokerConfig, listeners: readonly Listener[]): void {
  const protocols = protocolMap(config);
  const open = listeners.filter(
    ({ name }) => !protocols.has(name) && !isProtected(MEANINGS.get(name)),
  );
  // Reject a plaintext listener whose name suggests that it is secure. Loopback listeners are
  // exempt, because one named TLS_PROXY, for example, might sit behind a local proxy that
  // terminates TLS.
  const named = open.find(({ name, host }) => SOUNDS_PROTECTED.test(name) && !isLoopback(host));
  if (named !== undefined) {
    throw fault(
      config,
      `does not name the listener ${named.name}, which would be open to everybody; add ${named.name}:SASL_SSL, or another protocol`,
    );
  }
  for (const [name, protocol] of protocols) {
    // An entry for a listener that this broker does not have is normally fine, because brokers can
    // share one map. But it could be a typo, such as EXTERNL:SSL for EXTERNAL, which would leave
    // the real listener on PLAINTEXT. Reject the entry in that case.
    if (!isProtected(protocol) || MEANINGS.get(name) === protocol) continue;
    if (listeners.some((one) => one.name === name)) continue;
    const meant = open.find((one) => isMisspelt(name, one.name));
    if (meant === undefined) continue;
    throw fault(
      config,
      `gives ${protocol} to ${name}, which is no listener, and does not name ${meant.name}, which would be open to everybody; correct the name, or add ${meant.name}:PLAINTEXT`,
    );
  }
}

/** True if one letter is wrong, missing or extra, or if two letters are swapped. */
function isMisspelt(name: string, meant: string): boolean {
  if (Math.min(name.length, meant.length) < MISSPELT_LETTERS_MIN) return false;
  const distance = editDistance(name, meant);
  return distance === 1 || (distance === 2 && lettersOf(name) === lettersOf(meant));
}

function lettersOf(name: string): string {
  return name.split('').sort().join('');
}

function isProtected(protocol: SecurityProtocol | undefined): boolean {
  return protocol !== undefined && protocol !== 'PLAINTEXT';
}

function protocolMap(config: BrokerConfig): ReadonlyMap<string, SecurityProtocol> {
  const protocols = new Map<string, SecurityProtocol>();
  for (const item of config.listenerSecurityProtocolMap) {
    const [, name = '', given = ''] = MAPPED.exec(item) ?? [];
    const protocol = SECURITY_PROTOCOLS.find((known) => known === given.toUpperCase());
    if (protocol === undefined) {
      throw fault(
        config,
        `has "${oneLine(item)}"; write NAME:PROTOCOL with one of ${SECURITY_PROTOCOLS.join(', ')}`,
      );
    }
    const listener = name.toUpperCase();
    const meant = MEANINGS.get(listener) ?? 'PLAINTEXT';
    // Reject a listener whose name implies a different security protocol, because the name would
    // suggest protection that the listener does not have.
    if (meant !== 'PLAINTEXT' && meant !== protocol) {
      throw fault(
        config,
        `gives ${protocol} to ${listener}, a name that means ${meant}; rename the listener`,
      );
    }
    if ((protocols.get(listener) ?? protocol) !== protocol) {
      throw fault(config, `has two protocols for ${listener}; remove one`);
    }
    protocols.set(listener, protocol);
  }
  return protocols;
}

function fault({ origins }: BrokerConfig, what: string): ConfigError {
  const name = 'listener.security.protocol.map';
  return new ConfigError(`${name} (${origins[name]}) ${what}.`);
}
