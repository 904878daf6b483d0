/** Programs that use the admin client. */
import type { KafkaJSDeleteGroupsError } from 'kafkajs';
import { WAIT_MS_MAX } from '../../support/time-limits.ts';
import { program } from './compare.ts';
import { describeError, outcome, range, RETRY, shape, status, until, untyped } from './trial.ts';

const MISSING = ['ok', 'KafkaJSNotImplemented'] as const;
const PLACEMENT = '`replicaAssignment` and `assignments`';
const DRY_RUN = '`validateOnly` in `createPartitions` and `alterConfigs`';
const RESULTS = 'Results without information';

export const ADMIN = [
  program(
    'creates topics',
    async (t) => {
      const [admin, { topic }] = [await t.admin(), t];
      const create = (one: object, options?: object) =>
        admin
          .createTopics({ topics: [{ topic, ...one }], timeout: 60_000, ...options })
          .catch((error: AggregateError) =>
            [error, ...(error.errors ?? [])].map((each) => describeError(each)),
          );
      return {
        validated: [
          await create({}, { validateOnly: true, waitForLeaders: false }),
          (await admin.listTopics()).includes(topic),
        ],
        created: await create({
          numPartitions: 2,
          replicationFactor: 1,
          configEntries: [{ name: 'cleanup.policy', value: 'compact' }],
        }),
        again: await create({}),
        partly: await create({}, { topics: [{ topic }, { topic: `${topic}-2` }] }),
        twice: await create({}, { topics: [{ topic }, { topic }] }),
        none: await create({}, { topics: [], waitForLeaders: false }),
        badName: await create({ topic: 'no good' }),
        noPartitions: await create({ topic: `${topic}-3`, numPartitions: 0 }),
        tooManyReplicas: await create({ topic: `${topic}-4`, replicationFactor: 9 }),
        badConfig: await create({
          topic: `${topic}-5`,
          configEntries: [{ name: 'no', value: 'x' }],
        }),
        assigned: await create({
          topic: `${topic}-6`,
          replicaAssignment: [{ partition: 0, replicas: [1] }],
        }),
        metadata: await admin.fetchTopicMetadata({ topics: [topic] }),
      };
    },
    { [PLACEMENT]: { assigned: [true, ['KafkaJSNotImplemented']] } },
  ),

  program(
    'adds partitions',
    async (t) => {
      await t.fill(0);
      const [admin, { topic }] = [await t.admin(), t];
      const add = (one: object, options?: object) =>
        outcome(() =>
          admin.createPartitions({
            topicPartitions: [{ topic, count: 3, ...one }],
            timeout: 60_000,
            ...options,
          }),
        );
      await t.fill(0, 1, `${topic}-2`);
      return {
        validated: await add({}, { validateOnly: true }),
        added: await add({}),
        fewer: await add({ count: 2 }),
        partly: await add(
          {},
          {
            topicPartitions: [
              { topic: `${topic}-no`, count: 2 },
              { topic, count: 4 },
            ],
          },
        ),
        assigned: await add({ topic: `${topic}-2`, count: 2, assignments: [[1]] }),
      };
    },
    {
      [PLACEMENT]: { assigned: MISSING },
      [DRY_RUN]: { validated: MISSING },
      [RESULTS]: { added: ['ok', true] },
    },
  ),

  program('lists an unknown or repeated name', async (t) => {
    await t.fill(1);
    const [admin, { topic, groupId }] = [await t.admin(), t];
    return {
      metadata: await status(() => admin.fetchTopicMetadata({ topics: [topic, topic] })),
      offsets: await status(() => admin.fetchOffsets({ groupId, topics: [topic, topic] })),
      groups: await status(() => admin.describeGroups([groupId, groupId])),
      oneTopic: await outcome(() => admin.fetchOffsets(untyped({ groupId, topic }))),
      deleted: await outcome(() =>
        admin.deleteTopics({ topics: [`${topic}-no`, topic], timeout: 60_000 }),
      ),
      isLeft: (await admin.listTopics()).includes(topic),
    };
  }),

  program('deletes a topic while it waits to retry one that does not exist', async (t) => {
    await t.fill(0);
    const waitMs = 2 * WAIT_MS_MAX;
    const retry = { ...RETRY, retries: 1, initialRetryTime: waitMs, maxRetryTime: waitMs };
    const admin = t.own(t.client({ retry }).admin());
    await admin.connect();
    void status(() => admin.deleteTopics({ topics: [`${t.topic}-no`, t.topic], timeout: 60_000 }));
    await until(async () => !(await t.setup.admin.listTopics()).includes(t.topic));
  }),

  program('asks about an unknown topic', async (t) => {
    const [admin, { topic, groupId }] = [
      t.own(t.client({ retry: { ...RETRY, retries: 1 } }).admin()),
      t,
    ];
    return {
      metadata: await outcome(() => admin.fetchTopicMetadata({ topics: [topic] })),
      ends: await outcome(() => admin.fetchTopicOffsets(topic)),
      byTime: await outcome(() => admin.fetchTopicOffsetsByTimestamp(topic, 0)),
      offsets: await outcome(() => admin.fetchOffsets({ groupId, topics: [topic] })),
      reset: await outcome(() => admin.resetOffsets({ groupId, topic, earliest: true })),
      configs: await outcome(() =>
        admin.describeConfigs({ resources: [{ type: 2, name: topic }], includeSynonyms: false }),
      ),
    };
  }),

  program('looks up offsets, and moves a group to a time', async (t) => {
    await t.fill(0);
    const [admin, { topic, groupId }, nowMs] = [await t.admin(), t, Date.now()];
    await t.setup.producer.send({
      topic,
      messages: range(3).map((at) => ({ value: 'v', timestamp: String(nowMs + at) })),
    });
    const byTime = await Promise.all(
      [nowMs + 1, nowMs + 9, -1, -2, undefined].map((ms) =>
        admin.fetchTopicOffsetsByTimestamp(topic, ms),
      ),
    );
    const resolved = await admin.fetchOffsets({ groupId, topics: [topic], resolveOffsets: true });
    await admin.setOffsets({ groupId, topic, partitions: byTime[0]! });
    return {
      byTime,
      resolved,
      ends: await admin.fetchTopicOffsets(topic),
      all: await admin.fetchOffsets({ groupId }),
    };
  }),

  program('describes the cluster', async (t) => {
    const found = await (await t.admin()).describeCluster();
    return {
      ...found,
      brokers: found.brokers.map(({ port, ...rest }) => ({
        ...rest,
        isOwnPort: t.brokers[0]!.endsWith(`:${port}`),
      })),
    };
  }),

  program(
    'describes and alters configs',
    async (t) => {
      await t.fill(0);
      const admin = await t.admin();
      const { TOPIC, BROKER } = t.lib.ConfigResourceTypes;
      const resource = { type: TOPIC, name: t.topic };
      const alter = (value: string, validateOnly = false) =>
        admin.alterConfigs({
          validateOnly,
          resources: [{ ...resource, configEntries: [{ name: 'retention.ms', value }] }],
        });
      const describe = (includeSynonyms: boolean) =>
        admin.describeConfigs({
          includeSynonyms,
          resources: [{ ...resource, configNames: ['retention.ms', 'cleanup.policy'] }],
        });
      return {
        altered: (await alter('86400000')).resources,
        invalid: await status(() => alter('x')),
        validated: await status(() => alter('1', true)),
        ...(await describe(false).then(({ resources, ...rest }) => ({ ...rest, ...resources[0] }))),
        synonyms: (await describe(true)).resources[0]!.configEntries.some(
          (one) => one.configSynonyms.length > 0,
        ),
        broker: (
          await admin.describeConfigs({
            includeSynonyms: false,
            resources: [{ type: BROKER, name: '1', configNames: ['node.id', 'message.max.bytes'] }],
          })
        ).resources[0]!.configEntries,
      };
    },
    {
      [DRY_RUN]: { validated: MISSING },
      [RESULTS]: { throttleTime: [undefined, 0], errorMessage: [null, ''] },
      '`includeSynonyms`': { synonyms: [true, false] },
    },
  ),

  program(
    'alters one config after another',
    async (t) => {
      await t.fill(0);
      const admin = await t.admin();
      const resource = { type: t.lib.ConfigResourceTypes.TOPIC, name: t.topic };
      for (const name of ['retention.ms', 'segment.ms']) {
        const configEntries = [{ name, value: '86400000' }];
        await admin.alterConfigs({
          validateOnly: false,
          resources: [{ ...resource, configEntries }],
        });
      }
      const { resources } = await admin.describeConfigs({
        includeSynonyms: false,
        resources: [{ ...resource, configNames: ['retention.ms'] }],
      });
      return { isKept: resources[0]!.configEntries[0]!.configValue === '86400000' };
    },
    { '`alterConfigs`': { isKept: [false, true] } },
  ),

  program('lists, describes and deletes a group', async (t) => {
    await t.fill(1);
    const [admin, c, { topic, groupId }] = [await t.admin(), await t.consumer(), t];
    await c.run({ eachMessage: t.note });
    await t.handled(1);
    const { members, ...group } = (await admin.describeGroups([groupId])).groups[0]!;
    const remove = () =>
      admin
        .deleteGroups([groupId])
        .catch((error: KafkaJSDeleteGroupsError) => [
          describeError(error),
          error.groups?.map((one) => [one.groupId, one.errorCode, describeError(one.error)]),
        ]);
    const running = {
      group,
      members: shape(members),
      assignment: t.lib.AssignerProtocol.MemberAssignment.decode(members[0]!.memberAssignment),
      listed: (await admin.listGroups()).groups.filter((one) => one.groupId === groupId),
      reset: await status(() => admin.resetOffsets({ groupId, topic, earliest: true })),
      busy: await remove(),
    };
    await c.disconnect();
    return {
      ...running,
      deleted: await remove(),
      again: await remove(),
      gone: await admin.describeGroups([groupId]),
    };
  }),

  program(
    'deletes records',
    async (t) => {
      await t.fill(5);
      const [admin, { topic }] = [await t.admin(), t];
      // kafkajs needs the topic's metadata in its cache.
      await admin.fetchTopicOffsets(topic);
      const remove = async (offset: string, partition = 0) => [
        await admin
          .deleteTopicRecords({ topic, partitions: [{ partition, offset }] })
          .catch((error: { partitions?: { error: Error }[] }) =>
            [error, ...(error.partitions ?? []).map((one) => one.error)].map((one) =>
              describeError(one),
            ),
          ),
        (await admin.fetchTopicOffsets(topic))[0]!.low,
      ];
      return {
        some: await remove('2'),
        earlier: await remove('1'),
        beyond: await remove('9'),
        noPartition: await remove('1', 7),
        all: await remove('-1'),
      };
    },
    {
      '`deleteTopicRecords` beyond the end, or in an unknown partition': {
        beyond: [
          [['KafkaJSNonRetriableError'], '2'],
          [['KafkaJSDeleteTopicRecordsError', 'KafkaJSError'], '2'],
        ],
        noPartition: [
          [['KafkaJSDeleteTopicRecordsError', 'KafkaJSBrokerNotFound'], '2'],
          [['KafkaJSDeleteTopicRecordsError', 'KafkaJSError'], '2'],
        ],
      },
    },
  ),

  program('manages ACLs', async (t) => {
    const admin = await t.admin();
    const any = { resourceType: 1, resourcePatternType: 1, operation: 1, permissionType: 1 };
    const acl = {
      resourceType: 2,
      resourceName: t.topic,
      resourcePatternType: 3,
      principal: 'User:ann',
      host: '*',
      operation: 3,
      permissionType: 3,
    };
    return {
      created: await admin.createAcls({
        acl: [acl, { ...acl, operation: 4 }, { ...acl, resourcePatternType: 4, permissionType: 2 }],
      }),
      invalid: [
        await status(() => admin.createAcls({ acl: [] })),
        await status(() => admin.deleteAcls({ filters: [{ ...any, operation: untyped(99) }] })),
      ],
      matching: (
        await admin.describeAcls({ ...any, resourcePatternType: 2, resourceName: `${t.topic}-2` })
      ).resources,
      deleted: (await admin.deleteAcls({ filters: [acl, acl] })).filterResponses,
      left: (await admin.describeAcls({ ...any, resourceName: t.topic })).resources,
    };
  }),

  program('reassigns a partition', async (t) => {
    await t.fill(0);
    const [admin, { topic }] = [await t.admin(), t];
    return {
      altered: await status(() =>
        admin.alterPartitionReassignments({
          topics: [{ topic, partitionAssignment: [{ partition: 0, replicas: [1] }] }],
        }),
      ),
      rejected: await admin
        .alterPartitionReassignments({
          topics: [{ topic, partitionAssignment: [{ partition: 0, replicas: [9] }] }],
        })
        .catch((error: AggregateError) =>
          [error, ...(error.errors ?? [])].map((one) => describeError(one)),
        ),
      listed: await outcome(() =>
        admin.listPartitionReassignments({ topics: [{ topic, partitions: [0] }] }),
      ),
    };
  }),

  program('passes invalid arguments to an admin client', async (t) => {
    const admin = await t.admin();
    const names = [
      'createTopics',
      'deleteTopics',
      'createPartitions',
      'fetchTopicOffsets',
      'fetchTopicOffsetsByTimestamp',
      'fetchOffsets',
      'setOffsets',
      'resetOffsets',
      'describeConfigs',
      'alterConfigs',
      'deleteGroups',
      'deleteTopicRecords',
    ] as const;
    for (const name of names) t.seen.push(name, await status(() => admin[name](untyped({}))));
  }),
];
