/**
 * The broker's metrics. Names follow the Prometheus conventions: the unit comes last, and counters
 * end in `_total`.
 */
import type { CompactionView } from '../api/views/topics.ts';
import type { ReplicaObserver } from '../partition/replica.ts';
import type { MultiRaftHost } from '../host/multi-raft-host.ts';
import type { MetadataImage } from '../metadata/metadata-image.ts';
import { isOwnTopic, partitionKey } from '../model/topic-partition.ts';
import { compactionOf } from './admin-operations/compaction-status.ts';
import { unhealthyPartitions } from './diagnostics/health/unhealthy-partitions.ts';
import { LATENCY_BUCKETS_SECONDS, startAtZero } from '../platform/metrics.ts';
import { METADATA_PARTITION } from '../cluster/metadata/metadata-partition.ts';
import type { FetchObserver } from '../cluster/replicas/partition-service.ts';
import type { RecentTraffic } from './diagnostics/recent-traffic.ts';
import type { GaugeSample, Meter } from '../platform/metrics.ts';
import type { Replica } from '../partition/replica.ts';
import { attributesAt, CONTROL_BIT } from '../record/batch-header.ts';

export function observeReplicas(
  meter: Meter,
  traffic: RecentTraffic,
): ReplicaObserver & { synced(seconds: number): void } {
  const elections = meter.counter(
    'flotilla_raft_elections_total',
    'Elections that this broker started, by reason. Failed pre-votes and leadership transfers do not count.',
    ['reason'],
  );
  startAtZero(elections, 'reason', ['election-timeout', 'campaign-requested']);
  const bytesIn = meter.counter(
    'flotilla_log_appended_bytes_total',
    'Bytes of record batches appended by this broker as leader.',
  );
  const batchesIn = meter.counter(
    'flotilla_log_appended_batches_total',
    'Record batches appended by this broker as leader.',
  );
  const recordsIn = meter.counter(
    'flotilla_log_appended_records_total',
    'Records appended by this broker as leader.',
  );
  const commit = meter.histogram(
    'flotilla_commit_duration_seconds',
    'Time from the append on the leader to the commit on a majority. It is the sum of the queue, sync and replicate phases. All four leave out automatic offset commits that may wait for another write.',
    LATENCY_BUCKETS_SECONDS,
  );
  const phase = (name: string, help: string) =>
    meter.histogram(`flotilla_produce_${name}_duration_seconds`, help, LATENCY_BUCKETS_SECONDS);
  const phases = {
    queue: phase('queue', 'Time that an appended batch waited for its disk write to start.'),
    append: phase(
      'append',
      'Always 0, because a batch is written and synced in one step. See the sync phase.',
    ),
    sync: phase('sync', 'Time to write and sync a batch on the leader.'),
    replicate: phase(
      'replicate',
      'Time that a batch waited for other replicas after the leader had synced it.',
    ),
  };
  const sync = meter.histogram(
    'flotilla_fsync_duration_seconds',
    'Duration of a disk write, including its sync.',
    LATENCY_BUCKETS_SECONDS,
  );
  return {
    elected: (reason) => elections.add(1, { reason }),
    committedAfter: ({ queue, sync: synced, replicate, total }) => {
      phases.queue.observe(queue);
      phases.append.observe(0);
      phases.sync.observe(synced);
      phases.replicate.observe(replicate);
      commit.observe(total);
      traffic.committed(total);
    },
    appended: (batch, records, partition) => {
      recordsIn.add(records);
      bytesIn.add(batch.length);
      batchesIn.add(1);
      if (isFromProducer(batch, partition)) traffic.appended(batch.length, records);
    },
    synced: (seconds) => sync.observe(seconds),
  };
}

/** False for what brokers write themselves, such as offset commits and transaction markers. */
function isFromProducer(batch: Uint8Array, partition: string): boolean {
  if ((attributesAt(batch) & CONTROL_BIT) !== 0) return false;
  return !partition.startsWith('__') || !isOwnTopic(partition.slice(0, partition.lastIndexOf('/')));
}

export function observeFetches(meter: Meter, traffic: RecentTraffic): FetchObserver {
  const bytes = meter.counter(
    'flotilla_log_fetched_bytes_total',
    'Bytes of record batches that this broker, as leader, read for consumers.',
  );
  const records = meter.counter(
    'flotilla_log_fetched_records_total',
    'Records in the batches that this broker, as leader, read for consumers.',
  );
  return {
    fetched: (batchBytes, batchRecords) => {
      bytes.add(batchBytes);
      records.add(batchRecords);
      traffic.fetched(batchBytes, batchRecords);
    },
  };
}

