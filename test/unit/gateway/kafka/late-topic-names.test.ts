// Goal: OffsetCommit and OffsetFetch never return a wrong result for a topic id that this broker
// does not know yet.
// Method: a Kafka session runs against a fake broker, and the test decides when that broker learns
// of the topic.
import { describe, expect, it } from 'vitest';
import type { TopicDescription } from '../../../../src/api/broker-api.ts';
import type { OwnReplicas } from '../../../../src/cluster/local-broker.ts';
import { BrokerError, ERRORS, type ErrorName } from '../../../../src/model/errors.ts';
import type {
  ApiName,
  RequestDraft,
  ResponseBody,
} from '../../../../src/protocol/kafka/api-registry.ts';
import { TOPIC_ID } from '../broker.ts';
import { settle } from '../recording-connection.ts';
import { localBroker, SessionWorld } from './session-world.ts';

const TOPIC = 'orders';
const COMMITTED = { topic: TOPIC, partition: 0, offset: 7, metadata: '' };
const KNOWN: TopicDescription = { name: TOPIC, topicId: TOPIC_ID, partitions: [] };

async function answerOf<Name extends ApiName>(
  world: SessionWorld,
  name: Name,
  draft: RequestDraft<Name>,
): Promise<ResponseBody<Name>> {
  world.ask(name, 10, draft);
  await settle();
  return world.take<Name>()[0]!.body;
}

describe('a topic id that becomes known while the coordinator handles the request', () => {
  /**
   * Creates a broker that does not know the topic id at first. The id becomes known as soon as a
   * request reaches the group coordinator. `asked` records the offsets or partitions that the
   * coordinator received.
   */
  function learning(): { world: SessionWorld; asked: unknown[] } {
    let isKnown = false;
    const asked: unknown[] = [];
    const group = (request: { kind: string; offsets?: unknown; partitions?: unknown }) => {
      asked.push(request.offsets ?? request.partitions);
      isKnown = true;
      return Promise.resolve({ kind: request.kind, partitions: [], offsets: [] });
    };
    const answering = { group: group as OwnReplicas['group'] };
    const topicName = () => (isKnown ? TOPIC : undefined);
    return { world: new SessionWorld(localBroker({ topicName, ...answering }, answering)), asked };
  }

  it('is still reported as UNKNOWN_TOPIC_ID in the OffsetCommit response', async () => {
    const { world, asked } = learning();
    const partitions = [{ partitionIndex: 0, committedOffset: 7, committedMetadata: '' }];
    const { topics } = await answerOf(world, 'OffsetCommit', {
      groupId: 'g',
      generationIdOrMemberEpoch: 1,
      memberId: 'm',
      topics: [{ topicId: TOPIC_ID, partitions }],
    });
    expect(asked).toEqual([[]]);
    expect(topics[0]!.partitions[0]!.errorCode).toBe(ERRORS.UNKNOWN_TOPIC_ID.code);
  });

  it('is still reported as UNKNOWN_TOPIC_ID in the OffsetFetch response', async () => {
    const { world, asked } = learning();
    const topics = [{ topicId: TOPIC_ID, partitionIndexes: [0] }];
    const { groups } = await answerOf(world, 'OffsetFetch', { groups: [{ groupId: 'g', topics }] });
    expect(asked).toEqual([[]]);
    expect(groups[0]!.topics[0]!.partitions[0]!.errorCode).toBe(ERRORS.UNKNOWN_TOPIC_ID.code);
  });
});

