// Goal: a broker does not start with security settings that no listener uses, if clients would then
// get in without a login, or from other machines without TLS.
import { expect, it } from 'vitest';
import { resolveBrokerConfig } from '../../../src/config/broker-config.ts';

const TLS = { 'ssl.certificate.location': 'b.pem', 'ssl.key.location': 'b.key' };
const ASKS = { ...TLS, 'ssl.ca.location': 'ca.pem', 'ssl.client.auth': 'required' };
const LOGINS = { 'sasl.enabled.mechanisms': 'SCRAM-SHA-512' };

const read = (settings: Record<string, string>) =>
  resolveBrokerConfig([{ origin: 'broker.yaml', settings }]);

it.each<[string, Record<string, string>]>([
  ['ssl.client.auth', ASKS],
  ['ssl.client.auth', { ...ASKS, 'peer.ssl': 'required' }],
  ['sasl.enabled.mechanisms', LOGINS],
  ['sasl.enabled.mechanisms', { ...TLS, ...LOGINS, listeners: 'SSL://localhost:9092' }],
  ['ssl.certificate.location', { ...TLS, listeners: 'SASL_PLAINTEXT://0.0.0.0:9092' }],
])('%s is rejected if no listener uses it (%#)', (name, settings) => {
  expect(() => read(settings)).toThrow(`${name} (broker.yaml) is set, but no listener`);
});

it.each<[Record<string, string>, string]>([
  [TLS, 'all'],
  [{ ...LOGINS, 'anonymous.access': 'all' }, 'all'],
  [{ ...ASKS, ...LOGINS, 'http.listeners': 'HTTPS://localhost:8443' }, 'acl'],
  [{ ...ASKS, listeners: 'SASL_PLAINTEXT://localhost:9092' }, 'acl'],
])('an unused setting that leaves nothing open by mistake is accepted (%#)', (settings, access) => {
  expect(read(settings).anonymousAccess).toBe(access);
});
