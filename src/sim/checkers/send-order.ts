/**
 * Checks that a partition that keeps its leader stores a connection's records once each, in the
 * order in which they were first sent. The producers resend what is rejected, so a broker that
 * rejects a write because it is busy, and accepts the next one, violates this.
 */
import { Checker } from './checker-base-class.ts';

export class SendOrder extends Checker {
  /** `stored` has the numbers of the connection's records in log order. It sent 0 to `sent` - 1. */
  compare(connection: string, partition: string, sent: number, stored: readonly number[]): void {
    this.countCheck(sent);
    const at = stored.findIndex((number, index) => number !== index);
    if (at !== -1) {
      this.broken(
        `${partition} has record ${stored[at]} of ${connection} in place of record ${at}`,
      );
    }
    if (stored.length !== sent) {
      this.broken(`${partition} has ${stored.length} of the ${sent} records of ${connection}`);
    }
  }
}
