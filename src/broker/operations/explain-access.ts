/** Reports whether a principal may perform an operation, and why. */
import type { AccessAnswer, AccessQuestion } from '../guard/acl/access-question.ts';
import { aclOf, filterOf, incomplete } from './acls.ts';
import { operation } from './operation.ts';
import { answerIn, requestIn } from './wire-form.ts';

export const explainAccess = operation({
  name: 'explain-access',
  needs: 'describe',
  request: requestIn(
    'explainAccess',
    (wire): AccessQuestion => {
      const { pattern: _, permission: __, ...question } = filterOf(wire);
      const { principal, operation: wanted, resource, name } = question;
      if (!principal || !wanted || !resource || !name) throw incomplete();
      return { ...question, principal, operation: wanted, resource, name };
    },
    (question) => question,
  ),
  answer: answerIn(
    'access',
    ({ isAllowed, acl, trustedAs }): AccessAnswer => ({
      isAllowed: isAllowed === true,
      ...(acl == null ? {} : { acl: aclOf(acl) }),
      ...(trustedAs ? { trustedAs: trustedAs as AccessAnswer['trustedAs'] & string } : {}),
    }),
    (answer) => answer,
  ),
  execute: async ({ authorizer, caughtUp }, question) => {
    await caughtUp();
    return authorizer.explain(question);
  },
});
