// Goal: repeats get one response, a long list gets the same responses as a short one, and one that
// is too long is refused for every entry.
// Method: single requests to one simulated broker.
import { expect, test, vi } from 'vitest';
import { createAcls, deleteAcls, listAcls } from '../../../src/broker/admin-operation-registry.ts';
import { matchFilters } from '../../../src/broker/admin-operations/delete-acls.ts';
import { aclEntry } from '../../../src/broker/access-control/acl/acl-entries.ts';
import type { Acl } from '../../../src/model/acl.ts';
import { ENTRIES_MAX } from '../../../src/model/list-limits.ts';
import { atGateway, JOBS, nameOf } from '../../support/kafka-gateway-world.ts';

const names = (count: number): string[] => Array.from({ length: count }, (_, at) => `t${at}`);
const aclOn = (name: string): Acl => ({
  ...({ resource: 'topic', pattern: 'literal', operation: 'read', permission: 'allow' } as const),
  name,
  principal: 'User:ada',
  host: '*',
});

test('a repeated topic is described once, with everything that its entries ask for', () =>
  atGateway(async ({ client }) => {
    const topics = names(40_000).map(() => ({ name: JOBS }));
    expect((await client.ask('Metadata', 6, { topics })).topics).toMatchObject([{ name: JOBS }]);
    const resources = ['retention.ms', 'segment.ms', 'retention.ms'].map((key) => ({
      resourceType: 2,
      resourceName: JOBS,
      configurationKeys: [key],
    }));
    const { results } = await client.ask('DescribeConfigs', 2, {
      resources,
      includeSynonyms: false,
    });
    expect(results.map(({ configs }) => configs.map(({ name }) => name))).toEqual([
      ['retention.ms', 'segment.ms'],
    ]);
  }));

test('2,000 topics get their results in order, and one that is named twice is rejected', () =>
  atGateway(async ({ client }) => {
    const defaults = { numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] };
    const topics = [...names(2000), 't499'].map((name) => ({ name, ...defaults }));
    const response = await client.ask('CreateTopics', 7, { topics, validateOnly: true });
    expect(response.topics.map((topic) => `${topic.name} ${nameOf(topic)}`)).toEqual(
      names(2000).map((name) => `${name} ${name === 't499' ? 'INVALID_REQUEST' : 'ok'}`),
    );
  }));

test('a commit with too many entries fails for each partition, and the connection stays open', () =>
  atGateway(async ({ client }) => {
    const partitions = names(ENTRIES_MAX).map((_, partitionIndex) => ({
      partitionIndex,
      committedOffset: 1,
      committedMetadata: null,
    }));
    const commit = { groupId: 'g', memberId: '', topics: [{ name: JOBS, partitions }] };
    const [topic] = (await client.ask('OffsetCommit', 5, commit)).topics;
    expect(topic!.name).toBe(JOBS);
    expect(topic!.partitions.map((one) => `${one.partitionIndex} ${nameOf(one)}`).join()).toBe(
      partitions.map((_, at) => `${at} INVALID_REQUEST`).join(),
    );
    expect((await client.ask('Metadata', 6, { topics: null })).topics).not.toEqual([]);
  }));

test('ACL filters that match the same rules too often delete nothing', () =>
  atGateway(async ({ cluster }) => {
    const broker = cluster.broker(1);
    await broker.ask(createAcls, names(100).map(aclOn));
    const everything = names(1000).map(() => ({}));
    await expect(broker.ask(deleteAcls, everything)).rejects.toMatchObject({
      errorName: 'INVALID_REQUEST',
    });
    const filters = [aclOn('t1'), { name: 't1' }, aclOn('none')];
    expect(await broker.ask(deleteAcls, filters)).toEqual([[aclOn('t1')], [aclOn('t1')], []]);
    expect(await broker.ask(listAcls, {})).toHaveLength(99);
  }));

test('complete ACL filters read no rules, and filters that scan them yield', async () => {
  const acls = names(22_000).map(aclOn);
  const stored = new Map(acls.map((acl) => [aclEntry(acl).key, acl]));
  const [read, nextTurn] = [vi.fn(() => acls.values()), vi.fn()];
  const broker = {
    authorizer: { acls: { [Symbol.iterator]: read } },
    image: () => ({ entries: () => stored }),
    clock: { nextTurn },
  } as never;
  const some = acls.slice(0, 2000);
  expect((await matchFilters(broker, some)).flat()).toEqual(some);
  expect(read).not.toHaveBeenCalled();
  const byName = some.map(({ name }) => ({ name }));
  expect((await matchFilters(broker, byName)).flat()).toEqual(some);
  expect(nextTurn).not.toHaveBeenCalled();
  await matchFilters(
    broker,
    names(10).map((host) => ({ host })),
  );
  expect(nextTurn).toHaveBeenCalledTimes(2);
});
