/** Decides whether `broker discard` refuses, asks or goes ahead. */
import type { BrokerEntry } from '../../api/views/brokers.ts';
import type { DirectoryContents } from '../../host/files/inspect-directory.ts';
import type { NodeId, Uuid } from '../../model/ids.ts';

export type ClusterView =
  | { readonly kind: 'unknown'; readonly reason: string }
  | {
      readonly kind: 'known';
      readonly clusterId: Uuid;
      readonly brokers: readonly BrokerEntry[];
      readonly hasController: boolean;
      readonly hasAllLeaders: boolean;
    };

export type Verdict =
  | { readonly kind: 'unneeded' }
  /** The directory may hold the last copy of some records. */
  | { readonly kind: 'ask'; readonly reason: string }
  | { readonly kind: 'refuse'; readonly reason: string; readonly next: string };

/** `id` is the operator's, and has been compared with the directory. */
export function judge(
  id: NodeId | undefined,
  contents: DirectoryContents,
  cluster: ClusterView,
): Verdict {
  const { meta, damage } = contents;
  if (meta === undefined) return ask(`${damage}.`);
  const name = `Broker ${meta.nodeId}`;
  if (id === undefined && damage === undefined) {
    return refuse(
      `${name} has this directory now, and it is not damaged.`,
      'if you mean that broker, name its id.',
    );
  }
  const view = ownCluster(cluster, meta.clusterId);
  const entry =
    view.kind === 'known' ? view.brokers.find((one) => one.nodeId === meta.nodeId) : undefined;
  const isSame = entry?.directoryId === meta.directoryId;
  if (isSame && entry.departure === 'fenced') {
    return ask(
      `${name} was fenced by a recovery, which continued without its replicas, so the other replicas may lack these records. If that was a mistake, keep the data, and see "Take back a wrong fence" in docs/operate/recovery.md.`,
    );
  }
  if (damage !== undefined) return ask(`${damage}.`);
  if (isSame && entry.departure === 'leaving' && !contents.knowsRemoval) {
    return refuse(
      `${name} has not left the metadata quorum yet.`,
      `start it and any other brokers that are down, then run: npx flotilla broker remove ${meta.nodeId}`,
    );
  }
  if (view.kind === 'known' && isSame && entry.departure === 'left') {
    if (contents.hasSparedLogs) {
      return ask(`${name} has kept logs that were not moved: see "set-aside" and "unclaimed".`);
    }
    return view.hasController && view.hasAllLeaders
      ? { kind: 'unneeded' }
      : ask(`${name} was removed, but some partitions of the cluster have no leader now.`);
  }
  if (contents.knowsRemoval || (isSame && entry.state === 'removed')) {
    const why = view.kind === 'unknown' ? ` ${view.reason}` : '';
    return ask(
      `${name} was removed or fenced, and the cluster cannot confirm that its replicas were moved.${why}`,
    );
  }
  // Formatting a wiped disk again can give it the directory id of the member that it no longer is.
  if (contents.replicas.every(({ offsets }) => offsets?.end === 0)) {
    return ask(`${name} has stored nothing here, but its id may still be in use.`);
  }
  if (isSame) {
    return refuse(
      `${name} is a member of the cluster, which counts on its replicas.`,
      `start it again. To retire it, first run: npx flotilla broker remove ${meta.nodeId}`,
    );
  }
  if (view.kind === 'known' && view.hasController) {
    return ask(`The cluster does not know broker ${meta.nodeId} with this directory.`);
  }
  const why = view.kind === 'unknown' ? view.reason : 'The cluster has no controller.';
  return refuse(
    `${name} may still be a member of its cluster. ${why}`,
    'name running brokers of its cluster with --broker.',
  );
}

/** A fenced broker stays among a partition's replicas until it is replaced, but its copy is lost. */
export function otherHolders(
  replicas: readonly NodeId[] | undefined,
  self: NodeId | undefined,
  cluster: ClusterView,
): NodeId[] | undefined {
  if (self === undefined || cluster.kind === 'unknown') return undefined;
  const gone = cluster.brokers.filter(({ departure }) => departure !== undefined);
  return replicas?.filter((id) => id !== self && !gone.some(({ nodeId }) => nodeId === id));
}

function ownCluster(cluster: ClusterView, clusterId: Uuid): ClusterView {
  if (cluster.kind === 'unknown' || cluster.clusterId === clusterId) return cluster;
  const reason = `The brokers that responded belong to cluster ${cluster.clusterId}, not to ${clusterId}.`;
  return { kind: 'unknown', reason };
}

function ask(reason: string): Verdict {
  return { kind: 'ask', reason };
}

function refuse(reason: string, next: string): Verdict {
  return { kind: 'refuse', reason, next };
}
