/**
 * Replaces a committed offset of 0 with the log start offset, so that the group can resume even if
 * retention has deleted the first records. Otherwise the client would get an out-of-range error and
 * apply its own reset policy, which may skip to the end.
 *
 * Only the partition leader knows the log start offset. While there is no leader, the whole offset
 * fetch fails with a retriable error. This blocks the client's other partitions too, so after
 * `OUTAGE_MS_MAX` the broker gives up and returns offset 0.
 */
import type { CommittedOffset } from '../../api/group/requests.ts';
import { BrokerError } from '../../model/errors.ts';
import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';
import type { Clock } from '../../platform/clock.ts';

export interface LogStartsModules {
  readonly clock: Pick<Clock, 'monotonic'>;
  readonly hasLeader: (tp: TopicPartition) => boolean;
  /**
   * Queries the partition leader, which may be another broker. Waits briefly if an election is in
   * progress.
   */
  readonly logStart: (tp: TopicPartition) => Promise<number | undefined>;
}

interface Outage {
  readonly sinceMs: number;
  readonly failedAtMs: number;
}

const CHUNK_SIZE = 32;
/**
 * How long the broker keeps returning a retriable error while a partition's leader is unreachable.
 * This is long enough for a whole cluster to restart.
 */
const OUTAGE_MS_MAX = 60_000;
const OUTAGES_MAX = 10_000;

export class LogStarts {
  private readonly modules: LogStartsModules;
  /**
   * For each partition whose leader could not be queried, the times of the first and the latest
   * failed query. The partition that failed most recently comes last.
   */
  private readonly outages = new Map<string, Outage>();

  constructor(modules: LogStartsModules) {
    this.modules = modules;
  }

  /** Replaces each offset 0 with the partition's log start offset. */
  async clampToLogStart(
    committed: readonly CommittedOffset[],
  ): Promise<readonly CommittedOffset[]> {
    const { hasLeader } = this.modules;
    const offsets = [...committed];
    const atZero = [...offsets.keys()].filter((at) => offsets[at]!.offset === 0);
    const clamp = async (at: number): Promise<void> => {
      const one = offsets[at]!;
      offsets[at] = { ...one, offset: await this.startOf(one) };
    };
    const leaderless: number[] = [];
    for (let first = 0; first < atZero.length; first += CHUNK_SIZE) {
      const chunk = atZero.slice(first, first + CHUNK_SIZE);
      leaderless.push(...chunk.filter((at) => !hasLeader(offsets[at]!)));
      await Promise.all(chunk.filter((at) => hasLeader(offsets[at]!)).map(clamp));
    }
    // Wait for all leaderless partitions concurrently. If they were processed in chunks, the total
    // wait could exceed the client's timeout.
    const results = await Promise.allSettled(leaderless.map(clamp));
    const failure = results.find((one) => one.status === 'rejected');
    if (failure !== undefined) throw failure.reason;
    return offsets;
  }

  private async startOf({ topic, partition }: TopicPartition): Promise<number> {
    const name = showTopicPartition({ topic, partition });
    try {
      const start = await this.modules.logStart({ topic, partition });
      this.outages.delete(name);
      return start ?? 0;
    } catch (error) {
      // Leave the committed offset at 0 if a retry would not help. That includes a deleted topic,
      // whose offset does not matter because the topic cannot be read.
      if (!(error instanceof BrokerError) || !error.retriable || isUnknownTopic(error)) return 0;
      if (this.recordFailure(name) >= OUTAGE_MS_MAX) return 0;
      throw new BrokerError(
        'COORDINATOR_LOAD_IN_PROGRESS',
        `The log start offset of ${name} is currently unknown: ${error.message}`,
      );
    }
  }

  /** Returns how long the leader has been unreachable, in milliseconds. */
  private recordFailure(name: string): number {
    const nowMs = this.modules.clock.monotonic();
    const before = this.outages.get(name);
    // If the previous failure was long ago, count this failure as the start of a new outage,
    // because the partition may have had a leader in between.
    const isSameOutage = before !== undefined && nowMs - before.failedAtMs < OUTAGE_MS_MAX;
    const sinceMs = isSameOutage ? before.sinceMs : nowMs;
    this.outages.delete(name);
    this.outages.set(name, { sinceMs, failedAtMs: nowMs });
    if (this.outages.size > OUTAGES_MAX) this.outages.delete(this.outages.keys().next().value!);
    return nowMs - sinceMs;
  }
}

function isUnknownTopic({ errorName }: BrokerError): boolean {
  return errorName === 'UNKNOWN_TOPIC_OR_PARTITION';
}
