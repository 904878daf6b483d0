// Goal: a user cannot bypass the ACLs through share groups, consumer groups or transactions.
// Method: users who each lack one permission send requests to a simulated broker that enforces the
// ACLs.
import { describe, expect, test } from 'vitest';
import type { LocalBroker } from '../../../src/cluster/local-broker.ts';
import { deleteAcls } from '../../../src/broker/admin-operations/delete-acls.ts';
import { changeGroupConfigs } from '../../../src/broker/admin-operations/group-configs.ts';
import type { CallContext } from '../../../src/gateway/kafka/handler-types.ts';
import { consumerGroupDescribe } from '../../../src/gateway/kafka/handlers/consumer-group-describe.ts';
import { shareGroupDescribe } from '../../../src/gateway/kafka/handlers/share-group-describe.ts';
import {
  encodeAssignment,
  encodeSubscription,
} from '../../../src/features/groups/state/consumer-protocol/classic-bytes.ts';
import { ERRORS } from '../../../src/model/errors.ts';
import { commitOf, errorOf, joinRequest } from '../../support/group-member.ts';
import { userWith } from '../../support/guarded-users.ts';
import { LETTERS, onShareStage, QUEUE } from '../../support/share-stage.ts';
import { A, GROUP, onStage, type Stage } from '../../support/transaction-stage.ts';
import { acl } from '../../unit/broker/access-control/acl/acls.ts';

const ONE_BROKER = { brokers: 1, settings: { 'default.replication.factor': 1 } };
const DENIED = 'TOPIC_AUTHORIZATION_FAILED';
const TOPIC_NAME = 'errors.deadletterqueue.topic.name';
const COPY = 'errors.deadletterqueue.copy.record.enable';

function configure(broker: LocalBroker, groupId: string, changes: Record<string, string | null>) {
  return errorOf(broker.ask(changeGroupConfigs, { groupId, changes }));
}

function createLetterTopic(stage: Stage, name: string) {
  const configs = { 'errors.deadletterqueue.group.enable': 'true' };
  return stage.broker.createTopic({ name, configs });
}

