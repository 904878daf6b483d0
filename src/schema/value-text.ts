/** Times, decimals and UUIDs as text, for Avro's logical types and Protobuf's well-known types. */
import { MalformedBytes } from '../base/byte-reader.ts';

/** The start of the year 1 and the end of the year 9999, in seconds since 1970. */
const SECONDS_MIN = -62_135_596_800n;
const SECONDS_MAX = 253_402_300_799n;
/**
 * The limit on a decimal's size in bytes, and also on its scale. Without a limit, a schema with a
 * huge scale could make one number expand to billions of digits.
 */
const DECIMAL_MAX = 1000;

/**
 * Formats a timestamp as ISO 8601 without a time zone. `ticks` is the time since 1970, and `digits`
 * gives its unit: 0 for seconds, 3 for milliseconds, 6 for microseconds. Returns undefined if the
 * year is outside 1 to 9999.
 */
export function dateTimeText(ticks: bigint, digits: number): string | undefined {
  const perSecond = 10n ** BigInt(digits);
  const fraction = ((ticks % perSecond) + perSecond) % perSecond;
  const seconds = (ticks - fraction) / perSecond;
  if (seconds < SECONDS_MIN || seconds > SECONDS_MAX) return undefined;
  const whole = new Date(Number(seconds) * 1000).toISOString().slice(0, -'.000Z'.length);
  return digits === 0 ? whole : `${whole}.${String(fraction).padStart(digits, '0')}`;
}

/**
 * Formats the decimal `unscaled * 10^-scale`. `unscaled` is a big-endian two's complement integer.
 */
export function decimalText(unscaled: Uint8Array, scale: number): string {
  if (unscaled.length > DECIMAL_MAX || Math.abs(scale) > DECIMAL_MAX) {
    throw new MalformedBytes('a decimal is too long');
  }
  const value = BigInt.asIntN(unscaled.length * 8, BigInt(`0x0${unscaled.toHex()}`));
  if (scale <= 0) return String(value * 10n ** BigInt(-scale));
  const text = String(value < 0n ? -value : value).padStart(scale + 1, '0');
  return `${value < 0n ? '-' : ''}${text.slice(0, -scale)}.${text.slice(-scale)}`;
}

export const UUID_BYTES = 16;

export function uuidText(bytes: Uint8Array): string {
  return bytes.toHex().replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}
