import type { RunConfig } from '../consumer/each-batch-invoker.ts';
import type { Batch } from '../types/consumer.ts';
import type { Producer, Sender } from '../types/producer.ts';
import type { ShareConsumer } from '../types/share.ts';

export type TracedBatch = Pick<Batch, 'topic' | 'partition' | 'messages'>;

/** Adds OpenTelemetry spans, which only the Node build has. */
export interface Tracer {
  sender<Traced extends Sender>(sender: Traced): Traced;
  producer(producer: Producer): Producer;
  handlers(run: RunConfig, groupId: string): RunConfig;
  batch(batch: TracedBatch, groupId: string, handle: () => unknown): unknown;
  worker(worker: ShareConsumer, groupId: string): ShareConsumer;
}
