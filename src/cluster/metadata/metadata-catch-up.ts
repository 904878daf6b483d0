/**
 * Waits until this broker's metadata image contains everything that was committed before the call,
 * or fails if it cannot catch up.
 */
import { BrokerError } from '../../model/errors.ts';
import type { NodeId, Offset } from '../../model/ids.ts';
import { position } from '../../model/log-position.ts';
import { partitionKey, METADATA_TOPIC } from '../../model/topic-partition.ts';
import type { MultiRaftHost } from '../../host/multi-raft-host.ts';
import type { Replica } from '../../partition/replica.ts';
import { highWatermark } from '../../partition/kafka-offsets.ts';
import { withTimeout } from '../../platform/timers.ts';
import type { Clock } from '../../platform/clock.ts';
import { RemoteBroker } from '../remote-broker.ts';
import type { LeaderLookup } from '../leaders/leader-lookup.ts';
import { METADATA_PARTITION } from './metadata-partition.ts';

export interface MetadataCatchUpModules {
  readonly clock: Clock;
  readonly host: MultiRaftHost;
  readonly lookup: LeaderLookup;
}

const REQUEST_MS_MAX = 1000;
/**
 * How long to wait for this broker to apply the committed metadata. Usually there are only a few
 * batches to apply, but after a restart the whole metadata log is replayed.
 */
const APPLY_MS_MAX = 5000;

export class MetadataCatchUp {
  private readonly self: NodeId;
  private readonly modules: MetadataCatchUpModules;
  private readonly leaderWaitMs: number;

  constructor(self: NodeId, leaderWaitMs: number, modules: MetadataCatchUpModules) {
    this.self = self;
    this.leaderWaitMs = leaderWaitMs;
    this.modules = modules;
  }

  async run(): Promise<void> {
    const committed = await this.committedOffset();
    const replica = this.replicaHere();
    const applied = replica.appliedUpTo(position(committed, 0));
    await withTimeout(this.modules.clock, APPLY_MS_MAX, applied, () => {
      throw new BrokerError(
        'LEADER_NOT_AVAILABLE',
        'This broker receives no updates of the cluster metadata.',
      );
    });
  }

  private async committedOffset(): Promise<Offset> {
    const { lookup, host } = this.modules;
    const leader = await lookup.find(
      METADATA_PARTITION,
      this.leaderWaitMs,
      'The metadata partition',
    );
    if (leader === this.self) {
      return highWatermark(await this.replicaHere().confirmLeadership());
    }
    const remote = new RemoteBroker(host.peers, leader, REQUEST_MS_MAX);
    const tp = { topic: METADATA_TOPIC, partition: 0 };
    const latest = await remote.listOffsets({ ...tp, at: { kind: 'latest' } });
    if (latest.offset === undefined) throw new BrokerError('LEADER_NOT_AVAILABLE');
    return latest.offset;
  }

  private replicaHere(): Replica {
    const replica = this.modules.host.replica(partitionKey(METADATA_PARTITION));
    if (replica !== undefined) return replica;
    throw new BrokerError(
      'LEADER_NOT_AVAILABLE',
      'This broker has not received the cluster metadata yet.',
    );
  }
}
