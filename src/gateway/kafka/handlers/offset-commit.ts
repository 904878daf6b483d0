/**
 * OffsetCommit, 2 to 10. How long the offsets are to be kept (2 to 4) is for the broker to say, as in Kafka since 2.1; from
 * 10 on topics have ids for names.
 *
 * kafkajs's `resetOffsets` commits -2 and means "the earliest". It is where the log starts that is committed then: of a
 * negative offset readers only learn that there is none, and then each does as it likes.
 */
import type { LocalBroker } from '../../../broker/local-api.ts';
import type { OffsetToCommit, PartitionOutcome } from '../../../group/requests.ts';
import { BrokerError, ERRORS } from '../../../model/errors.ts';
import { byPartition } from '../by-partition.ts';
import type { Handler } from '../call.ts';
import { groupErrorCode, groupRefusal } from '../error-codes.ts';
import { identityOf, offsetsOf } from '../group-members.ts';

/** Kafka's. */
const EARLIEST = -2;
/** From this version on, a client knows that its generation may be the epoch of a member. */
const EPOCHS_FROM = 9;

export const offsetCommit: Handler<'OffsetCommit'> = async ({ version, body }, at) => {
  const { broker, workarounds } = at;
  // Looked up once: an id that becomes known meanwhile must not be taken for one whose offsets were committed.
  const names = body.topics.map((topic) =>
    version >= 10 ? broker.own.topicName(topic.topicId) : topic.name,
  );
  const draftOf = (codeOf: (name: string, partition: number) => number) => ({
    topics: body.topics.map((topic, at) => {
      const name = names[at];
      const partitions = topic.partitions.map(({ partitionIndex }) => ({
        partitionIndex,
        errorCode: name === undefined ? ERRORS.UNKNOWN_TOPIC_ID.code : codeOf(name, partitionIndex),
      }));
      return { name: topic.name, topicId: topic.topicId, partitions };
    }),
  });
  const wanted = body.topics.flatMap((topic, at) => offsetsOf(topic, names[at]));
  try {
    const located =
      workarounds.commitsEarliest && wanted.some(({ offset }) => offset === EARLIEST)
        ? await Promise.all(wanted.map((one) => withEarliest(one, broker)))
        : wanted;
    const { partitions } = await broker.own.group({
      kind: 'commit-offsets',
      ...identityOf({ ...body, generationId: body.generationIdOrMemberEpoch }),
      offsets: located.filter((one) => 'offset' in one),
      ...(version < EPOCHS_FROM && { predatesEpochs: true }),
    });
    const failed = located.filter((one) => 'error' in one);
    const outcomeOf = byPartition<PartitionOutcome>([...partitions, ...failed]);
    return draftOf((name, partition) => groupErrorCode(outcomeOf(name, partition)?.error));
  } catch (error) {
    const { errorCode } = groupRefusal(error);
    return draftOf(() => errorCode);
  }
};

/** A partition that is gone must not keep the others from being committed. */
async function withEarliest(
  one: OffsetToCommit,
  broker: LocalBroker,
): Promise<OffsetToCommit | Required<PartitionOutcome>> {
  if (one.offset !== EARLIEST) return one;
  const { topic, partition } = one;
  const at = { kind: 'earliest' } as const;
  try {
    const { offset = EARLIEST } = await broker.listOffsets({ topic, partition, at });
    return { ...one, offset };
  } catch (error) {
    if (!(error instanceof BrokerError)) throw error;
    return { topic, partition, error: error.errorName };
  }
}
