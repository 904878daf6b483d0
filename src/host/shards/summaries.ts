/** Tells the host how the replicas of a shard are, whenever that has changed. */
import type { PartitionKey } from '../../model/topic-partition.ts';
import type { Replica } from '../../partition/replica.ts';
import { markersFrom } from '../../partition/transactions/markers-from.ts';
import type { Shard } from '../shard.ts';
import type { ReplicaSummary } from './shard-calls.ts';

/** The rest changes only with the high watermark, and takes longer to find. */
type Compared = Omit<ReplicaSummary, 'markersFrom'>;

/** Little happens to a replica that rests, and there may be thousands. */
const ALL_EVERY_LOOKS = 10;

export class Summaries {
  private readonly shard: Shard;
  private readonly tell: (key: PartitionKey, summary: ReplicaSummary) => void;
  private readonly told = new Map<PartitionKey, Compared>();
  private looks = 0;

  constructor(shard: Shard, tell: (key: PartitionKey, summary: ReplicaSummary) => void) {
    this.shard = shard;
    this.tell = tell;
  }

  /** At each heartbeat. */
  look(awake: Iterable<Replica>): void {
    this.looks += 1;
    if (this.looks % ALL_EVERY_LOOKS === 0) for (const key of this.told.keys()) this.lookAt(key);
    else for (const { key } of awake) this.lookAt(key);
  }

  lookAt(key: PartitionKey): void {
    const replica = this.shard.replica(key);
    const obstacle = this.shard.failures.of(key);
    const now = {
      isOpen: replica !== undefined,
      hasFailed: replica?.faultReason !== undefined,
      obstacle,
      isLost: obstacle !== undefined && this.shard.failures.isLost(key),
      logStartOffset: replica?.log.logStartOffset ?? 0,
      highWatermark: replica?.highWatermark ?? 0,
    };
    const before = this.told.get(key);
    if (before !== undefined && isSame(before, now)) return;
    this.told.set(key, now);
    this.tell(key, { ...now, markersFrom: replica && markersFrom(replica) });
  }

  forget(key: PartitionKey): void {
    this.told.delete(key);
  }
}

function isSame(a: Compared, b: Compared): boolean {
  return (
    a.highWatermark === b.highWatermark &&
    a.logStartOffset === b.logStartOffset &&
    a.obstacle === b.obstacle &&
    a.isLost === b.isLost &&
    a.isOpen === b.isOpen &&
    a.hasFailed === b.hasFailed
  );
}
