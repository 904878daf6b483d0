/**
 * Restores users, quotas, group configs and ACLs. Those that already exist in the cluster are left
 * unchanged.
 */
import { ACL_KIND, aclEntry, aclOfKey } from '../../broker/access-control/acl/acl-entries.ts';
import { showAcl } from '../../broker/access-control/acl/format-acl.ts';
import { quotaKey, readQuotas } from '../../broker/access-control/quotas/quota-entries.ts';
import {
  findCredential,
  listUsers as usersIn,
} from '../../broker/access-control/users/user-entries.ts';
import {
  changeGroupConfigs,
  listConfiguredGroups,
} from '../../broker/admin-operations/group-configs.ts';
import { changeQuotas } from '../../broker/admin-operations/change-quotas.ts';
import { changeUsers } from '../../broker/admin-operations/alter-user-credentials.ts';
import { createAcls } from '../../broker/admin-operations/create-acls.ts';
import { listAcls } from '../../broker/admin-operations/list-acls.ts';
import { listQuotas } from '../../broker/admin-operations/list-quotas.ts';
import { listUsers } from '../../broker/admin-operations/list-users.ts';
import { markAccessRestore } from '../../broker/admin-operations/restore.ts';
import { groupsWithConfigs, ownGroupConfigs } from '../../metadata/group-configs.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import { aclFault } from '../../model/acl-checks.ts';
import { userNameFault } from '../../model/scram-user-credentials.ts';
import { isBrokerError } from '../connect/retry-rules.ts';
import type { RestoreJob } from './restore-context.ts';
import type { RestoreRequest } from './restore-plan.ts';
import { countOf } from '../../base/format-units.ts';
import { ACCESS_STAGES } from '../../metadata/archive-entries.ts';
import { oneLine } from '../output/table.ts';

const ENTRIES_PER_REQUEST = 100;

export async function restoreGroupConfigs(
  { use, warn }: RestoreJob,
  image: MetadataImage,
): Promise<void> {
  const existing = new Set(await use((broker) => broker.ask(listConfiguredGroups, {})));
  const rejectionOf = async (groupId: string, configs: (readonly [string, string])[]) => {
    const changes = Object.fromEntries(configs);
    try {
      await use((broker) => broker.ask(changeGroupConfigs, { groupId, changes }));
      return undefined;
    } catch (error) {
      if (!isBrokerError(error) || error.errorName !== 'INVALID_CONFIG') throw error;
      return error.message;
    }
  };
  for (const groupId of groupsWithConfigs(image).filter((id) => !existing.has(id))) {
    const configs = [...ownGroupConfigs(image, groupId)];
    if ((await rejectionOf(groupId, configs)) === undefined) continue;
    // The allowed ranges depend on broker settings, so a value that was valid in the original
    // cluster can be invalid in this one. Without the others, a queue could drop its failed jobs.
    for (const config of configs) {
      const reason = await rejectionOf(groupId, [config]);
      if (reason !== undefined)
        warn(`${config[0]} of the group ${groupId} was not restored: ${reason}`);
    }
  }
}

/** The users and the number of ACLs that a restore adds. */
export interface AddedAccess {
  readonly users: readonly string[];
  readonly acls: number;
}

export const NO_ACCESS: AddedAccess = { users: [], acls: 0 };

/**
 * False if an earlier run has restored the users, ACLs and quotas, because those that are missing
 * now were removed on purpose. `topics` has the state of the archive's topics before this run.
 */
export async function needsAccess(
  job: RestoreJob,
  request: RestoreRequest,
  image: MetadataImage,
  topics: readonly { readonly isComplete: boolean }[],
): Promise<boolean> {
  if (request.topic !== undefined) return false;
  if (request.repeatsAccess === true) return true;
  const stage = await markAccess(job, 'none');
  if (stage === ACCESS_STAGES.started) return true;
  // Older versions record no stage, so only the topics show that they have finished a restore.
  const isFinished = topics.length > 0 && topics.every(({ isComplete }) => isComplete);
  if (stage === ACCESS_STAGES.none && !isFinished) return true;
  const { users, acls } = await previewAccess(job, image);
  if (users.length + acls > 0) {
    job.warn(
      `A repeated restore leaves out ${countOf(users.length, 'user')} and ${countOf(acls, 'ACL')} that the cluster does not have; --access adds them.`,
    );
  }
  return false;
}

