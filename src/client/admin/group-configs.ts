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

/** A null value resets its config. */
export async function changeGroupConfigs(
  cluster: Cluster,
  groupId: string,
  configs: Readonly<Record<string, string | null>>,
): Promise<void> {
  const changes = Object.entries(configs).map(([name, value]) => ({ name, value }));
  const change = { groupId, changes };
  const request = ClusterRequest.encode({ changeGroupConfigs: change }).finish();
  await cluster.request('AlterConfigs', (broker) => broker.administer(request));
}
