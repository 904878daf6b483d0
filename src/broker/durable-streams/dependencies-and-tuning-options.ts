/** The broker services that the durable streams implementation depends on. */
import type { BrokerConfig } from '../../config/resolved-config.ts';
import type { Host } from '../../host/multi-raft-host.ts';
import type { Clock } from '../../platform/clock.ts';
import type { Logger } from '../../platform/logger.ts';
import type { Meter } from '../../platform/metrics.ts';
import type { Random } from '../../platform/random.ts';
import type { StateTopicModules } from '../coordinator/internal-state-topic.ts';
import type { LocalBroker } from '../non-forwarding-broker-api.ts';
import type { TopicSettings } from '../metadata/effective-topic-settings.ts';
import type { AskBroker } from '../broker-query.ts';

export interface StreamModules extends StateTopicModules {
  readonly config: BrokerConfig;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly meter: Meter;
  readonly random: Random;
  readonly host: Host;
  readonly settings: TopicSettings;
  readonly broker: () => LocalBroker;
  readonly askBroker: AskBroker;
  readonly skippedSince: (dateMs: number) => number;
  /**
   * The number of brokers that the cluster is expected to have, including those that have not
   * registered yet. It prevents the internal topics from being created with too few replicas while
   * the cluster is still forming.
   */
  readonly brokersExpected: number;
  readonly tuning: StreamTuning;
}

/**
 * Tuning parameters for durable streams. They are not exposed as broker settings, because only
 * simulation tests need to change them.
 */
export interface StreamTuning {
  /**
   * The largest gap, in bytes, between two consecutive data records of a stream that still belong
   * to the same span. Many streams share one partition. A span is an offset range in which one
   * stream's records lie close together (find-stream-records-in-log.ts).
   */
  readonly spanGapBytes: number;
  readonly spansPerSkip: number;
  readonly checkpointIntervalMs: number;
  readonly checkpointBatchBytes: number;
  /**
   * Once a partition of the streams topic has this many records, the broker creates the checkpoint
   * topic. That topic stores the state of the streams, so that a starting broker does not have to
   * replay the whole partition.
   */
  readonly checkpointFromRecords: number;
}

export const STREAM_TUNING: StreamTuning = {
  spanGapBytes: 64 * 1024,
  spansPerSkip: 256,
  checkpointIntervalMs: 10_000,
  checkpointBatchBytes: 256 * 1024,
  checkpointFromRecords: 10_000,
};
