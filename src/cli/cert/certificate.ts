/**
 * Creates a certificate authority (CA) and certificates signed by it, for trying out TLS. They are
 * X.509 v3 with P-256 keys, which Node, OpenSSL, Java and browsers accept.
 */
import {
  type BaseBlock as Node,
  BitString,
  Boolean as Bool,
  Constructed,
  fromBER,
  GeneralizedTime,
  Integer,
  ObjectIdentifier,
  OctetString,
  Primitive,
  Sequence,
  Set as AnySet,
  UTCTime,
  Utf8String,
} from 'asn1js';
import {
  createHash,
  createPrivateKey,
  generateKeyPairSync,
  randomBytes,
  sign,
  type KeyObject,
} from 'node:crypto';
import { isIP } from 'node:net';

/** A certificate and its private key, both in PEM format. */
export interface CertificateWithKey {
  readonly certificate: string;
  readonly key: string;
}

export interface Validity {
  readonly from: Date;
  readonly to: Date;
}

export interface CertificateRequest extends Validity {
  /** The common name (CN). */
  readonly name: string;
  /** The broker's host names and IP addresses. Empty for a user's certificate. */
  readonly hosts: readonly string[];
  /**
   * Who the certificate is for. A user's certificate allows only client authentication. A broker's
   * allows both server and client authentication, because brokers also connect to each other.
   */
  readonly owner: 'broker' | 'user';
}

const ECDSA_WITH_SHA256 = '1.2.840.10045.4.3.2';
const COMMON_NAME = '2.5.4.3';
const SUBJECT_KEY_ID = '2.5.29.14';
const KEY_USAGE = '2.5.29.15';
const ALTERNATIVE_NAMES = '2.5.29.17';
const BASIC_CONSTRAINTS = '2.5.29.19';
const AUTHORITY_KEY_ID = '2.5.29.35';
const EXTENDED_KEY_USAGE = '2.5.29.37';
const SERVER_AUTH = '1.3.6.1.5.5.7.3.1';
const CLIENT_AUTH = '1.3.6.1.5.5.7.3.2';
/** The first year that UTCTime cannot hold. */
const GENERALIZED_FROM_YEAR = 2050;

export function createAuthority(name: string, validity: Validity): CertificateWithKey {
  const { publicKey, privateKey } = newKeys();
  const extensions = [
    extension(BASIC_CONSTRAINTS, sequence(new Bool({ value: true }), int(0)), true),
    // The key usage bits for keyCertSign and cRLSign.
    extension(KEY_USAGE, bits(0b0000_0110, 1), true),
    extension(SUBJECT_KEY_ID, octets(keyIdOf(publicKey))),
  ];
  const to = { subject: name, publicKey, ...validity, extensions };
  return signed(to, { issuer: name, key: privateKey }, privateKey);
}

export function issueCertificate(
  authority: CertificateWithKey & { readonly name: string },
  { name, hosts, owner, ...validity }: CertificateRequest,
): CertificateWithKey {
  const { publicKey, privateKey } = newKeys();
  const key = createPrivateKey(authority.key);
  const usages = owner === 'broker' ? [SERVER_AUTH, CLIENT_AUTH] : [CLIENT_AUTH];
  const extensions = [
    // The key usage bit for digitalSignature.
    extension(KEY_USAGE, bits(0b1000_0000, 7), true),
    extension(EXTENDED_KEY_USAGE, sequence(...usages.map(oid))),
    extension(SUBJECT_KEY_ID, octets(keyIdOf(publicKey))),
    extension(AUTHORITY_KEY_ID, sequence(tagged(0, keyIdOf(key)))),
    ...(hosts.length === 0
      ? []
      : [extension(ALTERNATIVE_NAMES, sequence(...hosts.map(alternativeName)))]),
  ];
  const to = { subject: name, publicKey, ...validity, extensions };
  return signed(to, { issuer: authority.name, key }, privateKey);
}

interface Contents extends Validity {
  readonly subject: string;
  readonly publicKey: KeyObject;
  readonly extensions: readonly Node[];
}

