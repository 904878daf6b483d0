/**
 * Reads from this broker's own replicas where possible, so that records do not cross the network a
 * second time. Falls back to the leader while the local disk is stalled.
 */
import type { FetchRequest, FetchResult } from '../../api/broker-api.ts';
import type { LocalBroker } from '../local-broker.ts';
import { showTopicPartition } from '../../model/topic-partition.ts';
import type { Clock } from '../../platform/clock.ts';

/**
 * How long a local read may take before the fetch goes to the leader instead. A healthy disk is
 * faster than this, and the leader responds within a few milliseconds.
 */
const OWN_MS_MAX = 500;

export class LocalReplicaReader {
  private readonly broker: LocalBroker;
  private readonly clock: Clock;
  /** Partitions with a local read that has timed out and is still running. */
  private readonly hanging = new Set<string>();

  constructor(broker: LocalBroker, clock: Clock) {
    this.broker = broker;
    this.clock = clock;
  }

  async fetch(request: FetchRequest): Promise<FetchResult> {
    return (await this.ownRead(request)) ?? this.broker.fetch(request);
  }

  /**
   * Resolves with undefined if the local replica has no records at that offset, or the read is too
   * slow.
   */
  private ownRead(request: FetchRequest): Promise<FetchResult | undefined> {
    const key = showTopicPartition(request);
    if (this.hanging.has(key)) return Promise.resolve(undefined);
    return new Promise((resolve, reject) => {
      const timer = this.clock.setTimer(OWN_MS_MAX, () => {
        this.hanging.add(key);
        resolve(undefined);
      });
      const over = (): void => {
        timer.cancel();
        this.hanging.delete(key);
      };
      void this.broker.own.fetchKnown(request).then(resolve, reject).finally(over);
    });
  }
}
