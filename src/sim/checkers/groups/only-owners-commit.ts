/**
 * Checks that the coordinator accepts offset commits from a partition's owner, and rejects them
 * from a previous owner.
 *
 * A member that still owns a partition is allowed to commit for it, even if the member has not
 * received its new member epoch yet (KIP-1251).
 *
 * If the coordinator removes that member from the group and assigns the partition to another
 * member, it must reject the removed member's commits.
 */
import { Checker } from '../checker-base-class.ts';

export class OnlyOwnersCommit extends Checker {
  /** The member that each partition was last assigned to, and the epoch. */
  private readonly latest = new Map<
    string,
    { readonly memberId: string; readonly epoch: number }
  >();

  assigned(memberId: string, epoch: number, partitions: readonly string[]): void {
    for (const partition of partitions) {
      if (epoch > (this.latest.get(partition)?.epoch ?? 0))
        this.latest.set(partition, { memberId, epoch });
    }
  }

  /**
   * Call this when a member sends a commit for a partition that it holds. Pass the outcome to the
   * returned function: 'done', or the error name.
   */
  committing(memberId: string, epoch: number, partition: string): (outcome: string) => void {
    const latest = this.latest.get(partition);
    const successor =
      latest !== undefined && latest.epoch > epoch && latest.memberId !== memberId
        ? latest
        : undefined;
    return (outcome) => {
      this.countCheck();
      if (outcome === 'STALE_MEMBER_EPOCH')
        this.broken(`${memberId} holds ${partition}, and may not commit in epoch ${epoch}`);
      if (outcome === 'done' && successor !== undefined) {
        this.broken(
          `${memberId} holds and commits ${partition}, which ${successor.memberId} has got in epoch ${successor.epoch}`,
        );
      }
    };
  }
}
