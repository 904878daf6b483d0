// Goal: stored credentials match what other SCRAM implementations compute.
// Method: computes the expected keys from the formulas in RFC 5802, using node:crypto and the
// example password from RFC 7677.
import { createHash, createHmac, pbkdf2Sync } from 'node:crypto';
import { expect, it } from 'vitest';
import { credentialOf } from '../../../src/security/scram-password-hashing.ts';

it.each([
  ['SCRAM-SHA-256', 'sha256', 32],
  ['SCRAM-SHA-512', 'sha512', 64],
] as const)(
  'a password is stored as RFC 5802 specifies for each SCRAM mechanism (%s)',
  async (mechanism, hash, bytes) => {
    const { salt, iterations, storedKey, serverKey } = await credentialOf(mechanism, 'pencil');
    const salted = pbkdf2Sync('pencil', salt, iterations, bytes, hash);
    const hmac = (label: string) => createHmac(hash, salted).update(label).digest();
    expect(Buffer.from(storedKey)).toEqual(createHash(hash).update(hmac('Client Key')).digest());
    expect(Buffer.from(serverKey)).toEqual(hmac('Server Key'));
    expect((await credentialOf(mechanism, 'pencil')).salt).not.toEqual(salt);
  },
);
