/**
 * Finds the defaults that a schema has filled in, so that `send` can store them. Otherwise each
 * reader would compute its own, and a default ID or time would differ on every read.
 *
 * A schema's output does not show whether an added field is a default or the result of a transform,
 * which must not be stored. So the first time that a field appears, the schema is run with that
 * field set, to see whether it takes the field as input.
 */
import { InvalidValue } from './errors.ts';
import {
  type Field,
  hasOwnProperty,
  isSame,
  type Path,
  tagOf,
  valueAt,
  withFields,
} from './fields.ts';
import { all, andThen, type MaybePromise } from './maybe-promise.ts';
import { Verdicts } from './verdicts.ts';

export interface SchemaRuns {
  /** Returns the schema's output. */
  readonly validate: (input: unknown) => MaybePromise<unknown>;
  /** Like `validate`, after the input has passed through the codec. */
  readonly readBack: (input: unknown) => MaybePromise<unknown>;
  /** Called for a field that differs between runs, and cannot be stored. */
  readonly unstable: (field: string) => void;
}

const NO_VALUE = Symbol('no value');

export class SchemaDefaults {
  private readonly runs: SchemaRuns;
  private readonly verdicts = new Verdicts();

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
    const kind = `${field.path.length} ${String(field.path.at(-1))}`;
    return this.verdicts.of(kind, field.path, () => this.test(input, field)) ?? false;
  }

  private async test(input: unknown, { path, value }: Field): Promise<boolean> {
    const { validate, readBack, unstable } = this.runs;
    const keepsValue = async (run: typeof validate, given: unknown): Promise<boolean> => {
      const changed = given === undefined ? input : withFields(input, [{ path, value: given }]);
      for (let isFirst = true; ; isFirst = false) {
        try {
          return isSame(valueAt(await run(changed), path), value);
        } catch (error) {
          const isTemporary = (error as { retriable?: unknown }).retriable === true;
          if (given === NO_VALUE || !isTemporary) return false;
          // An outage must not be remembered as a verdict. It fails the unchanged input too.
          await run(input);
          if (!isFirst) return false;
        }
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
  for (const key in after) {
    if (!hasOwnProperty.call(after, key)) continue;
    const value = after[key];
    const given = hasOwnProperty.call(before, key) ? before![key] : undefined;
    if (given === undefined && value !== undefined) added.push({ path: [...path, key], value });
    else if (typeof given === 'object') collectAdded(given, value, [...path, key], added);
  }
}
