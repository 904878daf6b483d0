import type { Acl, AclFilter } from '../../model/acl.ts';
import { BrokerError } from '../../model/errors.ts';
import { ENTRIES_MAX } from '../../model/list-limits.ts';
import { ACL_KIND, aclEntry } from '../access-control/acl/acl-entries.ts';
import { passes } from '../access-control/acl/acl-filter.ts';
import { aclOf, changeAcls, filterOf, permissionsChanged } from './acls.ts';
import { operation } from './define-admin-operation.ts';
import { responseIn, requestIn } from './codecs.ts';
import type { OperationContext } from './operation-context.ts';

const COMPARISONS_PER_TURN = 100_000;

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
    const byFilter = await matchFilters(broker, filters);
    const acls = [...new Map(byFilter.flat().map((acl) => [aclEntry(acl).key, acl])).values()];
    await changeAcls(broker, acls, (some) => ({ set: [], removed: some.map(aclEntry) }));
    return byFilter;
  },
});

/** Only a filter that names neither a resource nor a principal is compared with every ACL. */
export async function matchFilters(
  { authorizer, image, clock }: Pick<OperationContext, 'authorizer' | 'image' | 'clock'>,
  filters: readonly AclFilter[],
): Promise<Acl[][]> {
  const stored = image().entries(ACL_KIND);
  // An ACL is in the result of every filter that matches it.
  let matchesLeft = stored.size + ENTRIES_MAX;
  let index: AclIndex | undefined;
  let comparisons = 0;
  const byFilter: Acl[][] = [];
  for (const filter of filters) {
    let matches: Acl[];
    if (isComplete(filter)) matches = stored.has(aclEntry(filter).key) ? [filter] : [];
    else {
      const candidates = candidatesOf((index ??= indexOf([...authorizer.acls])), filter);
      matches = candidates.filter((acl) => passes(acl, filter));
      comparisons += candidates.length;
    }
    byFilter.push(matches);
    matchesLeft -= matches.length;
    if (matchesLeft < 0) {
      throw new BrokerError(
        'INVALID_REQUEST',
        `The filters match the same ACLs more than ${ENTRIES_MAX} times. Split them into several requests.`,
      );
    }
    if (comparisons < COMPARISONS_PER_TURN) continue;
    comparisons = 0;
    await clock.nextTurn?.();
  }
  return byFilter;
}

function isComplete(filter: AclFilter): filter is Acl {
  const { resource, name, pattern, principal, host, operation: right, permission } = filter;
  const fields = [resource, name, pattern, principal, host, right, permission];
  return pattern !== 'match' && !fields.includes(undefined);
}

interface AclIndex {
  readonly all: readonly Acl[];
  readonly name: ReadonlyMap<string, readonly Acl[]>;
  readonly principal: ReadonlyMap<string, readonly Acl[]>;
}

function indexOf(all: readonly Acl[]): AclIndex {
  const by = (field: 'name' | 'principal'): Map<string, Acl[]> => {
    const groups = new Map<string, Acl[]>();
    for (const acl of all) {
      const same = groups.get(acl[field]);
      if (same === undefined) groups.set(acl[field], [acl]);
      else same.push(acl);
    }
    return groups;
  };
  return { all, name: by('name'), principal: by('principal') };
}

function candidatesOf(index: AclIndex, { name, pattern, principal }: AclFilter): readonly Acl[] {
  const ofName =
    name === undefined || pattern === 'match' ? index.all : (index.name.get(name) ?? []);
  const ofUser = principal === undefined ? index.all : (index.principal.get(principal) ?? []);
  return ofName.length < ofUser.length ? ofName : ofUser;
}
