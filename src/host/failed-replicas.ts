/**
 * Tracks which replicas of a broker have failed, on opening or later, and why. Failed replicas
 * neither vote nor serve requests.
 */
import type { PartitionKey } from '../model/topic-partition.ts';
import type { Replica } from '../partition/replica.ts';

interface Unopened {
  readonly reason: string;
  /** Whether the partition's log is damaged or lost. */
  readonly isLost: boolean;
}

export class FailedReplicas {
  private readonly replicas: ReadonlyMap<PartitionKey, Replica>;
  private readonly unopened = new Map<PartitionKey, Unopened>();

  constructor(replicas: ReadonlyMap<PartitionKey, Replica>) {
    this.replicas = replicas;
  }

  /** Records that a partition's log could not be opened. */
  notOpened(key: PartitionKey, unopened: Unopened): void {
    this.unopened.set(key, unopened);
  }

  /**
   * Clears the record that a partition's log could not be opened. Called once the partition has
   * been opened or removed.
   */
  forget(key: PartitionKey): void {
    this.unopened.delete(key);
  }

  /** Why the partition could not be opened. */
  ofOpening(key: PartitionKey): string | undefined {
    return this.unopened.get(key)?.reason;
  }

  /** Why a partition has failed or is temporarily rejecting records. */
  of(key: PartitionKey): string | undefined {
    return this.ofOpening(key) ?? this.replicas.get(key)?.obstacle;
  }

  get count(): number {
    const later = [...this.replicas.values()].filter((replica) => replica.obstacle !== undefined);
    return this.unopened.size + later.length;
  }

  /** The replicas whose log is damaged or lost, with the reason. */
  get lostLogs(): ReadonlyMap<PartitionKey, string> {
    const lost = new Map<PartitionKey, string>();
    for (const [key, { reason, isLost }] of this.unopened) if (isLost) lost.set(key, reason);
    for (const replica of this.replicas.values()) {
      if (replica.hasDamagedLog) lost.set(replica.key, replica.faultReason ?? 'its log is damaged');
    }
    return lost;
  }
}