/** Registers the per-partition gauges, whose values are read at scrape time. */
export function observeHost(meter: Meter, host: MultiRaftHost): void {
  const perPartition = (value: (replica: Replica) => number) => (): GaugeSample[] =>
    [...host.allReplicas()].map((replica) => ({
      labels: labelsOf(replica.options.name),
      value: value(replica),
    }));
  const labels = ['partition', 'topic', 'partition_index'];
  meter.gauge(
    'flotilla_partition_is_leader',
    '1 if this broker leads the partition, else 0.',
    labels,
    perPartition((replica) => (replica.isLeader ? 1 : 0)),
  );
  meter.gauge(
    'flotilla_raft_term',
    'The Raft term, which is also the leader epoch.',
    labels,
    perPartition((replica) => replica.raft.currentTerm),
  );
  meter.gauge(
    'flotilla_partition_high_watermark',
    'The high watermark: the first offset that is not committed yet.',
    labels,
    perPartition((replica) => replica.highWatermark),
  );
  meter.gauge(
    'flotilla_partition_log_end_offset',
    'The log end offset: the offset of the next record to be written.',
    labels,
    perPartition((replica) => replica.logEndOffset),
  );
  meter.gauge(
    'flotilla_partition_log_size_bytes',
    'Size of all segments of the partition in bytes.',
    labels,
    perPartition((replica) => replica.log.sizeBytes),
  );
  observeCompaction(meter, host);
  meter.gauge(
    'flotilla_slab_pool_bytes',
    'Memory in the pool that holds the batches of all logs, by state: used or free.',
    ['state'],
    () => [
      { labels: { state: 'used' }, value: host.slabs.usedBytes },
      { labels: { state: 'free' }, value: host.slabs.bytes - host.slabs.usedBytes },
    ],
  );
  meter.gauge(
    'flotilla_leaders',
    'Partitions that this broker leads, including the metadata partition.',
    [],
    () => [
      { labels: {}, value: [...host.allReplicas()].filter((replica) => replica.isLeader).length },
    ],
  );
}

/** Reported only for compacted partitions, by every broker that has a replica. */
function observeCompaction(meter: Meter, host: MultiRaftHost): void {
  const perPartition = (value: (view: CompactionView) => number | undefined) => (): GaugeSample[] =>
    [...host.allReplicas()].flatMap((replica) => {
      const view = compactionOf(replica);
      const read = view && value(view);
      return read === undefined ? [] : { labels: labelsOf(replica.options.name), value: read };
    });
  const labels = ['partition', 'topic', 'partition_index'];
  const secondsOf = (ms: number | undefined) => (ms === undefined ? undefined : ms / 1000);
  meter.gauge(
    'flotilla_compaction_dirty_ratio',
    'Fraction of the closed segments that has not been compacted yet, from 0 to 1.',
    labels,
    perPartition(({ dirtyShare }) => dirtyShare),
  );
  meter.gauge(
    'flotilla_compaction_oldest_dirty_timestamp_seconds',
    'Unix time at which the oldest uncompacted segment was created. Absent if there is none.',
    labels,
    perPartition(({ oldestDirtyMs }) => secondsOf(oldestDirtyMs)),
  );
  meter.gauge(
    'flotilla_compaction_last_pass_timestamp_seconds',
    'Unix time of the last compaction pass. Absent before the first pass.',
    labels,
    perPartition(({ lastPassMs }) => secondsOf(lastPassMs)),
  );
  meter.gauge(
    'flotilla_compaction_is_behind',
    '1 if more was written during the running or the last round of compaction than that round compacts, else 0.',
    labels,
    perPartition(({ isBehind }) => (isBehind ? 1 : 0)),
  );
  meter.gauge(
    'flotilla_compaction_is_waiting',
    '1 if the partition cannot be compacted or its tombstones are waiting for an unavailable replica, else 0.',
    labels,
    perPartition(({ obstacle, waitsFor }) => ((obstacle ?? waitsFor) === undefined ? 0 : 1)),
  );
}

/**
 * Returns the metric labels for a partition name. For example, `orders/0` gives:
 *
 *   partition="orders/0", topic="orders", partition_index="0"
 *
 * Queries use `topic` and `partition_index` to join these metrics with flotilla_group_lag. They
 * cannot use `partition`, because in that metric it holds only the partition number.
 */
function labelsOf(name: string): Readonly<Record<string, string>> {
  const at = name.lastIndexOf('/');
  return { partition: name, topic: name.slice(0, at), partition_index: name.slice(at + 1) };
}

/**
 * Registers gauges for failed replicas and for under-replicated and leaderless partitions. While
 * there is a controller, only one broker counts each of them, so they can be summed over brokers.
 */
export function observeUnhealthyPartitions(
  meter: Meter,
  host: MultiRaftHost,
  image: () => MetadataImage,
): void {
  const count = (name: string, help: string, read: () => number): void =>
    meter.gauge(name, help, [], () => [{ labels: {}, value: read() }]);
  count(
    'flotilla_failed_partitions',
    'Replicas on this broker that have failed or whose disk is full.',
    () => host.failures.count,
  );
  count(
    'flotilla_under_replicated_partitions',
    'Partitions led by this broker that have at least one replica out of sync.',
    () =>
      [...host.allReplicas()].filter(
        (replica) =>
          replica.isLeader &&
          replica.inSyncReplicas().length < replica.raft.configuration.voters.length,
      ).length,
  );
  const metadataKey = partitionKey(METADATA_PARTITION);
  const hasController = (): boolean => host.leadership.get(metadataKey)?.leader !== undefined;
  count(
    'flotilla_has_controller',
    '1 if this broker knows a leader of the metadata partition, else 0.',
    () => Number(hasController()),
  );
  count(
    'flotilla_leaderless_partitions',
    'Partitions without a leader. The controller reports this, and so does every broker that knows no controller. Other brokers report 0.',
    () => {
      if (hasController() && host.replica(metadataKey)?.isLeader !== true) return 0;
      return unhealthyPartitions(image(), host).filter(({ hasLeader }) => !hasLeader).length;
    },
  );
}
