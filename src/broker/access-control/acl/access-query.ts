import type { Acl, AclOperation, AclResource } from '../../../model/acl.ts';

/**
 * A query that checks whether a principal is allowed to perform an operation on a resource. The
 * result is an `AccessDecision`.
 */
export interface AccessQuery {
  readonly principal: string;
  /** The client's address. If undefined, only the rules that apply to all hosts are considered. */
  readonly host?: string;
  readonly operation: AclOperation;
  readonly resource: AclResource;
  readonly name: string;
}

export interface AccessDecision {
  readonly isAllowed: boolean;
  /** The ACL that determines the result. */
  readonly acl?: Acl;
  /** Set if the principal is trusted without consulting any ACL. */
  readonly trustedAs?: 'super-user' | 'anonymous';
}
