// Goal: an authorization error names the permission that is really missing.
// Method: the client and the CLI's functions, as a user with few ACLs, on a simulated broker.
import { expect, test } from 'vitest';
import { AclAuthorizer } from '../../../src/broker/access-control/acl/acl-authorizer.ts';
import { AclRules } from '../../../src/broker/access-control/acl/acl-rules.ts';
import { guardedApi } from '../../../src/broker/access-control/authorize.ts';
import { accessOf } from '../../../src/broker/access-control/authorizer-types.ts';
import { createAcls } from '../../../src/broker/admin-operation-registry.ts';
import type { Broker } from '../../../src/broker/broker.ts';
import { explanationOf } from '../../../src/broker/diagnostics/groups/collect-diagnosis-input.ts';
import { wantedTarget } from '../../../src/cli/acl/parse-acl.ts';
import { checkRetry } from '../../../src/cli/dead-letters/change.ts';
import { describeGroup } from '../../../src/cli/group/group-offsets.ts';
import { renderError } from '../../../src/cli/output/render-error.ts';
import { commitSeek, seekShares } from '../../../src/cli/group/reset-offsets.ts';
import { anonymous } from '../../../src/model/principal.ts';
import { inWorld, pause, type World } from '../../support/sim-broker.ts';
import { clientIn, openGatewayOf } from '../../support/sim-clients.ts';

const STEP = { topic: 't', partition: 0, from: 0, to: 0 };

async function sceneOf(world: World, rights: readonly string[]) {
  const root = world.cluster.broker(1) as Broker;
  await root.createTopic({ name: 't' });
  await root.findCoordinator('g');
  await pause(world.simulation, 1000);
  for (const right of rights) {
    const [operation, resource, name] = right.split(' ');
    const target = wantedTarget(operation!, [resource!, name]);
    await root.ask(createAcls, [
      { ...target, principal: 'User:*', host: '*', pattern: 'literal', permission: 'allow' },
    ]);
  }
  const rules = new AclRules(root.context.image);
  const authorizer = new AclAuthorizer({ superUsers: [], trustsAnonymous: false }, rules);
  const user = anonymous({ host: '10.0.0.1', door: 'http', listener: 'PLAIN' });
  const broker = guardedApi(
    root,
    accessOf(authorizer, () => user),
  );
  await openGatewayOf(world, 1, broker);
  return { root, broker, kafka: clientIn(world) };
}

type Scene = Awaited<ReturnType<typeof sceneOf>>;

async function adminOf({ kafka }: Scene) {
  const admin = kafka.admin();
  await admin.connect();
  return admin;
}

async function send({ kafka }: Scene) {
  const producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic: 't', messages: [{ value: 'v' }] });
}

async function sendOffsets({ kafka }: Scene) {
  const producer = kafka.producer({ transactionalId: 'x' });
  await producer.connect();
  const topics = [{ topic: 't', partitions: [{ partition: 0, offset: '0' }] }];
  await (await producer.transaction()).sendOffsets({ consumerGroupId: 'g', topics });
}

async function commitOffsets({ root, kafka }: Scene) {
  await root.createTopic({ name: 'own' });
  const consumer = kafka.consumer({ groupId: 'g' });
  await consumer.connect();
  await consumer.subscribe({ topics: ['own'] });
  await consumer.run({ eachMessage: async () => undefined });
  try {
    await consumer.commitOffsets([{ topic: 't', partition: 0, offset: '0' }]);
  } finally {
    await consumer.disconnect();
  }
}

async function retryDeadLetter({ root, broker }: Scene) {
  await seekShares(root, 'g', [STEP]);
  const letter = { id: '0-0', groupId: 'g', source: { topic: 't' } };
  const letters = [letter as Parameters<typeof checkRetry>[2][number]];
  await checkRetry(broker, { groupType: 'share', groupId: 'g', topic: 'dead' }, letters);
}

function redeliver({ broker }: Scene) {
  return broker.share({ kind: 'redeliver', groupId: 'g', topic: 't', partition: 0, offsets: [0] });
}

test.each<[string, string[], RegExp, (scene: Scene) => Promise<unknown>]>([
  [
    'createTopics',
    ['create topic new'],
    /acl add \S+ describe topic new/,
    async (scene) => (await adminOf(scene)).createTopics({ topics: [{ topic: 'new' }] }),
  ],
  [
    'deleteGroups',
    [],
    /acl add \S+ delete group g/,
    async (scene) => (await adminOf(scene)).deleteGroups(['g']),
  ],
  ['a new producer', [], /write for a producer/, send],
  [
    'an idempotent producer',
    ['describe topic t'],
    /acl add \S+ write topic/,
    ({ broker }) => broker.initProducerId(),
  ],
  [
    'sendOffsets',
    ['write transactional-id x', 'read group g'],
    /acl add \S+ read topic t/,
    sendOffsets,
  ],
  ['commitOffsets', ['read group g', 'read topic own'], /acl add \S+ read topic t/, commitOffsets],
  ['dead-letters retry', ['describe group g'], /acl add \S+ describe topic t/, retryDeadLetter],
  ['a redelivery', ['describe group g', 'all topic t'], /acl add \S+ read group g/, redeliver],
  ['a redelivery', ['read group g', 'write topic t'], /acl add \S+ read topic t/, redeliver],
  ['group explain', [], /acl add \S+ describe group g/, ({ broker }) => explanationOf(broker, 'g')],
  ['group seek', [], /acl add \S+ describe group g/, ({ broker }) => describeGroup(broker, 'g')],
  [
    'group seek',
    ['read group g'],
    /acl add \S+ read topic t/,
    ({ broker }) =>
      commitSeek(broker, 'g', [STEP]).catch((error: unknown) => {
        throw new Error(renderError(error, {}).text);
      }),
  ],
])('%s with the permissions %j', (_, rights, message, act) =>
  inWorld({ brokers: 1, settings: { 'default.replication.factor': 1 } }, async (world) => {
    await expect(act(await sceneOf(world, rights))).rejects.toThrow(message);
  }),
);
