/** CreateAcls v1-3: each ACL has its own result. Existing ACLs are left as they are. */
import * as operations from '../../../broker/admin-operation-registry.ts';
import { checkAcl } from '../../../broker/access-control/acl/validate-acl.ts';
import type { Acl } from '../../../model/acl.ts';
import { aclOf } from '../acl-wire-conversion.ts';
import type { Handler } from '../handler-types.ts';
import { kafkaError, NO_ERROR } from '../error-codes.ts';

const DONE = { errorCode: NO_ERROR, errorMessage: null };

export const createAcls: Handler<'CreateAcls'> = async ({ body }, { broker }) => {
  const acls: Acl[] = [];
  const results = body.creations.map((wanted) => {
    try {
      const acl = aclOf(wanted);
      checkAcl(acl);
      acls.push(acl);
      return DONE;
    } catch (error) {
      return kafkaError(error);
    }
  });
  try {
    // Call the broker even if no ACL is valid, so that an unauthorized client only ever gets the
    // authorization error.
    await broker.ask(operations.createAcls, acls);
    return { results };
  } catch (error) {
    const rejection = kafkaError(error);
    return { results: results.map(() => rejection) };
  }
};
