import { expect, it } from 'vitest';
import { tlsFaultIn } from '../../../../src/cli/connect/tls.ts';

it.each([
  ['ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED', 'FLOTILLA_CERT'],
  ['SELF_SIGNED_CERT_IN_CHAIN', 'FLOTILLA_CA'],
])('the step after %s names %s, whatever the sentence', (code, variable) => {
  const error = new Error(`Cannot connect to wss://broker: any words (${code}).`);
  expect(tlsFaultIn(error)?.next).toContain(variable);
});
