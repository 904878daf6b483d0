/** The delays whose retry topics a consumer reads: its own, and the group's others that it may read. */
import { BrokerError } from '../../../model/errors.ts';
import { retryTopicOf } from '../../../model/retry-topic.ts';
import type { Cluster } from '../../cluster/cluster.ts';

export class ReadableDelays {
  /** Grows as the optional delays are found to be readable. */
  readonly delaysMs: number[];
  private readonly cluster: Cluster;
  private readonly groupId: string;
  private readonly unchecked: number[];

  constructor(
    cluster: Cluster,
    groupId: string,
    own: readonly number[],
    optional: readonly number[],
  ) {
    this.cluster = cluster;
    this.groupId = groupId;
    this.delaysMs = [...new Set(own)];
    this.unchecked = [...optional];
  }

  /** Asks about each delay that has no answer yet, and no request in flight. Never rejects. */
  async check(): Promise<void> {
    const { cluster, unchecked } = this;
    const checks = unchecked.splice(0).map(async (ms) => {
      const topic = retryTopicOf(this.groupId, ms);
      const isReadable = await mayRead(cluster, topic).catch(() => undefined);
      if (isReadable === undefined) unchecked.push(ms);
      else if (isReadable) this.delaysMs.push(ms);
      else cluster.options.logger.info(`This consumer may not read ${topic}, and leaves it out`);
    });
    await Promise.all(checks);
  }
}

/**
 * Permission to create or describe a topic does not imply this one. The question is a fetch from a
 * partition that does not exist, so it waits for no leader. A broker with stale metadata gives
 * LEADER_NOT_AVAILABLE for that, and for a denial too. Only a real partition then shows permission.
 * Returns undefined if neither gives an answer.
 */
async function mayRead(cluster: Cluster, topic: string): Promise<boolean | undefined> {
  const beyondEnd = { offset: Number.MAX_SAFE_INTEGER, bytesMin: 0, bytesMax: 1, waitMsMax: 0 };
  for (const partition of [2 ** 31 - 1, 0]) {
    const errorName = await cluster.request('Fetch', (broker) =>
      broker.fetch({ topic, partition, ...beyondEnd }).then(
        () => undefined,
        (error: unknown) => {
          if (!(error instanceof BrokerError) || error.errorName === 'NETWORK_EXCEPTION')
            throw error;
          return error.errorName;
        },
      ),
    );
    if (errorName !== 'LEADER_NOT_AVAILABLE') return errorName !== 'TOPIC_AUTHORIZATION_FAILED';
  }
  return undefined;
}
