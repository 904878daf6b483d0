/** The broker's background tasks. Each task is explained in its own file. */
import type { MultiRaftHost } from '../host/multi-raft-host.ts';
import type { MetadataImage } from '../metadata/metadata-image.ts';
import { formatOfLevel } from '../metadata/metadata-feature-level.ts';
import type { NodeId } from '../model/ids.ts';
import { partitionKey, type PartitionId } from '../model/topic-partition.ts';
import {
  DeletionPropagation,
  type DeletionSpreadModules,
} from '../cluster/replicas/deletion-propagation.ts';
import {
  LeaderBalancer,
  type LeaderBalancerModules,
} from '../cluster/reassignments/leader-balancer.ts';
import { ClosureExpiry } from '../cluster/metadata/closure-expiry.ts';
import { QuorumReconciler } from '../cluster/metadata/quorum-reconciler.ts';
import { ReassignmentExecutor } from '../cluster/reassignments/reassignment-executor.ts';
import {
  ReplicaReplacer,
  type ReplicaReplacerModules,
} from '../cluster/replicas/replica-replacer.ts';
import { copyRateOf } from '../cluster/reassignments/replication-throttle-rate.ts';
import { AutomaticReassignments } from '../cluster/reassignments/automatic-reassignments.ts';
import { ConnectivityTracker } from '../cluster/leaders/connectivity-tracker.ts';
import type { ClusterContext } from '../cluster/context.ts';

export interface BackgroundTasksModules extends ClusterContext {
  readonly image: () => MetadataImage;
  readonly deleteThere: DeletionSpreadModules['deleteThere'];
  readonly describe: ReplicaReplacerModules['describe'];
  readonly canLead: LeaderBalancerModules['canLead'];
}

export class BackgroundTasks {
  readonly balance: LeaderBalancer;
  readonly automatic: AutomaticReassignments;
  readonly connectivity: ConnectivityTracker;
  private readonly deletions: DeletionPropagation;
  private readonly closures: ClosureExpiry;
  private readonly moves: ReassignmentExecutor;
  private readonly members: QuorumReconciler;
  private readonly renewal: ReplicaReplacer;
  private readonly modules: BackgroundTasksModules;

  constructor(modules: BackgroundTasksModules) {
    const { self, config, host, admin, image, gate } = modules;
    const lacksMetadata = (): boolean => host.hasMetadataReplicaFailed || gate.isClosed;
    this.modules = modules;
    this.balance = new LeaderBalancer(
      { self, checkIntervalMs: 1000 * config.leaderImbalanceCheckIntervalSeconds },
      {
        ...modules,
        replicas: () => host.allReplicas(),
        isConnected: (broker) => host.peers.isConnected(broker),
        isDraining: () => lacksMetadata() || image().brokerState(self) === 'draining',
        preferredLeader: (id) => {
          // Without current metadata, this broker can neither check permissions nor learn of
          // reassignments, so any other replica is a better leader.
          if (lacksMetadata()) return anotherLeader(host, id, this.balance.unable);
          return config.autoLeaderRebalanceEnable || image().brokerState(self) === 'draining'
            ? preferredLeader(image(), id)
            : undefined;
        },
      },
    );
    this.connectivity = new ConnectivityTracker(modules);
    this.deletions = new DeletionPropagation(modules);
    this.closures = new ClosureExpiry(modules);
    this.moves = new ReassignmentExecutor({
      ...modules,
      caughtUp: () => modules.metadataCaughtUp(),
      defaultRate: () => copyRateOf(modules.image(), self, config),
      complete: (reached) => admin.completeMoves(reached),
    });
    this.members = new QuorumReconciler({
      ...modules,
      votersMax: config.metadataVoters,
      connectivity: this.connectivity,
    });
    this.renewal = new ReplicaReplacer({
      ...modules,
      renew: (tp, reason) => admin.renewReplica(tp, self, reason),
    });
    this.automatic = new AutomaticReassignments({
      ...modules,
      isAutomatic: config.autoBalance,
      change: (plan) => admin.changeAsPlanned(plan),
    });
  }

  start(): void {
    const { balance, deletions, members, renewal, automatic } = this;
    for (const task of [balance, deletions, members, renewal, automatic]) task.start();
    this.connectivity.start();
  }

  stop(): void {
    const { balance, deletions, members, renewal, automatic, moves } = this;
    for (const task of [balance, deletions, members, renewal, automatic, moves]) task.stop();
    this.connectivity.stop();
    this.closures.stop();
  }

  peerOpened(peer: NodeId): void {
    this.deletions.peerOpened(peer);
    this.balance.peerOpened(peer);
  }

  /** Call this when the local metadata has caught up with the rest of the cluster. */
  caughtUp(): void {
    this.automatic.caughtUp();
  }

  metadataChanged(): void {
    const { image, host } = this.modules;
    host.raiseFormat(formatOfLevel(image().level));
    this.automatic.metadataChanged();
    this.closures.metadataChanged();
    this.moves.update();
  }
}

/**
 * Picks a follower to hand leadership to. Brokers that reported being unable to lead (`unable`)
 * come last, because otherwise one of them could be picked every time and the others would never be
 * tried.
 */
function anotherLeader(
  host: MultiRaftHost,
  id: PartitionId,
  unable: ReadonlySet<NodeId>,
): NodeId | undefined {
  const followers = host.replica(partitionKey(id))?.raft.followers() ?? [];
  const others = followers
    .filter((one) => one.isVoter && !one.lacksRoom && host.peers.isConnected(one.nodeId))
    .map(({ nodeId }) => nodeId);
  return others.find((other) => !unable.has(other)) ?? others[0];
}

/** Returns the broker of the partition's first replica, skipping brokers that are being drained. */
function preferredLeader(
  image: MetadataImage,
  { topicId, partition }: PartitionId,
): NodeId | undefined {
  const replicas = image.topicById(topicId)?.partitions[partition] ?? [];
  return replicas.find(({ nodeId }) => image.brokerState(nodeId) !== 'draining')?.nodeId;
}
