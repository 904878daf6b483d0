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

  /** Why it could not be opened. */
  ofOpening(key: PartitionKey): string | undefined {
    return this.unopened.get(key)?.reason;
  }

  /** Why a partition has failed, or takes no records for the moment. */
  of(key: PartitionKey): string | undefined {
    return this.ofOpening(key) ?? this.replicas.get(key)?.obstacle;
  }

  get count(): number {
    const later = [...this.replicas.values()].filter((replica) => replica.obstacle !== undefined);
    return this.unopened.size + later.length;
  }

  /** Replicas whose log is damaged or lost, and how. */
  get lostLogs(): ReadonlyMap<PartitionKey, string> {
    const lost = new Map<PartitionKey, string>();
    for (const [key, { reason, isLost }] of this.unopened) if (isLost) lost.set(key, reason);
    for (const replica of this.replicas.values()) {
      if (replica.hasDamagedLog) lost.set(replica.key, replica.faultReason ?? 'its log is damaged');
    }
    return lost;
  }
}
