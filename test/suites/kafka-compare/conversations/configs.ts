/** Test requests for topic configs, broker configs and quotas. They use the topics `a` and `b`. */
import type { RequestDraft } from '../../../../src/protocol/kafka/api-registry.ts';
import type { Side } from '../side.ts';
import { inVersions } from './in-versions.ts';

const [TOPIC, BROKER] = [2, 4];
const [SET, DELETE, APPEND, SUBTRACT] = [0, 1, 2, 3];

export async function configs(side: Side): Promise<void> {
  await describe(side);
  await alter(side);
  await alterSome(side);
  await inVersions(side, 'ListConfigResources', {
    all: () => ({ resourceTypes: [] }),
    brokers: () => ({ resourceTypes: [BROKER] }),
    'an unknown type': () => ({ resourceTypes: [77] }),
  });
  await quotas(side);
}

async function describe(side: Side): Promise<void> {
  type Wanted = RequestDraft<'DescribeConfigs'>['resources'][number];
  const of = (
    resourceName: string,
    configurationKeys: Wanted['configurationKeys'] = null,
    resourceType = TOPIC,
  ) => ({
    resources: [{ resourceType, resourceName, configurationKeys }],
    includeSynonyms: false,
    includeDocumentation: false,
  });
  await inVersions(side, 'DescribeConfigs', {
    'all configs of a topic': () => of('a'),
    'an empty list of names': () => of('a', []),
    'one config by name': () => ({
      ...of('a', ['retention.ms']),
      includeSynonyms: true,
      includeDocumentation: true,
    }),
    'a config name that does not exist': () => of('a', ['nonsense']),
    'a topic that does not exist': () => of('nothing'),
    'an invalid topic name': () => of('a b'),
    'a broker': () => of('1', ['num.partitions', 'log.retention.ms', 'message.max.bytes'], BROKER),
    'all brokers': () => of('', null, BROKER),
    'a broker that does not exist': () => of('9', null, BROKER),
    'a broker without a number': () => of('x', null, BROKER),
    'an unknown type': () => of('a', null, 77),
    'a group': () => of('g', null, 32),
  });
}

/**
 * Compares the responses to AlterConfigs. There is no case that lists the same topic twice, because
 * Kafka never responds to such a request.
 */
async function alter(side: Side): Promise<void> {
  type Resource = RequestDraft<'AlterConfigs'>['resources'][number];
  const to = (name: string, value: string | null, more: Partial<Resource> = {}): Resource => {
    return { resourceType: TOPIC, resourceName: 'b', configs: [{ name, value }], ...more };
  };
  const request = (...resources: Resource[]) => ({ resources, validateOnly: false });
  await inVersions(side, 'AlterConfigs', {
    'one config': () => request(to('segment.ms', '9000')),
    'a null value': () => request(to('segment.ms', null)),
    'an unknown config': () => request(to('nonsense', '1')),
    'a wrong value': () => request(to('segment.ms', 'soon')),
    'a topic that does not exist': () =>
      request(to('segment.ms', '9000', { resourceName: 'nothing' })),
    'only checked': () => ({ ...request(to('segment.ms', '9000')), validateOnly: true }),
    'an unknown type': () => request(to('segment.ms', '9000', { resourceType: 77 })),
    nothing: () => request(to('', '', { configs: [] })),
  });
}

async function alterSome(side: Side): Promise<void> {
  type Resource = RequestDraft<'IncrementalAlterConfigs'>['resources'][number];
  const to = (
    name: string,
    configOperation: number,
    value: string | null,
    more: Partial<Resource> = {},
  ): Resource => {
    const configs = [{ name, configOperation, value }];
    return { resourceType: TOPIC, resourceName: 'b', configs, ...more };
  };
  const request = (...resources: Resource[]) => ({ resources, validateOnly: false });
  await inVersions(side, 'IncrementalAlterConfigs', {
    'set one': () => request(to('segment.ms', SET, '9000')),
    'delete one': () => request(to('segment.ms', DELETE, null)),
    'set a null value': () => request(to('segment.ms', SET, null)),
    'set an unknown config': () => request(to('nonsense', SET, '1')),
    'delete an unknown config': () => request(to('nonsense', DELETE, null)),
    'append to a list': () => request(to('cleanup.policy', APPEND, 'compact')),
    'subtract from a list': () => request(to('cleanup.policy', SUBTRACT, 'compact')),
    'append to a number': () => request(to('segment.ms', APPEND, '1')),
    'an unknown operation': () => request(to('segment.ms', 9, '1')),
    'the same topic twice': () => request(to('segment.ms', SET, '9000'), to('flush.ms', SET, '1')),
    'the same config twice': () =>
      request({
        ...to('', SET, ''),
        configs: ['9000', '9001'].map((value) => ({
          name: 'segment.ms',
          configOperation: SET,
          value,
        })),
      }),
    'a topic that does not exist': () =>
      request(to('segment.ms', SET, '9000', { resourceName: 'nothing' })),
    'only checked': () => ({ ...request(to('segment.ms', SET, '9000')), validateOnly: true }),
    'a broker without a number': () =>
      request(to('segment.ms', SET, '9000', { resourceType: BROKER, resourceName: 'x' })),
    'an unknown type': () => request(to('segment.ms', SET, '9000', { resourceType: 77 })),
  });
}

async function quotas(side: Side): Promise<void> {
  const user = { entityType: 'user', entityName: 'ada' };
  const set = (
    entity: { entityType: string; entityName: string | null }[],
    key: string,
    value: number,
    remove = false,
  ) => ({ entries: [{ entity, ops: [{ key, value, remove }] }], validateOnly: false });
  await inVersions(side, 'AlterClientQuotas', {
    'of a user': () => set([user], 'producer_byte_rate', 1e6),
    'a fraction': () => set([user], 'consumer_byte_rate', 1000.5),
    'an unknown limit': () => set([user], 'speed', 1),
    'a limit of 0': () => set([user], 'producer_byte_rate', 0),
    'of nobody': () => set([], 'producer_byte_rate', 1),
    'of an unknown kind': () =>
      set([{ entityType: 'color', entityName: 'red' }], 'producer_byte_rate', 1),
  });
  const ask = (entityType: string, matchType: number, match: string | null, strict = false) => ({
    components: [{ entityType, matchType, match }],
    strict,
  });
  await inVersions(side, 'DescribeClientQuotas', {
    all: () => ({ components: [], strict: false }),
    'of a user': () => ask('user', 0, 'ada'),
    'of a user without quotas': () => ask('user', 0, 'eve'),
    'of addresses': () => ask('ip', 2, null),
    'of an unknown kind': () => ask('color', 0, 'red'),
    'an unknown match type': () => ask('user', 7, 'ada'),
  });
}
