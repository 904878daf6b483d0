/**
 * Manages the membership of the metadata partition: every broker has a replica, and up to
 * `metadata.voters` of them vote. After each membership change, the leader computes the next one
 * from the current state, so a new leader can simply continue.
 */
import type { MultiRaftHost } from '../../host/multi-raft-host.ts';
import type { BrokerRegistration } from '../../metadata/entities.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import type { NodeId } from '../../model/ids.ts';
import type { Configuration, Membership, ReplicaId } from '../../model/log-entry.ts';
import { partitionKey } from '../../model/topic-partition.ts';
import type { Replica } from '../../partition/replica.ts';
import { membersOf } from '../../raft/quorum.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import { METADATA_PARTITION } from './metadata-partition.ts';
import { wantedVoters, type MetadataBroker } from './metadata-voters.ts';
import type { ConnectivityTracker } from '../leaders/connectivity-tracker.ts';

export interface QuorumReconcilerModules {
  readonly clock: Clock;
  readonly host: MultiRaftHost;
  readonly image: () => MetadataImage;
  /** The maximum number of voters (the `metadata.voters` setting). */
  readonly votersMax: number;
  readonly connectivity: Pick<ConnectivityTracker, 'betterConnected'>;
}

const CHECK_INTERVAL_MS = 1000;
/**
 * A broker that was removed from the cluster might be running again. So once every this many
 * membership checks, the leader notifies one removed broker of its removal. It takes the removed
 * brokers in round-robin order.
 */
const REMOVAL_NOTICE_CHECKS = 10;
/**
 * How long a voter may be unreachable before another broker takes its place as a voter. This is
 * long enough for a restart. The replaced broker keeps its replica of the metadata, so it can
 * become a voter again later without copying the whole log.
 */
const LOST_MS = 60_000;
/** A restarted broker connects to its peers one after the other, which must not move the controller. */
const HANDOVER_CHECKS = 3;

/** Changes the voters and learners of the metadata partition while this broker is its leader. */
export class QuorumReconciler {
  private readonly modules: QuorumReconcilerModules;
  /** When this broker first noticed that each broker was unreachable. */
  private readonly awaySinceMs = new Map<NodeId, number>();
  private timer: Timer | undefined;
  private checks = 0;
  /** For how many checks in a row another voter has reached more brokers. */
  private checksWithBetter = 0;

  constructor(modules: QuorumReconcilerModules) {
    this.modules = modules;
  }

  start(): void {
    this.timer = this.modules.clock.setTimer(CHECK_INTERVAL_MS, () => {
      this.start();
      this.check();
    });
  }

  stop(): void {
    this.timer?.cancel();
  }

  private check(): void {
    const { host, image, votersMax } = this.modules;
    const replica = host.replica(partitionKey(METADATA_PARTITION));
    const { brokers, level } = image();
    if (replica !== undefined) this.release(replica);
    if (replica !== undefined && this.handOver(replica)) return;
    // At metadata level 0 (the oldest feature version of a cluster), brokers cannot join or leave
    // the cluster.
    if (replica?.isServing !== true || level === 0) {
      this.awaySinceMs.clear();
      return;
    }
    this.checks += 1;
    if (this.checks % REMOVAL_NOTICE_CHECKS === 0)
      this.sendRemovalNotice(this.checks / REMOVAL_NOTICE_CHECKS);
    const { raft } = replica;
    const silent = silentMembers(replica);
    const isFenced = ({ nodeId }: ReplicaId): boolean => host.peers.isRemoved(nodeId);
    // A fenced broker may still be running, together with others that form its old majority.
    for (const broker of brokers.filter(isFenced)) this.notify(broker);
    const known = brokers
      .filter((broker) => !isFenced(broker))
      .map((broker) => {
        return { ...broker, isLost: this.isLost(broker.nodeId, silent.has(broker.nodeId)) };
      });
    const membership = nextMetadataMembers(raft.configuration, known, votersMax);
    if (membership === undefined || raft.membershipBlocker(membership) !== undefined) return;
    replica.step({ kind: 'membership-proposed', membership });
  }

