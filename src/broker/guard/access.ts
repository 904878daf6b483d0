/** The words for what clients may do. `acl/` decides it, and authorize.ts asks for every operation of a broker. */
import type { AclOperation } from '../../model/acl.ts';
import { BrokerError } from '../../model/errors.ts';
import type { Principal } from '../../model/principal.ts';
import { METADATA_TOPIC } from '../../model/topic-partition.ts';
import type { Audit, AuditDetails, AuditEvent } from './audit.ts';
import { keyPrefixesOf } from '../../model/grants.ts';

export type Operation = Exclude<AclOperation, 'all'>;

export type Resource =
  | { readonly kind: 'topic'; readonly name: string }
  /** Some topic, whichever it is. */
  | { readonly kind: 'any-topic' }
  | { readonly kind: 'group'; readonly name: string }
  | { readonly kind: 'transactional-id'; readonly name: string }
  | { readonly kind: 'cluster' };

/** The rules of a cluster. */
export interface Authorizer {
  /** Throws a BrokerError when the principal may not do it. */
  check(principal: Principal, operation: Operation, resource: Resource): void;
  /** Tells nobody: for what is then left out of an answer, or allowed for another reason. */
  allows(principal: Principal, operation: Operation, resource: Resource): boolean;
  /** Whether the principal may do everything. Undefined: it must be asked for each resource. */
  isUnrestricted?(principal: Principal): boolean;
  /** Another one after each change of the rules. Undefined: they never change. */
  readonly version?: unknown;
  /** Told who logs in and who changes what. */
  readonly audit?: Pick<Audit, 'tell'> | undefined;
}

export const ALLOW_ALL: Authorizer = {
  check: () => undefined,
  allows: () => true,
  isUnrestricted: ({ grants }) => grants === undefined,
};

/** The rights of one client. */
export interface Access {
  check(operation: Operation, resource: Resource): void;
  allows(operation: Operation, resource: Resource): boolean;
  /** The client has done it. */
  changed(event: AuditEvent, details: AuditDetails): void;
  /** With what the key of a record must begin: with one of them. Undefined: every key will do. */
  keyPrefixes(operation: 'read' | 'write', topic: string): readonly string[] | undefined;
  /** True if the client may do everything, so that costly checks can be skipped. */
  readonly isUnrestricted?: boolean;
  /** Another one when an answer may have changed. */
  readonly version: unknown;
}

/** `principal` is asked each time, since a client may become another one. */
export function accessOf(authorizer: Authorizer, principal: () => Principal): Access {
  let version = { of: principal(), rules: authorizer.version };
  return {
    get version() {
      const now = { of: principal(), rules: authorizer.version };
      if (now.of !== version.of || now.rules !== version.rules) version = now;
      return version;
    },
    get isUnrestricted() {
      return authorizer.isUnrestricted?.(principal()) === true;
    },
    check: (operation, resource) => authorizer.check(principal(), operation, resource),
    allows: (operation, resource) => authorizer.allows(principal(), operation, resource),
    changed: (event, details) => authorizer.audit?.tell(event, principal(), details),
    keyPrefixes: (operation, topic) => keyPrefixesOf(principal().grants, operation, topic),
  };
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

/** For answers that hold the refusal of a part. */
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
