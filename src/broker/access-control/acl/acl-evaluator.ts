/**
 * Evaluates the ACLs of one client in the same way as Kafka's authorizer: deny wins, and anything
 * without a matching ACL is denied. All operations on a resource are evaluated at once and cached
 * as a bit mask.
 */
import {
  ACL_OPERATIONS,
  WILDCARD,
  type Acl,
  type AclOperation,
  type AclResource,
} from '../../../model/acl.ts';

/**
 * The cache is cleared when it reaches this many entries. Without a limit, a client could grow it
 * indefinitely by asking about made-up resource names.
 */
const REMEMBERED_MAX = 20_000;

const { read, write, alter, 'alter-configs': alterConfigs } = ACL_OPERATIONS;
const { delete: deletion, describe, 'describe-configs': describeConfigs } = ACL_OPERATIONS;
const ALL = -1;

/**
 * Maps an operation to the other operations that are allowed along with it. For example, an ACL
 * that allows Read also allows Describe. This does not apply to deny ACLs.
 */
const IMPLIED = new Map<number, number>([
  ...[read, write, deletion, alter].map((operation) => [operation, 1 << describe] as const),
  [alterConfigs, 1 << describeConfigs],
]);

interface OfResource {
  readonly literal: Map<string, Acl[]>;
  readonly prefixed: Acl[];
  readonly remembered: Map<string, number>;
}

export class AclEvaluator {
  private readonly byResource = new Map<AclResource, OfResource>();

  /** `acls` are the ACLs that apply to this client. */
  constructor(acls: Iterable<Acl>) {
    for (const acl of acls) {
      const { literal, prefixed } = this.of(acl.resource);
      const same = acl.pattern === 'prefixed' ? prefixed : (literal.get(acl.name) ?? []);
      same.push(acl);
      if (acl.pattern === 'literal') literal.set(acl.name, same);
    }
  }

  allows(operation: AclOperation, resource: AclResource, name: string): boolean {
    return has(this.allowed(resource, name), operation);
  }

  /** Returns a bit mask of the allowed operations, in the format of Kafka's responses. */
  allowed(resource: AclResource, name: string): number {
    const { remembered } = this.of(resource);
    const known = remembered.get(name);
    if (known !== undefined) return known;
    let [allowed, denied] = [0, 0];
    for (const acl of this.about(resource, name)) {
      if (acl.permission === 'allow') allowed |= bitsOf(acl);
      else denied |= acl.operation === 'all' ? ALL : 1 << ACL_OPERATIONS[acl.operation];
    }
    if (remembered.size >= REMEMBERED_MAX) remembered.clear();
    remembered.set(name, allowed & ~denied);
    return allowed & ~denied;
  }

  /**
   * True if there is at least one resource name of this type for which the ACLs allow the
   * operation. The resource does not have to exist.
   */
  allowsSomewhere(operation: AclOperation, resource: AclResource): boolean {
    const { literal, prefixed } = this.of(resource);
    if (this.deniesAll(operation, resource)) return false;
    for (const name of literal.keys()) {
      // The wildcard stands for a name that no other ACL matches, not even the prefix "*".
      if (this.allows(operation, resource, name === WILDCARD ? '' : name)) return true;
    }
    return prefixed.some(
      (acl) =>
        acl.permission === 'allow' &&
        has(bitsOf(acl), operation) &&
        // The allow ACL has no effect if a deny ACL has the same prefix or a shorter one, because
        // the deny ACL then matches all of the same names.
        !prefixed.some((other) => denies(other, operation) && acl.name.startsWith(other.name)),
    );
  }

  /** Returns the ACL that determines the result, or undefined if none matches. */
  decidedBy(operation: AclOperation, resource: AclResource, name: string): Acl | undefined {
    const about = [...this.about(resource, name)];
    return (
      about.find((acl) => denies(acl, operation)) ??
      about.find((acl) => acl.permission === 'allow' && has(bitsOf(acl), operation))
    );
  }

  private deniesAll(operation: AclOperation, resource: AclResource): boolean {
    const everywhere = this.of(resource).literal.get(WILDCARD) ?? [];
    return everywhere.some((acl) => denies(acl, operation));
  }

  private *about(resource: AclResource, name: string): Generator<Acl, void, undefined> {
    const { literal, prefixed } = this.of(resource);
    yield* literal.get(name) ?? [];
    if (name !== WILDCARD) yield* literal.get(WILDCARD) ?? [];
    for (const acl of prefixed) if (name.startsWith(acl.name)) yield acl;
  }

  private of(resource: AclResource): OfResource {
    const some = this.byResource.getOrInsertComputed(resource, () => ({
      literal: new Map(),
      prefixed: [],
      remembered: new Map(),
    }));
    return some;
  }
}

function has(bits: number, operation: AclOperation): boolean {
  return (bits & (1 << ACL_OPERATIONS[operation])) !== 0;
}

function bitsOf({ operation }: Acl): number {
  if (operation === 'all') return ALL;
  const number = ACL_OPERATIONS[operation];
  return (1 << number) | (IMPLIED.get(number) ?? 0);
}

function denies({ permission, operation: denied }: Acl, operation: AclOperation): boolean {
  return permission === 'deny' && (denied === operation || denied === 'all');
}
