// Goal: SASL settings that cannot work or would expose secrets are rejected before the broker
// starts.
import { describe, expect, it } from 'vitest';
import { resolveBrokerConfig } from '../../../src/config/broker-config.ts';

const TOKENS = {
  listeners: 'SASL_PLAINTEXT://localhost:9092',
  'sasl.enabled.mechanisms': 'SCRAM-SHA-512,OAUTHBEARER',
  'sasl.oauthbearer.jwks.endpoint.url': 'https://login.example.org/keys',
  'sasl.oauthbearer.expected.issuer': 'https://login.example.org',
  'sasl.oauthbearer.expected.audience': 'flotilla',
};

const read = (settings: Readonly<Record<string, string>>) =>
  resolveBrokerConfig([{ origin: 'broker.yaml', settings }]);

describe('the OAUTHBEARER settings', () => {
  it.each([
    'https://login.example.org/keys',
    'file:///etc/flotilla/keys.json',
    'http://127.0.0.1:8080/keys',
    'http://[::1]/keys',
    'http://localhost',
  ])('accept the JWKS URL %s', (url) => {
    read({ ...TOKENS, 'sasl.oauthbearer.jwks.endpoint.url': url });
  });

  it.each([
    'http://login.example.org/keys',
    'http://127.0.0.1@login.example.org/keys',
    'http://127.0.0.1:1@login.example.org/keys',
    'file://server/keys.json',
    'keys.json',
  ])('reject the JWKS URL %s', (url) => {
    expect(() => read({ ...TOKENS, 'sasl.oauthbearer.jwks.endpoint.url': url })).toThrow(
      'sasl.oauthbearer.jwks.endpoint.url (broker.yaml) must begin with https:// or file:///; http:// is accepted for this machine only.',
    );
  });

  it('are rejected if the JWKS URL contains a password', () => {
    const url = 'https://keys:secret@login.example.org/keys';
    const settings = { ...TOKENS, 'sasl.oauthbearer.jwks.endpoint.url': url };
    expect(() => read(settings)).toThrow(/has a user or a password in it(?!.*secret)/);
  });

  it.each(Object.keys(TOKENS).slice(2))('are rejected if %s is missing', (name) => {
    const { [name as keyof typeof TOKENS]: _, ...others } = TOKENS;
    expect(() => read(others)).toThrow(
      `${name} is not set, but sasl.enabled.mechanisms (broker.yaml) has OAUTHBEARER; set it.`,
    );
  });
});

it('an invalid schema registry URL is not printed, because it may contain a password', () => {
  expect(() => read({ 'schema.registry.url': 'https://broker:se#cret@registry' })).toThrow(
    'schema.registry.url (broker.yaml) is not a URL such as https://registry.example.org.',
  );
});

it('SASL PLAIN is rejected as the only mechanism if a listener uses SASL_PLAINTEXT', () => {
  const settings = {
    'sasl.enabled.mechanisms': 'PLAIN',
    listeners: 'OUT://localhost:9092',
    'listener.security.protocol.map': 'OUT:SASL_PLAINTEXT',
  };
  expect(() => read(settings)).toThrow(
    'sasl.enabled.mechanisms (broker.yaml) is PLAIN, which shows passwords to everybody on the way, but the listener OUT has SASL_PLAINTEXT; use SASL_SSL, or add SCRAM-SHA-512.',
  );
  read({ ...settings, 'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256' });
});
