/** One setting of a broker or a topic: its zod schema, default and documentation, and how raw input becomes a value. */
import { z } from 'zod';
import { javaDouble } from './parse-java-numbers.ts';

export interface Setting {
  readonly schema: z.ZodType;
  /** The default value. Undefined if the setting is optional. */
  readonly default: unknown;
  /** What the reference shows as the default, if the CLI replaces `default`. */
  readonly defaultDoc?: string;
  /** The unit of a number: ms, bytes, ... */
  readonly unit?: string;
  /** The documentation shown to users. */
  readonly doc: string;
}

export type ReadSetting =
  | { readonly kind: 'value'; readonly value: unknown }
  /**
   * The value is invalid. `fault` contains the rejected value and the valid range, for use at the
   * end of an error message. Example: "70000; it must be an integer from 1 to 65535".
   */
  | { readonly kind: 'fault'; readonly fault: string };

/**
 * The largest int64, which Kafka uses to mean "no limit". Tools copy this value from Kafka, so it
 * is accepted and mapped to the largest safe integer.
 */
const INT64_MAX = 2 ** 63;

/** `raw` is a YAML value, or text from the environment, the command line or a topic config. */
export function readSetting(schema: z.ZodType, raw: unknown): ReadSetting {
  const kind = jsonSchema(schema).type;
  const parsed = schema.safeParse(typeof raw === 'string' ? fromText(kind, raw) : clamped(raw));
  if (parsed.success) return { kind: 'value', value: parsed.data };
  return { kind: 'fault', fault: `${shown(raw)}; it must be ${rangeOf(schema)}` };
}

/**
 * Describes the valid values in words, such as "an integer from 1 to 65535" or "one of fsync,
 * page-cache".
 */
export function rangeOf(schema: z.ZodType): string {
  const { type, minimum, maximum, enum: choices, items, description } = jsonSchema(schema);
  if (description !== undefined) return description;
  if (choices !== undefined)
    return choices.length === 1 ? choices[0]! : `one of ${choices.join(', ')}`;
  if (type === 'integer' || type === 'number') {
    const noun = type === 'integer' ? 'an integer' : 'a number';
    const from = minimum !== undefined && minimum > Number.MIN_SAFE_INTEGER;
    const to = maximum !== undefined && maximum < Number.MAX_SAFE_INTEGER;
    if (from && to) return `${noun} from ${minimum} to ${maximum}`;
    if (from) return `${noun}, at least ${minimum}`;
    return to ? `${noun}, at most ${maximum}` : noun;
  }
  if (type === 'boolean') return 'true or false';
  return items === undefined ? 'non-empty text' : 'a list of strings';
}

interface PlainSchema {
  readonly type?: string;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly enum?: readonly string[];
  readonly items?: unknown;
  /** Describes the expected format. */
  readonly description?: string;
}

const jsonSchemas = new WeakMap<z.ZodType, PlainSchema>();

function jsonSchema(schema: z.ZodType): PlainSchema {
  let plain = jsonSchemas.get(schema);
  if (plain === undefined) {
    plain = z.toJSONSchema(schema) as PlainSchema;
    jsonSchemas.set(schema, plain);
  }
  return plain;
}

function fromText(kind: string | undefined, text: string): unknown {
  const trimmed = text.trim();
  if (kind === 'integer') return /^[+-]?\d{1,19}$/.test(trimmed) ? clamped(Number(trimmed)) : text;
  if (kind === 'number') return javaDouble(trimmed) ?? text;
  if (kind === 'boolean') {
    if (trimmed.toLowerCase() === 'true') return true;
    return trimmed.toLowerCase() === 'false' ? false : text;
  }
  if (kind === 'array') {
    return trimmed === '' ? [] : trimmed.split(',').map((item) => item.trim());
  }
  return trimmed;
}

function clamped(raw: unknown): unknown {
  const isLong = typeof raw === 'number' && raw > Number.MAX_SAFE_INTEGER && raw <= INT64_MAX;
  return isLong ? Number.MAX_SAFE_INTEGER : raw;
}

const SHOWN_CHARACTERS_MAX = 60;

/** Formats and truncates a value for an error message. */
function shown(raw: unknown): string {
  const text =
    typeof raw === 'string'
      ? JSON.stringify(raw)
      : typeof raw === 'number'
        ? `${raw}`
        : (JSON.stringify(raw) ?? 'nothing');
  return text.length <= SHOWN_CHARACTERS_MAX ? text : `${text.slice(0, SHOWN_CHARACTERS_MAX)}...`;
}

/** Formats a value as it is written in a config file or topic config. */
export function showValue(value: unknown): string {
  if (value === undefined) return '';
  // "No limit" is written as the largest int64, as in Kafka.
  if (value === Number.MAX_SAFE_INTEGER) return '9223372036854775807';
  if (Array.isArray(value)) return value.join(',');
  return typeof value === 'string' ? value : JSON.stringify(value);
}

export type SettingKind = 'integer' | 'number' | 'boolean' | 'array' | 'string';

/** True if the schema allows only integers, and its maximum fits into an int32. */
export function isInt32(schema: z.ZodType): boolean {
  const { type, maximum = Infinity } = jsonSchema(schema);
  return type === 'integer' && maximum < 2 ** 31;
}

/** The range of a numeric setting. */
export function boundsOf(schema: z.ZodType): { minimum: number; maximum: number } {
  const { minimum = -Infinity, maximum = Infinity } = jsonSchema(schema);
  return { minimum, maximum };
}

export function kindOf(schema: z.ZodType): SettingKind {
  return (jsonSchema(schema).type ?? 'string') as SettingKind;
}
