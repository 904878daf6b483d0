/**
 * Adds defaults to the value that is stored, but only those that leave the schema's output unchanged.
 *
 * Suppose that a schema upgrades `{ euros }` to `{ v: 2, cents }`. `v` looks like a default, but a
 * stored `v: 2` would make every reader skip the upgrade.
 */
import type { BytesLike } from '../types/bytes.ts';
import { InvalidValue } from './errors.ts';
import {
  differences,
  type Field,
  HIDDEN,
  isAbsent,
  isSame,
  kindOf,
  valueAt,
  withFields,
} from './fields.ts';
import { andThen, type MaybePromise, orElse } from './maybe-promise.ts';

/** A value as it is stored, as the codec decodes it, and as a reader gets it. */
export interface Encoded {
  readonly bytes: BytesLike;
  readonly input: unknown;
  readonly output: unknown;
}

export interface FillerRuns {
  /** Encodes, decodes and validates. It does not change `input`. */
  readonly readBack: (input: unknown) => MaybePromise<Encoded>;
  /** Returns undefined if encoding the result would store something else than `given`. */
  readonly decode: (bytes: BytesLike, given: unknown) => MaybePromise<unknown>;
}

/** Each kind of field that is added on trial costs up to five runs of the schema. */
const TRIALS_MAX = 32;
const VERDICTS_MAX = 1000;
const YEAR = /\d{4}/;
/** A year or a date can be a version, and upgraded data often goes into an object that hides it. */
export const TIMESTAMP = /\d{10}|\d:\d\d/;

export class DefaultFiller {
  private readonly runs: FillerRuns;
  /** By kind, the constant defaults that are left out because a random field hides their effect. */
  private readonly constants = new Map<string, unknown>();
  /** Pairs of a default that is stored and a field that is random with or without it. */
  private readonly randomBeside = new Set<string>();

  constructor(runs: FillerRuns) {
    this.runs = runs;
  }

  fill(given: unknown, plain: Encoded, found: readonly Field[]): MaybePromise<Encoded> {
    const { constants } = this;
    const fields =
      constants.size === 0
        ? found
        : found.filter(({ path, value }) => !isSame(constants.get(kindOf(path)), value));
    if (fields.length === 0) return plain;
    // The schema may have changed `plain.input` in place, so only the bytes show what was given.
    return andThen(this.runs.decode(plain.bytes, given), (input) => {
      const absent = fields.filter(({ path }) => isAbsent(input, path));
      return absent.length === 0 ? plain : this.fillAbsent({ ...plain, input }, absent);
    });
  }

  private fillAbsent(plain: Encoded, fields: readonly Field[]): MaybePromise<Encoded> {
    const all = unlessInvalid(() => this.runs.readBack(withFields(plain.input, fields)));
    return andThen(all, (filled) => {
      const isKnown = (pair: string): boolean => this.randomBeside.has(pair);
      if (filled && pairsOf(fields, plain, filled).every(isKnown)) return filled;
      return andThen(this.tryWith(plain, fields), (kept) => kept ?? this.fillSome(plain, fields));
    });
  }

  /**
   * Adds one kind of field after the other. Those that differ between runs come first: they matter
   * most, and until they are stored, they hide what the others do to fields that depend on both.
   */
  private fillSome(plain: Encoded, fields: readonly Field[]): MaybePromise<Encoded> {
    const add = (best: Encoded, kept: Field[], kinds: string[]): MaybePromise<Encoded> => {
      if (kinds.length === 0) return best;
      const more = [...kept, ...fields.filter(({ path }) => kindOf(path) === kinds[0])];
      return andThen(this.tryWith(plain, more), (filled) =>
        add(filled ?? best, filled ? more : kept, kinds.slice(1)),
      );
    };
    return andThen(this.runs.readBack(plain.input), (again) => {
      const ordered = [...missingFrom(again, fields), ...fields];
      const kinds = [...new Set(ordered.map(({ path }) => kindOf(path)))].slice(0, TRIALS_MAX);
      return add({ ...again, bytes: plain.bytes }, [], kinds);
    });
  }