  /**
   * Only the controller sends metadata, so it should be a voter that reaches as many brokers as
   * possible. It moves only for a gain, so it does not move back when the link returns.
   */
  private handOver(replica: Replica): boolean {
    const better = replica.isServing ? this.modules.connectivity.betterConnected() : [];
    const { voters } = replica.raft.configuration;
    const to = better.find((id) => has(voters, id) && !silentMembers(replica).has(id));
    this.checksWithBetter = to === undefined ? 0 : this.checksWithBetter + 1;
    if (to === undefined || this.checksWithBetter < HANDOVER_CHECKS) return false;
    this.checksWithBetter = 0;
    replica.step({ kind: 'transfer-requested', to });
    return true;
  }

  /**
   * Disconnects removed brokers once their removal from the metadata partition is committed. Until
   * then they must keep voting, or removing several brokers at once could leave the partition
   * without a majority. A disconnected broker learns of its removal when the other brokers reject
   * it.
   */
  private release(replica: Replica): void {
    const { host, image } = this.modules;
    const removed = image().removedBrokers.map(({ nodeId }) => nodeId);
    const leaving = removed.filter((id) => !host.peers.isRemoved(id));
    host.peers.removal.remove(leaving.filter((id) => hasLeft(replica, id)));
  }

  private sendRemovalNotice(turn: number): void {
    const { removedBrokers } = this.modules.image();
    const leaver = removedBrokers[turn % removedBrokers.length];
    if (leaver !== undefined) this.notify(leaver);
  }

  private notify({ nodeId, directoryId, host: name, peerPort: port }: BrokerRegistration): void {
    const { host, image } = this.modules;
    const brokers = image().brokers.filter((broker) => !host.peers.isRemoved(broker.nodeId));
    // Do not send the removal notice if a new broker has since joined at the removed broker's
    // address.
    if (brokers.some((broker) => broker.host === name && broker.peerPort === port)) return;
    void host.peers.removal.sendRemovalNotice({
      nodeId,
      directoryId,
      address: { host: name, port },
    });
  }

  private isLost(broker: NodeId, isSilent: boolean): boolean {
    const { clock, host } = this.modules;
    if (host.peers.isConnected(broker) && !isSilent) {
      this.awaySinceMs.delete(broker);
      return false;
    }
    const nowMs = clock.monotonic();
    const sinceMs = this.awaySinceMs.getOrInsert(broker, nowMs);
    return nowMs - sinceMs >= LOST_MS;
  }
}

/** True if neither the committed nor the latest membership of the partition includes the broker. */
export function hasLeft({ raft, log }: Replica, id: NodeId): boolean {
  const memberships = [raft.configuration, log.configurationAt(raft.commitIndex)];
  return !has(memberships.flatMap(membersOf), id);
}

/**
 * Returns the followers that have not responded to the leader within an election timeout. Checking
 * the connection alone is not enough, because a broker can stay connected while its metadata
 * replica has failed.
 */
function silentMembers({ raft, options }: Replica): ReadonlySet<NodeId> {
  const { electionTicksMax } = options.raft;
  const silent = raft.followers().filter((one) => one.ticksSinceContact > electionTicksMax);
  return new Set(silent.map(({ nodeId }) => nodeId));
}

/**
 * Returns the next membership change, or undefined if none is needed. `brokers` are the current
 * brokers of the cluster.
 */
export function nextMetadataMembers(
  { voters, learners, oldVoters }: Configuration,
  brokers: readonly MetadataBroker[],
  votersMax: number,
): Membership | undefined {
  if (oldVoters !== undefined) return undefined;
  const joining = brokers.filter(({ nodeId }) => !has(voters, nodeId) && !has(learners, nodeId));
  const staying = learners.filter(({ nodeId }) => has(brokers, nodeId));
  if (joining.length > 0 || staying.length < learners.length) {
    return { voters, learners: [...staying, ...joining.map(replicaOf)] };
  }
  const wanted = wantedVoters(voters, brokers, votersMax).map(replicaOf);
  if (wanted.length === 0 || isSameSet(wanted, voters)) return undefined;
  const others = brokers.filter(({ nodeId }) => !has(wanted, nodeId));
  return { voters: wanted, learners: others.map(replicaOf) };
}

function replicaOf({ nodeId, directoryId }: ReplicaId): ReplicaId {
  return { nodeId, directoryId };
}

function has(replicas: readonly ReplicaId[], id: NodeId): boolean {
  return replicas.some(({ nodeId }) => nodeId === id);
}

function isSameSet(a: readonly ReplicaId[], b: readonly ReplicaId[]): boolean {
  return a.length === b.length && a.every(({ nodeId }) => has(b, nodeId));
}
