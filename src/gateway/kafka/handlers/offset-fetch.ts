/**
 * OffsetFetch, 1 to 10, at any broker, since kafkajs's admin asks only once: one group up to 7, a list of groups from 8
 * on. Null topics ask for all that the group has (2+). With requireStable (7+), a partition for which a transaction has sent
 * an offset gets an error, and the client asks again. Of version 1 each partition has the error that concerns the group.
 */
import { refusalOf } from '../../../broker/guard/access.ts';
import type { CommittedOffset } from '../../../group/requests.ts';
import { BrokerError, ERRORS } from '../../../model/errors.ts';
import type { RequestBody, ResponseDraft } from '../../../protocol/kafka/registry.ts';
import { byPartition, byTopic } from '../by-partition.ts';
import type { CallContext, Handler } from '../call.ts';
import { groupRefusal, NO_ERROR } from '../error-codes.ts';
import { PATIENT } from '../group-members.ts';
import { NO_ID, unknownTopicId } from '../topic-ids.ts';

type GroupAsked = RequestBody<'OffsetFetch'>['groups'][number] & {
  readonly requireStable: boolean;
};
type GroupDraft = NonNullable<ResponseDraft<'OffsetFetch'>['groups']>[number];
type TopicDraft = GroupDraft['topics'][number];

/** Kafka's answer if nothing is committed. */
const NOTHING = { committedOffset: -1, metadata: '' };

export const offsetFetch: Handler<'OffsetFetch'> = async ({ version, body }, at) => {
  const { requireStable } = body;
  if (version >= 8) {
    const groups = body.groups.map((group) => fetchGroup({ ...group, requireStable }, version, at));
    return { groups: await Promise.all(groups) };
  }
  const { groupId, topics } = body;
  const asked = topics?.map((topic) => ({ ...topic, topicId: NO_ID })) ?? null;
  const group = { groupId, topics: asked, memberId: null, memberEpoch: -1, requireStable };
  const fetched = await fetchGroup(group, version, at);
  return { topics: fetched.topics.map(withName), errorCode: fetched.errorCode };
};

function withName({ name = '', partitions }: TopicDraft): TopicDraft & { name: string } {
  return { name, partitions };
}

async function fetchGroup(
  asked: GroupAsked,
  version: number,
  context: CallContext,
): Promise<GroupDraft> {
  const { groupId, topics } = asked;
  try {
    // Looked up before: an id that becomes known meanwhile must not be taken for one that was asked for.
    const names = topics && (await namesOf(topics, version, context.broker));
    return await fetchNamed(asked, names, version, context);
  } catch (error) {
    const { errorCode } = groupRefusal(error, 'OffsetFetch');
    const failed = version === 1 ? (topics ?? []) : [];
    return { groupId, errorCode, topics: failed.map((topic) => failedTopic(topic, errorCode)) };
  }
}

/** Java's consumer ends when there is no such topic. But it may be so new that this broker has not heard of it yet. */
async function namesOf(
  topics: NonNullable<GroupAsked['topics']>,
  version: number,
  { own }: CallContext['broker'],
): Promise<(string | undefined)[]> {
  const lookUp = () =>
    topics.map(({ name, topicId }) => (version >= 10 ? own.topicName(topicId) : name));
  const names = lookUp();
  if (!names.includes(undefined)) return names;
  await own.metadataCaughtUp().catch(refuseForNow);
  return lookUp();
}

