/**
 * Decides whether a broker with an empty data directory joins a cluster or creates one.
 *
 * Each empty broker polls the seed brokers. If any seed belongs to a cluster, the broker joins that
 * cluster. Otherwise the first seed creates a cluster once every seed reports that it is empty.
 * There is no timeout, because a seed that does not respond might hold the cluster's data.
 *
 * Seeds respond at different times, so one poll does not prove that they were all empty at once.
 * The first seed therefore polls twice, and requires the same directory ids both times.
 *
 * One race remains. Suppose that seed B polls seed C and learns of an old cluster, and C's disk is
 * then wiped. The first seed finds every seed empty and creates a new cluster, while B is about to
 * join the old one. To prevent this, B discards the results of its own poll when it receives the
 * first seed's second poll.
 */
import { showSeed } from '../../config/parse-seed-addresses.ts';
import { nodeId, type NodeId, type Uuid } from '../../model/ids.ts';
import type { Address } from '../../platform/network.ts';
import type { MetaVoter } from '../../storage/meta-properties.ts';
import type { ClusterIdentity, EmptyStatus, FormationResponse, MemberStatus } from './messages.ts';

export interface SeedStatus<Response = FormationResponse> {
  readonly seed: Address;
  readonly response: Response;
}

export interface EmptyBroker {
  readonly directoryId: Uuid;
  /**
   * The expected cluster id. If it is set, the broker does not join a cluster with any other id.
   */
  readonly clusterId: Uuid | undefined;
  /** The maximum number of founding voters (the `metadata.voters` setting). */
  readonly foundersMax: number;
}

export type FormationStep =
  | { readonly kind: 'wait'; readonly reasons: readonly string[] }
  | { readonly kind: 'found'; readonly founders: readonly MetaVoter[]; readonly level: number }
  /**
   * The cluster already exists, and it lists this broker's directory id as one of its initial
   * voters.
   */
  | { readonly kind: 'adopt'; readonly cluster: ClusterIdentity; readonly nodeId: NodeId }
  | { readonly kind: 'join'; readonly clusterId: Uuid; readonly contacts: readonly Address[] };

/**
 * Decides whether this broker should wait, join an existing cluster or create a new one. `statuses`
 * holds the response of each seed broker, in the order of the `seeds` setting.
 */
export function nextStep(self: EmptyBroker, statuses: readonly SeedStatus[]): FormationStep {
  const members = statuses.filter(isMember);
  if (members.length > 0) return stepIntoCluster(self, members);
  const reasons = statuses.flatMap((status) => foundingBlocker(status, statuses) ?? []);
  if (reasons.length > 0) return { kind: 'wait', reasons };
  const empty = statuses.filter(isEmpty);
  if (empty[0]!.response.directoryId !== self.directoryId) {
    return wait(`Waiting for the first seed, ${showSeed(empty[0]!.seed)}, to found the cluster.`);
  }
  const founders = empty.slice(0, self.foundersMax).map(({ seed, response }, at) => {
    return { nodeId: nodeId(at + 1), directoryId: response.directoryId, ...seed };
  });
  return { kind: 'found', founders, level: Math.min(...empty.map((one) => one.response.level)) };
}

/**
 * True if the second poll of the seed brokers confirms that a new cluster can be created. Every
 * seed must still be unformatted, have the same directory id as in the first poll, and raise no
 * objection.
 */
export function confirmsFounding(
  first: readonly SeedStatus[],
  second: readonly SeedStatus[],
): boolean {
  return second.every(({ response }, at) => {
    const before = first[at]!.response;
    if (response.kind !== 'empty' || before.kind !== 'empty') return false;
    return response.objection === '' && response.directoryId === before.directoryId;
  });
}

function stepIntoCluster(
  self: EmptyBroker,
  members: readonly SeedStatus<MemberStatus>[],
): FormationStep {
  const clusterId = self.clusterId ?? members[0]!.response.clusterId;
  const own = members.filter(({ response }) => response.clusterId === clusterId);
  const foreign = members.find(({ response }) => response.clusterId !== clusterId);
  if (foreign !== undefined && (self.clusterId === undefined || own.length === 0)) {
    return wait(
      `Seed ${showSeed(foreign.seed)} belongs to cluster ${foreign.response.clusterId}, not to ${clusterId}; correct the seeds, or choose a cluster with FLOTILLA_CLUSTER_ID.`,
    );
  }
  for (const { response: cluster } of own) {
    const founder = cluster.brokers.find(({ directoryId }) => directoryId === self.directoryId);
    if (founder !== undefined) return { kind: 'adopt', cluster, nodeId: founder.nodeId };
  }
  return { kind: 'join', clusterId, contacts: own.map(({ seed }) => seed) };
}

function foundingBlocker(status: SeedStatus, all: readonly SeedStatus[]): string | undefined {
  const { seed, response } = status;
  const waiting = `Waiting for seed ${showSeed(seed)}`;
  if (response.kind === 'rejected') return `${waiting}: ${response.reason}.`;
  if (response.kind !== 'empty') return `${waiting}: it sent an unexpected response.`;
  if (response.objection !== '') return `${waiting}: ${response.objection}.`;
  if (response.firstSeed !== showSeed(all[0]!.seed)) {
    return `${waiting}: its own seeds start with ${response.firstSeed}; give all brokers the same seeds.`;
  }
  const twin = all.filter(isEmpty).find((one) => one.response.directoryId === response.directoryId);
  return twin === status ? undefined : `${waiting}: it is the same as ${showSeed(twin!.seed)}.`;
}

function wait(reason: string): FormationStep {
  return { kind: 'wait', reasons: [reason] };
}

function isMember(status: SeedStatus): status is SeedStatus<MemberStatus> {
  return status.response.kind === 'member';
}

function isEmpty(status: SeedStatus): status is SeedStatus<EmptyStatus> {
  return status.response.kind === 'empty';
}
