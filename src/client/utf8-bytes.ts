import type { TextBytes } from './types/bytes.ts';

// `ignoreBOM: true` keeps a leading byte order mark in the decoded text, as Node's Buffer and
// protobufjs do.
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

/** The browser equivalent of Node's Buffer: a byte array whose `toString()` decodes it as UTF-8. */
export class Utf8Bytes extends Uint8Array implements TextBytes {
  override toString(): string {
    return decoder.decode(this);
  }
}