async function fetchNamed(
  { groupId, memberId, memberEpoch, topics, requireStable }: GroupAsked,
  names: readonly (string | undefined)[] | null,
  version: number,
  { broker, access }: CallContext,
): Promise<GroupDraft> {
  const refusals = names?.map((name) =>
    name === undefined ? unknownTopicId() : refusalOf(access, 'describe', { kind: 'topic', name }),
  );
  const partitions = topics?.flatMap(({ partitionIndexes }, at) => {
    const topic = names![at];
    if (topic === undefined || refusals![at] !== undefined) return [];
    return partitionIndexes.map((partition) => ({ topic, partition }));
  });
  const { offsets } = await broker.group(
    {
      kind: 'fetch-offsets',
      groupId,
      ...(memberId === null || memberEpoch < 0 ? {} : { memberId, generationId: memberEpoch }),
      ...(partitions === undefined ? {} : { partitions }),
    },
    PATIENT,
  );
  if (topics === null) {
    const all = allTopics(offsets, requireStable);
    const named = version < 10 ? all : await withIds(all, broker);
    return { groupId, errorCode: NO_ERROR, topics: named };
  }
  const offsetOf = byPartition(offsets);
  const drafts = topics.map((topic, at) => {
    const name = names![at]!;
    const errorCode = refusals![at]?.code;
    return {
      name: topic.name,
      topicId: topic.topicId,
      partitions: topic.partitionIndexes.map((partition) =>
        errorCode === undefined
          ? partitionOf(partition, offsetOf(name, partition), requireStable)
          : { ...NOTHING, partitionIndex: partition, errorCode },
      ),
    };
  });
  return { groupId, errorCode: NO_ERROR, topics: drafts };
}

function allTopics(offsets: readonly CommittedOffset[], requireStable: boolean): TopicDraft[] {
  return Array.from(byTopic(offsets), ([name, committed]) => ({
    name,
    partitions: committed.map((one) => partitionOf(one.partition, one, requireStable)),
  }));
}

/**
 * Leaves out topics that are deleted, because they have no id any more. A topic that this broker has not heard of yet
 * must not be left out: without its offset, a consumer would start somewhere else.
 */
async function withIds(
  topics: readonly TopicDraft[],
  broker: CallContext['broker'],
): Promise<TopicDraft[]> {
  const describe = async () => {
    const described = await broker.describeTopics(topics.map(({ name = '' }) => name));
    return new Map(described.map((one) => [one.name, one]));
  };
  let described = await describe();
  if (topics.some(({ name }) => described.get(name!)?.topicId === undefined)) {
    await broker.own.metadataCaughtUp().catch(refuseForNow);
    described = await describe();
  }
  return topics.flatMap((topic) => {
    const found = described.get(topic.name!);
    const isKnown = found !== undefined && found.error?.name !== 'LEADER_NOT_AVAILABLE';
    if (!isKnown) throw new BrokerError('COORDINATOR_LOAD_IN_PROGRESS');
    return found.topicId === undefined ? [] : [{ ...topic, topicId: found.topicId }];
  });
}

/** This error makes all clients ask again, and none of them fails. */
function refuseForNow(error: unknown): never {
  if (!(error instanceof BrokerError)) throw error;
  throw new BrokerError('COORDINATOR_LOAD_IN_PROGRESS');
}

function partitionOf(
  partitionIndex: number,
  committed: CommittedOffset | undefined,
  requireStable: boolean,
): TopicDraft['partitions'][number] {
  if (requireStable && committed?.isUnstable === true) {
    return { ...NOTHING, partitionIndex, errorCode: ERRORS.UNSTABLE_OFFSET_COMMIT.code };
  }
  if (committed?.offset === undefined) return { ...NOTHING, partitionIndex, errorCode: NO_ERROR };
  const { offset, leaderEpoch = -1, metadata } = committed;
  return {
    partitionIndex,
    committedOffset: offset,
    committedLeaderEpoch: leaderEpoch,
    metadata,
    errorCode: NO_ERROR,
  };
}

function failedTopic(
  { name, partitionIndexes }: NonNullable<GroupAsked['topics']>[number],
  errorCode: number,
): TopicDraft {
  const partitions = partitionIndexes.map((partitionIndex) => ({
    ...NOTHING,
    partitionIndex,
    errorCode,
  }));
  return { name, partitions };
}