describe('setting the dead-letter topic of a group', () => {
  test('requires write permission on that topic, whether or not the topic exists', () =>
    onShareStage(ONE_BROKER, async (queue, stage) => {
      await queue.useDeadLetters();
      const { broker } = await userWith(stage, 'bob', ['all group bob', 'all topic dlq.bob']);
      for (const name of [LETTERS.topic, ` ${LETTERS.topic} `, 'dlq.missing']) {
        expect(await configure(broker, 'bob', { [TOPIC_NAME]: name })).toBe(DENIED);
      }
      await createLetterTopic(stage, 'dlq.bob');
      expect(await configure(broker, 'bob', { [TOPIC_NAME]: 'dlq.bob' })).toBe('no error');
    }));

  test('requires write permission on the whole dead-letter topic, not only on certain record keys', () =>
    onShareStage(ONE_BROKER, async (_, stage) => {
      await createLetterTopic(stage, 'dlq.bob');
      const { broker } = await userWith(
        stage,
        'bob',
        ['all group bob', 'all topic dlq.bob'],
        [
          { operations: ['alter-configs'], group: 'bob' },
          { operations: ['write'], topic: 'dlq.bob', keyPrefix: 'c17/' },
        ],
      );
      expect(await configure(broker, 'bob', { [TOPIC_NAME]: 'dlq.bob' })).toBe(DENIED);
    }));

  test('requires create permission if the broker would have to create the topic', () => {
    const settings = {
      ...ONE_BROKER.settings,
      'errors.deadletterqueue.auto.create.topics.enable': true,
    };
    return onShareStage({ ...ONE_BROKER, settings }, async (_, stage) => {
      const { broker } = await userWith(stage, 'bob', ['all group bob', 'write topic dlq.bob']);
      expect(await configure(broker, 'bob', { [TOPIC_NAME]: 'dlq.bob' })).toBe(DENIED);
      await userWith(stage, 'bob', ['create topic dlq.bob']);
      expect(await configure(broker, 'bob', { [TOPIC_NAME]: 'dlq.bob' })).toBe('no error');
    });
  });

  test.each(['is running', 'has stopped'])(
    "requires read permission on the topics that the group consumes (the group's only member %s)",
    (how) =>
      onShareStage(ONE_BROKER, async (queue, stage) => {
        await createLetterTopic(stage, 'dlq.eve');
        const member = await queue.join('ann');
        if (how === 'has stopped') await member.leave();
        const permissions = [`alter-configs group ${QUEUE}`, 'all topic dlq.eve'];
        const { broker } = await userWith(stage, 'eve', permissions);
        const changes = { [TOPIC_NAME]: 'dlq.eve' };
        const refusal = broker.ask(changeGroupConfigs, { groupId: QUEUE, changes });
        await expect(refusal).rejects.toMatchObject({ errorName: DENIED });
        await expect(refusal).rejects.not.toThrow(A.topic);
        await queue.configure(changes);
        expect(await configure(broker, QUEUE, { [COPY]: 'true' })).toBe(DENIED);
        await userWith(stage, 'eve', [`read topic ${A.topic}`]);
        expect(await configure(broker, QUEUE, { [COPY]: 'true' })).toBe('no error');
      }),
  );

  test('requires read permission on each topic that the group subscribes to, even before the group has offsets in it', () =>
    onShareStage(ONE_BROKER, async (queue, stage) => {
      await createLetterTopic(stage, 'dlq.eve');
      await queue.join('ann', 1, { topics: ['not-created-yet'] });
      const permissions = [`alter-configs group ${QUEUE}`, 'all topic dlq.eve'];
      const { broker } = await userWith(stage, 'eve', permissions);
      expect(await configure(broker, QUEUE, { [TOPIC_NAME]: 'dlq.eve' })).toBe(DENIED);
      await userWith(stage, 'eve', ['read topic not-created-yet']);
      expect(await configure(broker, QUEUE, { [TOPIC_NAME]: 'dlq.eve' })).toBe('no error');
    }));

  test('does not let a user copy records without read permission by sending two config changes concurrently', () =>
    onShareStage(ONE_BROKER, async (queue, stage) => {
      await queue.useDeadLetters();
      await queue.configure({ [COPY]: 'false' });
      const member = await queue.join('ann');
      const permissions = [`alter-configs group ${QUEUE}`, `read topic ${LETTERS.topic}`];
      const { broker } = await userWith(stage, 'eve', permissions);
      const [copying] = await Promise.all([
        configure(broker, QUEUE, { [TOPIC_NAME]: null, [COPY]: 'true' }),
        configure(broker, QUEUE, { [TOPIC_NAME]: LETTERS.topic }),
      ]);
      await queue.add(['secret']);
      await member.tell('reject', await member.fetch());
      await stage.until(async () => (await queue.letters()).length, 1);
      expect(await queue.letters()).toMatchObject([{ value: '' }]);
      expect(copying).toBe(DENIED);
    }));

  test('requires no topic permissions if the dead-letter topic stays the same or is unset', () =>
    onShareStage(ONE_BROKER, async (queue, stage) => {
      await queue.useDeadLetters();
      await queue.join('ann');
      const { broker } = await userWith(stage, 'eve', [`alter-configs group ${QUEUE}`]);
      const same = { [TOPIC_NAME]: LETTERS.topic, [COPY]: 'true' };
      expect(await configure(broker, QUEUE, same)).toBe('no error');
      expect(await configure(broker, QUEUE, { [TOPIC_NAME]: null })).toBe('no error');
    }));
});

test("a client that can read only records with a given key prefix cannot see a share group's failure reasons or change its offsets", () =>
  onShareStage(ONE_BROKER, async (queue, stage) => {
    await queue.add(['job']);
    const member = await queue.join('ann');
    await member.tell('release', await member.fetch(), { reason: 'The mailbox of ann is full.' });
    await member.leave();
    const { broker } = await userWith(
      stage,
      'web',
      ['all topic *', 'all group *'],
      [
        { operations: ['read'], topic: A.topic, keyPrefix: 'c17/' },
        // Permission to write all keys must not count as permission to read them.
        { operations: ['write'], topic: A.topic },
        { operations: ['read', 'delete'], group: QUEUE },
      ],
    );
    const groupId = QUEUE;
    const { partitions } = await broker.share({ kind: 'offsets', groupId, withRecords: true });
    expect(partitions[0]).toMatchObject({ unfinished: 1, records: [{ attempts: 1 }] });
    expect(JSON.stringify(partitions)).not.toContain('mailbox');
    expect(
      await broker.share({ kind: 'set-offsets', groupId, partitions: [{ ...A, offset: 1 }] }),
    ).toMatchObject({ partitions: [{ error: { name: DENIED } }] });
    expect(
      await broker.share({ kind: 'delete-offsets', groupId, topics: [A.topic] }),
    ).toMatchObject({ topics: [{ error: { name: DENIED } }] });
    expect(await queue.progress()).toMatchObject({
      records: [{ reason: 'The mailbox of ann is full.' }],
    });
  }));

