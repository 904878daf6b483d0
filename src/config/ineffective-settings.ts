/**
 * Rejects security settings that no listener uses, if that leaves the broker more open than they
 * suggest. The broker cannot apply them by itself, because its clients would no longer connect.
 */
import { isEncrypted } from '../model/security-protocol.ts';
import { isLoopback } from './classify-listener-addresses.ts';
import { ConfigError, DEFAULT_ORIGIN } from './layers.ts';
import { listenersOf, loginsOf } from './listeners.ts';
import type { SettingName } from './settings.ts';
import type { BrokerConfig } from './resolved-config.ts';

export function refuseIdleProtection(config: BrokerConfig): void {
  const { origins } = config;
  const isSet = (name: SettingName): boolean => origins[name] !== DEFAULT_ORIGIN;
  const idle = (name: SettingName, consequence: string, protocol: string): ConfigError =>
    new ConfigError(
      `${name} (${origins[name]}) is set, but no listener uses it, so ${consequence}; give a listener ${protocol} in listener.security.protocol.map, or remove the setting.`,
    );
  if (loginsOf(config).size === 0 && !isSet('anonymous.access')) {
    const consequence = 'every client has full access without a login';
    if (config.sslClientAuth !== 'none') throw idle('ssl.client.auth', consequence, 'SSL');
    if (isSet('sasl.enabled.mechanisms'))
      throw idle('sasl.enabled.mechanisms', consequence, 'SASL_SSL');
  }
  if (config.sslCertificateLocation === undefined || config.peerSsl !== 'off') return;
  const listeners = [...listenersOf(config, 'http'), ...listenersOf(config, 'kafka')];
  if (listeners.some(({ protocol }) => isEncrypted(protocol))) return;
  if (listeners.every(({ host }) => isLoopback(host))) return;
  throw idle('ssl.certificate.location', 'all traffic is unencrypted', 'SSL or SASL_SSL');
}
