/** The producer id, epoch and next sequence number for one partition (KIP-98). */
import { invariant } from '../../base/invariant.ts';
import type { ProducerIdentity } from '../../api/broker-api.ts';
import {
  baseSequenceAt,
  PRODUCER_EPOCH_MAX,
  SEQUENCE_COUNT,
  stampProducer,
} from '../../record/batch-header.ts';
import type { ProducerBatch } from './producer-batch.ts';

export class Sequencer {
  private readonly identify: (spentId: number | undefined) => Promise<ProducerIdentity>;
  private identity: { readonly id: number; readonly epoch: number } | undefined;
  private spentId: number | undefined;
  private nextSequence = 0;

  /**
   * `identify` obtains a producer id and epoch. If the previous id can no longer be used, it is
   * passed as `spentId`, and `identify` must return a different id.
   */
  constructor(identify: (spentId: number | undefined) => Promise<ProducerIdentity>) {
    this.identify = identify;
  }

  get isReady(): boolean {
    return this.identity !== undefined;
  }

  async acquire(): Promise<void> {
    if (this.identity !== undefined) return;
    const { producerId, producerEpoch } = await this.identify(this.spentId);
    this.identity = { id: producerId, epoch: producerEpoch };
    this.nextSequence = 0;
  }

  /** Stamps the batch with the producer identity and the next sequence number. */
  seal(batch: ProducerBatch): void {
    invariant(this.identity !== undefined, 'a batch with a sequence has a producer');
    const producer = { ...this.identity, baseSequence: this.nextSequence };
    this.nextSequence = (this.nextSequence + batch.recordsCount) % SEQUENCE_COUNT;
    if (batch.bytes === undefined) batch.finish(producer);
    else stampProducer(batch.bytes, producer);
    batch.isSealed = true;
  }

  /**
   * Rewinds the next sequence number to that of `batch`, which must not have been written to any
   * log.
   */
  rewindTo(batch: ProducerBatch): void {
    this.nextSequence = baseSequenceAt(batch.bytes!);
  }

  /**
   * Bumps the producer epoch. All batches that were stamped with an earlier epoch are fenced as
   * soon as a batch of the new epoch is in the log.
   */
  startNewEpoch(): void {
    if (this.identity === undefined) return;
    const { id, epoch } = this.identity;
    this.nextSequence = 0;
    if (epoch < PRODUCER_EPOCH_MAX) this.identity = { id, epoch: epoch + 1 };
    else this.startNewProducer();
  }

  startNewProducer(): void {
    this.spentId = this.identity?.id ?? this.spentId;
    this.identity = undefined;
  }
}
