/**
 * Counts failed records for the overview page: the dead letters of share groups, and the records
 * that consumer groups set aside ("parked") after their last retry. Brokers do not track these
 * counts, so this module reads the topics. It is loaded lazily, because it needs the record codecs.
 */
import { decompressBatch as decompress } from '../../client/codecs/batch-compression.ts';
import { groupOfParkedTopic } from '../../client/consumer/retries/retry-headers.ts';
import { listDeadLetters } from '../../client/dead-letters/list-dead-letters.ts';
import { readParked } from '../../client/dead-letters/consumer-group-dead-letters.ts';
import type { GroupView } from '../groups/response-types.ts';
import type { connection } from '../broker-client/broker-connection.ts';
import type { GroupsView } from '../response-types.ts';
import type { TopicSummaries, TopicSummary } from '../topics/response-types.ts';
import type { DeadLetterCount } from './warnings.ts';

type Connection = NonNullable<typeof connection.value>;

/**
 * The maximum number of share groups whose dead letters are counted. The same limit applies to the
 * topics of parked records, which are records that a consumer set aside after it failed to process
 * them.
 */
const GROUPS_MAX = 20;
/** The most records to read from each partition. */
const RECORDS_MAX = 500;

export class DeadLetterCounter {
  private readonly broker: Connection;
  /** The counts of the previous call. A topic is read again only if it has changed. */
  private previous = new Map<string, DeadLetterCount>();

  constructor(broker: Connection) {
    this.broker = broker;
  }

  /**
   * Counts the dead letters. Skips the groups and topics that are unavailable, or that this user is
   * not authorized to read.
   */
  async count(): Promise<DeadLetterCount[]> {
    const counts = new Map<string, DeadLetterCount>();
    for (const source of await this.sources()) {
      const { groupId, kind, topic } = source;
      if (!topic.records) continue;
      const key = JSON.stringify([groupId, kind, topic.name, topic.written, topic.records]);
      const count = this.previous.get(key) ?? (await this.read(source).catch(() => undefined));
      if (count !== undefined) counts.set(key, count);
    }
    this.previous = counts;
    return [...counts.values()];
  }

  private async sources(): Promise<Source[]> {
    const topics = (await this.view<TopicSummaries>('/v1/topics?summary'))?.topics ?? [];
    const groups = (await this.view<GroupsView>('/v1/groups'))?.groups ?? [];
    const sources = topics
      .flatMap((topic): Source[] => {
        const groupId = groupOfParkedTopic(topic.name);
        return groupId === undefined ? [] : [{ groupId, kind: 'parked record', topic }];
      })
      .slice(0, GROUPS_MAX);
    for (const { groupId } of groups.filter(({ type }) => type === 'share').slice(0, GROUPS_MAX)) {
      const group = await this.view<GroupView>(`/v1/groups/${encodeURIComponent(groupId)}`);
      const topic = topics.find(({ name }) => name === group?.rules?.deadLetterTopic);
      if (topic !== undefined) sources.push({ groupId, kind: 'dead letter', topic });
    }
    return sources;
  }

  private async read({ groupId, kind, topic: summary }: Source): Promise<DeadLetterCount> {
    const { name: topic, records } = summary;
    const source = { groupId, kind, topic };
    const isLarge = (records ?? 0) > RECORDS_MAX;
    if (kind === 'dead letter') {
      const letters = await listDeadLetters(
        this.broker,
        { groupId, topic, decompress },
        RECORDS_MAX,
      );
      return { ...source, count: letters.length, ...(isLarge && { bound: 'at least' }) };
    }
    if (isLarge) return { ...source, count: records ?? 0, bound: 'up to' };
    let count = 0;
    for await (const _ of readParked(this.broker, topic, { decompress })) count += 1;
    return { ...source, count };
  }

  /**
   * Reads the broker's JSON view at `path` once, instead of watching it for changes. Resolves with
   * undefined if the read fails.
   */
  private view<Shape>(path: string): Promise<Shape | undefined> {
    return new Promise((resolve) => {
      const finish = (value?: unknown): void => {
        watch.close();
        resolve(value as Shape | undefined);
      };
      const fail = (): void => finish();
      const watch = this.broker.watch({
        path,
        intervalMs: 10_000,
        onView: finish,
        onEnded: fail,
        onStalled: fail,
      });
    });
  }
}

interface Source extends Pick<DeadLetterCount, 'groupId' | 'kind'> {
  readonly topic: TopicSummary;
}
