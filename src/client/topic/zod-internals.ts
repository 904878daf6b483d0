/** The parts of zod 4's interface for library authors that the validator uses. */
import type { MaybePromise } from './maybe-promise.ts';

interface ZodPayload {
  readonly value: unknown;
  readonly issues: unknown[];
}

type Definition = Readonly<Record<string, unknown>> & {
  readonly type?: string;
  readonly check?: string;
};

export interface ZodNode {
  /** Missing before zod 4. */
  readonly _zod?: {
    readonly def?: Definition;
    run?(payload: ZodPayload, context: { async: boolean }): MaybePromise<ZodPayload>;
  };
}

const PLAIN_TYPES =
  /^(?:string|number|boolean|bigint|date|null|any|unknown|never|literal|enum|object|array|record|union|optional|nullable|default)$/;
const PLAIN_CHECKS = /_than$|_length$|_format$|^length_equals$|^multiple_of$|^overwrite$/;
const CHILDREN = ['element', 'options', 'innerType', 'keyType', 'valueType', 'catchall', 'checks'];

/** True if the schema has only parts that never wait for a promise of the application. */
export function isSynchronous(node: ZodNode, seen = new Set<ZodNode>()): boolean {
  const def = node._zod?.def;
  if (def === undefined) return false;
  if (seen.has(node)) return true;
  seen.add(node);
  const isPlain = def.type ? PLAIN_TYPES.test(def.type) : PLAIN_CHECKS.test(def.check ?? '');
  const children = [
    ...CHILDREN.flatMap((name) => def[name] ?? []),
    ...Object.values(def['shape'] ?? {}),
  ];
  // A format without a pattern is a function of the application.
  return (
    isPlain &&
    !(def['fn'] && !def['pattern']) &&
    children.every((child) => isSynchronous(child as ZodNode, seen))
  );
}

/** The schema of a field, if `node` is an object with no check that could see several fields. */
export function independentField(node: ZodNode, key: PropertyKey): unknown {
  const { type, checks = [], shape } = node._zod?.def ?? {};
  const isIndependent = type === 'object' && (checks as unknown[]).length === 0;
  return isIndependent ? (shape as Record<PropertyKey, unknown>)[key] : undefined;
}
