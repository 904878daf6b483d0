/**
 * Finds the defaults that a schema has filled in, so that `send` can store them. Otherwise each
 * reader would compute its own, and a default ID or time would differ on every read.
 *
 * A schema's output does not show whether an added field is a default or the result of a transform,
 * which must not be stored. So the first time that a field appears, the schema is run with that
 * field set, to see whether it takes the field as input. An added field that is not stored must be
 * the same on every run.
 */
import { TIMESTAMP } from './default-filler.ts';
import { InvalidValue } from './errors.ts';
import {
  differences,
  type Container,
  type Field,
  hasOwnProperty,
  HIDDEN,
  isSame,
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
}

const NO_VALUE = Symbol('no value');
/** A test may have frozen the clock. */
const CLOCK_READS_MAX = 100_000;

export class SchemaDefaults {
  private readonly runs: SchemaRuns;
  private readonly verdicts = new Verdicts();
  private readonly stable = new Verdicts();

  constructor(runs: SchemaRuns) {
    this.runs = runs;
  }

  /** Returns those of the added fields that are defaults for `input`. */
  find(input: unknown, added: readonly Field[]): MaybePromise<Field[]> {
    const isDefault = (field: Field) =>
      valueAt(input, field.path) !== null &&
      ask(this.verdicts, field, () => this.test(input, field));
    return andThen(all(added.map(isDefault)), (verdicts) => added.filter((_, at) => verdicts[at]));
  }

  /** Rejects with InvalidValue if readers would differ in a field that `read` adds to the record. */
  requireStable(added: readonly Field[], read: () => unknown): MaybePromise<unknown> {
    return all(added.map((field) => ask(this.stable, field, () => testStable(field, read))));
  }

  private async test(input: unknown, { path, value }: Field): Promise<boolean> {
    const { validate, readBack } = this.runs;
    const keepsValue = async (run: typeof validate, given: unknown): Promise<boolean> => {
      const changed = withFields(input, [{ path, value: given }]);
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
    return false;
  }
}

function ask(verdicts: Verdicts, { path }: Field, test: () => Promise<boolean>) {
  return verdicts.of(`${path.length} ${String(path.at(-1))}`, path, test) ?? false;
}

/**
 * The field must change twice in a row. Otherwise a schema that reads a coarse clock would be
 * rejected now and then.
 */
async function testStable({ path, value }: Field, read: () => unknown): Promise<boolean> {
  const mayBeTime = /Date|Number|String/.test(tagOf(value)) && TIMESTAMP.test(String(value));
  let last = valueAt(await read(), path);
  for (let changes = 0; changes < 2; changes += 1) {
    // A timer would never fire under fake timers, and this takes a millisecond once for each field.
    const startMs = Date.now();
    for (let left = mayBeTime ? CLOCK_READS_MAX : 0; left > 0 && Date.now() === startMs;) left -= 1;
    const next = valueAt(await read(), path);
    if (differences(last, next).every((at) => at.includes(HIDDEN))) return true;
    last = next;
  }
  throw new InvalidValue(
    'The schema gives it another value on every read. Send the field that it comes from, or compute it outside the schema.',
    path,
  );
}

/** Returns the fields of `output` that are absent or null in `input`. */
export function addedFields(input: unknown, output: unknown): Field[] {
  const added: Field[] = [];
  const path: PropertyKey[] = [];
  const compare = (key: PropertyKey, given: unknown, value: unknown): void => {
    if (value === given || value === undefined || (given != null && typeof given !== 'object'))
      return;
    path.push(key);
    if (given == null) added.push({ path: [...path], value });
    else visit(given, value);
    path.pop();
  };
  const visit = (given: unknown, value: unknown): void => {
    const [before, after] = [given as Container, value as Container];
    if (Array.isArray(given) && Array.isArray(value)) {
      // `for in` would turn each index into a string, which costs more than the whole validation.
      if (given.length !== value.length) return;
      for (let at = 0; at < value.length; at += 1) compare(at, given[at], value[at]);
    } else if (tagOf(given) === 'Object' && tagOf(value) === 'Object') {
      for (const key in after) {
        if (!hasOwnProperty.call(after, key)) continue;
        compare(key, hasOwnProperty.call(before, key) ? before[key] : undefined, after[key]);
      }
    }
  };
  if (input !== output) visit(input, output);
  return added;
}
