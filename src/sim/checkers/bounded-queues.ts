/**
 * Checks that every queue in a broker stays within its declared limit. An unbounded queue would let
 * a slow peer or disk exhaust memory. The simulator runs this check on every running broker twice
 * per simulated second.
 *
 * The check covers forwarded requests, bytes queued for a peer, a partition's readers and
 * uncommitted bytes, and Raft messages for partitions that the broker does not have yet.
 */
import type { QueueLength } from '../../base/queue-length.ts';
import { Checker } from './checker-base-class.ts';

export class BoundedQueues extends Checker {
  checkBroker(broker: number, queues: readonly QueueLength[]): void {
    this.countCheck(queues.length);
    for (const { name, length, lengthMax } of queues) {
      if (length > lengthMax) {
        this.broken(`broker ${broker} has ${length} of ${name}, at most ${lengthMax} may be`);
      }
    }
  }
}
