/** Validates the dependencies between SASL settings. */
import { isLoopback } from './classify-listener-addresses.ts';
import { ConfigError } from './layers.ts';
import type { SettingName } from './settings.ts';
import type { ProtectedListener } from './validate-tls-settings.ts';
import type { BrokerConfig } from './resolved-config.ts';

/** Throws a ConfigError with a one-sentence message if the SASL settings are inconsistent. */
export function checkSasl(config: BrokerConfig, listeners: readonly ProtectedListener[]): void {
  const { saslEnabledMechanisms, origins } = config;
  const enabled = `sasl.enabled.mechanisms (${origins['sasl.enabled.mechanisms']})`;
  const open = listeners.find(({ protocol }) => protocol === 'SASL_PLAINTEXT');
  if (open !== undefined && saslEnabledMechanisms.every((one) => one === 'PLAIN')) {
    throw new ConfigError(
      `${enabled} is PLAIN, which shows passwords to everybody on the way, but the listener ${open.name} has SASL_PLAINTEXT; use SASL_SSL, or add SCRAM-SHA-512.`,
    );
  }
  if (!saslEnabledMechanisms.includes('OAUTHBEARER')) return;
  const needed: readonly (readonly [SettingName, string | readonly string[] | undefined])[] = [
    ['sasl.oauthbearer.jwks.endpoint.url', config.saslOauthbearerJwksEndpointUrl],
    ['sasl.oauthbearer.expected.issuer', config.saslOauthbearerExpectedIssuer],
    ['sasl.oauthbearer.expected.audience', config.saslOauthbearerExpectedAudience],
  ];
  const missing = needed.find(([, value]) => value === undefined || value.length === 0);
  if (missing !== undefined) {
    throw new ConfigError(`${missing[0]} is not set, but ${enabled} has OAUTHBEARER; set it.`);
  }
  checkUrl(config);
}

const HTTP = /^http:\/\/(?:\[([0-9a-f:]+)\]|([^/:?#@\s]+))(?::\d+)?(?:\/\S*)?$/i;

/**
 * Checks that the JWKS URL is HTTPS, a local file, or HTTP on a loopback address. Anyone who could
 * replace the signing keys in transit could forge tokens.
 */
function checkUrl({ saslOauthbearerJwksEndpointUrl: url = '', origins }: BrokerConfig): void {
  const name = 'sasl.oauthbearer.jwks.endpoint.url';
  const [, ipv6, host = ipv6] = HTTP.exec(url) ?? [];
  if (/^https:\/\/[^/?#]*@/i.test(url)) {
    throw new ConfigError(
      `${name} (${origins[name]}) has a user or a password in it, with which no request is sent; remove it, or let another program write the keys to a file, and name that: file:///PATH`,
    );
  }
  if (/^(?:https:\/\/[^/\s]|file:\/\/\/)\S+$/.test(url)) return;
  if (host !== undefined && isLoopback(host)) return;
  throw new ConfigError(
    `${name} (${origins[name]}) must begin with https:// or file:///; http:// is accepted for this machine only.`,
  );
}

/** Removes the credentials and the query string, which may contain secrets. */
export function showUrl(url: string): string {
  return url.replace(/[?#].*$/s, '').replace(/^(\w+:\/\/)[^/]*@/, '$1');
}
