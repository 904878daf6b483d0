/**
 * Rejects a field that the schema ignores. A record holds the schema's input, so such a field would
 * be hidden from typed readers and visible to all others.
 *
 * A field that the output lacks may have been renamed or combined with another. So the schema is
 * run with other values in that field. It ignores the field if it accepts them all, and its output
 * stays the same. An instance of a class may hide the change, so there it is enough that the schema
 * reads the field.
 */
import { InvalidValue } from './errors.ts';
import {
  type Container,
  differences,
  hasOwnProperty,
  HIDDEN,
  isInstance,
  type Path,
  tagOf,
  valueAt,
  withFields,
} from './fields.ts';
import { andThen, isPromise, type MaybePromise } from './maybe-promise.ts';
import { Verdicts } from './verdicts.ts';

type Validate = (input: unknown) => MaybePromise<unknown>;
/** Decodes the record anew for each run, because a schema may change its input. */
type Decode = () => MaybePromise<unknown>;

/** An object or array of the input that has fields which the output lacks. */
interface Suspect {
  readonly path: Path;
  readonly missing: readonly PropertyKey[];
  /** Its depth, the missing names and the output's, which tell the options of a union apart. */
  readonly shape: readonly PropertyKey[];
  /** True if the output has none of the object's fields in its place. */
  readonly isReplaced: boolean;
}

/** Bounds the runs for a value that has arbitrary data below a renamed field. */
const TESTS_MAX = 64;
const NO_VALUE = Symbol('no value');

export class DroppedFields {
  private readonly validate: Validate;
  private verdicts = new Verdicts();
  /** Those of the last valid value. Comparing with them is faster than finding their verdicts. */
  private passed: readonly Suspect[] = [];

  constructor(validate: Validate) {
    this.validate = validate;
  }

  /** Rejects with InvalidValue. `input` is what the codec has made of `given`. */
  check(given: unknown, input: unknown, output: unknown, decode: Decode): MaybePromise<unknown> {
    return this.checkFrom(0, suspectsIn(given, input, output), decode, TESTS_MAX);
  }

  private checkFrom(
    first: number,
    suspects: readonly Suspect[],
    decode: Decode,
    testsLeft: number,
  ): MaybePromise<unknown> {
    for (let at = first; at < suspects.length; at += 1) {
      const { path, shape } = suspects[at]!;
      if (areSame(shape, this.passed[at]?.shape) && areSame(path, this.passed[at]!.path)) continue;
      if (testsLeft <= 0) return undefined;
      const test = () => ((testsLeft -= 1), this.test(suspects[at]!, decode));
      const verdict =
        this.verdicts.of(shape.join(), path, test) ??
        (this.verdicts = new Verdicts()).of(shape.join(), path, test);
      if (!isPromise(verdict)) continue;
      // The test that has failed may be that of another value, and name a field of that one.
      return verdict.catch(test).then(() => this.checkFrom(at + 1, suspects, decode, testsLeft));
    }
    this.passed = suspects;
    return undefined;
  }

  /** Rejects instead of returning false, so that only a success is remembered. */
  private async test({ path, missing, isReplaced }: Suspect, decode: Decode): Promise<true> {
    const parent = valueAt(await decode(), path) as Container | undefined;
    // A custom codec may have left a field out.
    const keys = missing.filter((key) => parent?.[key] !== undefined);
    // A schema that notices a field of any name, as that of a record does, ignores none.
    if (isReplaced && keys.length > 0 && (await this.notices([...path, '#'], NO_VALUE, decode))) {
      return true;
    }
    next: for (const key of keys) {
      const field = [...path, key];
      for (const other of [NO_VALUE, undefined, !parent![key]]) {
        if (await this.notices(field, other, decode)) continue next;
      }
      throw new InvalidValue(
        'The schema drops this field, but it would be stored. Remove it, or add it to the schema or use a loose one.',
        field,
      );
    }
    return true;
  }

  private async notices(path: Path, value: unknown, decode: Decode): Promise<boolean> {
    const runPlain = () => andThen(decode(), this.validate);
    for (let isFirst = true; ; isFirst = false) {
      const before = await runPlain();
      const input = withFields(await decode(), [{ path, value }]);
      let isRead = false;
      const get = () => ((isRead = true), value);
      Object.defineProperty(valueAt(input, path.slice(0, -1)), path.at(-1)!, { get, set() {} });
      let output: unknown;
      try {
        output = await this.validate(input);
      } catch (error) {
        // An outage must not be remembered as a verdict. It fails the unchanged input too.
        if (isFirst && (error as { retriable?: unknown } | null)?.retriable === true) continue;
        return true;
      }
      const changed = differences(before, output);
      const isInstanceAt = (_: unknown, depth: number) =>
        isInstance(valueAt(output, path.slice(0, depth)));
      if (isRead && (path.some(isInstanceAt) || changed.some((at) => at.includes(HIDDEN))))
        return true;
      if (changed.length === 0) return false;
      const random = new Set(differences(before, await runPlain()).map(String));
      return changed.some((at) => !random.has(String(at)));
    }
  }
}

/**
 * Follows what was given, because the schema may have deleted fields of `input` in place. An object
 * comes before those in it, so that an error names the outermost dropped field.
 */
function suspectsIn(root: unknown, input: unknown, rootOutput: unknown): Suspect[] {
  const suspects: Suspect[] = [];
  const path: PropertyKey[] = [];
  const parents: unknown[] = [];
  const descend = (key: PropertyKey, given: unknown, parentOutput: Container | undefined): void => {
    if (typeof given !== 'object') return;
    path.push(key);
    visit(given, parentOutput?.[key]);
    path.pop();
  };
  const visit = (given: unknown, output: unknown): void => {
    const isConverted = typeof (given as Container | null)?.['toJSON'] === 'function';
    const before = (isConverted ? valueAt(input, path) : given) as Container;
    const tag = tagOf(before);
    // A custom codec may allow cycles.
    if ((tag !== 'Object' && tag !== 'Array') || parents.includes(before)) return;
    let after = tagOf(output) === tag ? (output as Container) : undefined;
    const missing: PropertyKey[] = [];
    let isReplaced = tag === 'Object';
    parents.push(before);
    if (Array.isArray(before)) {
      // Some schemas of tuples cut off further elements.
      if ((after?.['length'] as number) < before.length) missing.push(before.length - 1);
      if (after?.['length'] !== before.length) after = undefined;
      for (let at = 0; at < before.length; at += 1) descend(at, before[at], after);
    } else {
      for (const name in before) {
        if (!hasOwnProperty.call(before, name) || before[name] === undefined) continue;
        if (after && hasOwnProperty.call(after, name)) isReplaced = false;
        else missing.push(name);
        descend(name, before[name], after);
      }
    }
    parents.pop();
    if (missing.length === 0) return;
    const shape = [path.length, ...missing, '', ...Object.keys(after ?? {})];
    suspects.push({ path: [...path], missing, shape, isReplaced });
  };
  visit(root, rootOutput);
  return suspects.reverse();
}

function areSame(a: Path, b: Path | undefined): boolean {
  return a.length === b?.length && a.every((key, at) => key === b[at]);
}
