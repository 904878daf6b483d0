// Goal: a security setting is reported if and only if no listener uses it.
import { expect, it } from 'vitest';
import { resolveBrokerConfig } from '../../../src/config/broker-config.ts';
import { idleProtection } from '../../../src/config/ineffective-settings.ts';

const TLS = { 'ssl.certificate.location': 'b.pem', 'ssl.key.location': 'b.key' };
const ASKS = { ...TLS, 'ssl.ca.location': 'ca.pem', 'ssl.client.auth': 'required' };
const LOGINS = { 'sasl.enabled.mechanisms': 'SCRAM-SHA-512' };

it.each([
  [{}, []],
  [ASKS, ['ssl.certificate.location', 'ssl.client.auth']],
  [{ ...ASKS, 'http.listeners': 'HTTPS://localhost:8443' }, []],
  [{ ...ASKS, 'peer.ssl': 'required' }, ['ssl.client.auth']],
  [{ ...TLS, ...LOGINS, listeners: 'SSL://localhost:9092' }, ['sasl.enabled.mechanisms']],
  [{ ...LOGINS, listeners: 'SASL_PLAINTEXT://localhost:9092' }, []],
])('the security settings that no listener uses are reported (config: %j)', (settings, idle) => {
  const config = resolveBrokerConfig([{ origin: 'broker.yaml', settings }]);
  expect(idleProtection(config)).toEqual(idle);
});
