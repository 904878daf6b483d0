/** Extracts the few fields that are needed from S3's XML responses. */
import { MalformedBytes } from '../../base/byte-reader.ts';

export interface ListPage {
  readonly keys: readonly string[];
  /** The continuation token for the next page. Set only if there are more keys. */
  readonly token: string | undefined;
}

const MESSAGE_LENGTH_MAX = 600;
/** Replacing a shorter key would garble ordinary words. */
const SECRET_LENGTH_MIN = 5;

const ENTITIES: Readonly<Record<string, string>> = {
  amp: '&',
  lt: '<',
  gt: '>',
  quot: '"',
  apos: "'",
};

/**
 * Parses one page of an object listing. Throws MalformedBytes if the page is invalid, because S3
 * may send a truncated body or an error with status 200.
 */
export function parseListPage(xml: string): ListPage {
  const [isTruncated] = textsOf(xml, 'IsTruncated');
  const isComplete = xml.trimEnd().endsWith('</ListBucketResult>');
  if (!isComplete || (isTruncated !== 'true' && isTruncated !== 'false')) {
    throw new MalformedBytes('the list of objects is incomplete');
  }
  const keys = textsOf(xml, 'Key');
  if (keys.length !== xml.split('<Contents>').length - 1) {
    throw new MalformedBytes('the list of objects has an entry without a key');
  }
  if (isTruncated === 'false') return { keys, token: undefined };
  const [token] = textsOf(xml, 'NextContinuationToken');
  if (!token) throw new MalformedBytes('the list of objects has no continuation token');
  return { keys, token };
}

export function errorCodeOf(xml: string): string | undefined {
  return /<Code>([\w.]{1,64})<\/Code>/.exec(xml)?.[1];
}

/** The server's own explanation, on one line and without `secrets`, which it may quote. */
export function errorMessageOf(xml: string, secrets: readonly string[]): string | undefined {
  const [text] = textsOf(xml, 'Message');
  const words = secrets.filter((secret) => secret.length >= SECRET_LENGTH_MIN);
  return words
    .reduce((left, secret) => left?.replaceAll(secret, '***'), text)
    ?.replaceAll(/[\s\p{Cc}]+/gu, ' ')
    .trim()
    .replace(/\.$/, '')
    .slice(0, MESSAGE_LENGTH_MAX);
}

function textsOf(xml: string, tag: string): string[] {
  const elements = xml.matchAll(new RegExp(`<${tag}>([^<]*)</${tag}>`, 'g'));
  return Array.from(elements, ([, text]) =>
    text!.replaceAll(/&(amp|lt|gt|quot|apos|#\d{1,5}|#x[\da-fA-F]{1,4});/g, (_, name: string) =>
      name.startsWith('#') ? String.fromCodePoint(Number(`0${name.slice(1)}`)) : ENTITIES[name]!,
    ),
  );
}
