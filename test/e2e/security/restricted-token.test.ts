// Goal: a client whose token is limited to some keys of a topic gets exactly the records with those
// keys, and advances past the others. Method: real brokers behind a gateway that accepts the test's
// tokens.
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { AclAuthorizer } from '../../../src/broker/access-control/acl/acl-authorizer.ts';
import { AclRules } from '../../../src/broker/access-control/acl/acl-rules.ts';
import { connect, Kafka } from '../../../src/client/index.ts';
import { CompressionTypes } from '../../../src/client/kafkajs-enums.ts';
import { systemClock } from '../../../src/client/system-clock.ts';
import { startHttpGateway } from '../../../src/gateway/http/server.ts';
import { startCluster } from '../../../src/testing/index.ts';
import { authenticationOf } from '../../support/known-clients.ts';
import { acl, entriesOf } from '../../unit/broker/access-control/acl/acls.ts';
import { recordingLogger, silentMeter } from '../../unit/gateway/broker.ts';

const MINE = 'customer-17/';
const RECORDS = 300;
const ends: (() => unknown)[] = [];
let cluster: Awaited<ReturnType<typeof startCluster>>;
let url: string;

beforeAll(async () => {
  cluster = await startCluster({ brokers: 1, topics: { orders: 1, payments: 1 } });
  const broker = await connect(cluster.url);
  const rights = entriesOf([
    acl('allow User:shop all topic *'),
    acl('allow User:shop all group *'),
  ]);
  const grants = [
    { operations: ['read', 'write'], topic: 'orders', group: 'page', keyPrefix: MINE },
  ];
  const gateway = await startHttpGateway({
    listeners: [{ host: '127.0.0.1', port: 0, protocol: 'SASL_PLAINTEXT' }],
    broker,
    authorizer: new AclAuthorizer(
      { superUsers: [], trustsAnonymous: false },
      new AclRules(() => rights),
    ),
    authentication: authenticationOf({ tokens: { page: { user: 'shop', grants } } }, systemClock),
    readiness: () => [],
    metricsText: () => Promise.resolve(''),
    clock: systemClock,
    logger: recordingLogger(),
    meter: silentMeter,
  });
  url = `ws://127.0.0.1:${gateway.address.port}`;
  ends.push(
    () => cluster[Symbol.asyncDispose](),
    () => broker.close(),
    () => gateway.close(),
  );
});
afterAll(async () => {
  for (const end of ends.reverse()) await end();
});

it.each([
  ['without a group', undefined],
  ['in a group', 'page'],
])(
  'a consumer whose token is restricted to certain record keys can read only those keys (consuming %s)',
  async (_, groupId) => {
    const producer = new Kafka({ brokers: [cluster.url] }).producer();
    await producer.connect();
    const run = `${Math.random()}`;
    const sent: string[] = [];
    for (let i = 0; i < RECORDS; i += 1) {
      // Long ranges of the log contain no records for this client.
      const isMine = i % 100 > 95;
      const value = `${run} ${i}`;
      if (isMine) sent.push(value);
      const compression = i % 2 === 0 ? CompressionTypes.GZIP : CompressionTypes.None;
      const key = isMine ? `${MINE}${i}` : `customer-18/${i}`;
      await producer.send({
        topic: 'orders',
        compression,
        messages: [{ key, value }, { value: 'x' }],
      });
    }
    const kafka = new Kafka({ brokers: [url], getToken: () => 'page' });
    const consumer = kafka.consumer(groupId === undefined ? {} : { groupId });
    const seen: string[] = [];
    await consumer.connect();
    await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
    await new Promise<void>((resolve, reject) => {
      consumer.on(consumer.events.CRASH, ({ payload }) => reject(payload.error));
      void consumer.run({
        eachMessage: async ({ message }) => {
          const value = String(message.value);
          expect(String(message.key)).toContain(MINE);
          if (value.startsWith(run)) seen.push(value);
          if (seen.length === sent.length) resolve();
        },
      });
    });
    expect(seen).toEqual(sent);
    await Promise.all([consumer.disconnect(), producer.disconnect()]);
  },
);

it('a token that is restricted to certain record keys can write only those keys, and cannot access other topics', async () => {
  const producer = new Kafka({ brokers: [url], getToken: () => 'page' }).producer();
  await producer.connect();
  await producer.send({ topic: 'orders', messages: [{ key: `${MINE}9`, value: '1' }] });
  await expect(
    producer.send({ topic: 'orders', messages: [{ key: 'customer-1', value: '1' }] }),
  ).rejects.toThrow(`keys of orders that begin with ${MINE}`);
  await expect(producer.send({ topic: 'payments', messages: [{ value: '1' }] })).rejects.toThrow(
    'does not grant',
  );
  await producer.disconnect();
});

it("the example in the browser guide reads only one customer's records when its token is restricted to that customer's keys", async () => {
  const producer = new Kafka({ brokers: [cluster.url] }).producer();
  await producer.connect();
  const keys = ['customer-18/1', `${MINE}1`, 'customer-18/2', `${MINE}2`];
  await producer.send({ topic: 'orders', messages: keys.map((key) => ({ key, value: 'guide' })) });
  await producer.disconnect();
  const guide = readFileSync(new URL('../../../docs/guides/browsers.md', import.meta.url), 'utf8');
  const [, program = ''] = /```js\n(const kafka[^]*?kafka\.read[^]*?)```/.exec(guide) ?? [];
  const AsyncFunction = (async () => undefined).constructor as FunctionConstructor;
  const page = new AsyncFunction('Kafka', 'fetch', 'console', program.replace(/wss:[^']+/, url));
  const shown: string[] = [];
  const enough = new Error('enough');
  const log = (key: string, value: string): void => {
    if (value === 'guide') shown.push(key);
    if (shown.at(-1) === `${MINE}2`) throw enough;
  };
  await expect(page(Kafka, () => new Response('page'), { log })).rejects.toBe(enough);
  expect(shown).toEqual([`${MINE}1`, `${MINE}2`]);
});
