/**
 * The client's side of SCRAM (RFC 5802, RFC 7677). It uses the Web Crypto API, which both browsers
 * and Node provide.
 */
import { refused, type Messages } from './sasl-exchange.ts';

type Hash = string;

/** The part of SubtleCrypto that is used here. */
interface Subtle {
  importKey(
    format: 'raw',
    key: Uint8Array,
    algorithm: string | { name: string; hash: Hash },
    extractable: false,
    uses: string[],
  ): Promise<object>;
  deriveBits(
    algorithm: { name: 'PBKDF2'; hash: Hash; salt: Uint8Array; iterations: number },
    key: object,
    bits: number,
  ): Promise<ArrayBuffer>;
  sign(algorithm: 'HMAC', key: object, data: Uint8Array): Promise<ArrayBuffer>;
  digest(hash: Hash, data: Uint8Array): Promise<ArrayBuffer>;
}

interface Globals {
  readonly crypto?: { readonly subtle?: Subtle; getRandomValues(bytes: Uint8Array): Uint8Array };
}

const globals = globalThis as unknown as Globals;
const encoder = new TextEncoder();
const decoder = new TextDecoder();
const NONCE_BYTES = 24;
/**
 * The minimum iteration count comes from the RFC. The maximum is more than any legitimate server
 * uses, and higher counts would freeze a browser tab.
 */
const ITERATIONS_MIN = 4096;
const ITERATIONS_MAX = 1_000_000;

/**
 * Runs the client's side of a SCRAM exchange. `hash` is `SHA-256` or `SHA-512`. Throws if the
 * exchange fails, which includes a server that cannot prove that it knows the password.
 */
export async function* scram(
  hash: Hash,
  user: string,
  password: string,
  nonce: string = randomNonce(),
): Messages {
  const subtle = globals.crypto?.subtle;
  if (subtle === undefined) {
    throw refused(
      'SCRAM needs Web Crypto, which browsers only have on pages from https or localhost.',
    );
  }
  const first = `n=${user.replaceAll('=', '=3D').replaceAll(',', '=2C')},r=${nonce}`;
  const challenge = decoder.decode(yield encoder.encode(`n,,${first}`));
  const { r: theirs = '', s: salt = '', i: count = '' } = fieldsOf(challenge);
  const iterations = Number(count);
  const isInRange = iterations >= ITERATIONS_MIN && iterations <= ITERATIONS_MAX;
  if (!theirs.startsWith(nonce) || theirs === nonce || !isInRange) {
    throw refused('The broker sent an invalid SCRAM message.');
  }

  const hmac = async (key: Uint8Array, text: string): Promise<Uint8Array> => {
    const imported = await subtle.importKey('raw', key, { name: 'HMAC', hash }, false, ['sign']);
    return new Uint8Array(await subtle.sign('HMAC', imported, encoder.encode(text)));
  };
  const secret = await subtle.importKey('raw', encoder.encode(password), 'PBKDF2', false, [
    'deriveBits',
  ]);
  const salted = await subtle.deriveBits(
    { name: 'PBKDF2', hash, salt: fromBase64(salt), iterations },
    secret,
    Number(hash.slice(4)),
  );
  const key = new Uint8Array(salted);
  const last = `c=biws,r=${theirs}`;
  const all = `${first},${challenge},${last}`;
  const clientKey = await hmac(key, 'Client Key');
  const storedKey = new Uint8Array(await subtle.digest(hash, clientKey));
  const signature = await hmac(storedKey, all);
  const proof = clientKey.map((byte, at) => byte ^ signature[at]!);
  const serverFinal = fieldsOf(
    decoder.decode(yield encoder.encode(`${last},p=${proof.toBase64()}`)),
  );
  if (serverFinal['v'] !== (await hmac(await hmac(key, 'Server Key'), all)).toBase64()) {
    throw refused('The broker sent an invalid SCRAM signature; it may be an impostor.');
  }
}

function randomNonce(): string {
  return globals.crypto!.getRandomValues(new Uint8Array(NONCE_BYTES)).toBase64();
}

/** Parses a SCRAM message such as `r=...,s=...,i=...` into its fields. */
function fieldsOf(message: string): Partial<Record<string, string>> {
  return Object.fromEntries(message.split(',').map((field) => [field[0]!, field.slice(2)]));
}

function fromBase64(text: string): Uint8Array {
  try {
    return Uint8Array.fromBase64(text);
  } catch {
    throw refused('The broker sent an invalid SCRAM message.');
  }
}