describe('a user who may describe a group but not its topic', () => {
  const client = { clientId: 'test', clientHost: '/host' };

  /** Renders byte arrays as text, because classic subscriptions and assignments contain names. */
  function textOf(response: unknown): string {
    return JSON.stringify(response, (_, value: unknown) =>
      value instanceof Uint8Array ? new TextDecoder().decode(value) : value,
    );
  }

  async function expectHidden(stage: Stage, groupId: string) {
    const user = await userWith(stage, 'eve', [`describe group ${groupId}`]);
    for (const request of [
      { kind: 'describe', groupIds: [groupId] },
      { kind: 'inspect', groupId },
    ] as const) {
      const response = textOf(await user.broker.group(request));
      expect(response).toContain('memberId');
      expect(response).not.toContain(A.topic);
    }
    const shown = await stage.broker.group({ kind: 'inspect', groupId });
    expect(textOf(shown)).toContain(A.topic);
    const body = { groupIds: [groupId], includeAuthorizedOperations: false };
    return [{ version: 1, body } as never, user as CallContext] as const;
  }

  test('does not see the topic name in the description of a group that uses the classic protocol', () =>
    onStage(ONE_BROKER, async (stage) => {
      const protocols = [{ name: 'range', metadata: encodeSubscription([A.topic]) }];
      const { memberId, generationId } = await stage.insist(() =>
        stage.broker.group<'join'>(
          joinRequest(GROUP, '', { protocols, requiresKnownMemberId: false }),
        ),
      );
      const assignment = encodeAssignment([{ topic: A.topic, partitions: [0] }], 0);
      const assignments = [{ memberId, assignment }];
      await stage.broker.group({
        kind: 'sync',
        groupId: GROUP,
        memberId,
        generationId,
        assignments,
      });
      await expectHidden(stage, GROUP);
    }));

  test.each([{ topics: [A.topic] }, { topics: [A.topic], regex: `${A.topic}.*` }])(
    'is not allowed to describe a KIP-848 group that subscribes to that topic (subscription %j)',
    (subscription) =>
      onStage(ONE_BROKER, async (stage) => {
        await stage.insist(() =>
          stage.broker.own.group(
            {
              kind: 'consumer-heartbeat',
              groupId: GROUP,
              memberId: 'ann',
              memberEpoch: 0,
              rebalanceTimeoutMs: 10_000,
              owned: [],
              ...client,
              ...subscription,
            },
            { mayDescribe: () => true },
          ),
        );
        expect(await consumerGroupDescribe(...(await expectHidden(stage, GROUP)))).toMatchObject({
          groups: [{ errorCode: ERRORS[DENIED].code, members: [] }],
        });
      }),
  );

  test('does not learn the topic name from a share group', () =>
    onShareStage(ONE_BROKER, async (queue, stage) => {
      await queue.join('ann');
      expect(await shareGroupDescribe(...(await expectHidden(stage, QUEUE)))).toMatchObject({
        groups: [{ errorCode: ERRORS[DENIED].code, members: [] }],
      });
    }));
});

test('adding offsets to a transaction requires write permission on its transactional id', () =>
  onStage(ONE_BROKER, async (stage) => {
    const permissions = ['all topic *', 'all group *', 'describe transactional-id pay'];
    const { broker } = await userWith(stage, 'eve', permissions);
    const transaction = { transactionalId: 'pay', producerId: 0, producerEpoch: 0 } as never;
    expect(await errorOf(broker.group({ ...commitOf(GROUP, A.topic, 1), transaction }))).toBe(
      'TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
    );
  }));

test('a share fetch returns the records that it acquired if the metadata gate closed while it waited', () =>
  onShareStage(ONE_BROKER, async (queue, stage) => {
    const { broker } = await userWith(stage, 'ann', [`read topic ${A.topic}`, 'all group *']);
    const member = await queue.join('ann');
    const limits = { recordsMax: 10, bytesMax: 1 << 20, waitMsMax: 5000 };
    const fetched = broker.share(
      { kind: 'fetch', ...member.identity, ...limits, topics: [A.topic] },
      member.connection,
    );
    await stage.pause(500);
    const gate = stage.cluster.node(1)['gate'];
    gate.status = 'behind';
    // The job stands for one that was written through another broker.
    gate.couldCommitAlone = () => false;
    await queue.add(['job']);
    expect((await fetched).partitions.flatMap(({ acquired }) => acquired)).toHaveLength(1);
  }));

test('a share fetch returns no records if the permission was revoked while it waited', () =>
  onShareStage(ONE_BROKER, async (queue, stage) => {
    const { broker } = await userWith(stage, 'eve', [`read topic ${A.topic}`, 'all group *']);
    const member = await queue.join('eve');
    const limits = { recordsMax: 10, bytesMax: 1 << 20, waitMsMax: 5000 };
    const fetched = broker.share(
      { kind: 'fetch', ...member.identity, ...limits, topics: [A.topic] },
      member.connection,
    );
    await stage.pause(500);
    await stage.broker.ask(deleteAcls, [acl(`allow User:eve read topic ${A.topic}`)]);
    await queue.add(['secret']);
    expect((await fetched).partitions).toMatchObject([
      { error: { name: DENIED }, batches: [], acquired: [] },
    ]);
  }));