export async function markAccess(
  { use, source }: RestoreJob,
  stage: keyof typeof ACCESS_STAGES,
  options: { readonly onlyIfFirst?: boolean } = {},
): Promise<number> {
  const mark = { source: source.clusterId, stage: ACCESS_STAGES[stage], ...options };
  return await use((broker) => broker.ask(markAccessRestore, mark));
}

export async function previewAccess(job: RestoreJob, image: MetadataImage): Promise<AddedAccess> {
  const { users, acls } = await missingAccess(job, image);
  return { users, acls: acls.length };
}

async function missingAccess({ use }: RestoreJob, image: MetadataImage) {
  const users = new Set(usersIn(image).map(({ user }) => user));
  // Keep the passwords of existing users, because one of those users may be running this restore.
  for (const { user } of await use((broker) => broker.ask(listUsers, {}))) users.delete(user);
  const keys = new Set(image.entries(ACL_KIND).keys());
  for (const acl of await use((broker) => broker.ask(listAcls, {}))) keys.delete(aclEntry(acl).key);
  const refused = [...users].filter((user) => userNameFault(user) !== undefined);
  return {
    users: [...users.difference(new Set(refused))],
    refused,
    acls: [...keys].flatMap((key) => aclOfKey(key) ?? []),
  };
}

export async function restoreAccess(job: RestoreJob, image: MetadataImage): Promise<AddedAccess> {
  const { use } = job;
  const { users, refused, acls } = await missingAccess(job, image);
  for (const user of refused) job.warn(`The user ${user} was not restored. ${userNameFault(user)}`);
  for (const acl of acls) {
    const fault = aclFault(acl);
    if (fault !== undefined) job.warn(`Check the restored rule ${showAcl(acl)}: ${fault}.`);
  }
  const credentials = usersIn(image)
    .map(({ user, mechanism }) => ({ user, mechanism }))
    .map((id) => ({ ...id, credential: findCredential(image, id)! }));
  // Send a user's credentials for all SCRAM mechanisms in one request. A repeated restore skips
  // existing users, so an interruption must not leave a user with only some of the credentials.
  for (const names of inChunks(users)) {
    const set = credentials.filter(({ user }) => names.includes(user));
    await use((broker) => broker.ask(changeUsers, { set, removed: [] }));
  }
  const limited = new Set((await use((broker) => broker.ask(listQuotas, {}))).map(quotaKey));
  for (const quotas of inChunks(readQuotas(image).filter((one) => !limited.has(quotaKey(one))))) {
    await use((broker) => broker.ask(changeQuotas, quotas));
  }
  // ACLs come last, because they may take away the permissions that the restore needs.
  // Restore the DENY rules before the ALLOW rules, so that no user temporarily gains access that a
  // DENY rule should block.
  const denied = acls.filter(({ permission }) => permission === 'deny');
  const ordered = [...denied, ...acls.filter(({ permission }) => permission !== 'deny')];
  for (const some of inChunks(ordered, 10 * ENTRIES_PER_REQUEST)) {
    const restored = some.map((acl) => ({ ...acl, isRestored: true as const }));
    await use((broker) => broker.ask(createAcls, restored));
  }
  await markAccess(job, 'complete').catch((error: unknown) => {
    if (!isBrokerError(error) || error.errorName !== 'CLUSTER_AUTHORIZATION_FAILED') throw error;
    job.warn(
      'The restored ACLs keep this user from recording that the restore has finished. Repeat it as a super user before you remove users or ACLs.',
    );
  });
  return { users, acls: acls.length };
}

/** Undefined if nothing is added. */
export function showAccess({ users, acls }: AddedAccess): string | undefined {
  if (users.length + acls === 0) return undefined;
  const names = users.length === 0 ? '' : ` (${oneLine(users.join(', '))})`;
  return `${countOf(users.length, 'user')}${names} and ${countOf(acls, 'ACL')}`;
}

function* inChunks<Item>(items: readonly Item[], size = ENTRIES_PER_REQUEST): Generator<Item[]> {
  for (let first = 0; first < items.length; first += size) yield items.slice(first, first + size);
}
