/** Decodes standard input. It is UTF-8 text, unless `--encoding` says otherwise. */
import { InvalidArgumentError } from 'commander';
import { CliError } from '../cli-error.ts';

/** A name that TextDecoder accepts, or "bytes" to leave the input unchanged. */
export type Encoding = string;

/** What decodes without an error, but is no text: the zeros of UTF-16, or another encoding's mark. */
// oxlint-disable-next-line no-control-regex -- the zero is what it looks for
const MISREAD = /[\0\uFFFE]|^ï»¿/;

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

/** Yields the text as UTF-8, without a byte order mark. `linesRead` tells the error where it is. */
export async function* toUtf8(
  chunks: AsyncIterable<Uint8Array>,
  encoding: Encoding,
  linesRead: () => number,
): AsyncGenerator<Uint8Array> {
  const decoder = new TextDecoder(encoding, { fatal: true });
  const decode = (chunk: Uint8Array): Uint8Array => {
    try {
      const text = decoder.decode(chunk, { stream: true });
      if (!MISREAD.test(text)) return Buffer.from(text);
    } catch {
      // Reported below.
    }
    throw notDecoded(encoding, linesRead());
  };
  for await (const chunk of chunks) yield decode(chunk);
  try {
    decoder.decode();
  } catch {
    throw notDecoded(encoding, linesRead());
  }
}

function notDecoded(encoding: Encoding, lines: number): CliError {
  const advice =
    'with --encoding: windows-1252 for a CSV file from Excel, utf-16le for the output of Windows PowerShell, or bytes for binary data.';
  return lines === 0
    ? new CliError(
        `The input is not ${encoding} text. Nothing was sent.`,
        `name its encoding ${advice}`,
      )
    : new CliError(
        `The input is not ${encoding} text somewhere after line ${lines}. The later lines were not sent.`,
        `pipe it through "tail -n +${lines + 1}", and name its encoding ${advice}`,
      );
}
