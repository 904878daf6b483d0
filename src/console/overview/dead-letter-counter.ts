/** Finds the dead-letter topics and counts their records. Loaded lazily, because it needs the codecs. */
import { decompressBatch as decompress } from '../../client/codecs/batch-compression.ts';
import { groupOfParkedTopic } from '../../client/consumer/retries/retry-headers.ts';
import type { GroupView } from '../groups/response-types.ts';
import type { FlotillaConnection as Connection } from '../../client/connection/open-connection.ts';
import type { GroupsView } from '../response-types.ts';
import type { TopicSummaries, TopicSummary } from '../topics/response-types.ts';
import type { DeadLetterCount } from '../../api/views/dead-letter-count.ts';
import type { OverviewCount } from './warnings.ts';
import { countDeadLetters } from '../../client/dead-letters/count-dead-letters.ts';

/** The most groups of each type whose dead letters are counted. */
const GROUPS_MAX = 20;

export class DeadLetterCounter {
  private readonly broker: Connection;
  /** The counts of the previous call. A topic is read again only if it has changed. */
  private previous = new Map<string, DeadLetterCount>();

  constructor(broker: Connection) {
    this.broker = broker;
  }

  /**
   * Counts the dead letters. An unavailable topic has no count. Skips the groups and topics that
   * this user is not authorized to read.
   */
  async count(): Promise<OverviewCount[]> {
    const unknown: OverviewCount[] = [];
    const counts = new Map<string, DeadLetterCount>();
    for (const { topic, ...group } of await this.sources()) {
      const source = { ...group, topic: topic.name };
      if (topic.records === null && topic.withoutLeader > 0) unknown.push(source);
      if (!topic.records) continue;
      const key = JSON.stringify([source, topic.written, topic.records]);
      const options = { offsets: topic.records, decompress };
      try {
        counts.set(
          key,
          this.previous.get(key) ?? (await countDeadLetters(this.broker, source, options)),
        );
      } catch (error) {
        const { errorName } = error as { errorName?: string };
        if (errorName !== 'TOPIC_AUTHORIZATION_FAILED') unknown.push(source);
      }
    }
    this.previous = counts;
    return [...counts.values(), ...unknown];
  }

  private async sources(): Promise<Source[]> {
    const topics = (await this.view<TopicSummaries>('/v1/topics?summary'))?.topics ?? [];
    const sources = topics
      .flatMap((topic): Source[] => {
        const groupId = groupOfParkedTopic(topic.name);
        return groupId === undefined ? [] : [{ groupId, groupType: 'consumer', topic }];
      })
      .slice(0, GROUPS_MAX);
    const groups = (await this.view<GroupsView>('/v1/groups'))?.groups ?? [];
    for (const { groupId } of groups.filter(({ type }) => type === 'share').slice(0, GROUPS_MAX)) {
      const group = await this.view<GroupView>(`/v1/groups/${encodeURIComponent(groupId)}`);
      const topic = topics.find(({ name }) => name === group?.rules?.deadLetterTopic);
      if (topic !== undefined) sources.push({ groupId, groupType: 'share', topic });
    }
    return sources;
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

interface Source extends Pick<DeadLetterCount, 'groupId' | 'groupType'> {
  readonly topic: Pick<TopicSummary, 'name' | 'records' | 'written' | 'withoutLeader'>;
}
