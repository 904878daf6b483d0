// Goal: members with different key limits cannot share a group's offsets, so none skips its records.
// Method: simulated brokers whose gateways take tokens, and the client.
import { expect, test } from 'vitest';
import { finalizeUpgrade } from '../../../src/broker/admin-operation-registry.ts';
import { guardedApi } from '../../../src/broker/access-control/authorize.ts';
import { accessOf, ALLOW_ALL } from '../../../src/broker/access-control/authorizer-types.ts';
import { GroupImage } from '../../../src/features/groups/state/group-image.ts';
import { encodeOffsetKey, encodeOffsetValue } from '../../../src/features/groups/state/records.ts';
import type { Principal } from '../../../src/model/principal.ts';
import { FeedWorld, TOPIC, type Keys } from '../../support/feed-world.ts';
import { errorOf } from '../../support/group-member.ts';
import { keyedBatchOf } from '../../support/sim-broker.ts';

const REFUSED = 'GROUP_AUTHORIZATION_FAILED';
const [ANN, BOB] = [[{ key: 'ann' }], [{ keyPrefix: 'bob' }]];
const settings = {
  'anonymous.access': 'all',
  'sasl.enabled.mechanisms': 'OAUTHBEARER',
  'sasl.oauthbearer.jwks.endpoint.url': 'https://issuer.test/keys',
  'sasl.oauthbearer.expected.issuer': 'issuer',
  'sasl.oauthbearer.expected.audience': 'flotilla',
};
const ONE = { brokers: 1, partitions: 1, settings };
const place = { topic: TOPIC, partition: 0 };

async function write(world: FeedWorld): Promise<void> {
  for (const key of ['bob', 'ann']) {
    const records = keyedBatchOf([key, 'value']);
    await world.cluster.broker(1).produce({ ...place, acks: -1, timeoutMs: 5000, records });
  }
}

async function join(
  world: FeedWorld,
  grants: readonly Keys[] | undefined,
  groupProtocol: 'classic' | 'consumer' = 'consumer',
) {
  const consumer = world.kafka({ grants, tokenMs: 4000 }).consumer({ groupId: 'g', groupProtocol });
  const seen: string[] = [];
  consumer.on(consumer.events.CRASH, ({ payload: { error } }) => {
    const { type, message } = error as Error & { type: string };
    seen.push(`${type}: ${/one group for each key limit/.test(message)}`);
  });
  await consumer.connect();
  await consumer.subscribe({ topics: [TOPIC], fromBeginning: true });
  await consumer
    .run({ eachMessage: async ({ message }) => void seen.push(String(message.key)) })
    .catch(() => undefined);
  await world.pause(8000);
  return { consumer, seen };
}

async function read(...args: Parameters<typeof join>): Promise<string[]> {
  const { consumer, seen } = await join(...args);
  await consumer.disconnect();
  return seen;
}

function commit(world: FeedWorld, id: number, keys: readonly Keys[] | undefined, offset = 0) {
  const grants = keys?.map((one) => ({ operations: ['read'], ...one }));
  const access = accessOf(ALLOW_ALL, () => ({ name: 'shop', grants }) as unknown as Principal);
  const offsets = [{ ...place, offset, metadata: '' }];
  const request = { groupId: 'g', generationId: -1, memberId: '', offsets };
  const broker = guardedApi(world.cluster.broker(id), access);
  return errorOf(broker.group({ kind: 'commit-offsets', ...request }));
}

test.each(['classic', 'consumer'] as const)(
  'a %s group refuses other key limits until it is deleted',
  (protocol) =>
    FeedWorld.run(ONE, async (world) => {
      await write(world);
      expect(await read(world, ANN, protocol)).toEqual(['ann']);
      expect(await read(world, BOB, protocol)).toEqual([`${REFUSED}: true`]);
      expect(await read(world, undefined, protocol)).toEqual([`${REFUSED}: true`]);
      await world.cluster.broker(1).group({ kind: 'delete', groupIds: ['g'] });
      expect(await read(world, undefined, protocol)).toEqual(['bob', 'ann']);
      expect(await read(world, ANN, protocol)).toEqual([`${REFUSED}: true`]);
    }),
);

test('the first member keeps others out before it has committed, and can renew its token', () =>
  FeedWorld.run(ONE, async (world) => {
    const first = await join(world, ANN);
    expect(await read(world, BOB)).toEqual([`${REFUSED}: true`]);
    await write(world);
    await world.pause(3000);
    expect(first.seen).toEqual(['ann']);
  }));

test("the limit applies through every broker, and outlasts an operator's seek and a failover", () =>
  FeedWorld.run({ ...ONE, brokers: 3 }, async (world) => {
    await read(world, [{ keyPrefix: 'a' }, { key: 'b' }]);
    const same = [{ key: 'b' }, { keyPrefix: 'an' }, { key: 'ann' }, { keyPrefix: 'a' }];
    expect(await commit(world, 1, same, 1)).toBe('no error');
    expect(await commit(world, 1, undefined)).toBe('no error');
    const failed = await world.cluster.broker(1).findCoordinator('g');
    world.cluster.kill(failed.nodeId);
    await world.pause(8000);
    for (const id of world.cluster.ids.filter((one) => one !== failed.nodeId)) {
      expect(await commit(world, id, ANN)).toBe(REFUSED);
      expect(await commit(world, id, same)).toBe('no error');
    }
  }));

test('a group from before the upgrade takes the limit of its next member', () =>
  FeedWorld.run({ ...ONE, metadataLevel: 12 }, async (world) => {
    await write(world);
    expect(await read(world, ANN)).toEqual(['ann']);
    const broker = world.cluster.broker(1);
    const { offsets } = await broker.group({ kind: 'fetch-offsets', groupId: 'g' });
    expect(offsets[0]).not.toHaveProperty('keyLimit');
    await broker.ask(finalizeUpgrade, { isAutomatic: false });
    await write(world);
    expect(await read(world, ANN)).toEqual(['ann']);
    expect(await read(world, BOB)).toEqual([`${REFUSED}: true`]);
  }));

test.each(['', 'f'.repeat(32)])('a snapshot keeps the key limit %j', (keyLimit) => {
  const image = new GroupImage();
  const value = encodeOffsetValue({ offset: 5, metadata: 'm', committedAtMs: 1, keyLimit });
  image.replay(encodeOffsetKey({ groupId: 'g', ...place }), value);
  const copy = GroupImage.fromSnapshot(image.snapshot());
  expect([copy.keyLimitOf('g', TOPIC), copy.sizeBytes]).toEqual([keyLimit, image.sizeBytes]);
});
