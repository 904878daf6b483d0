/**
 * Authorizes requests against the ACLs in the metadata. It runs for every produce and fetch, so
 * most decisions are a cache lookup.
 */
import { requiresLogin } from '../../../config/listeners.ts';
import { CLUSTER_NAME, showUser, USER_PREFIX, type Acl } from '../../../model/acl.ts';
import type { BrokerConfig } from '../../../config/resolved-config.ts';
import { superUsersOf } from '../../../config/super-users.ts';
import { isGranted } from '../../../model/token-permission-restrictions.ts';
import { ANONYMOUS, type Principal } from '../../../model/principal.ts';
import type { Authorizer, Operation, Resource } from '../authorizer-types.ts';
import type { Audit } from '../audit.ts';
import type { AccessDecision, AccessQuery } from './access-query.ts';
import { AclRules, type EntrySource } from './acl-rules.ts';
import { notGranted, refusal, targetOf } from './authorization-error.ts';
import { mayAddFirstUser } from '../users/first-user.ts';
import type { MetadataGate } from '../../../cluster/metadata/metadata-gate.ts';
import type { BrokerError } from '../../../model/errors.ts';

export interface AclAuthorizerOptions {
  /** Principals such as `User:alice` that may do everything. */
  readonly superUsers: readonly string[];
  /** True if clients on a listener without authentication may do everything. */
  readonly trustsAnonymous: boolean;
  /** True if no client can connect as the anonymous user. */
  readonly requiresLogin?: boolean;
  readonly mayAddFirstUser?: (principal: Principal) => boolean;
  /** Records denied requests. */
  readonly audit?: Pick<Audit, 'tell'>;
  readonly gate?: MetadataGate;
  /** True if the stored ACLs apply before the broker has caught up (`allow.stale.logins`). */
  readonly allowsStale?: boolean;
}

export function authorizerFor(
  config: BrokerConfig,
  image: () => EntrySource,
  audit: Audit,
  gate: MetadataGate,
): AclAuthorizer {
  const trustsAnonymous = config.anonymousAccess === 'all';
  return new AclAuthorizer(
    {
      superUsers: superUsersOf(config.superUsers),
      trustsAnonymous,
      requiresLogin: requiresLogin(config),
      mayAddFirstUser: (principal) => mayAddFirstUser(config, image(), principal),
      audit,
      gate,
      allowsStale: config.allowStaleLogins,
    },
    new AclRules(image),
  );
}

export class AclAuthorizer implements Authorizer {
  private readonly superUsers: ReadonlySet<string>;
  private readonly trustsAnonymous: boolean;
  private readonly requiresLogin: boolean;
  readonly audit: Pick<Audit, 'tell'> | undefined;
  private readonly rules: AclRules;
  private readonly gate: MetadataGate | undefined;
  private readonly allowsStale: boolean;
  private readonly mayAddFirstUser: AclAuthorizerOptions['mayAddFirstUser'];

  constructor(options: AclAuthorizerOptions, rules: AclRules) {
    const { superUsers, trustsAnonymous, audit, gate, allowsStale = false } = options;
    this.gate = gate;
    this.mayAddFirstUser = options.mayAddFirstUser;
    this.allowsStale = allowsStale;
    this.superUsers = new Set(superUsers);
    this.trustsAnonymous = trustsAnonymous;
    this.requiresLogin = options.requiresLogin === true;
    this.audit = audit;
    this.rules = rules;
  }

  check(principal: Principal, operation: Operation, resource: Resource): void {
    if (this.allows(principal, operation, resource)) {
      // Health and metrics must stay available, to show why the broker is behind.
      if (resource.kind !== 'cluster' || operation !== 'describe') this.checkCurrent(principal);
      return;
    }
    // A token's own limits do not depend on the metadata, but a missing ACL may have been added.
    const isFinal = this.usesStoredAcls || !isGranted(principal.grants, operation, resource);
    // A retriable error would hold up a write that this broker can serve.
    const isRoutine = this.isRoutineDenial(principal, operation, resource);
    const stale = isFinal || (isRoutine && !this.gate?.isClosed) ? undefined : this.staleError();
    if (stale !== undefined) throw stale;
    if (!isRoutine) {
      this.audit?.tell('access-refused', principal, { operation, resource: targetOf(resource) });
    }
    if (!isGranted(principal.grants, operation, resource)) throw notGranted(operation, resource);
    const isDenied = this.decidingAcl(principal, operation, resource) !== undefined;
    const needsFirstUser = this.allowsFirstUser(principal);
    throw refusal(principal, { operation, resource, isDenied, needsFirstUser });
  }

