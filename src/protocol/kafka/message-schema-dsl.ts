/**
 * The schema language for Kafka protocol messages. A message is an object of fields, whose key
 * order is the order on the wire. The TypeScript types are inferred from it (`ValueOf`, `DraftOf`),
 * and `compile.ts` turns it into the codec for one version.
 */
import {
  parseVersions,
  ALL_VERSIONS,
  type VersionRange,
  type Versions,
} from './api-version-range.ts';
import type { Uuid } from '../../model/ids.ts';

export type ScalarKind =
  | 'bool'
  | 'int8'
  | 'int16'
  | 'int32'
  | 'int64'
  | 'uint16'
  | 'uint32'
  | 'float64'
  | 'uuid'
  | 'string'
  | 'bytes'
  | 'records';

export type WireType =
  | { readonly kind: ScalarKind }
  | { readonly kind: 'list'; readonly element: WireType }
  | { readonly kind: 'struct'; readonly fields: Fields };

/**
 * `Value` is the decoded type, and `Draft` is the type that the encoder accepts. A draft may omit
 * an `Optional` field.
 */
export interface Field<Value = unknown, Draft = unknown, Optional extends boolean = boolean> {
  readonly type: WireType;
  readonly versions: VersionRange;
  readonly nullable: VersionRange | undefined;
  /**
   * Set for a tagged field, which exists only in flexible versions and is written only if it
   * differs from its default.
   */
  readonly tag: number | undefined;
  /**
   * The value of the field if it is absent. All decoded messages share this value, so it is frozen
   * if it is an object.
   */
  readonly fallback: unknown;
  /** Exists only for type inference, and is never set at run time. */
  readonly inferred?: { readonly value: Value; readonly draft: Draft; readonly optional: Optional };
}

export type Fields = Readonly<Record<string, Field>>;

interface FieldOptions<T> {
  /**
   * The versions that have this field. Defaults to all versions of the enclosing message or struct.
   */
  readonly versions?: Versions;
  readonly nullable?: Versions | true;
  readonly tag?: number;
  /**
   * The field's default value. Setting it makes the field optional for code that builds a message.
   * Without it, the default is zero, empty or false.
   */
  readonly default?: T | null;
}

type NullOf<Options> = Options extends { nullable: Versions | true } ? null : never;
type OptionalOf<Options> = Options extends
  | { versions: Versions }
  | { tag: number }
  | { default: unknown }
  ? true
  : false;
type FieldOf<Value, Draft, Options> = Field<
  Value | NullOf<Options>,
  Draft | NullOf<Options>,
  OptionalOf<Options>
>;

type Simplify<T> = { readonly [K in keyof T]: T[K] };

/**
 * A decoded message. Every field is present. A field that does not exist in the message's version
 * has its default value.
 */
export type ValueOf<F extends Fields> = {
  readonly [K in keyof F]: NonNullable<F[K]['inferred']>['value'];
};

/**
 * A message to encode. Optional fields may be omitted, and records may be given as several chunks.
 */
export type DraftOf<F extends Fields> = Simplify<
  {
    readonly [K in keyof F as F[K] extends Field<unknown, unknown, false> ? K : never]: NonNullable<
      F[K]['inferred']
    >['draft'];
  } & {
    readonly [K in keyof F as F[K] extends Field<unknown, unknown, false> ? never : K]?:
      | NonNullable<F[K]['inferred']>['draft']
      | undefined;
  }
>;

export const bool = scalar<boolean>('bool', false);
export const int8 = scalar<number>('int8', 0);
export const int16 = scalar<number>('int16', 0);
export const int32 = scalar<number>('int32', 0);
/** A safe integer. Larger values are clamped when they are decoded. */
export const int64 = scalar<number>('int64', 0);
export const uint16 = scalar<number>('uint16', 0);
export const uint32 = scalar<number>('uint32', 0);
export const float64 = scalar<number>('float64', 0);
/** A UUID as text. The zero UUID means none. */
export const uuid = scalar<Uuid>('uuid', 'AAAAAAAAAAAAAAAAAAAAAA' as Uuid);
export const string = scalar<string>('string', '');
/** A byte array. The decoded value is a view of the frame, not a copy. */
export const bytes = scalar<Uint8Array>('bytes', new Uint8Array(0));
/**
 * Record batches. Like `bytes`, but written without copying, and optionally from several chunks.
 */
export const records = scalar<Uint8Array, Uint8Array | readonly Uint8Array[]>(
  'records',
  new Uint8Array(0),
);

/** A list of scalar values. Only the type of `element` is used, not its options. */
export function list<Value, Draft, const Options extends FieldOptions<readonly Value[]> = object>(
  element: Field<Value, Draft>,
  options?: Options,
): FieldOf<readonly Value[], readonly Draft[], Options> {
  return field({ kind: 'list', element: element.type }, EMPTY, options);
}

/** A list of structs. */
export function structs<
  const F extends Fields,
  const Options extends FieldOptions<readonly never[]> = object,
>(fields: F, options?: Options): FieldOf<readonly ValueOf<F>[], readonly DraftOf<F>[], Options> {
  return field({ kind: 'list', element: { kind: 'struct', fields } }, EMPTY, options);
}

export function struct<const F extends Fields, const Options extends FieldOptions<never> = object>(
  fields: F,
  options?: Options,
): FieldOf<ValueOf<F>, DraftOf<F>, Options> {
  return field({ kind: 'struct', fields }, Object.freeze(fallbacksOf(fields)), options);
}

export function fallbacksOf(fields: Fields): Readonly<Record<string, unknown>> {
  return Object.fromEntries(Object.entries(fields).map(([name, { fallback }]) => [name, fallback]));
}

const EMPTY: readonly never[] = Object.freeze([]);

function scalar<Value, Draft = Value>(kind: ScalarKind, zero: Value) {
  return <const Options extends FieldOptions<Value> = object>(
    options?: Options,
  ): FieldOf<Value, Draft, Options> => field({ kind }, zero, options);
}

function field(
  type: WireType,
  zero: unknown,
  options: FieldOptions<unknown> = {},
): Field<never, never, never> {
  const { versions, nullable, tag } = options;
  return {
    type,
    versions: versions === undefined ? ALL_VERSIONS : parseVersions(versions),
    nullable: nullable === true ? ALL_VERSIONS : nullable && parseVersions(nullable),
    tag,
    fallback: options.default === undefined ? zero : options.default,
  };
}
