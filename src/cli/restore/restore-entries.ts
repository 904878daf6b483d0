/**
 * Restores users, quotas, group configs and ACLs. Those that already exist in the cluster are left
 * unchanged.
 */
import { ACL_KIND, aclOfKey } from '../../broker/access-control/acl/acl-entries.ts';
import { quotaKey, readQuotas } from '../../broker/access-control/quotas/quota-entries.ts';
import {
  findCredential,
  listUsers as usersIn,
} from '../../broker/access-control/users/user-entries.ts';
import {
  changeGroupConfigs,
  changeQuotas,
  changeUsers,
  createAcls,
  listConfiguredGroups,
  listQuotas,
  listUsers,
} from '../../broker/admin-operation-registry.ts';
import { groupsWithConfigs, ownGroupConfigs } from '../../metadata/group-configs.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import { isBrokerError } from '../connect/cluster-client.ts';
import type { RestoreJob } from './restore-context.ts';

const ENTRIES_PER_REQUEST = 100;

export async function restoreGroupConfigs(
  { use, warn }: RestoreJob,
  image: MetadataImage,
): Promise<void> {
  const existing = new Set(await use((broker) => broker.ask(listConfiguredGroups, {})));
  for (const groupId of groupsWithConfigs(image).filter((id) => !existing.has(id))) {
    const changes = Object.fromEntries(ownGroupConfigs(image, groupId));
    try {
      await use((broker) => broker.ask(changeGroupConfigs, { groupId, changes }));
    } catch (error) {
      // An invalid config causes a warning but does not fail the restore. The allowed ranges depend
      // on broker settings, so a value that was valid in the original cluster can be invalid in
      // this one.
      if (!isBrokerError(error) || error.errorName !== 'INVALID_CONFIG') throw error;
      warn(`The configs of the group ${groupId} were not restored: ${error.message}`);
    }
  }
}

export async function restoreAccess({ use }: RestoreJob, image: MetadataImage): Promise<void> {
  // Keep the passwords of existing users, because one of those users may be running this restore.
  const users = new Set((await use((broker) => broker.ask(listUsers, {}))).map(({ user }) => user));
  const credentials = usersIn(image)
    .filter(({ user }) => !users.has(user))
    .map(({ user, mechanism }) => ({ user, mechanism }))
    .map((id) => ({ ...id, credential: findCredential(image, id)! }));
  // Send a user's credentials for all SCRAM mechanisms in one request. A repeated restore skips
  // existing users, so an interruption must not leave a user with only some of the credentials.
  for (const names of inChunks([...new Set(credentials.map(({ user }) => user))])) {
    const set = credentials.filter(({ user }) => names.includes(user));
    await use((broker) => broker.ask(changeUsers, { set, removed: [] }));
  }
  const limited = new Set((await use((broker) => broker.ask(listQuotas, {}))).map(quotaKey));
  for (const quotas of inChunks(readQuotas(image).filter((one) => !limited.has(quotaKey(one))))) {
    await use((broker) => broker.ask(changeQuotas, quotas));
  }
  // ACLs come last, because they may take away the permissions that the restore needs.
  const acls = [...image.entries(ACL_KIND).keys()].flatMap((key) => aclOfKey(key) ?? []);
  // Restore the DENY rules before the ALLOW rules, so that no user temporarily gains access that a
  // DENY rule should block.
  const denied = acls.filter(({ permission }) => permission === 'deny');
  const ordered = [...denied, ...acls.filter(({ permission }) => permission !== 'deny')];
  for (const some of inChunks(ordered, 10 * ENTRIES_PER_REQUEST)) {
    await use((broker) => broker.ask(createAcls, some));
  }
}

function* inChunks<Item>(items: readonly Item[], size = ENTRIES_PER_REQUEST): Generator<Item[]> {
  for (let first = 0; first < items.length; first += size) yield items.slice(first, first + size);
}
