/** The configs of groups. A page loads this, and the messages of cluster.proto, only when it asks for them. */
import type { GroupConfigEntry } from '../../model/group-configs.ts';
import { flotilla } from '../../protocol/generated/cluster.js';
import type { Cluster } from '../cluster/cluster.ts';

const { ClusterRequest, ClusterResponse } = flotilla.cluster.v1;

export async function groupEntries(cluster: Cluster, groupId: string): Promise<GroupConfigEntry[]> {
  const request = ClusterRequest.encode({ groupConfigs: { groupId } }).finish();
  const answer = await cluster.request('DescribeConfigs', (broker) => broker.administer(request));
  const { groupConfigs } = ClusterResponse.decode(answer);
  return JSON.parse(groupConfigs?.configs ?? '[]') as GroupConfigEntry[];
}

/** With `replacesAll`, what `configs` does not name goes back to its default. */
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