describe("an OffsetFetch for a topic id that is not in the broker's metadata yet", () => {
  const answerTo = async (metadataCaughtUp: (learn: () => void) => Promise<void>) => {
    let isKnown = false;
    const learn = (): void => void (isKnown = true);
    const own = {
      metadataCaughtUp: () => metadataCaughtUp(learn),
      topicName: () => (isKnown ? TOPIC : undefined),
    };
    const group = (() => Promise.resolve({ offsets: [COMMITTED] })) as never;
    const topics = [{ topicId: TOPIC_ID, partitionIndexes: [0] }];
    const world = new SessionWorld(localBroker(own, { group }));
    const { groups } = await answerOf(world, 'OffsetFetch', { groups: [{ groupId: 'g', topics }] });
    return groups[0]!;
  };

  it('returns the committed offsets, not an unknown topic error', async () => {
    const { errorCode, topics } = await answerTo(async (learn) => learn());
    expect(errorCode).toBe(0);
    expect(topics[0]!.partitions).toMatchObject([{ errorCode: 0, committedOffset: 7 }]);
  });

  it('gets a retriable error if the broker fails to catch up with the metadata log', async () => {
    const { errorCode } = await answerTo(() =>
      Promise.reject(new BrokerError('LEADER_NOT_AVAILABLE')),
    );
    expect(errorCode).toBe(ERRORS.COORDINATOR_LOAD_IN_PROGRESS.code);
  });
});

describe('an OffsetFetch request for all topics of a group', () => {
  const unknown = (name: ErrorName): TopicDescription => ({
    name: TOPIC,
    error: { name, message: '' },
    partitions: [],
  });
  const GONE = unknown('UNKNOWN_TOPIC_OR_PARTITION');

  /**
   * Sends an OffsetFetch request and returns the result. The broker's topic lookup returns `first`
   * until its metadata has caught up, and `then` afterward. If `then` is an error, catching up
   * fails.
   */
  async function fetched(
    first: TopicDescription,
    then?: TopicDescription | BrokerError,
  ): Promise<{ errorCode: number; offsets: (readonly [string, number])[] }> {
    let described = [first];
    const metadataCaughtUp = (): Promise<void> => {
      if (then instanceof BrokerError) return Promise.reject(then);
      described = then === undefined ? [] : [then];
      return Promise.resolve();
    };
    const group = (() => Promise.resolve({ offsets: [COMMITTED] })) as never;
    const describeTopics = () => Promise.resolve(described);
    const broker = localBroker({ metadataCaughtUp }, { group, describeTopics });
    const { groups } = await answerOf(new SessionWorld(broker), 'OffsetFetch', {
      groups: [{ groupId: 'g', topics: null }],
    });
    const { errorCode, topics } = groups[0]!;
    const offsets = topics.map(
      ({ topicId, partitions }) => [topicId, partitions[0]!.committedOffset] as const,
    );
    return { errorCode, offsets };
  }
  const WITH_OFFSETS = { errorCode: 0, offsets: [[TOPIC_ID, 7]] };
  const RETRIABLE_ERROR = { errorCode: ERRORS.COORDINATOR_LOAD_IN_PROGRESS.code, offsets: [] };

  it('returns the offsets without waiting for metadata updates if the broker already knows the topic', async () => {
    expect(await fetched(KNOWN, new BrokerError('NETWORK_EXCEPTION'))).toEqual(WITH_OFFSETS);
  });

  it.each([GONE, unknown('LEADER_NOT_AVAILABLE')])(
    "succeeds if a topic lookup fails with $error.name only until the broker's metadata has caught up",
    async (before) => {
      expect(await fetched(before, KNOWN)).toEqual(WITH_OFFSETS);
    },
  );

  it('leaves out the committed offsets of a topic that has been deleted', async () => {
    expect(await fetched(GONE, GONE)).toEqual({ errorCode: 0, offsets: [] });
  });

  it.each([
    ['its metadata cannot catch up', new BrokerError('LEADER_NOT_AVAILABLE')],
    ['the metadata partition is unreachable', new BrokerError('NETWORK_EXCEPTION')],
    ['the second topic lookup fails', unknown('LEADER_NOT_AVAILABLE')],
    ['the second topic lookup returns no entry for the topic', undefined],
  ])(
    'gets a retriable error if the broker cannot determine whether a topic still exists (here, %s)',
    async (_, then) => {
      expect(await fetched(GONE, then)).toEqual(RETRIABLE_ERROR);
    },
  );
});
