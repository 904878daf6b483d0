/**
 * Derives SCRAM credentials (RFC 5802). The password never leaves the browser, and the broker
 * receives only the keys needed to verify it.
 */
import {
  SCRAM_ITERATIONS,
  SCRAM_KEY_BYTES,
  SCRAM_MECHANISMS,
  type ScramCredential,
  type UserId,
} from '../../model/scram-user-credentials.ts';
import { scramKeysOf } from '../../protocol/scram-keys.ts';

const SALT_BYTES = 24;
const SUGGESTED_BYTES = 18;

/**
 * Returns the reason why this page cannot set passwords, or undefined if it can. Deriving the
 * credentials needs Web Crypto, which is available only in secure contexts.
 */
export function passwordBlocker(): { text: string; command: string } | undefined {
  if ((globalThis as { isSecureContext?: boolean }).isSecureContext !== false) return undefined;
  return {
    text: 'Passwords can be set in a browser only over https or on localhost. Use a terminal instead:',
    command: 'npx flotilla user add NAME',
  };
}

export function suggestedPassword(): string {
  const bytes = crypto.getRandomValues(new Uint8Array(SUGGESTED_BYTES));
  return bytes.toBase64({ alphabet: 'base64url' });
}

/** Derives one credential per mechanism, like `flotilla user add`. */
export function credentialsOf(
  user: string,
  password: string,
): Promise<{ id: UserId; credential: ScramCredential }[]> {
  return Promise.all(
    SCRAM_MECHANISMS.map(async (mechanism) => {
      const salt = crypto.getRandomValues(new Uint8Array(SALT_BYTES));
      const iterations = SCRAM_ITERATIONS.usual;
      const secret = new TextEncoder().encode(password);
      const key = await crypto.subtle.importKey('raw', secret, 'PBKDF2', false, ['deriveBits']);
      const hash = mechanism.slice('SCRAM-'.length);
      const salted = await crypto.subtle.deriveBits(
        { name: 'PBKDF2', hash, salt, iterations },
        key,
        SCRAM_KEY_BYTES[mechanism] * 8,
      );
      const keys = await scramKeysOf(mechanism, new Uint8Array(salted));
      return { id: { user, mechanism }, credential: { salt, iterations, ...keys } };
    }),
  );
}
