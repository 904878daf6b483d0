import type { Term } from '../model/ids.ts';
import type { Replica } from '../partition/replica.ts';

/**
 * The term in which a replica leads when this object is created. State that a leader keeps in
 * memory is valid only while the term is active: after a later election, even one that the same
 * replica wins, another leader may have written to the log.
 *
 * An active term can append. To read at the high watermark, check `replica.isServing` as well.
 */
export class LeaderTerm {
  readonly epoch: Term;
  private readonly replica: Replica;
  private closed = false;

  constructor(replica: Replica) {
    this.replica = replica;
    this.epoch = replica.raft.currentTerm;
  }

  get isActive(): boolean {
    return !this.closed && this.replica.isLeader && this.replica.raft.currentTerm === this.epoch;
  }

  get isClosed(): boolean {
    return this.closed;
  }

  /** Ends the term for its owner, even if the replica still leads. */
  close(): void {
    this.closed = true;
  }
}