  checkCurrent(principal: Principal): void {
    const { gate } = this;
    if (gate?.isClosed !== true || this.usesStoredAcls) return;
    // Trusted users need no ACLs, but one with a password may have been removed.
    if (!this.isTrusted(principal) || principal.shownBy === 'password') throw this.staleError()!;
  }

  /** Before the first catch-up, this user could not run the health check that the gate advises. */
  private staleError(): BrokerError | undefined {
    const { gate } = this;
    if (gate?.status !== 'starting') return gate?.error();
    return gate.error(
      'start the other brokers, or try one of them. If a majority is lost for good, restart this one with allow.stale.logins=true.',
    );
  }

  private get usesStoredAcls(): boolean {
    return this.allowsStale && this.gate?.status === 'starting';
  }

  allows(principal: Principal, operation: Operation, resource: Resource): boolean {
    if (!isGranted(principal.grants, operation, resource)) return false;
    if (this.isTrusted(principal)) return true;
    const rules = this.rules.of(principal);
    if (resource.kind === 'any-topic') return rules.allowsSomewhere(operation, 'topic');
    return rules.allows(operation, resource.kind, nameOf(resource));
  }

  allowsFirstUser(principal: Principal, user?: string): boolean {
    if (this.mayAddFirstUser?.(principal) !== true) return false;
    return user === undefined || this.isSuperUser(user);
  }

  isUnrestricted(principal: Principal): boolean {
    return principal.grants === undefined && this.isTrusted(principal);
  }

  get version(): object {
    return this.gate?.status === 'behind' ? this.gate : this.rules.version;
  }

  get acls(): Iterable<Acl> {
    return this.rules.all;
  }

  /** Explains a decision to an operator. */
  explain({ principal, host = '', operation, resource, name }: AccessQuery): AccessDecision {
    if (this.superUsers.has(principal)) return { isAllowed: true, trustedAs: 'super-user' };
    if (this.trustsAnonymous && !this.requiresLogin && principal === showUser(ANONYMOUS)) {
      return { isAllowed: true, trustedAs: 'anonymous' };
    }
    const user = principal.startsWith(USER_PREFIX)
      ? principal.slice(USER_PREFIX.length)
      : principal;
    const rules = this.rules.of({ name: user, host });
    let acl = rules.decidedBy(operation, resource, name);
    if (operation === 'create' && resource === 'topic') {
      // Create permission on the cluster allows creating any topic.
      const ofCluster = rules.decidedBy(operation, 'cluster', CLUSTER_NAME);
      if (ofCluster?.permission === 'allow') acl = ofCluster;
    }
    return { isAllowed: acl?.permission === 'allow', ...(acl === undefined ? {} : { acl }) };
  }

  private decidingAcl(
    principal: Principal,
    operation: Operation,
    resource: Resource,
  ): Acl | undefined {
    if (resource.kind === 'any-topic') return undefined;
    return this.rules.of(principal).decidedBy(operation, resource.kind, nameOf(resource));
  }

  /**
   * Producers routinely ask for a topic's maximum record size, and continue without it if the
   * request is denied. Such a denial does not need a warning in the audit log.
   */
  private isRoutineDenial(principal: Principal, operation: Operation, resource: Resource): boolean {
    const asksForLimits = operation === 'describe-configs' && resource.kind === 'topic';
    return asksForLimits && this.allows(principal, 'write', resource);
  }

  private isTrusted({ name, shownBy }: Principal): boolean {
    if (shownBy === 'none') return this.trustsAnonymous || this.isSuperUser(name);
    return shownBy === 'broker' || this.isSuperUser(name);
  }

  private isSuperUser(name: string): boolean {
    return this.superUsers.size > 0 && this.superUsers.has(showUser(name));
  }
}

function nameOf(resource: Exclude<Resource, { kind: 'any-topic' }>): string {
  return resource.kind === 'cluster' ? CLUSTER_NAME : resource.name;
}