  /** Returns undefined if the fields may change what readers get. */
  private tryWith(plain: Encoded, fields: readonly Field[]): MaybePromise<Encoded | undefined> {
    const input = withFields(plain.input, fields);
    const runPlain = (): MaybePromise<Encoded> => this.runs.readBack(plain.input);
    const runFilled = (): MaybePromise<Encoded> => this.runs.readBack(input);
    const check = (filled: Encoded): MaybePromise<Encoded | undefined> => {
      const changed = differences(plain.output, filled.output).map(String);
      if (changed.length === 0) return filled;
      return andThen(inTurn(runFilled, runPlain), ([filled2, plain2]) => {
        const [variesFilled, varies] = [differ(filled, filled2), differ(plain, plain2)];
        if (changed.some((path) => !variesFilled.has(path) && !varies.has(path))) return undefined;
        // A random field hides whether a default affects it. So that doubt is accepted only for
        // defaults that readers could not repeat, which a version number never is.
        const changing = new Set(missingFrom(plain2, fields));
        const time = changed.some((path) => path.endsWith(HIDDEN)) ? TIMESTAMP : YEAR;
        const constant = fields.filter(
          (field) => !changing.has(field) && !mayBeTime(field.value, time),
        );
        return andThen(inTurn(runPlain, runFilled), ([plain3, filled3]) => {
          // A clock that ticks once leaves one of these pairs equal.
          const unlike = [differ(filled2, plain2), differ(plain3, filled3)];
          const stillVaries = differ(plain2, plain3);
          const isRandom = (path: string): boolean =>
            stillVaries.has(path) && variesFilled.has(path);
          if (changed.every(isRandom)) this.remember(constant, pairsOf(fields, plain, filled));
          const isChance = (path: string): boolean =>
            unlike.some((paths) => !paths.has(path)) || (constant.length === 0 && isRandom(path));
          return changed.every(isChance) ? filled : undefined;
        });
      });
    };
    return unlessInvalid(() => andThen(runFilled(), check));
  }

  private remember(constant: readonly Field[], pairs: readonly string[]): void {
    const { constants, randomBeside } = this;
    if (constants.size + randomBeside.size >= VERDICTS_MAX) return;
    for (const { path, value } of constant) constants.set(kindOf(path), value);
    if (constant.length === 0) for (const pair of pairs) randomBeside.add(pair);
  }
}

/** Pairs each kind of default with each kind of field that differs between the outputs. */
function pairsOf(fields: readonly Field[], a: Encoded, b: Encoded): string[] {
  const changed = differences(a.output, b.output);
  if (changed.length === 0) return [];
  const kinds = [...new Set(fields.map(({ path }) => kindOf(path)))];
  return [...new Set(changed.map(kindOf))].flatMap((at) => kinds.map((kind) => `${kind} ${at}`));
}

/** The fields that have another value in this run's output. */
function missingFrom({ output }: Encoded, fields: readonly Field[]): Field[] {
  return fields.filter(({ path, value }) => differences(valueAt(output, path), value)[0]);
}

/** Two runs within a millisecond do not show that a time changes. */
function mayBeTime(value: unknown, pattern: RegExp): boolean {
  return pattern.test(
    JSON.stringify(value, (_, inner: unknown) =>
      typeof inner === 'bigint' ? String(inner) : inner,
    ),
  );
}

function inTurn(
  first: () => MaybePromise<Encoded>,
  second: () => MaybePromise<Encoded>,
): MaybePromise<[Encoded, Encoded]> {
  return andThen(first(), (a) => andThen(second(), (b): [Encoded, Encoded] => [a, b]));
}

function unlessInvalid(
  work: () => MaybePromise<Encoded | undefined>,
): MaybePromise<Encoded | undefined> {
  return orElse(work, (error) => {
    if (!(error instanceof InvalidValue)) throw error;
    return undefined;
  });
}

function differ(a: Encoded, b: Encoded): Set<string> {
  return new Set(differences(a.output, b.output).map(String));
}
