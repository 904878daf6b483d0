// Goal: no secret survives redaction, in any encoding. Method: plants secrets in sample texts.
import { expect, test } from 'vitest';
import { Redactor } from '../../../src/cli/debug/redactor.ts';

const PLANTED = 'pl4nted"/s3cret';
const redactor = new Redactor([PLANTED]);
const BASE64 = 'MIIEvQIBADANBgkqhkiG9w0BAQEFAASCBKcwggSjAgEAAoIBAQC7VJTUt9Us8cKj';

test.each([
  `it is ${PLANTED} here`,
  `{"said":${JSON.stringify(PLANTED)}}`,
  `https://example.org/?x=${encodeURIComponent(PLANTED)}`,
  `Authorization header ${Buffer.from(PLANTED).toString('base64')}`,
])('a known secret is redacted from the text %s', (text) => {
  const clean = redactor.text(text);
  expect(clean).toContain('[removed]');
  expect(clean).not.toMatch(/s3cret|cGw0bnRlZ/);
});

test.each([
  'password=hunter22',
  'password = "hunter22 and more"',
  "ssl.keystore.password: 'hunter22'",
  '{"password":"hunter22"}',
  '{"saslPassword": "hunter22\\" and more"}',
  '{"token":"hunter22","next":1}',
  'FLOTILLA_TOKEN=hunter22 flotilla topic list',
  'Authorization: Bearer hunter22',
  'authorization: Basic hunter22==',
  'ws://ada:hunter22@broker:8081/path',
  'https://keys.example.org/jwks?key=hunter22',
  'eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiJodW50ZXIyMiJ9.hunter22',
  `-----BEGIN PRIVATE KEY-----\n${BASE64}\nhunter22\n-----END PRIVATE KEY-----`,
  `-----BEGIN RSA PRIVATE KEY-----\nhunter22`,
  `hunter22\n-----END EC PRIVATE KEY-----`,
  `${BASE64}hunter22`,
  'password="hunter22 that was cut off',
  'logged in as ada with password hunter22',
  'curl -u ada:hunter22 https://broker:8443/v1/topics',
  "curl --user 'ada:hunter22' https://broker:8443/v1/topics",
  'openssl --passphrase hunter22 --in x',
  "tool --api-key 'hunter22 and more'",
])('text that looks like a secret is removed: %s', (text) => {
  expect(redactor.text(text)).not.toContain('hunter22');
});

test('redacting a password in a JSON line keeps the JSON valid and the other fields unchanged', () => {
  const text = '{"event":"client-refused","host":"10.0.0.1","password":"x","at":1}';
  expect(JSON.parse(redactor.text(text))).toEqual({
    event: 'client-refused',
    host: '10.0.0.1',
    at: 1,
    password: '[removed]',
  });
});

test('record contents are removed from logs', () => {
  const line = '{"event":"odd","value":"hunter22","headers":[{"a":"hunter22"}],"key":"hunter22"}';
  expect(redactor.log(line)).not.toContain('hunter22');
});
