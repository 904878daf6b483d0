// Goal: every login is logged, including failed ones, and no line contains a secret.
// Method: a fake authentication that knows the test's clients, and an audit log that records its
// calls.
import { beforeEach, expect, it } from 'vitest';
import { systemClock } from '../../../../src/client/system-clock.ts';
import { audited } from '../../../../src/broker/access-control/login-audit-logging.ts';
import type { Authentication } from '../../../../src/model/sasl-authentication-interfaces.ts';
import { authenticationOf } from '../../../support/known-clients.ts';

const place = { host: '10.0.0.1', door: 'kafka', listener: 'SASL', isEncrypted: true } as const;
const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

let told: string[];
let logins: Authentication;

beforeEach(() => {
  told = [];
  logins = audited(authenticationOf({ passwords: { alice: 'secret' } }, systemClock), {
    tell: (event, { name = 'somebody', host }, details) =>
      void told.push([event, name, host, ...Object.values(details ?? {})].join(' ')),
  });
});

it('the broker logs the user and the SASL mechanism of each successful login', async () => {
  const { principal } = await logins.begin('PLAIN', place)!.answer(bytes('\0alice\0secret'));
  expect(principal?.name).toBe('alice');
  expect(told).toEqual(['authenticated alice 10.0.0.1 PLAIN']);
});

it('a failed login is logged with its reason, but without the user name or password that the client sent', async () => {
  const answer = logins.begin('PLAIN', place)!.answer(bytes('\0alice\0geheim'));
  await expect(answer).rejects.toThrow('Nobody knows this client.');
  expect(logins.begin('KERBEROS', place)).toBeUndefined();
  expect(told).toEqual([
    'authentication-failed somebody 10.0.0.1 PLAIN Nobody knows this client.',
    'authentication-failed somebody 10.0.0.1 KERBEROS This mechanism is not offered here.',
  ]);
});
