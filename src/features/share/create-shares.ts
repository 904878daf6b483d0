/** Wires up the share group components with this broker's settings. */
import { groupConfigOf } from '../../metadata/group-configs.ts';
import { BrokerError } from '../../model/errors.ts';
import type { NodeId } from '../../model/ids.ts';
import { showTopicPartition } from '../../model/topic-partition.ts';
import { startAtZero, type Meter } from '../../platform/metrics.ts';
import { recordsCountAt } from '../../record/batch-header.ts';
import type { Ending, Loss } from './state/delivery-tracker.ts';
import { RECORD_STATES, type SharedPartition } from '../../api/share/requests.ts';
import type { GroupRouter } from '../groups/group-router.ts';
import { RemoteBroker } from '../../cluster/remote-broker.ts';
import { PartitionPlacements } from '../../cluster/leaders/partition-placements.ts';
import type { FetchObserver } from '../../cluster/replicas/partition-service.ts';
import { rejectReadWhileRestoring } from '../../cluster/replicas/write-checks.ts';
import { coordinatorAccess } from './share-coordinator-client.ts';
import { LeaderPartitions } from './leader-partitions.ts';
import { DeadLetterCopies } from './dead-letter-copies.ts';
import { sendDeadLetters } from './dead-letter-sender.ts';
import { RecentBatches } from './batch-cache.ts';
import { remoteLeader } from './remote-leader.ts';
import { ShareRouter, type ShareRouterModules } from './share-router.ts';
import { StatePersister } from './state-persister.ts';
import type { ClusterContext } from '../../cluster/context.ts';

export function createShares(
  cluster: ClusterContext,
  groups: GroupRouter,
  fetches: FetchObserver,
): ShareRouter {
  const { self, config, clock, host, metadata } = cluster;
  const configOf = (groupId: string) =>
    groupConfigOf(metadata.image, groupId, cluster.defaults.config).share;
  const coordinators = coordinatorAccess(groups, clock);
  const post = { config, image: () => metadata.image, broker: cluster.broker };
  let stamp = 0;
  const led = new LeaderPartitions({
    ...cluster,
    replicaOf: (tp) => {
      rejectReadWhileRestoring(metadata.image, tp.topic);
      return cluster.replicaOf(tp);
    },
    configOf,
    callCoordinator: coordinators.anywhere,
    writes: new StatePersister(clock, coordinators.anywhere),
    recent: new RecentBatches(config.shares.shareCache),
    nextStamp: () => (stamp += 1),
    sendDeadLetters: (topic, from, records) => sendDeadLetters(post, topic, { from, records }),
    copiesOf: (place) => new DeadLetterCopies({ ...post, clock }, place),
    ended: countEndings(cluster.meter),
    lost: countLosses(cluster.meter),
    // A fetch response might be forwarded to another broker, so it must fit into one frame. The
    // last batch of a response can exceed `fetchBytesMax`. Limiting the fetch to an eighth of the
    // frame leaves room for that batch.
    fetchBytesMax: Math.min(config.fetchMaxBytes, config.peerFrameMaxBytes / 8),
    fetched: (batches) => {
      for (const batch of batches) fetches.fetched(batch.length, recordsCountAt(batch));
    },
  });
  host.onPeerChange(() =>
    led.releaseThrough((one) => one !== self && !host.peers.isConnected(one)),
  );
  showUnfinished(cluster.meter, led);
  return new ShareRouter({
    ...cluster,
    ...findLeaders(cluster),
    led,
    configOf,
    coordinators,
    idleGroups: () =>
      groups.runtime.shards.flatMap(({ activeCoordinator, image: { shares } }) =>
        [...shares.groupIds].filter(
          (groupId) => activeCoordinator !== undefined && shares.all('member', groupId).size === 0,
        ),
      ),
    leaderAt: (broker) =>
      broker === self
        ? led
        : remoteLeader((call, timeoutMs) =>
            new RemoteBroker(host.peers, broker, timeoutMs).share(call),
          ),
  });
}

function findLeaders(cluster: ClusterContext): Pick<ShareRouterModules, 'leaderOf' | 'leadersOf'> {
  const { metadata, lookup } = cluster;
  const places = new PartitionPlacements(cluster);
  return {
    leaderOf: (tp) => {
      const leader = lookup.known(places.locate(tp).id);
      if (leader !== undefined) return leader;
      throw new BrokerError(
        'LEADER_NOT_AVAILABLE',
        `${showTopicPartition(tp)} has no leader at the moment.`,
      );
    },
    leadersOf: (topics) => {
      const byLeader = new Map<NodeId, SharedPartition[]>();
      for (const topic of topics) {
        const { topicId, partitions } = metadata.image.topic(topic) ?? {};
        for (const partition of partitions?.keys() ?? []) {
          const leader = lookup.known({ topicId: topicId!, partition });
          if (leader === undefined) continue;
          if (!byLeader.has(leader)) byLeader.set(leader, []);
          byLeader.get(leader)!.push({ topic, topicId, partition });
        }
      }
      return byLeader;
    },
  };
}

function countEndings(meter: Meter): (ending: Ending) => void {
  const attempts = meter.counter(
    'flotilla_share_attempts_total',
    'Completed share group deliveries, by outcome: accepted, released, abandoned (the lock expired or the connection closed), rejected, or exhausted (the last attempt failed).',
    ['outcome'],
  );
  startAtZero(attempts, 'outcome', ['accepted', 'released', 'abandoned', 'rejected', 'exhausted']);
  return (outcome) => attempts.add(1, { outcome });
}

function countLosses(meter: Meter): (how: Loss, count: number) => void {
  const lost = meter.counter(
    'flotilla_share_records_lost_total',
    'Records that a share group neither finished nor dead-lettered, by cause: dropped (the group has no dead-letter topic) or removed (by retention, compaction or DeleteRecords).',
    ['how'],
  );
  startAtZero(lost, 'how', ['dropped', 'removed']);
  return (how, count) => lost.add(count, { how });
}

function showUnfinished(meter: Meter, led: LeaderPartitions): void {
  meter.gauge(
    'flotilla_share_records',
    'Unfinished share group records in the partitions that this broker leads, by state: available, acquired, delayed, or archiving (the dead letter is being written).',
    ['state'],
    () => {
      const counts = new Map(RECORD_STATES.map((state) => [state, 0]));
      for (const { delivery } of led.open) {
        for (const { state } of delivery?.unfinished.values() ?? []) {
          counts.set(state, (counts.get(state) ?? 0) + 1);
        }
      }
      return Array.from(counts, ([state, value]) => ({ labels: { state }, value }));
    },
  );
}
