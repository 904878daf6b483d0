/** Reports whether a principal may perform an operation, and why. */
import type { AccessDecision, AccessQuery } from '../access-control/acl/access-query.ts';
import { aclOf, filterOf, incomplete } from './acls.ts';
import { operation } from './define-admin-operation.ts';
import { responseIn, requestIn } from './codecs.ts';

export const explainAccess = operation({
  name: 'explain-access',
  needs: 'describe',
  request: requestIn(
    'explainAccess',
    (wire): AccessQuery => {
      const { pattern: _, permission: __, ...query } = filterOf(wire);
      const { principal, operation: wanted, resource, name } = query;
      if (!principal || !wanted || !resource || !name) throw incomplete();
      return { ...query, principal, operation: wanted, resource, name };
    },
    (query) => query,
  ),
  answer: responseIn(
    'access',
    ({ isAllowed, acl, trustedAs }): AccessDecision => ({
      isAllowed: isAllowed === true,
      ...(acl == null ? {} : { acl: aclOf(acl) }),
      ...(trustedAs ? { trustedAs: trustedAs as AccessDecision['trustedAs'] & string } : {}),
    }),
    (response) => response,
  ),
  execute: async ({ authorizer, caughtUp }, query) => {
    await caughtUp();
    return authorizer.explain(query);
  },
});
