/**
 * DeleteAcls v1-3: deletes the ACLs that match the filters. An ACL that matches several filters
 * appears in the result of each.
 */
import * as operations from '../../../broker/admin-operation-registry.ts';
import { aclFilterOf, aclToWire } from '../acl-wire-conversion.ts';
import type { Handler } from '../handler-types.ts';
import { kafkaError, NO_ERROR } from '../error-codes.ts';

export const deleteAcls: Handler<'DeleteAcls'> = async ({ body }, { broker }) => {
  try {
    const deleted = await broker.ask(operations.deleteAcls, body.filters.map(aclFilterOf));
    const filterResults = deleted.map((acls) => ({
      errorCode: NO_ERROR,
      errorMessage: null,
      matchingAcls: acls.map((acl) => ({
        errorCode: NO_ERROR,
        errorMessage: null,
        ...aclToWire(acl),
      })),
    }));
    return { filterResults };
  } catch (error) {
    const rejection = { ...kafkaError(error), matchingAcls: [] };
    return { filterResults: body.filters.map(() => rejection) };
  }
};
