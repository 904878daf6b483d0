/**
 * Decides whether standard input is bytes or text. By default it is bytes, with records separated
 * by newlines. With a byte order mark or `--encoding` it is text: it is converted to UTF-8, the
 * mark is stripped, and CRLF counts as a line ending.
 */
import { InvalidArgumentError } from 'commander';
import { isUtf8 } from 'node:buffer';
import { CliError } from '../cli-error.ts';

export interface InputText {
  readonly isText: boolean;
  readonly chunks: AsyncIterable<Uint8Array>;
}

/**
 * An encoding name that TextDecoder accepts, or the string "bytes" to leave the input unchanged.
 */
export type Encoding = string;

interface Mark {
  readonly encoding: Encoding;
  readonly bytes: readonly number[];
}

/**
 * The byte order marks. The longest come first, because the UTF-32LE mark starts with the UTF-16LE
 * mark.
 */
const MARKS: readonly Mark[] = [
  { encoding: 'utf-32le', bytes: [0xff, 0xfe, 0, 0] },
  { encoding: 'utf-32be', bytes: [0, 0, 0xfe, 0xff] },
  { encoding: 'utf-8', bytes: [0xef, 0xbb, 0xbf] },
  { encoding: 'utf-16le', bytes: [0xff, 0xfe] },
  { encoding: 'utf-16be', bytes: [0xfe, 0xff] },
];

const NOTICES: Readonly<Record<string, string>> = {
  'utf-8': 'The input starts with a byte order mark; it is not part of the records.',
  'utf-16le':
    'The input is UTF-16 according to its byte order mark; the records are written as UTF-8.',
  'utf-16be':
    'The input is UTF-16 (big endian) according to its byte order mark; the records are written as UTF-8.',
};

const NEWLINE = 10;
/** The lowest byte value that is expected in text, which is the tab character. */
const TEXT_BYTE_MIN = 9;
/**
 * How many bytes at the start of the input are examined. This is enough to recognize UTF-16, where
 * every other byte of ASCII text is 0.
 */
const SNIFF_BYTES = 64;

export function parseEncoding(text: string): Encoding {
  if (text === 'bytes') return text;
  try {
    return new TextDecoder(text).encoding;
  } catch {
    throw new InvalidArgumentError(
      'It must be an encoding such as utf-8, utf-16le or windows-1252, or bytes to keep the input unchanged.',
    );
  }
}

/**
 * Detects whether the input is bytes or text, and its encoding. Resolves once the first bytes have
 * arrived.
 */
export async function recognise(
  input: AsyncIterable<Uint8Array>,
  named: Encoding | undefined,
  printNotice: (line: string) => void,
): Promise<InputText> {
  if (named === 'bytes') return { isText: false, chunks: input };
  const rest = input[Symbol.asyncIterator]();
  const first = await readWhileOpen(rest);
  const mark = MARKS.find(({ bytes }) => beginsWith(first, bytes));
  const encoding = mark?.encoding ?? named;
  if (encoding?.startsWith('utf-32')) {
    throw new CliError(
      'The input is UTF-32 according to its byte order mark, which is not supported.',
      'save it as UTF-8.',
    );
  }
  if (mark) printNotice(NOTICES[mark.encoding]!);
  else if (named === undefined) hint(first, printNotice);
  const chunks = from(first.subarray(mark?.bytes.length ?? 0), rest);
  const isText = encoding !== undefined;
  return { isText, chunks: isText && encoding !== 'utf-8' ? toUtf8(chunks, encoding) : chunks };
}

/** Reads until it is clear whether the input has a byte order mark. One chunk is usually enough. */
async function readWhileOpen(input: AsyncIterator<Uint8Array>): Promise<Uint8Array> {
  let read: Uint8Array = new Uint8Array(0);
  while (MARKS.some(({ bytes }) => read.length < bytes.length && beginsWith(bytes, read))) {
    const step = await input.next();
    if (step.done === true) break;
    read = read.length === 0 ? step.value : Buffer.concat([read, step.value]);
  }
  return read;
}

function beginsWith(whole: ArrayLike<number>, begin: ArrayLike<number>): boolean {
  if (whole.length < begin.length) return false;
  for (let i = 0; i < begin.length; i += 1) if (whole[i] !== begin[i]) return false;
  return true;
}

/** Prints a hint if input that is treated as bytes looks like text in another encoding. */
function hint(first: Uint8Array, printNotice: (line: string) => void): void {
  const begin = first.subarray(0, SNIFF_BYTES & ~1);
  const isZero = (from: number): boolean =>
    begin.length >= 4 && begin.every((byte, i) => i % 2 !== from || byte === 0);
  const encoding = isZero(1) ? 'utf-16le' : isZero(0) ? 'utf-16be' : undefined;
  if (encoding !== undefined && begin.some((byte) => byte !== 0)) {
    printNotice(
      `The input looks like UTF-16 without a byte order mark. If it is, add: --encoding ${encoding}`,
    );
    return;
  }
  // Check only complete lines, so that no character is split.
  const lines = first.subarray(0, first.lastIndexOf(NEWLINE) + 1);
  if (!isUtf8(lines) && lines.every((byte) => byte >= TEXT_BYTE_MIN)) {
    printNotice(
      'The input is not UTF-8 and is written unchanged. If it is text, specify its encoding, for example: --encoding windows-1252',
    );
    return;
  }
  const end = first.indexOf(NEWLINE);
  if (end > 0 && first[end - 1] === 13) {
    printNotice(
      'The lines end with \\r\\n, and the records keep the \\r. To remove it, add: --encoding utf-8',
    );
  }
}

async function* from(
  first: Uint8Array,
  rest: AsyncIterator<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  if (first.length > 0) yield first;
  for (;;) {
    const step = await rest.next();
    if (step.done === true) return;
    yield step.value;
  }
}

async function* toUtf8(
  chunks: AsyncIterable<Uint8Array>,
  encoding: Encoding,
): AsyncGenerator<Uint8Array> {
  // Throw on text that cannot be decoded, instead of producing a record with replacement
  // characters.
  const decoder = new TextDecoder(encoding, { fatal: true, ignoreBOM: true });
  const decode = (chunk?: Uint8Array): Uint8Array => {
    try {
      return Buffer.from(chunk ? decoder.decode(chunk, { stream: true }) : decoder.decode());
    } catch {
      throw new CliError(
        `Part of the input is not ${encoding}; the records before that part were sent.`,
        'specify the right encoding with --encoding, or send the bytes unchanged with: --encoding bytes',
      );
    }
  };
  for await (const chunk of chunks) yield decode(chunk);
  yield decode();
}