function signed(
  { subject, publicKey, from, to, extensions }: Contents,
  { issuer, key }: { readonly issuer: string; readonly key: KeyObject },
  ownKey: KeyObject,
): CertificateWithKey {
  const algorithm = (): Node => sequence(oid(ECDSA_WITH_SHA256));
  const serial = randomBytes(16);
  // Make the serial number positive and free of leading zeros, as DER encoding requires.
  serial[0] = (serial[0]! & 0x3f) | 0x40;
  const contents = sequence(
    new Constructed({ idBlock: { tagClass: 3, tagNumber: 0 }, value: [int(2)] }),
    new Integer({ valueHex: bytes(serial) }),
    algorithm(),
    distinguishedName(issuer),
    sequence(time(from), time(to)),
    distinguishedName(subject),
    fromBER(bytes(publicKey.export({ type: 'spki', format: 'der' }))).result,
    new Constructed({ idBlock: { tagClass: 3, tagNumber: 3 }, value: [sequence(...extensions)] }),
  );
  const signature = sign('sha256', Buffer.from(contents.toBER()), { key, dsaEncoding: 'der' });
  const whole = sequence(contents, algorithm(), new BitString({ valueHex: bytes(signature) }));
  return {
    certificate: pem('CERTIFICATE', Buffer.from(whole.toBER())),
    key: ownKey.export({ type: 'pkcs8', format: 'pem' }),
  };
}

function newKeys() {
  return generateKeyPairSync('ec', { namedCurve: 'P-256' });
}

/** The key identifier of a public key, or of the public half of a private one. */
function keyIdOf(key: KeyObject): Buffer {
  const { x, y } = key.export({ format: 'jwk' });
  const point = [x!, y!].map((part) => Buffer.from(part, 'base64url'));
  return createHash('sha1')
    .update(Buffer.concat([Buffer.of(4), ...point]))
    .digest();
}

function distinguishedName(commonName: string): Node {
  const name = sequence(oid(COMMON_NAME), new Utf8String({ value: commonName }));
  return sequence(new AnySet({ value: [name] }));
}

function alternativeName(host: string): Node {
  return isIP(host) === 0 ? tagged(2, Buffer.from(host, 'ascii')) : tagged(7, addressBytes(host));
}

function addressBytes(address: string): Buffer {
  if (isIP(address) === 4) return Buffer.from(address.split('.').map(Number));
  // `URL` normalizes an IPv6 address to hexadecimal groups with at most one `::`.
  const [head = '', tail = ''] = new URL(`http://[${address}]`).hostname.slice(1, -1).split('::');
  const groupsOf = (text: string) => (text === '' ? [] : text.split(':'));
  const [before, after] = [groupsOf(head), groupsOf(tail)];
  const gap = Array.from({ length: 8 - before.length - after.length }, () => '0');
  const groups = [...before, ...gap, ...after];
  return Buffer.from(groups.map((group) => group.padStart(4, '0')).join(''), 'hex');
}

function extension(id: string, value: Node, isCritical = false): Node {
  const content = octets(Buffer.from(value.toBER()));
  return isCritical
    ? sequence(oid(id), new Bool({ value: true }), content)
    : sequence(oid(id), content);
}

function time(date: Date): Node {
  const isLate = date.getUTCFullYear() >= GENERALIZED_FROM_YEAR;
  return isLate ? new GeneralizedTime({ valueDate: date }) : new UTCTime({ valueDate: date });
}

function sequence(...value: Node[]): Sequence {
  return new Sequence({ value });
}

function oid(value: string): Node {
  return new ObjectIdentifier({ value });
}

function int(value: number): Node {
  return new Integer({ value });
}

function bits(value: number, unusedBits: number): Node {
  return new BitString({ valueHex: bytes(Buffer.of(value)), unusedBits });
}

function octets(value: Buffer): Node {
  return new OctetString({ valueHex: bytes(value) });
}

function tagged(tagNumber: number, value: Buffer): Node {
  return new Primitive({ idBlock: { tagClass: 3, tagNumber }, valueHex: bytes(value) });
}

/** Copies the bytes, because the library needs a standalone ArrayBuffer. */
function bytes(value: Buffer): ArrayBuffer {
  return new Uint8Array(value).buffer;
}

function pem(label: string, der: Buffer): string {
  const lines = der.toString('base64').match(/.{1,64}/g)!;
  return [`-----BEGIN ${label}-----`, ...lines, `-----END ${label}-----`, ''].join('\n');
}
