/**
 * Who has the metadata, and who votes on it: every broker has a copy, and up to `metadata.voters` of them vote. The leader
 * of the metadata partition asks again after each change, so whoever leads next goes on.
 */
import type { Host } from '../../host/host.ts';
import type { MetadataImage } from '../../metadata/image.ts';
import type { NodeId } from '../../model/ids.ts';
import type { Configuration, Membership, ReplicaId } from '../../model/log-entry.ts';
import { partitionKey } from '../../model/topic-partition.ts';
import type { Replica } from '../../partition/replica.ts';
import { membersOf } from '../../raft/quorum.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import { METADATA_PARTITION } from './metadata-partition.ts';
import { wantedVoters, type MetadataBroker } from './metadata-voters.ts';

export interface MetadataMembersModules {
  readonly clock: Clock;
  readonly host: Host;
  readonly image: () => MetadataImage;
  /** metadata.voters */
  readonly votersMax: number;
}

const LOOK_MS = 1000;
/** One removed broker after the other is told, in case that it returns. */
const REMOVAL_NOTICE_CHECKS = 10;
/** Long enough for a restart. To vote again costs a broker that returns nothing, since it kept its copy. */
const LOST_MS = 60_000;

/** Changes the members while this broker leads the metadata partition. */
export class MetadataMembers {
  private readonly modules: MetadataMembersModules;
  /** Since when each broker has been away, as far as this one knows. */
  private readonly awaySinceMs = new Map<NodeId, number>();
  private timer: Timer | undefined;
  private looks = 0;

  constructor(modules: MetadataMembersModules) {
    this.modules = modules;
  }

  start(): void {
    this.timer = this.modules.clock.setTimer(LOOK_MS, () => {
      this.start();
      this.look();
    });
  }

  stop(): void {
    this.timer?.cancel();
  }

  private look(): void {
    const { host, image, votersMax } = this.modules;
    const replica = host.replica(partitionKey(METADATA_PARTITION));
    const { brokers, level } = image();
    if (replica !== undefined) this.letGo(replica);
    // Brokers of the first level know neither who else may join nor who left.
    if (replica?.isServing !== true || level === 0) {
      this.awaySinceMs.clear();
      return;
    }
    this.looks += 1;
    if (this.looks % REMOVAL_NOTICE_CHECKS === 0)
      this.sendRemovalNotice(this.looks / REMOVAL_NOTICE_CHECKS);
    const { raft } = replica;
    const silent = silentMembers(replica);
    const known = brokers.map((broker) => {
      return { ...broker, isLost: this.isLost(broker.nodeId, silent.has(broker.nodeId)) };
    });
    const membership = nextMetadataMembers(raft.configuration, known, votersMax);
    if (membership === undefined || raft.membershipBlocker(membership) !== undefined) return;
    replica.step({ kind: 'membership-proposed', membership });
  }

  /**
   * A removed broker goes on voting until it is committed that the metadata partition does without its vote: several that left
   * at once would take the majority with them. Then the others refuse it, and so it hears of it.
   */
  private letGo({ raft, log }: Replica): void {
    const { host, image } = this.modules;
    const removed = image().removedBrokers.map(({ nodeId }) => nodeId);
    if (removed.length === 0) return;
    const committed = log.configurationAt(raft.commitIndex);
    const members = [...membersOf(raft.configuration), ...membersOf(committed)];
    host.peers.remove(removed.filter((id) => !has(members, id)));
  }

  private sendRemovalNotice(turn: number): void {
    const { host, image } = this.modules;
    const { brokers, removedBrokers } = image();
    const leaver = removedBrokers[turn % removedBrokers.length];
    if (leaver === undefined) return;
    const { nodeId, directoryId, host: name, peerPort: port } = leaver;
    // Its machine may have joined again as another broker.
    if (brokers.some((broker) => broker.host === name && broker.peerPort === port)) return;
    void host.peers.sendRemovalNotice({ nodeId, directoryId, address: { host: name, port } });
  }

  private isLost(broker: NodeId, isSilent: boolean): boolean {
    const { clock, host } = this.modules;
    if (host.peers.isConnected(broker) && !isSilent) {
      this.awaySinceMs.delete(broker);
      return false;
    }
    const nowMs = clock.monotonic();
    const sinceMs = this.awaySinceMs.get(broker) ?? nowMs;
    this.awaySinceMs.set(broker, sinceMs);
    return nowMs - sinceMs >= LOST_MS;
  }
}

/** A broker can be there while its replica has failed. */
function silentMembers({ raft, options }: Replica): ReadonlySet<NodeId> {
  const { electionTicksMax } = options.raft;
  const silent = raft.followers().filter((one) => one.ticksSinceHeard > electionTicksMax);
  return new Set(silent.map(({ nodeId }) => nodeId));
}

/** The next change; undefined when the members are as they should be. `brokers`: those that belong to the cluster. */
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
