/**
 * `flotilla bench produce` measures records per second and the acknowledgment latency of each
 * batch.
 */
import { retryIfThrottled } from '../../client/quota-retry.ts';
import type { ProduceReceipt } from '../../api/broker-api.ts';
import { buildBatches } from './prebuilt-batches.ts';
import { REQUEST_TIMEOUT_MS, type OpenSender } from './run-benchmark.ts';

const BATCH_BYTES_DEFAULT = 16 * 1024;

export const openProduceSender: OpenSender = async (target, options, { clock }) => {
  const isOpenLoop = options.recordsPerSecond !== undefined;
  const batchBytes = options.batchBytes ?? (isOpenLoop ? 0 : BATCH_BYTES_DEFAULT);
  const set = buildBatches({ recordBytes: options.recordBytes, batchBytes }, clock.now());
  const waitedFor = new Set<ProduceReceipt['waitedFor']>();
  const { topic, routes } = target;
  return {
    recordsPerBatch: set.recordsPerBatch,
    batchBytes: set.batchBytes,
    batchBuildMicros: () => set.buildMicros,
    waitedFor,
    measurementStarts: () => undefined,
    receipts: () => undefined,
    close: () => Promise.resolve(),
    send(sequence, done) {
      const { connection, partition } = routes[sequence % routes.length]!;
      const records = set.batches[sequence % set.batches.length]!;
      retryIfThrottled(() =>
        connection.produce({
          topic,
          partition,
          acks: options.acks,
          records,
          timeoutMs: REQUEST_TIMEOUT_MS,
        }),
      ).then((receipt) => {
        waitedFor.add(receipt.waitedFor);
        done();
      }, done);
    },
  };
};
