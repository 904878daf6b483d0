/** Validates the dependencies between TLS settings. */
import type { ListenerKind } from '../model/advertised-listeners.ts';
import { authenticates, isEncrypted, type SecurityProtocol } from '../model/security-protocol.ts';
import { ConfigError } from './layers.ts';
import { parseNameMapping } from './principal-mapping.ts';
import type { SettingName } from './settings.ts';
import type { BrokerConfig } from './resolved-config.ts';
import { withNext } from '../model/problem.ts';

/** True if clients of a listener with this protocol must authenticate. */
export function requiresAuthentication(config: BrokerConfig, protocol: SecurityProtocol): boolean {
  return authenticates(protocol) || (protocol === 'SSL' && config.sslClientAuth === 'required');
}

export interface ProtectedListener {
  readonly door: ListenerKind;
  readonly name: string;
  readonly protocol: SecurityProtocol;
}

/** Throws a ConfigError with a one-sentence message if the TLS settings are inconsistent. */
export function checkTls(config: BrokerConfig, listeners: readonly ProtectedListener[]): void {
  const encrypted = listeners.find(({ protocol }) => isEncrypted(protocol));
  const asksForCertificates =
    config.sslClientAuth !== 'none' && listeners.some(({ protocol }) => protocol === 'SSL');
  const reason =
    encrypted === undefined
      ? `peer.ssl (${config.origins['peer.ssl']}) is ${config.peerSsl}`
      : `the listener ${encrypted.name} has ${encrypted.protocol}`;
  if (encrypted !== undefined || config.peerSsl !== 'off') {
    requireFile('ssl.certificate.location', config.sslCertificateLocation, reason);
    requireFile('ssl.key.location', config.sslKeyLocation, reason);
  }
  if (asksForCertificates) {
    const { origins, sslClientAuth } = config;
    const asks = `ssl.client.auth (${origins['ssl.client.auth']}) is ${sslClientAuth}`;
    requireFile('ssl.ca.location', config.sslCaLocation, asks);
  }
  if (config.peerSsl !== 'off') {
    const asks = `peer.ssl (${config.origins['peer.ssl']}) is ${config.peerSsl}`;
    requireFile('ssl.ca.location', config.sslCaLocation, asks);
  }
  if (parseNameMapping(config.sslPrincipalMappingRules) === undefined) {
    throw new ConfigError(
      `ssl.principal.mapping.rules (${config.origins['ssl.principal.mapping.rules']}) is not a list of rules; write RULE:PATTERN/REPLACEMENT/, such as RULE:^CN=([^,]+).*$/$1/,DEFAULT.`,
    );
  }
}

function requireFile(name: SettingName, value: string | undefined, reason: string): void {
  if (value !== undefined) return;
  throw new ConfigError(
    withNext(
      `${name} is not set, but ${reason}`,
      'set it to a PEM file (npx flotilla cert dev creates some to try).',
    ),
  );
}
