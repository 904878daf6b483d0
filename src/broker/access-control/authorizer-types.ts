/**
 * The types for authorization. authorize.ts requests a permission check for every broker operation,
 * and the code in `acl/` decides whether the operation is allowed.
 */
import type { AclOperation } from '../../model/acl.ts';
import { BrokerError } from '../../model/errors.ts';
import type { Principal } from '../../model/principal.ts';
import { METADATA_TOPIC } from '../../model/topic-partition.ts';
import type { Audit, AuditDetails, AuditEvent } from './audit.ts';
import { allowedKeysOf, type AllowedKeys } from '../../model/token-permission-restrictions.ts';

export type Operation = Exclude<AclOperation, 'all'>;

export type Resource =
  | { readonly kind: 'topic'; readonly name: string }
  /** Used to check whether the client has a permission on at least one topic, no matter which. */
  | { readonly kind: 'any-topic' }
  | { readonly kind: 'group'; readonly name: string }
  | { readonly kind: 'transactional-id'; readonly name: string }
  | { readonly kind: 'cluster' };

/** Decides whether a principal is allowed to perform an operation on a resource. */
export interface Authorizer {
  /** Throws a BrokerError if the principal is not authorized. */
  check(principal: Principal, operation: Operation, resource: Resource): void;
  /**
   * Like `check`, but does not throw or write to the audit log. Use it when a denial does not fail
   * the request: to filter a response, or to test one of several permissions that each allow the
   * operation.
   */
  allows(principal: Principal, operation: Operation, resource: Resource): boolean;
  /**
   * Throws a retriable error if the broker's ACLs are out of date. `check` includes this, so only a
   * request that relies on `allows` alone must call it.
   */
  checkCurrent?(principal: Principal): void;
  /**
   * True if the principal may do everything. If this method is absent, each resource must be
   * checked.
   */
  isUnrestricted?(principal: Principal): boolean;
  /** See users/first-user.ts. Without `user`, it asks whether there may be any such user. */
  allowsFirstUser?(principal: Principal, user?: string): boolean;
  /** Changes whenever the access rules change. Undefined if the rules never change. */
  readonly version?: unknown;
  /** The audit log, which records logins and changes. */
  readonly audit?: Pick<Audit, 'tell'> | undefined;
}

export const ALLOW_ALL: Authorizer = {
  check: () => undefined,
  allows: () => true,
  isUnrestricted: ({ grants }) => grants === undefined,
};

/** The permissions of one client. Do not copy it with a spread, which would drop its getters. */
export interface Access {
  check(operation: Operation, resource: Resource): void;
  allows(operation: Operation, resource: Resource): boolean;
  checkCurrent?(): void;
  allowsFirstUser?(user?: string): boolean;
  /** Writes an audit log entry for a change that the client made. */
  changed(event: AuditEvent, details: AuditDetails): void;
  /**
   * The record keys that the client's token allows it to read or write in this topic. Undefined if
   * all keys are allowed.
   */
  allowedKeys(operation: 'read' | 'write', topic: string): AllowedKeys | undefined;
  /** True if the client may do everything, so that costly checks can be skipped. */
  readonly isUnrestricted?: boolean;
  /** Changes whenever the result of a permission check may have changed. */
  readonly version: unknown;
}

/** `principal` is called for every check, because a client's identity may change. */
export function accessOf(authorizer: Authorizer, principal: () => Principal): Access {
  return new PrincipalAccess(authorizer, principal);
}

/**
 * This is a class rather than an object literal with getters, because every HTTP request creates
 * one. V8 allocates an object literal's getters in the old generation, so they would keep the whole
 * request in memory until a full garbage collection.
 */
class PrincipalAccess implements Access {
  private readonly authorizer: Authorizer;
  private readonly principal: () => Principal;
  private latest: { readonly of: Principal; readonly rules: unknown };

  constructor(authorizer: Authorizer, principal: () => Principal) {
    this.authorizer = authorizer;
    this.principal = principal;
    this.latest = { of: principal(), rules: authorizer.version };
  }

  get version(): unknown {
    const now = { of: this.principal(), rules: this.authorizer.version };
    if (now.of !== this.latest.of || now.rules !== this.latest.rules) this.latest = now;
    return this.latest;
  }

  get isUnrestricted(): boolean {
    return this.authorizer.isUnrestricted?.(this.principal()) === true;
  }

  readonly check: Access['check'] = (operation, resource) =>
    this.authorizer.check(this.principal(), operation, resource);

  readonly allows: Access['allows'] = (operation, resource) =>
    this.authorizer.allows(this.principal(), operation, resource);

  checkCurrent(): void {
    this.authorizer.checkCurrent?.(this.principal());
  }

  allowsFirstUser(user?: string): boolean {
    return this.authorizer.allowsFirstUser?.(this.principal(), user) === true;
  }

  readonly changed: Access['changed'] = (event, details) =>
    this.authorizer.audit?.tell(event, this.principal(), details);

  readonly allowedKeys: Access['allowedKeys'] = (operation, topic) =>
    allowedKeysOf(this.principal().grants, operation, topic);
}

export function topicOf({ topic }: { readonly topic: string }): Resource {
  return topic === METADATA_TOPIC ? { kind: 'cluster' } : { kind: 'topic', name: topic };
}

export function transactionalIdOf({
  transactionalId,
}: {
  readonly transactionalId: string;
}): Resource {
  return { kind: 'transactional-id', name: transactionalId };
}

/**
 * Returns the authorization error instead of throwing it, for responses that have an error per
 * item.
 */
export function refusalOf(
  access: Access,
  operation: Operation,
  resource: Resource,
): BrokerError | undefined {
  return refusalIn(() => access.check(operation, resource));
}

export function refusalIn(check: () => void): BrokerError | undefined {
  try {
    check();
    return undefined;
  } catch (error) {
    if (error instanceof BrokerError) return error;
    throw error;
  }
}
