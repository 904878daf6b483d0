/** Applies a token's grants, which restrict its user's permissions and never extend them. */
import type { AclOperation } from './acl.ts';
import type { Grant } from './principal.ts';

/**
 * The resource that an operation acts on. `name` is the topic name, group id or transactional id.
 */
interface Target {
  readonly kind: 'topic' | 'any-topic' | 'group' | 'transactional-id' | 'cluster';
  readonly name?: string;
}

/**
 * Maps each describe operation to the operations that imply it. As with ACLs, for example,
 * permission to read a topic includes permission to describe it.
 */
const SHOWS: Partial<Record<AclOperation, readonly AclOperation[]>> = {
  describe: ['read', 'write', 'delete', 'alter'],
  'describe-configs': ['alter-configs'],
};
/**
 * A grant can be limited to certain record keys. Such a grant can allow only these operations,
 * because all other operations affect the whole topic.
 */
const BY_KEY: ReadonlySet<AclOperation> = new Set<AclOperation>(['read', 'write', 'describe']);

/**
 * True if one of the token's grants allows the operation on the target. If `grants` is undefined,
 * the principal is unrestricted and the result is always true.
 */
export function isGranted(
  grants: readonly Grant[] | undefined,
  operation: AclOperation,
  target: Target,
): boolean {
  return grants === undefined || grants.some((grant) => covers(grant, operation, target));
}

/** A record's key is allowed if it starts with one of `prefixes` or equals one of `exact`. */
export interface AllowedKeys {
  readonly prefixes: readonly string[];
  readonly exact: readonly string[];
}

/** The keys that the grants allow for this operation. Undefined if all keys are allowed. */
export function allowedKeysOf(
  grants: readonly Grant[] | undefined,
  operation: 'read' | 'write',
  topic: string,
): AllowedKeys | undefined {
  if (grants === undefined) return undefined;
  const prefixes: string[] = [];
  const exact: string[] = [];
  for (const grant of grants) {
    if (!covers(grant, operation, { kind: 'topic', name: topic })) continue;
    if (grant.key !== undefined) exact.push(grant.key);
    else if (grant.keyPrefix !== undefined) prefixes.push(grant.keyPrefix);
    else return undefined;
  }
  return { prefixes, exact };
}

/**
 * The lowest rate among the grants that allow this operation on a topic, in bytes per second.
 * Infinity if none of them has a rate. Usage is not counted per topic, so any other rule would let
 * one grant lift the limit of another.
 */
export function grantedRate(grants: readonly Grant[], operation: 'read' | 'write'): number {
  const allowing = grants.filter((grant) => covers(grant, operation, { kind: 'any-topic' }));
  return Math.min(...allowing.map(({ bytesPerSecond = Infinity }) => bytesPerSecond));
}

function covers(grant: Grant, operation: AclOperation, { kind, name = '' }: Target): boolean {
  const { operations, topic, group, transactionalId, key, keyPrefix } = grant;
  const wanted: readonly string[] = [operation, 'all', ...(SHOWS[operation] ?? [])];
  if (!operations.some((granted) => wanted.includes(granted))) return false;
  const isLimitedByKey = key !== undefined || keyPrefix !== undefined;
  if (kind !== 'group' && isLimitedByKey && !BY_KEY.has(operation)) return false;
  // A grant that names no resource applies to all resources.
  if (topic === undefined && group === undefined && transactionalId === undefined) return true;
  if (kind === 'transactional-id') return matches(transactionalId, name);
  if (kind === 'topic') return matches(topic, name);
  if (kind === 'group') return matches(group, name);
  return kind === 'any-topic' && topic !== undefined;
}

function matches(pattern: string | undefined, name: string): boolean {
  if (pattern === undefined) return false;
  return pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : pattern === name;
}
