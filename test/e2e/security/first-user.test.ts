// Goal: once a listener requires a login, the default local port gives a stranger nothing but the
// probes, and a cluster with only passwords can still get its first user. Method: a real broker
// with nothing but a SASL listener for Kafka clients and a super user in its settings.
import { expect, it } from 'vitest';
import { parseBrokerConfig } from '../../../src/config/broker-config.ts';
import { mayAddFirstUser } from '../../../src/broker/access-control/users/first-user.ts';
import { anonymous } from '../../../src/model/principal.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { eventually } from '../../support/eventually.ts';
import { flotilla } from '../../support/run-command.ts';

it('a client without a login may add the first super user, and nothing else', async () => {
  await using cluster = await ClusterProcesses.format({
    brokers: 1,
    settingsOf: ({ host, kafkaPort }) => ({
      'kafka.host': null,
      'kafka.port': null,
      listeners: `SASL_PLAINTEXT://${host}:${kafkaPort}`,
      'super.users': 'User:admin',
    }),
  });
  const { url } = cluster.places[0]!;
  const statusOf = async (path: string) => (await fetch(url.replace('ws', 'http') + path)).status;
  const run = (words: string) =>
    flotilla([...words.split(' '), '--broker', url], { input: 'pencil' });
  const start = async () => {
    cluster.startBroker(1);
    await eventually(async () => expect(await statusOf('/readyz')).toBe(200));
  };
  await start();
  for (const words of ['topic create orders', 'acl add ANONYMOUS all cluster', 'user add shop'])
    expect((await run(words)).stderr, words).toContain('may only add the first super user');
  expect(await run('user add admin')).toMatchObject({ code: 0 });
  await cluster.kill9(1);
  await start();
  for (const words of ['user add admin', 'user list', 'topic create orders'])
    expect((await run(words)).stderr, words).toContain('User:ANONYMOUS may not');
  expect([await statusOf('/livez'), await statusOf('/metrics')]).toEqual([200, 403]);
});

const PASSWORDS = 'listeners: SASL_PLAINTEXT://127.0.0.1:9092\n';
const TOKENS = `sasl.enabled.mechanisms: SCRAM-SHA-512,OAUTHBEARER
sasl.oauthbearer.jwks.endpoint.url: https://login.example.org/keys
sasl.oauthbearer.expected.issuer: https://login.example.org
sasl.oauthbearer.expected.audience: flotilla`;

it.each([
  ['a local client', PASSWORDS, '127.0.0.1', true],
  ['a client on another machine', PASSWORDS, '10.0.0.1', false],
  ['a client of a cluster that takes tokens', PASSWORDS + TOKENS, '127.0.0.1', false],
  [
    'a client that was restricted on purpose',
    `${PASSWORDS}anonymous.access: acl`,
    '127.0.0.1',
    false,
  ],
])('who may add the first user: %s', (_, yaml, host, isAllowed) => {
  const client = anonymous({ host, door: 'http', listener: 'HTTP' });
  const config = parseBrokerConfig(yaml, 'broker.yaml');
  expect(config.anonymousAccess).toBe('acl');
  expect(mayAddFirstUser(config, { entries: () => new Map() }, client)).toBe(isAllowed);
});
