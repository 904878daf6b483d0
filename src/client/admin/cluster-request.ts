/** Sends a request of cluster.proto. Import this only from modules that are loaded on demand. */
import { flotilla } from '../../protocol/generated/cluster.js';
import type { Cluster } from '../cluster/cluster.ts';
import type { ApiName } from '../cluster/request-observer.ts';

const { ClusterRequest, ClusterResponse } = flotilla.cluster.v1;

export async function send(
  cluster: Cluster,
  api: ApiName,
  request: flotilla.cluster.v1.ClusterRequest.$Properties,
): Promise<flotilla.cluster.v1.ClusterResponse.$Properties> {
  const bytes = ClusterRequest.encode(request).finish();
  return ClusterResponse.decode(await cluster.request(api, (broker) => broker.administer(bytes)));
}
