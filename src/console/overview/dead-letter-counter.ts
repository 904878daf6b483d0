/** Finds the dead-letter topics and counts their records. Loaded lazily, because it needs the codecs. */
import { decompressBatch as decompress } from '../../client/codecs/batch-compression.ts';
import {
  groupOfParkedTopic,
  groupOfRetryTopic,
  parkedTopicOf,
} from '../../client/consumer/retries/retry-headers.ts';
import type { GroupView } from '../groups/response-types.ts';
import type { FlotillaConnection as Connection } from '../../client/connection/open-connection.ts';
import type { BrokerError } from '../../model/errors.ts';
import type { GroupsView } from '../response-types.ts';
import type { TopicSummaries, TopicSummary } from '../topics/response-types.ts';
import { SETTLED_HEADER } from '../../api/share/requests.ts';
import type { DeadLetterSource } from '../../api/views/dead-letter-count.ts';
import type { OverviewCount } from './warnings.ts';
import { hasLetterHeaders, textOf } from '../../client/dead-letters/formats.ts';
import { listDeadLetters } from '../../client/dead-letters/list-dead-letters.ts';
import { recordsOf } from '../../client/dead-letters/scan-partition-records.ts';

/** The most requests for a group or reads of a topic in one call. The next call continues. */
const READS_MAX = 40;
/** The most offsets to read from each partition. */
const OFFSETS_MAX = 500;

export class DeadLetterCounter {
  private readonly broker: Connection;
  private readonly groupId: string | undefined;
  /** The results of the previous call. A topic is read again only if it has changed. */
  private previous = new Map<string, unknown>();
  private current = new Map<string, unknown>();
  private readsLeft = 0;

  /** With `groupId`, it counts only for that consumer group. */
  constructor(broker: Connection, groupId?: string) {
    this.broker = broker;
    this.groupId = groupId;
  }

  /**
   * Counts the dead letters. An unavailable topic has no count. Skips the groups and topics that
   * this user is not authorized to read.
   */
  async count(): Promise<OverviewCount[]> {
    [this.previous, this.current, this.readsLeft] = [this.current, new Map(), READS_MAX];
    const topics = (await this.view<TopicSummaries>('/v1/topics?summary'))?.topics ?? [];
    const counts = [
      ...(await this.ofConsumerGroups(topics)),
      ...(await this.ofShareGroups(topics)),
    ];
    return counts.filter(({ groupId }) => groupId === (this.groupId ?? groupId));
  }

  /**
   * Brokers do not know a consumer's `parkIn`, but each dead letter names its group. So this looks at
   * the topics that consumers may have created, which have no retention. If a group has retry topics
   * and no `GROUP.parked`, it looks at all topics.
   */
  private async ofConsumerGroups(topics: readonly TopicSummary[]): Promise<OverviewCount[]> {
    const names = new Set(topics.map(({ name }) => name));
    const isRetry = (name: string): boolean => groupOfRetryTopic(name) !== name;
    const retrying = [...new Set([...names].filter(isRetry).map(groupOfRetryTopic))].filter(
      (groupId) => groupId === (this.groupId ?? groupId),
    );
    const withParkIn = retrying.filter((groupId) => !names.has(parkedTopicOf(groupId)));
    const counts: OverviewCount[] = [];
    let isComplete = true;
    // The likely topics come first, because the reads are limited.
    for (const topic of topics.toSorted((a, b) => (a.retentionMs ?? 0) - (b.retentionMs ?? 0))) {
      const { name, isInternal, records, retentionMs } = topic;
      if (isInternal || records === 0 || isRetry(name)) continue;
      const owner = groupOfParkedTopic(name);
      if (owner === undefined) {
        if (withParkIn.length === 0 && (retrying.length === 0 || retentionMs !== -1)) continue;
        const holdsLetters = await this.once([name], false, () => this.endsWithLetter(topic));
        isComplete &&= holdsLetters !== undefined;
        if (!holdsLetters) continue;
      } else if (owner !== (this.groupId ?? owner) && withParkIn.length === 0) continue;
      counts.push(
        ...(await this.countIn(topic, 'consumer', owner ? [owner, ...retrying] : retrying)),
      );
    }
    const unfound = withParkIn.filter((groupId) => !counts.some((one) => one.groupId === groupId));
    return [...counts, ...(isComplete ? [] : unfound.map((groupId) => ({ groupId })))];
  }

