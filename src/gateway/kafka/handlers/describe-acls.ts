/** DescribeAcls v1-3: the ACLs that match a filter, grouped by resource. */
import { listAcls } from '../../../broker/admin-operation-registry.ts';
import type { Acl } from '../../../model/acl.ts';
import type { ResponseDraft } from '../../../protocol/kafka/api-registry.ts';
import { aclFilterOf, aclToWire } from '../acl-wire-conversion.ts';
import type { Handler } from '../handler-types.ts';
import { kafkaError, NO_ERROR } from '../error-codes.ts';

export const describeAcls: Handler<'DescribeAcls'> = async ({ body }, { broker }) => {
  try {
    const acls = await broker.ask(listAcls, aclFilterOf(body));
    return { errorCode: NO_ERROR, errorMessage: null, resources: byResource(acls) };
  } catch (error) {
    return { ...kafkaError(error), resources: [] };
  }
};

function byResource(acls: readonly Acl[]): ResponseDraft<'DescribeAcls'>['resources'] {
  const groups = new Map<string, Acl[]>();
  for (const acl of acls) {
    const key = JSON.stringify([acl.resource, acl.pattern, acl.name]);
    const same = groups.get(key);
    if (same === undefined) groups.set(key, [acl]);
    else same.push(acl);
  }
  return Array.from(groups.values(), (same) => ({
    ...aclToWire(same[0]!),
    acls: same.map(aclToWire),
  }));
}
