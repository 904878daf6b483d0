/**
 * Finds the defaults that a schema has filled in, so that `send` can store them. Otherwise each
 * reader would compute its own, and a default ID or time would differ on every read.
 *
 * A schema's output does not show whether an added field is a default or the result of a transform,
 * which must not be stored. So the first time that a field appears, the schema is run with that
 * field set, to see whether it takes the field as input.
 */
import { InvalidValue } from './errors.ts';
import { type Field, isSame, type Path, tagOf, valueAt, withFields } from './fields.ts';
import { all, andThen, type MaybePromise } from './maybe-promise.ts';

export interface SchemaRuns {
  /** Returns the schema's output. */
  readonly validate: (input: unknown) => MaybePromise<unknown>;
  /** Like `validate`, after the input has passed through the codec. */
  readonly readBack: (input: unknown) => MaybePromise<unknown>;
  /** Called for a field that differs between runs, and cannot be stored. */
  readonly unstable: (field: string) => void;
}

/** Only a transform that invents names adds more kinds of fields than this. */
const KINDS_MAX = 1000;
const NO_VALUE = Symbol('no value');

export class SchemaDefaults {
  private readonly runs: SchemaRuns;
  /** By depth and name, because the keys on the way to a field may be data. */
  private readonly isDefault = new Map<string, MaybePromise<boolean>>();

  constructor(runs: SchemaRuns) {
    this.runs = runs;
  }

  /** Returns the fields of `output` that are defaults for `input`. */
  find(input: unknown, output: unknown): MaybePromise<Field[]> {
    const added: Field[] = [];
    collectAdded(input, output, [], added);
    if (added.length === 0) return added;
    return andThen(all(added.map((field) => this.classify(input, field))), (verdicts) =>
      added.filter((_, at) => verdicts[at]),
    );
  }

  private classify(input: unknown, field: Field): MaybePromise<boolean> {
    const { isDefault } = this;
    const kind = `${field.path.length} ${String(field.path.at(-1))}`;
    if (!isDefault.has(kind) && isDefault.size < KINDS_MAX) {
      const verdict = this.test(input, field);
      isDefault.set(kind, verdict);
      verdict.then(
        (known) => isDefault.set(kind, known),
        () => isDefault.delete(kind),
      );
    }
    return isDefault.get(kind) ?? false;
  }

  private async test(input: unknown, { path, value }: Field): Promise<boolean> {
    const { validate, readBack, unstable } = this.runs;
    const keepsValue = async (run: typeof validate, given: unknown): Promise<boolean> => {
      try {
        const changed = given === undefined ? input : withFields(input, [{ path, value: given }]);
        return isSame(valueAt(await run(changed), path), value);
      } catch (error) {
        // An outage must not be remembered as a verdict.
        if (given !== NO_VALUE && (error as { retriable?: unknown }).retriable === true)
          throw error;
        return false;
      }
    };
    if (await keepsValue(validate, NO_VALUE)) return false;
    if (await keepsValue(readBack, value)) return true;
    // Two runs within a millisecond would not show that a default time changes.
    if (tagOf(value) === 'Date' && (await keepsValue(validate, value))) {
      throw InvalidValue.storedAsText(value, path);
    }
    if (!(await keepsValue(validate, undefined))) unstable(path.map(String).join('.'));
    return false;
  }
}

function collectAdded(input: unknown, output: unknown, path: Path, added: Field[]): void {
  if (typeof input !== 'object' || typeof output !== 'object' || input === output) return;
  const tag = tagOf(input);
  if (tag !== tagOf(output) || (tag !== 'Object' && tag !== 'Array')) return;
  const [before, after] = [input, output] as Record<string, unknown>[];
  if (tag === 'Array' && before!['length'] !== after!['length']) return;
  for (const [key, value] of Object.entries(after!)) {
    const given = Object.hasOwn(before!, key) ? before![key] : undefined;
    if (given === undefined && value !== undefined) added.push({ path: [...path, key], value });
    else if (typeof given === 'object') collectAdded(given, value, [...path, key], added);
  }
}
