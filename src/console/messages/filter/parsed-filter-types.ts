/** A parsed filter. A record matches if it satisfies all terms of at least one alternative. */

export type Operator = ':' | '=' | '!=' | '<' | '<=' | '>' | '>=';

export type Field =
  /** Matches against the record's key, its value, and the names and values of its headers. */
  | { readonly kind: 'any' }
  | { readonly kind: 'key' }
  /** `path` selects a field of the JSON value. An empty path means the whole value. */
  | { readonly kind: 'value'; readonly path: readonly string[] }
  /** An undefined name means all headers. */
  | { readonly kind: 'header'; readonly name: string | undefined }
  | { readonly kind: 'partition' | 'offset' | 'time' | 'size' };

export interface Term {
  readonly isNot: boolean;
  readonly field: Field;
  /** `:` tests whether the text contains `wanted`. For numbers it is the same as `=`. */
  readonly operator: Operator;
  /** For a time, milliseconds since 1970. */
  readonly wanted: string;
  /** For a time that is tested for equality: the end of the day or minute that it names. */
  readonly endMs?: number;
}

export type Filter = readonly (readonly Term[])[];

/** A field that the record table shows as a column. */
export interface FieldColumn {
  /** The field as the user wrote it. */
  readonly title: string;
  readonly field: Extract<Field, { kind: 'value' | 'header' }>;
}

/** A syntax error, with the character range [from, to) that caused it. */
export class FilterError extends Error {
  override readonly name = 'FilterError';
  readonly from: number;
  readonly to: number;

  constructor(message: string, from: number, to: number) {
    super(message);
    this.from = from;
    this.to = to;
  }
}
