/**
 * Generates a fake credential for a nonexistent user, so that the attempt looks the same and takes
 * as long as one with a wrong password. The salt is the same each time and on every broker, and has
 * the same format as real users' salts.
 */
import { hkdfSync } from 'node:crypto';
import {
  SCRAM_ITERATIONS,
  SCRAM_KEY_BYTES,
  type ScramCredential,
  type UserId,
  type Users,
} from '../model/scram-user-credentials.ts';

const LETTERS = '0123456789abcdefghijklmnopqrstuvwxyz';
const TYPICAL: Pick<ScramCredential, 'salt' | 'iterations'> = {
  salt: new Uint8Array(24),
  iterations: SCRAM_ITERATIONS.usual,
};
const NAME_LENGTH_MAX = 1000;

export function decoyOf(users: Users, { user, mechanism }: UserId): ScramCredential {
  const { salt, iterations } = users.sample(mechanism) ?? TYPICAL;
  const name = user.slice(0, NAME_LENGTH_MAX);
  const drawn = draw(users.secret, `salt ${mechanism} ${name}`, salt.length);
  const key = draw(users.secret, `key ${mechanism} ${name}`, SCRAM_KEY_BYTES[mechanism]);
  return {
    // Kafka's own tools generate alphanumeric salts. If the real salt that this fake credential
    // imitates is alphanumeric, the fake salt must be alphanumeric too.
    salt: isWritten(salt) ? drawn.map((byte) => LETTERS.charCodeAt(byte % LETTERS.length)) : drawn,
    iterations,
    storedKey: key,
    serverKey: key,
  };
}

function draw(secret: Uint8Array, purpose: string, bytes: number): Uint8Array {
  return new Uint8Array(hkdfSync('sha256', secret, '', purpose, bytes));
}

function isWritten(salt: Uint8Array): boolean {
  return salt.every((byte) => byte > 0 && LETTERS.includes(String.fromCharCode(byte)));
}
