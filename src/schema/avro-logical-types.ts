/**
 * Formats values of Avro's logical types. If a logical type is unknown or does not fit its
 * underlying type, the value is read as the underlying type, as the specification requires.
 */
import { ByteReader } from '../base/byte-reader.ts';
import type { AvroComplex } from './registry-schema-types.ts';
import { dateTimeText, decimalText, UUID_BYTES, uuidText } from './value-text.ts';
import { length, lowFirst, type Shown, shownInteger, varint, zigzag } from './wire.ts';

/** Returns undefined for a value outside the range of the type. */
type ShowInteger = (value: bigint) => string | undefined;

const DAY_SECONDS = 86_400n;
const DURATION_BYTES = 12;

function timeOfDay(digits: number): ShowInteger {
  const ticksPerDay = DAY_SECONDS * 10n ** BigInt(digits);
  return (ticks) =>
    ticks >= 0n && ticks < ticksPerDay ? dateTimeText(ticks, digits)!.split('T')[1] : undefined;
}

function timestamp(digits: number, zone: string): ShowInteger {
  return (ticks) => dateTimeText(ticks, digits)?.concat(zone);
}

const OF_INT = new Map<unknown, ShowInteger>([
  ['date', (days) => dateTimeText(days * DAY_SECONDS, 0)?.split('T')[0]],
  ['time-millis', timeOfDay(3)],
]);

const OF_LONG = new Map<unknown, ShowInteger>([
  ['time-micros', timeOfDay(6)],
  ['timestamp-millis', timestamp(3, 'Z')],
  ['timestamp-micros', timestamp(6, 'Z')],
  ['timestamp-nanos', timestamp(9, 'Z')],
  ['local-timestamp-millis', timestamp(3, '')],
  ['local-timestamp-micros', timestamp(6, '')],
  ['local-timestamp-nanos', timestamp(9, '')],
]);

/** Formats a value of an Avro logical type whose underlying type is `int` or `long`. */
export function shownAvroInteger(value: bigint, { type, logicalType }: AvroComplex): Shown {
  return (type === 'int' ? OF_INT : OF_LONG).get(logicalType)?.(value) ?? shownInteger(value);
}

/** Formats a value of an Avro logical type whose underlying type is `bytes` or `fixed`. */
export function shownAvroBytes(
  bytes: Uint8Array,
  { type, logicalType, scale = 0 }: AvroComplex,
): Shown {
  const isFixed = (size: number): boolean => type === 'fixed' && bytes.length === size;
  if (logicalType === 'decimal' && Number.isInteger(scale) && scale >= 0)
    return decimalText(bytes, scale);
  if (logicalType === 'big-decimal' && type === 'bytes') return bigDecimal(new ByteReader(bytes));
  if (logicalType === 'uuid' && isFixed(UUID_BYTES)) return uuidText(bytes);
  if (logicalType === 'duration' && isFixed(DURATION_BYTES)) return duration(new ByteReader(bytes));
  return bytes.toHex();
}

/**
 * Formats an Avro `big-decimal` as text. It is encoded as the unscaled value (Avro `bytes`),
 * followed by the scale (Avro `int`).
 */
function bigDecimal(reader: ByteReader): string {
  const unscaled = reader.bytes(length(reader, zigzag(varint(reader))));
  return decimalText(unscaled, Number(zigzag(varint(reader))));
}

function duration(reader: ByteReader): Shown {
  const next = (): number => lowFirst(reader, 4).getUint32(0, true);
  return { months: next(), days: next(), milliseconds: next() };
}
