// Goal: SASL/PLAIN accepts only the correct password, caches verified passwords, and limits the
// number of pending password checks. Method: the tests log in against an in-memory user store.
import { beforeAll, describe, expect, it } from 'vitest';
import type { ScramCredential, Users } from '../../../src/model/scram-user-credentials.ts';
import { PasswordChecks } from '../../../src/security/password-checks.ts';
import { credentialOf } from '../../../src/security/scram-password-hashing.ts';
import { PlainExchange } from '../../../src/security/plain-exchange.ts';

let ada: ScramCredential;
let users: Users;

beforeAll(async () => {
  ada = await credentialOf('SCRAM-SHA-512', 'pencil');
  users = {
    find: ({ user, mechanism }) =>
      user === 'ada' && mechanism === 'SCRAM-SHA-512' ? ada : undefined,
    sample: (mechanism) => (mechanism === 'SCRAM-SHA-512' ? ada : undefined),
    secret: new Uint8Array(32),
    caughtUp: () => Promise.resolve(),
    onRemoved: () => () => undefined,
  };
});

const say = async (message: string, checks = new PasswordChecks(users)) =>
  new PlainExchange(checks, '10.0.0.1').answer(new TextEncoder().encode(message));

describe('SASL/PLAIN', () => {
  it.each(['\0ada\0pencil', 'ada\0ada\0pencil'])(
    'accepts a message with valid credentials, such as %j',
    async (message) => {
      expect((await say(message)).identity).toEqual({ name: 'ada', shownBy: 'password' });
    },
  );

  it.each([
    ['\0ada\0eraser', 'The user name or the password is wrong.'],
    ['\0eve\0pencil', 'The user name or the password is wrong.'],
    ['eve\0ada\0pencil', 'A user can only log in as itself'],
    ['ada\0pencil', 'PLAIN requires a user name and a password.'],
    ['\0ada\0', 'PLAIN requires a user name and a password.'],
    ['\0ada\0pencil\0', 'PLAIN requires a user name and a password.'],
  ])(
    'rejects a message that is malformed or has wrong credentials, such as %j',
    async (message, sentence) => {
      await expect(say(message)).rejects.toThrow(sentence);
    },
  );

  it('caches a verified password until it is changed', async () => {
    const checks = new PasswordChecks(users);
    await say('\0ada\0pencil', checks);
    await say('\0ada\0pencil', checks);
    const before = ada;
    ada = await credentialOf('SCRAM-SHA-512', 'another');
    await expect(say('\0ada\0pencil', checks)).rejects.toThrow('is wrong');
    ada = before;
  });

  it('hashes the password only once when many clients of the same user reconnect together', async () => {
    const checks = new PasswordChecks(users);
    const before = ada;
    let calculated = 0;
    ada = {
      ...before,
      get iterations() {
        calculated += 1;
        return before.iterations;
      },
    };
    await Promise.all(Array.from({ length: 20 }, () => say('\0ada\0pencil', checks)));
    ada = before;
    expect(calculated).toBe(1);
  });

  it('lets in more clients with the same password than the limit on pending checks', async () => {
    const checks = new PasswordChecks(users);
    const logins = Array.from({ length: 520 }, () => say('\0ada\0pencil', checks));
    await expect(Promise.all(logins)).resolves.toHaveLength(520);
  });

  it('limits the number of pending password checks per client address', async () => {
    const checks = new PasswordChecks(users);
    const outcomes = await Promise.allSettled(
      Array.from({ length: 520 }, (_, i) => say(`\0ada\0guess ${i}`, checks)),
    );
    const reasons = outcomes.map((one) => (one as PromiseRejectedResult).reason as Error);
    const busy = reasons.filter(({ message }) =>
      message.startsWith('Too many clients are logging in'),
    );
    expect(busy).toHaveLength(20);
  });
});
