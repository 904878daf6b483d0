/**
 * The inside of the client's producer: lanes that take records as they are and say what becomes of each batch. `send` knows
 * nothing of lines, and would cost more for each.
 */
import { contextOf, createParts } from '../../client/context.ts';
import { nodePlatform } from '../../client/node/node-platform.ts';
import {
  RecordAccumulator,
  type RecordAccumulatorOptions,
} from '../../client/producer/record-accumulator.ts';
import { producerSettings } from '../../client/producer/producer-settings.ts';
import type { KafkaConfig } from '../../client/types/config.ts';
import type { ProducerConfig } from '../../client/types/producer.ts';

export interface OpenAccumulator {
  readonly accumulator: RecordAccumulator;
  /** What is not written yet fails. */
  readonly close: () => Promise<void>;
}

type Hooks = Pick<
  RecordAccumulatorOptions,
  'compress' | 'decompress' | 'observer' | 'hasPatientQueue'
>;

/** Rejects when no broker answers, or when the signal comes first. */
export async function openAccumulator(
  kafka: KafkaConfig,
  config: ProducerConfig,
  hooks: Hooks,
  signal: AbortSignal,
): Promise<OpenAccumulator> {
  const context = contextOf(kafka, nodePlatform);
  const { cluster } = createParts(context, { namespace: 'producer', config });
  // A batch ends with its time. Connecting and logging in end by number, or the command would hang.
  const retry = { ...config.retry, retries: Number.MAX_SAFE_INTEGER };
  const settings = producerSettings({ ...config, retry }, context.retry);
  // The topic was there when the command began.
  const refreshTopic = async (): Promise<void> => undefined;
  const accumulator = new RecordAccumulator({ ...settings, ...hooks, cluster, refreshTopic });
  await cluster.connect({ signal });
  return {
    accumulator,
    close: async () => {
      accumulator.close(new Error('The command has ended.'));
      await cluster.disconnect();
    },
  };
}
