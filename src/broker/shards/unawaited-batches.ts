/**
 * Bounds the batches with acks 0 that other brokers have forwarded. No door waits for them, and the main thread reads its links
 * faster than a shard checks batches. With one thread the link would fill instead, and the other broker would drop them.
 */
import { BrokerError } from '../../model/errors.ts';
import type { ProduceReceipt, ProduceRequest } from '../api.ts';

const WAITING_BYTES_MAX = 64 * 1024 * 1024;

type Produce = (request: ProduceRequest) => Promise<ProduceReceipt>;

export function boundUnawaited(produce: Produce): Produce {
  let waitingBytes = 0;
  /** On its own, so that nothing that waits refers to the batch. */
  const counted = (bytes: number, receipt: Promise<ProduceReceipt>): Promise<ProduceReceipt> => {
    waitingBytes += bytes;
    return receipt.finally(() => (waitingBytes -= bytes));
  };
  return (request) => {
    if (request.acks !== 0) return produce(request);
    if (waitingBytes <= WAITING_BYTES_MAX) return counted(request.records.length, produce(request));
    const sentence = 'Too many forwarded batches with acks 0 wait for their checks.';
    return Promise.reject(new BrokerError('THROTTLING_QUOTA_EXCEEDED', sentence));
  };
}
