import { aclEntry } from '../access-control/acl/acl-entries.ts';
import { checkAcl, type NewAcl } from '../access-control/acl/validate-acl.ts';
import { aclOf, changeAcls, permissionsChanged } from './acls.ts';
import { operation } from './define-admin-operation.ts';
import { DONE, requestIn } from './codecs.ts';

/** Adds ACLs. An ACL that already exists is left as it is. */
export const createAcls = operation({
  name: 'create-acls',
  needs: 'alter',
  request: requestIn(
    'createAcls',
    ({ acls }): readonly NewAcl[] =>
      (acls ?? []).map((one) => ({ ...aclOf(one), ...(one.isRestored && { isRestored: true }) })),
    (acls) => ({ acls: [...acls] }),
  ),
  answer: DONE,
  changesIn: (acls) => permissionsChanged('added', acls),
  execute: async (broker, acls) => {
    for (const acl of acls) checkAcl(acl);
    await changeAcls(broker, acls, (some) => ({ set: some.map(aclEntry), removed: [] }));
  },
});
