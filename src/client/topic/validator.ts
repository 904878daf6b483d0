/** Runs a Standard Schema once for each value. */
import { KafkaJSNonRetriableError } from '../errors.ts';
import { isPromise, type MaybePromise } from './maybe-promise.ts';
import type { SchemaIssue, SchemaResult, StandardSchema } from './types.ts';
import { isSynchronous, type ZodNode } from './zod-internals.ts';

export type Validator = (value: unknown) => MaybePromise<SchemaResult<unknown>>;

interface ZodSchema extends ZodNode {
  safeParseAsync?(value: unknown): Promise<{ data?: unknown; error?: { issues: SchemaIssue[] } }>;
}

/**
 * zod's own `validate` first tries a synchronous run, and abandons it if it meets a promise or a
 * throw. The rejection of an abandoned promise would end the process, and a throw would become a
 * rejection, which counts as an outage. So zod gets one run that allows promises.
 */
export function validatorOf(schema: StandardSchema): Validator {
  const standard = schema['~standard'];
  if (typeof standard?.validate !== 'function') {
    throw new KafkaJSNonRetriableError(
      'schema must be a Standard Schema, such as a schema of zod or valibot.',
    );
  }
  const validate: Validator = (value) => standard.validate(value);
  const zod = schema as ZodSchema;
  if ((standard as { vendor?: unknown }).vendor !== 'zod' || !zod.safeParseAsync) return validate;
  const validateAsync: Validator = async (value) => {
    const { data, error } = await zod.safeParseAsync!(value);
    return error ? { issues: error.issues } : { value: data };
  };
  // oxlint-disable-next-line no-underscore-dangle -- zod's interface for library authors
  const internals = zod._zod;
  if (typeof internals?.run !== 'function') return validateAsync;
  // zod uses its compiled parsers only in a synchronous run. A recursive schema may still be
  // incomplete here, so it is inspected at the first value.
  let async: boolean | undefined;
  // The issues of a bare run have no messages, so an invalid value is validated again.
  return (value) => {
    async ??= !isSynchronous(zod);
    const run = internals.run!({ value, issues: [] }, { async });
    if (!isPromise(run)) return run.issues.length === 0 ? { value: run.value } : validate(value);
    return run.then((done) =>
      done.issues.length === 0 ? { value: done.value } : validateAsync(value),
    );
  };
}
