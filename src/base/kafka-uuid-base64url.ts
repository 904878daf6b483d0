import { invariant } from './invariant.ts';

/** Kafka writes a 16-byte topic, cluster or directory id as 22 characters of base64url. */
const TEXT = /^[A-Za-z0-9_-]{21}[AQgw]$/;

export function isUuidText(text: string): boolean {
  return TEXT.test(text);
}

export function uuidToText(bytes: Uint8Array): string {
  invariant(bytes.length === 16, 'a uuid has 16 bytes');
  return bytes.toBase64({ alphabet: 'base64url', omitPadding: true });
}

export function uuidToBytes(text: string): Uint8Array {
  invariant(isUuidText(text), 'a uuid is 22 characters of base64url');
  return Uint8Array.fromBase64(text, { alphabet: 'base64url' });
}
