/**
 * `group seek` moves a group's committed offsets. It first makes a plan, which changes nothing, and
 * commits it only on request.
 */
import { shellOperand } from '../../base/shell-quoting.ts';
import type { BrokerApi } from '../../api/broker-api.ts';
import { countOf } from '../../base/format-units.ts';
import { sharesOf } from '../../broker/diagnostics/groups/describe-share-group.ts';
import { retryDelayOf } from '../../model/retry-topic.ts';
import { byTopicAndPartition, type TopicPartition } from '../../model/topic-partition.ts';
import { CliError } from '../cli-error.ts';
import { UnknownGroup } from './unknown-group.ts';
import type { StartAt } from '../consume/parse-offset-option.ts';
import { explainDeleted } from '../consume/resolve-offset-range.ts';
import { planOffsets, type SeekStep } from '../../api/group/seek-plan.ts';
import { findTopic } from '../find-topic.ts';
import { describeGroup, eachOf } from './group-offsets.ts';
import { itemError } from '../../api/group/item-error.ts';
import { problemOf } from '../../model/problem.ts';

export interface SeekRequest {
  readonly groupId: string;
  readonly to: StartAt;
  /**
   * The topics whose offsets are moved. Default: all topics for which the group has committed
   * offsets, except its retry topics. Moving those would drop waiting retries or repeat old ones.
   */
  readonly topics?: readonly string[];
  /** Move only this partition. Requires `topics` to name exactly one topic. */
  readonly partition?: number;
  /** Move to the log start if `to` has been deleted. */
  readonly allowsGaps?: boolean;
}

/**
 * Computes the new offsets without committing them. Throws if the group has members, because they
 * would continue from their own positions and overwrite the new offsets.
 */
export async function planSeek(broker: BrokerApi, request: SeekRequest): Promise<SeekStep[]> {
  const { groupId, to, allowsGaps = false } = request;
  const group = await describeGroup(broker, groupId);
  if (group === undefined && request.topics === undefined) throw new UnknownGroup(groupId);
  if (group !== undefined && group.members.length > 0) {
    throw new CliError(
      `Group "${groupId}" has ${countOf(group.members.length, 'member')}; its offsets can be moved only when it has none.`,
      'stop its consumers, then run the command again.',
    );
  }
  const { offsets } =
    group?.type === 'share'
      ? await startOffsetsOf(broker, groupId)
      : await broker.group({ kind: 'fetch-offsets', groupId });
  const committed = new Map(offsets.map((one) => [`${one.topic}/${one.partition}`, one.offset]));
  const read = offsets.filter(
    ({ topic, offset }) =>
      group?.type === 'share' ||
      (offset !== undefined && retryDelayOf(groupId, topic) === undefined),
  );
  const topics =
    request.topics ?? (await withoutDeleted(broker, [...new Set(read.map(({ topic }) => topic))]));
  const partitions = await partitionsOf(broker, topics, request.partition);
  const origins = partitions
    .toSorted(byTopicAndPartition)
    .map((tp) => ({ ...tp, from: committed.get(`${tp.topic}/${tp.partition}`) }));
  const { steps, refusal } = await planOffsets(broker, origins, to, allowsGaps).catch(
    explainDeleted,
  );
  if (refusal === undefined) return steps;
  throw new CliError(refusal, 'use --to end, or choose one partition with -t and -p.');
}

/** A group's offsets outlive their topic for a moment. */
async function withoutDeleted(broker: BrokerApi, names: readonly string[]): Promise<string[]> {
  const topics = names.length === 0 ? [] : await broker.describeTopics(names);
  return topics
    .filter(({ error }) => error?.name !== 'UNKNOWN_TOPIC_OR_PARTITION')
    .map(({ name }) => name);
}

/** Counts the unfinished retries in the retry topics that the seek does not move. */
export async function countKeptRetries(
  broker: BrokerApi,
  groupId: string,
  steps: readonly SeekStep[],
): Promise<number> {
  const isKept = (topic: string): boolean =>
    retryDelayOf(groupId, topic) !== undefined && !steps.some((step) => step.topic === topic);
  const { offsets } = await broker.group({ kind: 'fetch-offsets', groupId });
  const counts = await eachOf(
    offsets.filter(({ topic }) => isKept(topic)),
    async ({ topic, partition, offset = 0 }) => {
      const end = await broker.listOffsets({ topic, partition, at: { kind: 'latest' } });
      return Math.max((end.offset ?? 0) - offset, 0);
    },
  );
  return counts.reduce((sum, count) => sum + count, 0);
}

async function startOffsetsOf(broker: BrokerApi, groupId: string) {
  const { partitions } = await sharesOf(broker).share<'offsets'>({ kind: 'offsets', groupId });
  return { offsets: partitions.map((one) => ({ ...one, offset: one.startOffset })) };
}

/**
 * Sets a share group's start offsets. Doing so also resets the delivery counts in those partitions.
 * If no group has this id, a share group is created.
 */
export async function seekShares(
  broker: BrokerApi,
  groupId: string,
  steps: readonly SeekStep[],
): Promise<void> {
  const { partitions } = await sharesOf(broker).share<'set-offsets'>({
    kind: 'set-offsets',
    groupId,
    partitions: steps.map(({ topic, partition, to }) => ({ topic, partition, offset: to })),
  });
  const refused = partitions.find(({ error }) => error !== undefined);
  if (refused?.error === undefined) return;
  const { text, next } = problemOf(refused.error);
  throw new CliError(
    `The offset of ${refused.topic}/${refused.partition} was not moved: ${text}`,
    next ?? nextStep(refused.error.name, groupId),
  );
}

/**
 * Commits the planned offsets. The commit carries no member id, so the coordinator rejects it if a
 * consumer has joined the group since the plan was made.
 */
export async function commitSeek(
  broker: BrokerApi,
  groupId: string,
  steps: readonly SeekStep[],
): Promise<void> {
  const { partitions } = await broker.group({
    kind: 'commit-offsets',
    groupId,
    generationId: -1,
    memberId: '',
    offsets: steps.map(({ topic, partition, to }) => ({
      topic,
      partition,
      offset: to,
      metadata: '',
    })),
  });
  const refused = partitions.find(({ error }) => error !== undefined);
  if (refused?.error === undefined) return;
  const { text, next } = problemOf(itemError(refused.error, 'read', refused.topic));
  throw new CliError(
    `The offset of ${refused.topic}/${refused.partition} was not moved: ${text}`,
    next ?? nextStep(refused.error, groupId),
  );
}

/** An authorization error brings its own. */
function nextStep(errorName: string, groupId: string): string | undefined {
  if (errorName === 'TOPIC_AUTHORIZATION_FAILED') return undefined;
  return `check the group with: npx flotilla group describe ${shellOperand(groupId)}`;
}

async function partitionsOf(
  broker: BrokerApi,
  topics: readonly string[],
  partition: number | undefined,
): Promise<TopicPartition[]> {
  const found = await eachOf(topics, (topic) => findTopic(broker, topic, partition));
  return found.flatMap(({ name, partitions }) =>
    partitions
      .filter((one) => partition === undefined || one.partition === partition)
      .map((one) => ({ topic: name, partition: one.partition })),
  );
}
