/** Wires up the transaction components with this broker's settings. */
import type { BrokerConfig } from '../../config/resolved-config.ts';
import type { Host } from '../../host/multi-raft-host.ts';
import type { NodeId } from '../../model/branded-id-and-offset-types.ts';
import { TRANSACTIONS_TOPIC } from '../../model/topic-partition.ts';
import type { Clock } from '../../platform/clock.ts';
import type { Logger } from '../../platform/logger.ts';
import { startAtZero, type Meter } from '../../platform/metrics.ts';
import type { GroupRouter } from '../groups/group-router.ts';
import type { LimitMonitor } from '../limit-monitor.ts';
import { StateTopic } from '../coordinator/internal-state-topic.ts';
import type { LeaderLookup } from '../leaders/leader-lookup.ts';
import type { MetadataAdmin } from '../metadata/controller-client.ts';
import type { MetadataPartition } from '../metadata/metadata-partition.ts';
import { MarkerSender } from './marker-sender.ts';
import type { ActiveTransactionCoordinatorModules } from './active-transaction-coordinator.ts';
import { TransactionShard } from './transaction-coordinator-shard.ts';
import { TransactionRouter } from './transaction-router.ts';

export interface TransactionHostingOptions {
  readonly self: NodeId;
  readonly config: BrokerConfig;
  readonly brokersExpected: number;
}

export interface TransactionHostingModules extends Pick<
  ActiveTransactionCoordinatorModules,
  'takeProducerId' | 'skippedSince'
> {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly meter: Meter;
  readonly limits: LimitMonitor;
  readonly host: Host;
  readonly metadata: MetadataPartition;
  readonly lookup: LeaderLookup;
  readonly admin: MetadataAdmin;
  readonly groups: GroupRouter;
  readonly metadataCaughtUp: () => Promise<void>;
}

/** How long to wait for a transaction state change or a transaction marker to be committed. */
const COMMIT_MS_MAX = 5000;
/**
 * The timeout for a request that is forwarded to the transaction coordinator. It is the commit
 * timeout, plus time for the coordinator to load its state, allocate a producer id and write the
 * markers.
 */
const RESPONSE_MS_MAX = 8000;

export function hostTransactions(
  { self, config, brokersExpected }: TransactionHostingOptions,
  modules: TransactionHostingModules,
): TransactionRouter {
  const { meter, groups } = modules;
  const leaderWaitMs = config.raftElectionTimeoutMaxMs;
  const markerSender = new MarkerSender(
    { self, leaderWaitMs, commitMsMax: COMMIT_MS_MAX },
    {
      ...modules,
      writeGroupMarker: (partition, marker) => groups.endTransaction(partition, marker),
    },
  );
  const ended = meter.counter(
    'flotilla_transactions_total',
    'Transactions completed by this coordinator, by outcome: commit, abort or time-out.',
    ['outcome'],
  );
  startAtZero(ended, 'outcome', ['commit', 'abort', 'time-out']);
  const coordinatorOptions = {
    waitMsMax: COMMIT_MS_MAX,
    expirationMs: config.transactionalIdExpirationMs,
    stateBytesMax: Math.floor(config.peerFrameMaxBytes / 4),
  };
  const topic = {
    name: TRANSACTIONS_TOPIC,
    partitionCount: config.transactionStateLogNumPartitions,
    replicationFactor: config.transactionStateLogReplicationFactor,
    segmentBytes: config.transactionStateLogSegmentBytes,
    brokersExpected,
  };
  const router = new TransactionRouter(
    { self, leaderWaitMs, responseMsMax: RESPONSE_MS_MAX },
    {
      ...modules,
      markerSender,
      timeoutMsMax: config.transactionMaxTimeoutMs,
      topic: new StateTopic(topic, modules),
      partitionOfGroup: (groupId) => groups.partitionOf(groupId),
      createShard: (id) =>
        new TransactionShard(id, coordinatorOptions, {
          ...modules,
          mark: (partition, marker) => markerSender.deliver(partition, marker),
          onCompleted: (outcome) => ended.add(1, { outcome }),
        }),
    },
  );
  registerGauges(meter, router);
  modules.limits.watch('transaction-state', coordinatorOptions.stateBytesMax, () =>
    Math.max(0, ...router.runtime.shards.map(({ sizeBytes }) => sizeBytes)),
  );
  return router;
}

function registerGauges(meter: Meter, router: TransactionRouter): void {
  meter.gauge(
    'flotilla_transactions_open',
    'Transactions on this coordinator that are ongoing or waiting for their markers.',
    [],
    () => [{ labels: {}, value: router.listOpen().length }],
  );
  meter.gauge(
    'flotilla_transaction_oldest_open_seconds',
    'Age of the oldest open transaction on this coordinator. It blocks read_committed consumers.',
    [],
    () => {
      const oldestMs = router.listOpen().reduce((max, { openMs = 0 }) => Math.max(max, openMs), 0);
      return [{ labels: {}, value: oldestMs / 1000 }];
    },
  );
}
