/**
 * Hands out producer ids from a block that the controller allocated to this broker. The block is
 * only kept in memory, and a restarted broker gets a new one, so no id is ever used twice.
 */
import type { ProducerIdBlock } from '../../metadata/entities.ts';
import type { ProducerIdentity } from '../../api/broker-api.ts';

export class ProducerIdAllocator {
  private readonly allocate: () => Promise<ProducerIdBlock>;
  private next = 0;
  private end = 0;
  private refill: Promise<void> | undefined;

  constructor(allocate: () => Promise<ProducerIdBlock>) {
    this.allocate = allocate;
  }

  async take(): Promise<ProducerIdentity> {
    // Concurrent callers share one block. If it runs out, the remaining callers request another.
    while (this.next === this.end) {
      this.refill ??= this.fill().finally(() => {
        this.refill = undefined;
      });
      await this.refill;
    }
    const producerId = this.next;
    this.next += 1;
    return { producerId, producerEpoch: 0 };
  }

  private async fill(): Promise<void> {
    const { first, count } = await this.allocate();
    this.next = first;
    this.end = first + count;
  }
}
