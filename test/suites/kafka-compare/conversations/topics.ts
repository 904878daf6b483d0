/**
 * Creates, describes and deletes topics, and adds partitions to them. Afterward, topic `a` (with 2
 * partitions) and topic `b` still exist.
 */
import { NO_ID } from '../../../../src/gateway/kafka/topic-ids.ts';
import { uuid } from '../../../../src/model/ids.ts';
import type { RequestDraft } from '../../../../src/protocol/kafka/api-registry.ts';
import type { Side } from '../side.ts';
import { createTopics } from './create-topics.ts';
import { inVersions } from './in-versions.ts';

type Wanted = RequestDraft<'CreateTopics'>['topics'][number];

const STRANGE_ID = uuid('3q2-7wAAAAAAAAAAAAAAAQ');

const topic = (name: string, more: Partial<Wanted> = {}): Wanted => {
  return { name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [], ...more };
};
const creation = (...topics: Wanted[]) => ({ topics, timeoutMs: 10_000, validateOnly: false });
const config = (name: string, value: string | null): Partial<Wanted> => {
  return { configs: [{ name, value }] };
};

export async function topics(side: Side): Promise<void> {
  await createTopics(side, { a: 2, b: 2 });
  await create(side);
  await describe(side);
  await extend(side);
  await remove(side);
}

async function create(side: Side): Promise<void> {
  await inVersions(side, 'CreateTopics', {
    'one topic': (version) => creation(topic(`made-${version}`, { numPartitions: 2 })),
    'the defaults of the broker': (version) =>
      creation(topic(`default-${version}`, { numPartitions: -1, replicationFactor: -1 })),
    'a topic that already exists': () => creation(topic('a')),
    'the same topic twice': (version) =>
      creation(topic(`twice-${version}`), topic(`twice-${version}`)),
    'no topics': () => creation(),
    'only checked': (version) => ({ ...creation(topic(`checked-${version}`)), validateOnly: true }),
    'validate only, with a config': (version) => {
      const checked = topic(`checked-${version}`, config('retention.ms', '5000'));
      return { ...creation(checked), validateOnly: true };
    },
    'validate only, for an existing topic': () => ({ ...creation(topic('a')), validateOnly: true }),
    'an empty name': () => creation(topic('')),
    'the name .': () => creation(topic('.')),
    'a name with a space': () => creation(topic('a b')),
    'a name of 250 characters': () => creation(topic('x'.repeat(250))),
    'a name with a dot': (version) => creation(topic(`dot.${version}`)),
    'a name that collides because it has an underscore instead of the dot': (version) =>
      creation(topic(`dot_${version}`)),
    'no partitions': () => creation(topic('none', { numPartitions: 0 })),
    '-2 partitions': () => creation(topic('none', { numPartitions: -2 })),
    'no replicas': () => creation(topic('none', { replicationFactor: 0 })),
    'too many replicas': () => creation(topic('none', { replicationFactor: 2 })),
    'a manual assignment': (version) =>
      creation(
        topic(`placed-${version}`, {
          numPartitions: -1,
          replicationFactor: -1,
          assignments: [{ partitionIndex: 0, brokerIds: [1] }],
        }),
      ),
    'a manual assignment together with a count': () =>
      creation(topic('none', { assignments: [{ partitionIndex: 0, brokerIds: [1] }] })),
    'assigned to a broker that does not exist': () =>
      creation(
        topic('none', {
          numPartitions: -1,
          replicationFactor: -1,
          assignments: [{ partitionIndex: 0, brokerIds: [9] }],
        }),
      ),
    'partition 1 without partition 0': () =>
      creation(
        topic('none', {
          numPartitions: -1,
          replicationFactor: -1,
          assignments: [{ partitionIndex: 1, brokerIds: [1] }],
        }),
      ),
    'a config': (version) => creation(topic(`config-${version}`, config('retention.ms', '5000'))),
    'an unknown config': () => creation(topic('none', config('nonsense', '1'))),
    'a config with a wrong value': () => creation(topic('none', config('retention.ms', 'soon'))),
    'a config without a value': (version) =>
      creation(topic(`null-${version}`, config('retention.ms', null))),
  });
}

