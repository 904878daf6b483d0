/** Protobuf's wire format, which needs no schema: a message is a sequence of tagged fields. */
import { ByteReader, MalformedBytes } from '../base/byte-reader.ts';
import type { DecodingLimits } from './decoding-limits.ts';
import { length, varint } from './wire.ts';

export const VARINT = 0;
export const FIXED64 = 1;
export const LENGTH_PREFIXED = 2;
export const GROUP = 3;
const GROUP_END = 4;
export const FIXED32 = 5;

export interface WireField {
  readonly number: number;
  readonly wireType: number;
  /** The field's value, excluding the tag, the length prefix and, for a group, the end tag. */
  readonly bytes: Uint8Array;
}

export function wireFieldsIn(message: Uint8Array, bounds: DecodingLimits): WireField[] {
  const reader = new ByteReader(message);

  const readTag = (): readonly [number: number, wireType: number] => {
    const tag = Number(varint(reader));
    if (tag < 8 || tag >= 2 ** 32) throw new MalformedBytes('a field number is out of range');
    return [tag >>> 3, tag & 7];
  };

  const readGroup = (number: number): Uint8Array => {
    const start = reader.position;
    while (reader.remaining > 0) {
      const end = reader.position;
      const [inner, wireType] = readTag();
      if (wireType === GROUP_END && inner === number) return message.subarray(start, end);
      readBytes(inner, wireType);
    }
    throw new MalformedBytes('a group does not end');
  };

  const readBytes = (number: number, wireType: number): Uint8Array => {
    // Count every read of a field against the decoder's work limit. This matters for nested
    // protobuf groups, whose fields are read again for each enclosing group.
    bounds.countPart();
    const start = reader.position;
    switch (wireType) {
      case VARINT:
        varint(reader);
        return message.subarray(start, reader.position);
      case FIXED64:
        return reader.bytes(8);
      case LENGTH_PREFIXED:
        return reader.bytes(length(reader, varint(reader)));
      case GROUP:
        return bounds.inside(() => readGroup(number));
      case GROUP_END:
        throw new MalformedBytes('a group ends that has not started');
      case FIXED32:
        return reader.bytes(4);
      default:
        throw new MalformedBytes(`there is no wire type ${wireType}`);
    }
  };

  const fields: WireField[] = [];
  while (reader.remaining > 0) {
    const [number, wireType] = readTag();
    fields.push({ number, wireType, bytes: readBytes(number, wireType) });
  }
  return fields;
}
