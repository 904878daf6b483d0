import type { Acl, AclFilter } from '../../model/acl.ts';
import { aclEntry } from '../access-control/acl/acl-entries.ts';
import { aclOf, changeAcls, filterOf, findAcls, permissionsChanged } from './acls.ts';
import { operation } from './define-admin-operation.ts';
import { responseIn, requestIn } from './codecs.ts';

/** Returns the ACLs that each filter deleted. */
export const deleteAcls = operation({
  name: 'delete-acls',
  needs: 'alter',
  request: requestIn(
    'deleteAcls',
    ({ acls }): readonly AclFilter[] => (acls ?? []).map(filterOf),
    (filters) => ({ acls: [...filters] }),
  ),
  answer: responseIn(
    'deletedAcls',
    ({ byFilter }): readonly (readonly Acl[])[] =>
      (byFilter ?? []).map(({ acls }) => (acls ?? []).map(aclOf)),
    (byFilter) => ({ byFilter: byFilter.map((acls) => ({ acls: [...acls] })) }),
  ),
  changesIn: (_, byFilter) => permissionsChanged('removed', byFilter.flat()),
  execute: async (broker, filters) => {
    await broker.caughtUp();
    const byFilter = filters.map((filter) => findAcls(broker, filter));
    const acls = [...new Set(byFilter.flat())];
    await changeAcls(broker, acls, (some) => ({ set: [], removed: some.map(aclEntry) }));
    return byFilter;
  },
});
