/** It has a file of its own because most `group` commands ask it, and need not load the settings. */
import { readJson } from '../../cluster/broker-query.ts';
import { checkGroupId } from '../../features/groups/state/validate-requests.ts';
import type { GroupConfigEntry } from '../../model/group-configs.ts';
import type { Resource } from '../access-control/authorizer-types.ts';
import { requestIn, responseIn } from './codecs.ts';
import { operation } from './define-admin-operation.ts';
import { latestImage } from './latest-image.ts';

export interface OfGroup {
  readonly groupId: string;
}

export function groupOf({ groupId }: OfGroup): Resource {
  return { kind: 'group', name: groupId };
}

/** Works for any group id, whether the group exists or not. */
export const groupConfigs = operation({
  name: 'group-configs',
  needs: 'describe-configs',
  subjectOf: groupOf,
  request: requestIn(
    'groupConfigs',
    ({ groupId }): OfGroup => ({ groupId: groupId ?? '' }),
    ({ groupId }) => ({ groupId }),
  ),
  answer: responseIn(
    'groupConfigs',
    ({ configs }) => readJson<readonly GroupConfigEntry[]>(configs, Array.isArray) ?? [],
    (configs) => ({ configs: JSON.stringify(configs) }),
  ),
  execute: async (broker, { groupId }) => {
    checkGroupId(groupId, true);
    return broker.describeGroupConfigs(await latestImage(broker), groupId);
  },
});
