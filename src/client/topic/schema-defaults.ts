/**
 * Finds the defaults that a schema has filled in, so that `send` can store them. Otherwise each
 * reader would compute its own, and a default ID or time would differ on every read.
 *
 * A schema's output does not show whether an added field is a default or the result of a transform,
 * which must not be stored. So the first time that a field appears, the schema is run with that
 * field set, to see whether it takes the field as input.
 */
import { InvalidValue } from './errors.ts';
import { type Field, isSame, kindOf, type Path, tagOf, valueAt, withFields } from './fields.ts';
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
/** The keys on the way to a field may be data, so further paths to one name share a verdict. */
const PATHS_MAX = 16;
const NO_VALUE = Symbol('no value');

export class SchemaDefaults {
  private readonly runs: SchemaRuns;
  /** By depth and name, and then by path. */
  private readonly verdicts = new Map<string, Map<string, MaybePromise<boolean>>>();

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
    const { verdicts } = this;
    const kind = `${field.path.length} ${String(field.path.at(-1))}`;
    if (!verdicts.has(kind) && verdicts.size < KINDS_MAX) verdicts.set(kind, new Map());
    const isDefault = verdicts.get(kind);
    if (isDefault === undefined) return false;
    const own = kindOf(field.path);
    const path = isDefault.has(own) || isDefault.size < PATHS_MAX ? own : '';
    if (!isDefault.has(path)) {
      const verdict = this.test(input, field);
      isDefault.set(path, verdict);
      verdict.then(
        (known) => isDefault.set(path, known),
        () => isDefault.delete(path),
      );
    }
    return isDefault.get(path)!;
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
  for (const [key, value] of Object.entries(after!)) {
    const given = Object.hasOwn(before!, key) ? before![key] : undefined;
    if (given === undefined && value !== undefined) added.push({ path: [...path, key], value });
    else if (typeof given === 'object') collectAdded(given, value, [...path, key], added);
  }
}
