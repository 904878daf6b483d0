/**
 * Admin operations that list and change group configs (metadata/group-configs.ts). The broker that
 * handles a change checks the new values against the limits in its own settings.
 */
import { checkGroupId } from '../../features/groups/state/validate-requests.ts';
import { checkedGroupConfigs } from '../../metadata/check-group-configs.ts';
import {
  changeOfGroupConfigs,
  groupsWithConfigs,
  ownGroupConfigs,
} from '../../metadata/group-configs.ts';
import { targetOf } from '../access-control/acl/authorization-error.ts';
import type { OperationContext } from './operation-context.ts';
import { changeEntries } from './change-entries.ts';
import { latestImage } from './latest-image.ts';
import { operation, type AuditedChange } from './define-admin-operation.ts';
import { responseIn, DONE, emptyIn, requestIn } from './codecs.ts';
import { groupOf, type OfGroup } from './describe-group-configs.ts';

export interface GroupConfigsChange extends OfGroup {
  /** The new values by config name. `null` resets a config to its default. */
  readonly changes: Readonly<Record<string, string | null>>;
  /** If true, all keys that are not in `changes` are reset to their defaults. */
  readonly replacesAll?: boolean;
  readonly validateOnly?: boolean;
}

/** Lists the ids of the groups that override at least one config. */
export const listConfiguredGroups = operation({
  name: 'list-configured-groups',
  needs: 'describe-configs',
  request: emptyIn('listConfiguredGroups'),
  answer: responseIn(
    'configuredGroups',
    ({ groupIds }): readonly string[] => groupIds ?? [],
    (groupIds) => ({ groupIds: [...groupIds] }),
  ),
  execute: async (broker) => groupsWithConfigs(await latestImage(broker)),
});

/** Applies all changes or none. */
export const changeGroupConfigs = operation({
  name: 'change-group-configs',
  needs: 'alter-configs',
  subjectOf: groupOf,
  request: requestIn(
    'changeGroupConfigs',
    ({ groupId, changes, replacesAll, validateOnly }): GroupConfigsChange => ({
      groupId: groupId ?? '',
      changes: Object.fromEntries(
        (changes ?? []).map(({ name, value }) => [name ?? '', value ?? null]),
      ),
      replacesAll: replacesAll ?? false,
      validateOnly: validateOnly ?? false,
    }),
    ({ groupId, changes, replacesAll, validateOnly }) => ({
      groupId,
      changes: Object.entries(changes).map(([name, value]) => ({ name, value })),
      ...(replacesAll === true && { replacesAll }),
      ...(validateOnly === true && { validateOnly }),
    }),
  ),
  answer: DONE,
  changesIn: (change) => (change.validateOnly === true ? [] : [audited(change)]),
  execute: async (broker, change) => {
    const { groupId, validateOnly = false } = change;
    checkGroupId(groupId, true);
    if (!validateOnly) {
      return changeEntries(broker, () => changeOfGroupConfigs(groupId, after(broker, change)));
    }
    await broker.caughtUp();
    after(broker, change);
  },
});

function after(
  { image, config }: OperationContext,
  { groupId, changes, replacesAll = false }: GroupConfigsChange,
): ReadonlyMap<string, string> {
  const before = replacesAll ? new Map<string, string>() : ownGroupConfigs(image(), groupId);
  const wanted = new Map(Object.entries(changes));
  return checkedGroupConfigs(before, wanted, { image: image(), broker: config });
}

function audited(change: GroupConfigsChange): AuditedChange {
  const named = Object.entries(change.changes).map(([name, to]) => `${name}=${to ?? 'default'}`);
  const configs = [...(change.replacesAll === true ? ['*=default'] : []), ...named].join(' ');
  const resource = targetOf(groupOf(change));
  return ['group-changed', { operation: 'alter-configs', resource, configs }];
}
