/**
 * Limits the work of decoding one value. A few malicious bytes can declare billions of empty items
 * or unlimited nesting, or make each byte expand to a long field name.
 */
import { MalformedBytes } from '../base/byte-reader.ts';

/** The longest JSON text of one key or value. */
export const DECODED_BYTES_MAX = 16 << 20;

/**
 * The number of elements that any decoded value is allowed to have, however few bytes it has. This
 * allowance is needed because some elements, such as nulls, are encoded in zero bytes.
 */
const PARTS_BASE = 1000;
/**
 * The number of additional elements allowed for each byte of the value. One byte can decode to
 * several elements. For example, an Avro record that contains one boolean takes one byte, but
 * counts as two elements.
 */
const PARTS_PER_BYTE_MAX = 16;
/**
 * The number of output characters allowed regardless of the value's size. Field names and defaults
 * come from the schema, so even an empty value can decode to a long text.
 */
const CHARACTERS_BASE = 256 << 10;
const CHARACTERS_PER_BYTE_MAX = 256;
/**
 * The estimated number of extra characters in the JSON output for each field name or string. It
 * allows for the quotes, a separator and a short value.
 */
const PUNCTUATION = 4;
const DEPTH_MAX = 256;

export class DecodingLimits {
  private readonly charactersMax: number;
  private partsLeft: number;
  private characters = 0;
  private depth = 0;

  constructor(valueBytes: number) {
    this.partsLeft = PARTS_BASE + PARTS_PER_BYTE_MAX * valueBytes;
    this.charactersMax = Math.min(
      CHARACTERS_BASE + CHARACTERS_PER_BYTE_MAX * valueBytes,
      DECODED_BYTES_MAX,
    );
  }

  countPart(): void {
    this.partsLeft -= 1;
    if (this.partsLeft < 0) throw new MalformedBytes('it has more parts than its bytes can hold');
  }

  /**
   * Adds the length of a field name or string to the size of the JSON output, and throws if that
   * size exceeds the limit. Returns `text` unchanged.
   */
  text(text: string): string {
    this.characters += text.length + PUNCTUATION;
    if (this.characters > this.charactersMax) throw jsonTooLong(this.charactersMax);
    return text;
  }

  inside<T>(read: () => T): T {
    if (this.depth >= DEPTH_MAX)
      throw new MalformedBytes(`it is nested more than ${DEPTH_MAX} levels deep`);
    this.depth += 1;
    try {
      return read();
    } finally {
      this.depth -= 1;
    }
  }
}

export function jsonTooLong(bytesMax: number): MalformedBytes {
  return new MalformedBytes(`its JSON would be longer than ${bytesMax} bytes`);
}
