/** The callers that are waiting for a partition's leadership transfer to finish. */
import { BrokerError } from '../model/errors.ts';
import type { Logger } from '../platform/logger.ts';
import type { Effect } from '../raft/effects.ts';
import { withNext } from '../model/problem.ts';

type TransferEnded = Extract<Effect, { kind: 'transfer-ended' }>;

export class PendingTransfers {
  private waiting: { resolve: () => void; reject: (error: BrokerError) => void }[] = [];

  wait(): Promise<void> {
    return new Promise((resolve, reject) => {
      this.waiting.push({ resolve, reject });
    });
  }

  /**
   * Resolves the waiting callers if the transfer succeeded, and rejects them otherwise. `name`
   * identifies the partition in the error message.
   */
  ended(name: string, { to, outcome }: TransferEnded, logger: Logger): void {
    logger.info('leadership-transfer-ended', { to, outcome });
    if (outcome === 'done') {
      for (const transfer of this.waiting.splice(0)) transfer.resolve();
      return;
    }
    this.refuseAll(
      new BrokerError(
        'ELIGIBLE_LEADERS_NOT_AVAILABLE',
        withNext(
          `Broker ${to} did not take over ${name} (${outcome})`,
          `see: npx flotilla raft describe ${name}`,
        ),
      ),
    );
  }

  refuseAll(error: BrokerError): void {
    for (const transfer of this.waiting.splice(0)) transfer.reject(error);
  }
}
