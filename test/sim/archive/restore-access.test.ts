// Goal: a restore reports the users and ACLs that it adds, and a repeated one brings back nobody.
// Method: one simulated cluster writes an archive, and another one restores it.
import { expect, test, vi } from 'vitest';
import * as operations from '../../../src/broker/admin-operation-registry.ts';
import { ACL_KIND, aclEntry } from '../../../src/broker/access-control/acl/acl-entries.ts';
import { restoreAccess } from '../../../src/cli/restore/restore-entries.ts';
import type { MetadataImage } from '../../../src/metadata/metadata-image.ts';
import type { RestoreJob } from '../../../src/cli/restore/restore-context.ts';
import { previewRestore } from '../../../src/cli/restore/restore-preview.ts';
import type { Acl } from '../../../src/model/acl.ts';
import { BrokerError, type ErrorName } from '../../../src/model/errors.ts';
import { withArchive, type ArchiveWorld } from '../../support/archive-world.ts';

const EVE = { user: 'eve', mechanism: 'SCRAM-SHA-256' } as const;
const ACL: Acl = {
  resource: 'topic',
  name: 'a',
  pattern: 'literal',
  principal: 'User:eve',
  host: '*',
  operation: 'read',
  permission: 'allow',
};
const ADDED = { users: ['eve'], acls: 1 };

async function inNewCluster(topics: string[], script: (world: ArchiveWorld) => Promise<void>) {
  const bucket = await withArchive({}, async (world) => {
    for (const topic of topics) await world.create(topic);
    const [salt, key] = [new Uint8Array(16), new Uint8Array(32)];
    const set = [
      { ...EVE, credential: { salt, iterations: 4096, storedKey: key, serverKey: key } },
    ];
    await world.use((one) => one.ask(operations.changeUsers, { set, removed: [] }));
    await world.use((one) => one.ask(operations.createAcls, [ACL]));
    await world.sleep(5000);
    return world.bucket;
  });
  await withArchive({ bucket, seed: 2 }, script);
}

async function expectEveToStayRemoved(world: ArchiveWorld): Promise<void> {
  await world.broker.ask(operations.changeUsers, { set: [], removed: [EVE] });
  await world.broker.ask(operations.deleteAcls, [ACL]);
  const results = [await previewRestore(await world.restoreJob(), {}), await world.restore()];
  expect(await world.broker.ask(operations.listUsers, {})).toEqual([]);
  expect(await world.broker.ask(operations.listAcls, {})).toEqual([]);
  for (const result of results) expect(result).toMatchObject({ users: [], acls: 0 });
  expect(world.warnings.at(-1)).toMatch(/1 user and 1 ACL.*--access/);
}

function failing(world: ArchiveWorld, name: string, error: ErrorName): RestoreJob['use'] {
  return (call) =>
    world.useGateway((broker) => {
      const ask = broker.ask.bind(broker);
      broker.ask = (operation, request) =>
        operation.name === name ? Promise.reject(new BrokerError(error)) : ask(operation, request);
      return call(broker);
    });
}

test.each([[[]], [['a', 'b']]])('users are restored once, with the topics %j', (topics: string[]) =>
  inNewCluster(topics, async (world) => {
    if (topics.length > 0) await world.restore({ topic: 'a' });
    const results = [await previewRestore(await world.restoreJob(), {}), await world.restore()];
    for (const topic of topics) await world.broker.deleteTopic(topic);
    await expectEveToStayRemoved(world);
    expect(results).toMatchObject([ADDED, ADDED]);
    expect(await world.restore({ repeatsAccess: true })).toMatchObject(ADDED);
  }),
);

test('a restore that was interrupted after its last topic still adds the ACLs', () =>
  inNewCluster(['a'], async (world) => {
    const use = failing(world, operations.createAcls.name, 'INVALID_REQUEST');
    await expect(world.restore({}, use)).rejects.toMatchObject({ errorName: 'INVALID_REQUEST' });
    expect(await world.restore()).toMatchObject({ topics: 0, users: [], acls: 1 });
    await expectEveToStayRemoved(world);
  }));

