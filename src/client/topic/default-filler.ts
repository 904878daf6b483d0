/**
 * Adds defaults to the value that is stored, but only those that leave the schema's output unchanged.
 *
 * Suppose that a schema upgrades `{ euros }` to `{ v: 2, cents }`. `v` looks like a default, but a
 * stored `v: 2` would make every reader skip the upgrade.
 */
import type { BytesLike } from '../types/bytes.ts';
import { InvalidValue } from './errors.ts';
import { differences, type Field, kindOf, valueAt, withFields } from './fields.ts';
import { andThen, type MaybePromise, orElse } from './maybe-promise.ts';

/** A value as it is stored, as the codec decodes it, and as a reader gets it. */
export interface Encoded {
  readonly bytes: BytesLike;
  readonly input: unknown;
  readonly output: unknown;
}

/** Each kind of field that is left out on trial costs up to three runs of the schema. */
const TRIALS_MAX = 8;

export class DefaultFiller {
  private readonly readBack: (input: unknown) => MaybePromise<Encoded>;
  private readonly unstable: (field: string) => void;

  /** `unstable` is called for a default that is left out, and so differs between readers. */
  constructor(readBack: DefaultFiller['readBack'], unstable: DefaultFiller['unstable']) {
    this.readBack = readBack;
    this.unstable = unstable;
  }

  fill(plain: Encoded, fields: readonly Field[]): MaybePromise<BytesLike> {
    if (fields.length === 0) return plain.bytes;
    return andThen(this.tryWith(plain, fields), (bytes) => {
      if (bytes !== undefined) return bytes;
      const kinds = [...new Set(fields.map(({ path }) => kindOf(path)))];
      return this.fillSome(plain, fields, kinds.slice(0, TRIALS_MAX));
    });
  }

  /** Leaves out one kind of field after the other, and in the end all of them. */
  private fillSome(
    plain: Encoded,
    fields: readonly Field[],
    [kind, ...kinds]: readonly string[],
  ): MaybePromise<BytesLike> {
    const kept = fields.filter(({ path }) => kind !== undefined && kindOf(path) !== kind);
    return andThen(kept.length === 0 ? plain.bytes : this.tryWith(plain, kept), (bytes) => {
      if (bytes === undefined) return this.fillSome(plain, fields, kinds);
      return andThen(this.readBack(withFields(plain.input, kept)), ({ output }) => {
        const lost = fields.find(
          ({ path, value }) => differences(valueAt(output, path), value)?.[0],
        );
        if (lost) this.unstable(lost.path.map(String).join('.'));
        return bytes;
      });
    });
  }

  /** Returns undefined if the fields may change what readers get. */
  private tryWith(plain: Encoded, fields: readonly Field[]): MaybePromise<BytesLike | undefined> {
    const input = withFields(plain.input, fields);
    const check = (filled: Encoded): MaybePromise<BytesLike | undefined> => {
      const changed = differences(plain.output, filled.output);
      if (!changed?.length) return changed && filled.bytes;
      // A random number or a time differs between any two runs, and so proves nothing.
      return andThen(this.readBack(plain.input), (plainAgain) =>
        andThen(this.readBack(input), (filledAgain) => {
          const [varies, variesFilled, stillChanged] = [
            differ(plain, plainAgain),
            differ(filled, filledAgain),
            differ(filled, plainAgain),
          ];
          const isChance = (path: string): boolean =>
            varies.has(path) && (variesFilled.has(path) || !stillChanged.has(path));
          return changed.map(String).every(isChance) ? filled.bytes : undefined;
        }),
      );
    };
    return orElse(
      () => andThen(this.readBack(input), check),
      (error) => {
        if (!(error instanceof InvalidValue)) throw error;
        return undefined;
      },
    );
  }
}

function differ(a: Encoded, b: Encoded): Set<string> {
  return new Set(differences(a.output, b.output)?.map(String));
}
