/**
 * Configures a broker with two HTTP listeners. The test itself uses LOCAL, which needs no
 * authentication. WEB requires a SASL login.
 */
import type { BrokerPlace } from '../../support/cluster-processes.ts';

/**
 * Returns the settings for two HTTP listeners. LOCAL is open. WEB requires a login, and takes the
 * port that the Kafka listener would normally use.
 */
export function bothProtocols({ host, httpPort, kafkaPort }: BrokerPlace) {
  return {
    'http.host': null,
    'http.port': null,
    'kafka.host': null,
    'kafka.port': null,
    'http.listeners': `LOCAL://${host}:${httpPort},WEB://${host}:${kafkaPort}`,
    'listener.security.protocol.map': 'LOCAL:PLAINTEXT,WEB:SASL_PLAINTEXT',
    'anonymous.access': 'all',
  };
}

export function urlForUsers({ host, kafkaPort }: BrokerPlace): string {
  return `ws://${host}:${kafkaPort}`;
}
