/** What the grants of a token leave of the rights of its user. They never add any. */
import type { AclOperation } from './acl.ts';
import type { Grant } from './principal.ts';

/** `name`: of a topic, group or transactional id. */
interface Target {
  readonly kind: 'topic' | 'any-topic' | 'group' | 'transactional-id' | 'cluster';
  readonly name?: string;
}

/** Some rights include the right to see that a resource exists, as with ACLs. */
const SHOWS: Partial<Record<AclOperation, readonly AclOperation[]>> = {
  describe: ['read', 'write', 'delete', 'alter'],
  'describe-configs': ['alter-configs'],
};
/** The others are about whole topics, so a grant for some keys does not allow them. */
const BY_KEY: ReadonlySet<AclOperation> = new Set<AclOperation>(['read', 'write', 'describe']);

/** `grants`: undefined where there is nothing narrower. */
export function isGranted(
  grants: readonly Grant[] | undefined,
  operation: AclOperation,
  target: Target,
): boolean {
  return grants === undefined || grants.some((grant) => covers(grant, operation, target));
}

/** With what the key of a record must begin: with one of them. Undefined: every key will do. */
export function keyPrefixesOf(
  grants: readonly Grant[] | undefined,
  operation: 'read' | 'write',
  topic: string,
): readonly string[] | undefined {
  const prefixes: string[] = [];
  for (const grant of grants ?? []) {
    if (!covers(grant, operation, { kind: 'topic', name: topic })) continue;
    if (grant.keyPrefix === undefined) return undefined;
    prefixes.push(grant.keyPrefix);
  }
  return grants && prefixes;
}

/** The highest of them. Undefined: there is one without. */
export function grantedRate(grants: readonly Grant[] = []): number | undefined {
  const rates = grants.map(({ bytesPerSecond = Infinity }) => bytesPerSecond);
  const highest = Math.max(...rates);
  return Number.isFinite(highest) ? highest : undefined;
}

function covers(grant: Grant, operation: AclOperation, { kind, name = '' }: Target): boolean {
  const { operations, topic, group, transactionalId, keyPrefix } = grant;
  const wanted: readonly string[] = [operation, 'all', ...(SHOWS[operation] ?? [])];
  if (!operations.some((granted) => wanted.includes(granted))) return false;
  if (kind !== 'group' && keyPrefix !== undefined && !BY_KEY.has(operation)) return false;
  // A grant that names nothing is about everything.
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
