/**
 * A JSON text with integers beyond the safe range of a number, such as another language's 64-bit
 * IDs. `JSON.parse` rounds them in silence.
 */
import { andThen, type MaybePromise } from './maybe-promise.ts';

const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;
const LARGE_INTEGER = /^-?\d{16,}$/;

export function isLarge(number: number): boolean {
  return Math.abs(number) > Number.MAX_SAFE_INTEGER;
}

/** True if a reader without a schema gets this bigint from its digits. */
export function isReadAsBigInt(value: bigint): boolean {
  return isLarge(Number(value)) && Number.isFinite(Number(value));
}

export class LargeIntegers {
  /** The value as `JSON.parse` returns it. */
  private readonly rounded: unknown;
  /** The integers that no JavaScript number is written as. */
  private readonly foreign: readonly string[];
  private readonly text: string;
  /** The others may be how JavaScript writes a number, such as a time in nanoseconds. */
  private readonly ambiguous: readonly string[];

  private constructor(text: string, rounded: unknown, large: readonly string[]) {
    const isAmbiguous = (token: string): boolean => String(Number(token)) === token;
    this.text = text;
    this.rounded = rounded;
    this.foreign = large.filter((token) => !isAmbiguous(token));
    this.ambiguous = large.filter(isAmbiguous);
  }

  /** Returns undefined if the text has no such integer. */
  static in(text: string, parsed: unknown): LargeIntegers | undefined {
    const large = (text.match(STRING_OR_NUMBER) ?? []).filter(
      (token) => LARGE_INTEGER.test(token) && isLarge(Number(token)),
    );
    return large.length === 0 ? undefined : new LargeIntegers(text, parsed, large);
  }

  /** The value for a reader without a schema. */
  exact(): unknown {
    return this.withBigInts([...this.foreign, ...this.ambiguous]);
  }

  /** The value that `validate` passes to the schema first. */
  forSchema(): unknown {
    return this.withBigInts(this.foreign);
  }

  /**
   * The schema gets foreign integers as bigints, so it keeps them exact, rejects them or strips
   * them. It gets an ambiguous one as a bigint only if it has made a bigint of the rounded number.
   */
  validate(validate: (input: unknown) => MaybePromise<unknown>): MaybePromise<unknown> {
    return andThen(validate(this.forSchema()), (output) => {
      const contents = contentsOf(output);
      const misread = this.ambiguous.filter((token) => contents.has(BigInt(Number(token))));
      if (misread.length === 0) return output;
      return validate(this.withBigInts([...this.foreign, ...misread]));
    });
  }

  private withBigInts(tokens: readonly string[]): unknown {
    if (tokens.length === 0) return this.rounded;
    const wanted = new Set(tokens);
    const quoted = this.text.replace(STRING_OR_NUMBER, (token) =>
      wanted.has(token) ? `"${token}"` : token,
    );
    return restore(JSON.parse(quoted), this.rounded);
  }
}

/** A string in `quoted` was an integer if `rounded` has a number in its place. */
function restore(quoted: unknown, rounded: unknown): unknown {
  if (typeof quoted === 'string' && typeof rounded === 'number') return BigInt(quoted);
  if (typeof quoted !== 'object' || quoted === null) return quoted;
  const [object, twin] = [quoted, rounded] as Record<string, unknown>[];
  for (const key of Object.keys(quoted)) object![key] = restore(object![key], twin![key]);
  return quoted;
}

/** The value and everything in it, at any depth. */
export function contentsOf(root: unknown): Set<unknown> {
  const contents = new Set([root]);
  for (const value of contents) {
    if (typeof value !== 'object' || value === null) continue;
    for (const inner of Object.values(value)) contents.add(inner);
  }
  return contents;
}
