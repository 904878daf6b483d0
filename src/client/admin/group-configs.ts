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

/** What `configs` does not name goes back to its default. */
export async function replaceGroupConfigs(
  cluster: Cluster,
  groupId: string,
  configs: Readonly<Record<string, string>>,
): Promise<void> {
  const changes = Object.entries(configs).map(([name, value]) => ({ name, value }));
  const changeGroupConfigs = { groupId, changes, replacesAll: true };
  const request = ClusterRequest.encode({ changeGroupConfigs }).finish();
  await cluster.request('AlterConfigs', (broker) => broker.administer(request));
}