  private async ofShareGroups(topics: readonly TopicSummary[]): Promise<OverviewCount[]> {
    if (this.groupId !== undefined) return [];
    const counts: OverviewCount[] = [];
    const groups = (await this.view<GroupsView>('/v1/groups'))?.groups ?? [];
    const shares = groups.filter(({ type }) => type === 'share');
    // The configs of many groups are read again only when topics come or go.
    const version = 2 * shares.length > READS_MAX ? topics.length : Date.now();
    for (const { groupId } of shares) {
      const path = `/v1/groups/${encodeURIComponent(groupId)}`;
      const group = await this.once([path, version], undefined, () => this.view<GroupView>(path));
      const topic = topics.find(({ name }) => name === group?.rules?.deadLetterTopic);
      if (group === undefined) counts.push({ groupId });
      else if (topic !== undefined) counts.push(...(await this.countIn(topic, 'share', [groupId])));
    }
    return counts;
  }

  /** If the topic cannot be read, the first of the groups stands for all. */
  private async countIn(
    { name: topic, records, written, withoutLeader }: TopicSummary,
    groupType: DeadLetterSource['groupType'],
    groupIds: readonly string[],
  ): Promise<OverviewCount[]> {
    const unknown = [{ groupId: groupIds[0]! }];
    if (!records) return records === null && withoutLeader > 0 ? unknown : [];
    const queue = { groupId: undefined, groupType, topic, decompress };
    const owners = await this.once([topic, groupType, written, records], [], async () =>
      (await listDeadLetters(this.broker, queue, OFFSETS_MAX)).map(({ groupId }) => groupId),
    );
    if (owners === undefined) return unknown;
    return [...new Set(groupIds)].flatMap((groupId) => {
      const count = owners.filter((owner) => owner === groupId).length;
      const bound = records > OFFSETS_MAX && ({ bound: 'at least' } as const);
      return count === 0 ? [] : { groupId, groupType, topic, count, ...bound };
    });
  }

  /** True if the topic's first partition with records ends with a dead letter or its receipt. */
  private async endsWithLetter({ name: topic, partitions }: TopicSummary): Promise<boolean> {
    for (let partition = 0; partition < partitions; partition += 1) {
      const records = recordsOf(this.broker, { topic, partition }, { from: -1, decompress });
      for await (const record of records)
        return hasLetterHeaders(record) || textOf(record, SETTLED_HEADER) !== undefined;
    }
    return false;
  }

  /** Reads unless the result for `key` is known. Resolves with undefined if it cannot read now. */
  private async once<Result>(
    key: readonly unknown[],
    ifDenied: Result,
    read: () => Promise<Result>,
  ): Promise<Result | undefined> {
    const name = JSON.stringify(key);
    let result = (this.current.get(name) ?? this.previous.get(name)) as Result | undefined;
    if (result === undefined && (this.readsLeft -= 1) >= 0) {
      result = await read().catch(({ errorName }: { errorName?: string }) =>
        errorName === 'TOPIC_AUTHORIZATION_FAILED' ? ifDenied : undefined,
      );
    }
    this.current.set(name, result);
    return result;
  }

  /**
   * Reads the broker's JSON view at `path` once, instead of watching it for changes. Resolves with
   * undefined if the read fails for now, and with an empty object if it is refused.
   */
  private view<Shape>(path: string): Promise<Shape | undefined> {
    return new Promise((resolve) => {
      const finish = (value?: unknown): void => {
        watch.close();
        resolve(value as Shape | undefined);
      };
      const fail = ({ retriable }: BrokerError): void => finish(retriable ? undefined : {});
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
