/**
 * Converts the Protobuf types that have a special JSON representation. These are the well-known
 * types, such as Timestamp and Duration, and Confluent's Decimal.
 */
import { dateTimeText, decimalText } from './value-text.ts';
import type { Shown } from './wire.ts';

/**
 * A decoded message of a well-known Protobuf type. Fields are accessed by number, because the field
 * names are spelled differently in different copies of the type definitions.
 */
export interface KnownMessage {
  readonly value: (number: number) => Shown | undefined;
  readonly bytes: (number: number) => Uint8Array;
  /**
   * Decodes `bytes` as the message type with the given fully qualified name. Returns undefined if
   * the schema does not define that type.
   */
  readonly decode: (name: string, bytes: Uint8Array) => Shown | undefined;
}

/**
 * Converts a well-known type to its special JSON form. Returns undefined if that is not possible
 * for this value, which is then shown as an ordinary message.
 */
type Show = (message: KnownMessage) => Shown | undefined;

const NANOS_PER_SECOND = 1_000_000_000n;
const NANO_DIGITS = 9;
/** The field numbers of the `kind` oneof in `google.protobuf.Value`. */
const VALUE_KINDS = [1, 2, 3, 4, 5, 6];
const WRAPPERS = [
  'Double',
  'Float',
  'Int64',
  'UInt64',
  'Int32',
  'UInt32',
  'Bool',
  'String',
  'Bytes',
];

const firstField: Show = ({ value }) => value(1);

export const KNOWN_TYPES: ReadonlyMap<string, Show> = new Map<string, Show>([
  ...WRAPPERS.map((name) => [`.google.protobuf.${name}Value`, firstField] as const),
  ['.google.protobuf.Struct', firstField],
  ['.google.protobuf.ListValue', firstField],
  [
    '.google.protobuf.Value',
    ({ value }) => VALUE_KINDS.map(value).find((kind) => kind !== undefined) ?? null,
  ],
  ['.google.protobuf.Timestamp', timestamp],
  ['.google.protobuf.Duration', duration],
  ['.google.protobuf.FieldMask', fieldMask],
  ['.google.protobuf.Any', any],
  ['.confluent.type.Decimal', decimal],
]);

/**
 * Converts a Timestamp or Duration message to nanoseconds. Returns undefined unless its `seconds`
 * and `nanos` fields are integers. That check fails if a value is too large for a JavaScript
 * number, or if the schema defines the type with different fields.
 */
function nanosOf({ value }: KnownMessage): bigint | undefined {
  const [seconds, nanos] = [value(1) ?? 0, value(2) ?? 0];
  if (!Number.isInteger(seconds) || !Number.isInteger(nanos)) return undefined;
  return BigInt(seconds as number) * NANOS_PER_SECOND + BigInt(nanos as number);
}

/**
 * Removes trailing zeros in groups of three, because Protobuf's JSON format uses 0, 3, 6 or 9
 * decimal places. For example, `1.500000000` becomes `1.500`.
 */
function withShortFraction(text: string): string {
  return text.replace(/\.0{9}$|(?:000){1,2}$/, '');
}

function timestamp(message: KnownMessage): Shown | undefined {
  const nanos = nanosOf(message);
  const text = nanos === undefined ? undefined : dateTimeText(nanos, NANO_DIGITS);
  return text === undefined ? undefined : `${withShortFraction(text)}Z`;
}

function duration(message: KnownMessage): Shown | undefined {
  const nanos = nanosOf(message);
  if (nanos === undefined) return undefined;
  const digits = String(nanos < 0n ? -nanos : nanos).padStart(NANO_DIGITS + 1, '0');
  const text = `${digits.slice(0, -NANO_DIGITS)}.${digits.slice(-NANO_DIGITS)}`;
  return `${nanos < 0n ? '-' : ''}${withShortFraction(text)}s`;
}

function fieldMask({ value }: KnownMessage): Shown | undefined {
  const paths = value(1);
  if (!Array.isArray(paths) || paths.some((path) => typeof path !== 'string')) return undefined;
  return paths.join(',').replaceAll(/_([a-z])/g, (_, letter: string) => letter.toUpperCase());
}

function any({ value, bytes, decode }: KnownMessage): Shown | undefined {
  const url = value(1);
  if (typeof url !== 'string' || url === '') return undefined;
  const name = `.${url.slice(url.lastIndexOf('/') + 1)}`;
  const inner = decode(name, bytes(2));
  if (inner === undefined) return { '@type': url, value: value(2) ?? '' };
  return KNOWN_TYPES.has(name)
    ? { '@type': url, value: inner }
    : { '@type': url, ...(inner as object) };
}

function decimal({ value, bytes }: KnownMessage): Shown | undefined {
  const scale = value(3) ?? 0;
  return Number.isInteger(scale) ? decimalText(bytes(1), scale as number) : undefined;
}
