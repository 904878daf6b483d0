/**
 * A round-trip check for fuzz targets: a decoded value must be unchanged after it is encoded and
 * decoded again.
 */
import { protobufMarks } from '../marks.ts';
import { requireProportion, requireSame } from '../oracle.ts';
import { seedOf, type Seed } from '../seed.ts';
import { accepted, type Verdict } from '../target.ts';

/** A decoder and its matching encoder. */
interface CodecPair<T> {
  readonly decode: (bytes: Uint8Array) => T;
  readonly encode: (value: T) => Uint8Array;
  readonly kindOf?: (value: T) => string;
}

export function roundTrip<T>({
  decode,
  encode,
  kindOf,
}: CodecPair<T>): (input: Uint8Array) => Verdict {
  return (input) => {
    const value = decode(input);
    requireProportion(value, input);
    requireSame(value, decode(encode(value)), 'the decoded value');
    return accepted(kindOf?.(value) ?? 'taken');
  };
}

export function kindOf(value: { readonly kind: string }): string {
  return value.kind;
}

export function withMarks(bytes: Uint8Array): Seed {
  return seedOf(bytes, protobufMarks(bytes));
}
