/**
 * Formats a certificate's subject as Kafka does, so that existing ACLs and mapping rules can be
 * reused. Kafka uses Java's `X500Principal.getName`, which follows RFC 2253: a few attributes have
 * keywords, and the others appear as numeric OIDs.
 */
import type { X509Certificate } from 'node:crypto';

const KEYWORDS: Readonly<Record<string, string>> = {
  '2.5.4.3': 'CN',
  '2.5.4.6': 'C',
  '2.5.4.7': 'L',
  '2.5.4.8': 'ST',
  '2.5.4.9': 'STREET',
  '2.5.4.10': 'O',
  '2.5.4.11': 'OU',
  '0.9.2342.19200300.100.1.1': 'UID',
  '0.9.2342.19200300.100.1.25': 'DC',
};
/**
 * The DER tags of the string types: UTF8String, PrintableString, T61String, IA5String,
 * GeneralString, UniversalString and BMPString.
 */
const TEXTS: ReadonlySet<number> = new Set([12, 19, 20, 22, 27, 28, 30]);
const VERSION_TAG = 0xa0;

/** A DER value: its tag, its whole encoding and its content. */
interface Item {
  readonly tag: number;
  readonly whole: Buffer;
  readonly content: Buffer;
}

export function principalNameOf({ raw }: Pick<X509Certificate, 'raw'>): string {
  const [certificate] = itemsOf(raw);
  const [contents] = itemsOf(certificate!.content);
  const fields = itemsOf(contents!.content).filter(({ tag }) => tag !== VERSION_TAG);
  // The subject follows the serial number, algorithm, issuer and validity.
  const subject = fields[4]!;
  return itemsOf(subject.content)
    .toReversed()
    .map((part) => itemsOf(part.content).map(attributeOf).join('+'))
    .join(',');
}

function itemsOf(bytes: Buffer): Item[] {
  const items: Item[] = [];
  for (let at = 0; at < bytes.length;) {
    const short = bytes[at + 1]!;
    const lengthBytes = short < 0x80 ? 0 : short & 0x7f;
    const start = at + 2 + lengthBytes;
    const length = lengthBytes === 0 ? short : bytes.readUIntBE(at + 2, lengthBytes);
    const end = start + length;
    const [whole, content] = [bytes.subarray(at, end), bytes.subarray(start, end)];
    items.push({ tag: bytes[at]!, whole, content });
    at = end;
  }
  return items;
}

function attributeOf({ content }: Item): string {
  const [type, value] = itemsOf(content);
  const id = idOf(type!.content);
  const keyword = KEYWORDS[id];
  if (keyword === undefined || !TEXTS.has(value!.tag)) {
    return `${keyword ?? id}=#${value!.whole.toString('hex')}`;
  }
  return `${keyword}=${escaped(value!.content.toString('utf8'))}`;
}

function idOf(bytes: Buffer): string {
  const numbers: number[] = [];
  let number = 0;
  for (const byte of bytes) {
    number = number * 128 + (byte & 0x7f);
    if (byte >= 0x80) continue;
    numbers.push(number);
    number = 0;
  }
  // The first two components of an OID are stored as one number: 40 * first + second. For example,
  // 2.5 is stored as 85.
  const [both = 0, ...others] = numbers;
  const first = Math.min(2, Math.floor(both / 40));
  return [first, both - 40 * first, ...others].join('.');
}

function escaped(text: string): string {
  return text
    .replace(/[,=+<>#;"\\]/g, String.raw`\$&`)
    .replaceAll('\0', String.raw`\00`)
    .replace(/^[ \r]+|[ \r]+$/g, (spaces) => spaces.replace(/./gs, String.raw`\$&`));
}
