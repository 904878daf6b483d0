/**
 * Returns the security settings that are set but that no listener uses. They give the operator a
 * false sense of security.
 */
import { authenticates, isEncrypted } from '../model/security-protocol.ts';
import { listenersOf } from './listeners.ts';
import type { SettingName } from './settings.ts';
import type { BrokerConfig } from './resolved-config.ts';

export function idleProtection(config: BrokerConfig): readonly SettingName[] {
  const { origins, peerSsl, sslClientAuth } = config;
  const protocols = (['http', 'kafka'] as const).flatMap((door) =>
    listenersOf(config, door).map(({ protocol }) => protocol),
  );
  const needed: readonly (readonly [SettingName, boolean])[] = [
    ['ssl.certificate.location', peerSsl !== 'off' || protocols.some(isEncrypted)],
    ['ssl.client.auth', sslClientAuth === 'none' || protocols.some(isEncrypted)],
    ['sasl.enabled.mechanisms', protocols.some(authenticates)],
  ];
  return needed.flatMap(([name, isUsed]) => (isUsed || origins[name] === 'default' ? [] : [name]));
}