test('users are restored after every topic was restored with --topic', () =>
  inNewCluster(['a', 'b'], async (world) => {
    for (const topic of ['a', 'b']) await world.restore({ topic });
    expect(await previewRestore(await world.restoreJob(), {})).toMatchObject(ADDED);
    expect(await world.restore()).toMatchObject({ topics: 0, ...ADDED });
    await expectEveToStayRemoved(world);
  }));

test('--topic does not reopen a restore that an older version has finished', () =>
  inNewCluster(['a'], async (world) => {
    // An older version records no stage.
    const mark = vi.spyOn(operations.markAccessRestore, 'execute').mockResolvedValue(0);
    await world.restore();
    mark.mockRestore();
    await world.restore({ topic: 'a', as: 'copy' });
    await expectEveToStayRemoved(world);
  }));

const DENY: Acl = { ...ACL, permission: 'deny' };
const MISTAKES: Acl[] = [
  { ...ACL, name: 'secret-*' },
  { ...ACL, host: 'laptop.example.org' },
  { ...DENY, name: 'secret-*' },
  { ...DENY, resource: 'transactional-id', name: 'temp-*' },
  { ...DENY, name: '*', pattern: 'prefixed' },
  { ...DENY, name: 'a,b' },
  { ...DENY, resource: 'group', name: 'temp-*' },
  { ...DENY, principal: 'User:temp-*' },
  { ...DENY, principal: 'user:eve' },
  { ...DENY, host: '10.0.0.*' },
  { ...DENY, host: '10.0.0.0/8' },
  { ...DENY, host: 'laptop.example.org' },
];

test('a rule that would not do what it says is rejected, but a restore keeps it and warns', () =>
  inNewCluster([], async (world) => {
    for (const acl of MISTAKES) {
      const added = world.broker.ask(operations.createAcls, [acl]);
      await expect(added).rejects.toMatchObject({ errorName: 'INVALID_REQUEST' });
    }
    const valid: Acl[] = [
      { ...ACL, resource: 'group', name: 'secret-*' },
      { ...DENY, name: '*', principal: 'User:*', host: '::1' },
      { ...DENY, name: '.', pattern: 'prefixed', principal: 'User:CN=*.example.org' },
      { ...DENY, resource: 'group', name: 'a,b', host: '10.0.0.1' },
    ];
    const stored = [...valid, ...MISTAKES].map(aclEntry);
    const entries = (kind: string) =>
      new Map(kind === ACL_KIND ? stored.map(({ key, value }) => [key, value]) : []);
    const image = { entries } as unknown as MetadataImage;
    expect(await restoreAccess(await world.restoreJob(), image)).toMatchObject({
      acls: stored.length,
    });
    expect(await world.broker.ask(operations.listAcls, {})).toHaveLength(stored.length);
    const asked = { ...DENY, resource: 'group', name: 'temp-*' } as const;
    expect((await world.broker.ask(operations.explainAccess, asked)).acl).toEqual(asked);
    expect(world.warnings).toHaveLength(MISTAKES.length);
  }));

test("a group config that the new cluster rejects does not cost the group's other configs", async () => {
  const changes = { 'share.delivery.count.limit': '50', 'share.isolation.level': 'read_committed' };
  const bucket = await withArchive({}, async (world) => {
    await world.use((one) => one.ask(operations.changeGroupConfigs, { groupId: 'g', changes }));
    await world.sleep(5000);
    return world.bucket;
  });
  const settings = { 'group.share.max.delivery.count.limit': '10' };
  await withArchive({ bucket, seed: 2, settings }, async (world) => {
    await world.restore();
    expect(await world.broker.ask(operations.listConfiguredGroups, {})).toEqual(['g']);
    expect(world.warnings).toEqual([expect.stringContaining('share.delivery.count.limit')]);
  });
});