async function describe(side: Side): Promise<void> {
  const byName = (name: string) => ({ topics: [{ name }], allowAutoTopicCreation: false });
  await inVersions(side, 'Metadata', {
    'a topic': () => byName('a'),
    // Version 0 has no `allowAutoTopicCreation` field, so its request creates the topic. It uses a
    // different name, so that the topic `nothing` stays missing for the other requests.
    'a topic that does not exist': (version) => byName(version === 0 ? 'made-up' : 'nothing'),
    'an invalid topic name': () => byName('a b'),
    'with authorized operations': () => ({
      ...byName('a'),
      includeTopicAuthorizedOperations: true,
      includeClusterAuthorizedOperations: true,
    }),
    'an auto-created topic': (version) => ({
      topics: [{ name: `asked-for-${version}` }],
      allowAutoTopicCreation: true,
    }),
  });
  await side.ask('no topics', 'Metadata', 13, { topics: [] });
  await side.ask('an unknown id', 'Metadata', 12, {
    topics: [{ name: null, topicId: STRANGE_ID }],
  });
  await inVersions(side, 'DescribeTopicPartitions', {
    'two topics': () => ({ topics: [{ name: 'a' }, { name: 'nothing' }] }),
    'one partition at a time': () => ({
      topics: [{ name: 'a' }, { name: 'b' }],
      responsePartitionLimit: 1,
    }),
    'from a cursor': () => ({
      topics: [{ name: 'a' }, { name: 'b' }],
      cursor: { topicName: 'a', partitionIndex: 1 },
    }),
    'an invalid topic name': () => ({ topics: [{ name: 'a b' }] }),
  });
}

async function extend(side: Side): Promise<void> {
  type Extended = RequestDraft<'CreatePartitions'>['topics'][number];
  const to = (count: number, more: Partial<Extended> = {}, name = 'b') => ({
    topics: [{ name, count, assignments: null, ...more }],
    timeoutMs: 10_000,
    validateOnly: false,
  });
  await inVersions(side, 'CreatePartitions', {
    'one more': (version) => to(3 + version),
    'the current partition count': () => to(2, {}, 'a'),
    fewer: () => to(1, {}, 'a'),
    'of a topic that does not exist': () => to(2, {}, 'nothing'),
    'the same topic twice': () => ({
      ...to(9),
      topics: [...to(9).topics, ...to(8).topics],
    }),
    'only checked': () => ({ ...to(9), validateOnly: true }),
    'a manual assignment with too few entries': () => to(9, { assignments: [{ brokerIds: [1] }] }),
    'assigned to a broker that does not exist': () => to(7, { assignments: [{ brokerIds: [9] }] }),
  });
}

async function remove(side: Side): Promise<void> {
  const named = (version: number, ...names: string[]) =>
    version < 6
      ? { topicNames: names, timeoutMs: 10_000 }
      : { topics: names.map((name) => ({ name, topicId: NO_ID })), timeoutMs: 10_000 };
  await inVersions(side, 'DeleteTopics', {
    'a topic': (version) => named(version, `made-${version === 1 ? 2 : 7}`),
    'a topic that does not exist': (version) => named(version, 'nothing'),
    'the same topic twice': (version) => named(version, 'default-2', 'default-2'),
    'no topics': (version) => named(version),
  });
  await side.ask('an unknown id', 'DeleteTopics', 6, {
    topics: [{ name: null, topicId: STRANGE_ID }],
    timeoutMs: 10_000,
  });
  await side.ask('no name and no id', 'DeleteTopics', 6, {
    topics: [{ name: null, topicId: NO_ID }],
    timeoutMs: 10_000,
  });
}
