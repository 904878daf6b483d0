/** The replicas of a broker that have failed, when they were opened or later, and why. They neither vote nor serve. */
import type { PartitionKey } from '../model/topic-partition.ts';
import type { Replica } from '../partition/replica.ts';

interface Unopened {
  readonly reason: string;
  /** Whether the partition's log is damaged or lost. */
  readonly isLost: boolean;
}

export class Failures {
  private readonly replicas: ReadonlyMap<PartitionKey, Replica>;
  private readonly unopened = new Map<PartitionKey, Unopened>();
  /** As the shards on other threads have said. */
  private readonly others = new Map<PartitionKey, Unopened>();

  constructor(replicas: ReadonlyMap<PartitionKey, Replica>) {
    this.replicas = replicas;
  }

  /** Notes a partition whose log could not be opened. */
  notOpened(key: PartitionKey, unopened: Unopened): void {
    this.unopened.set(key, unopened);
  }

  /** Forgets a partition that is open now, or gone. */
  forget(key: PartitionKey): void {
    this.unopened.delete(key);
  }

  /** Notes why a replica on another thread takes no records. Undefined: it does, or is gone. */
  elsewhere(key: PartitionKey, failure: Unopened | undefined): void {
    if (failure === undefined) this.others.delete(key);
    else this.others.set(key, failure);
  }

  /** Why it could not be opened. */
  ofOpening(key: PartitionKey): string | undefined {
    return this.unopened.get(key)?.reason;
  }

  /** Why a partition has failed, or takes no records for the moment. */
  of(key: PartitionKey): string | undefined {
    return this.ofOpening(key) ?? this.replicas.get(key)?.obstacle ?? this.others.get(key)?.reason;
  }

  /** Whether the log of a replica of this shard is damaged or lost. */
  isLost(key: PartitionKey): boolean {
    return this.unopened.get(key)?.isLost ?? this.replicas.get(key)?.hasDamagedLog ?? false;
  }

  get count(): number {
    const later = [...this.replicas.values()].filter((replica) => replica.obstacle !== undefined);
    return this.unopened.size + later.length + this.others.size;
  }

  /** Replicas whose log is damaged or lost, and how. */
  get lostLogs(): ReadonlyMap<PartitionKey, string> {
    const lost = new Map<PartitionKey, string>();
    for (const [key, { reason, isLost }] of [...this.unopened, ...this.others])
      if (isLost) lost.set(key, reason);
    for (const replica of this.replicas.values()) {
      if (replica.hasDamagedLog) lost.set(replica.key, replica.faultReason ?? 'its log is damaged');
    }
    return lost;
  }
}
