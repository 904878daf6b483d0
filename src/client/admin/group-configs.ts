/**
 * Reads and changes group configs. In a browser, this module and the cluster.proto messages are
 * loaded only on demand.
 */
import type { GroupConfigEntry } from '../../model/group-configs.ts';
import { flotilla } from '../../protocol/generated/cluster.js';
import type { Cluster } from '../cluster/cluster.ts';

const { ClusterRequest, ClusterResponse } = flotilla.cluster.v1;

export async function groupEntries(cluster: Cluster, groupId: string): Promise<GroupConfigEntry[]> {
  const request = ClusterRequest.encode({ groupConfigs: { groupId } }).finish();
  const response = await cluster.request('DescribeConfigs', (broker) => broker.administer(request));
  const { groupConfigs } = ClusterResponse.decode(response);
  return JSON.parse(groupConfigs?.configs ?? '[]') as GroupConfigEntry[];
}

/** With `replacesAll`, settings that are not in `configs` return to their defaults. */
export async function changeGroupConfigs(
  cluster: Cluster,
  groupId: string,
  configs: Readonly<Record<string, string>>,
  { replacesAll = false } = {},
): Promise<void> {
  const changes = Object.entries(configs).map(([name, value]) => ({ name, value }));
  const change = { groupId, changes, replacesAll };
  const request = ClusterRequest.encode({ changeGroupConfigs: change }).finish();
  await cluster.request('AlterConfigs', (broker) => broker.administer(request));
}

/**
 * The group configs that share consumers set automatically. `replaceGroupConfigs` preserves them,
 * because the application does not know about them and would not pass them in. Resetting them would
 * make the group drop failed jobs.
 */
const SET_BY_WORKERS = /^(?:errors\.deadletterqueue\.|share\.isolation\.level$)/;

/**
 * Replaces the group's configs with `configs`, and resets all others to their defaults. The configs
 * that share consumers set automatically (SET_BY_WORKERS) are not reset.
 */
export async function replaceGroupConfigs(
  cluster: Cluster,
  groupId: string,
  configs: Readonly<Record<string, string>>,
): Promise<void> {
  const kept = (await groupEntries(cluster, groupId))
    .filter(({ name, source }) => source === 'group' && SET_BY_WORKERS.test(name))
    .map(({ name, value }) => [name, value]);
  await changeGroupConfigs(
    cluster,
    groupId,
    { ...Object.fromEntries(kept), ...configs },
    { replacesAll: true },
  );
}
