// Goal: a group's views count its waiting keys for whoever may describe it, and name only those that
// the caller may read. Method: a real broker behind a gateway that accepts the test's tokens, and a
// commit with a note like a consumer's.
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { GroupExplanation } from '../../../src/api/views/group-description-types.ts';
import { AclAuthorizer } from '../../../src/broker/access-control/acl/acl-authorizer.ts';
import { AclRules } from '../../../src/broker/access-control/acl/acl-rules.ts';
import { renderExplanation } from '../../../src/cli/group/render-group-diagnostics.ts';
import { renderJson } from '../../../src/cli/output/table.ts';
import { CompressionTypes } from '../../../src/client/kafkajs-enums.ts';
import { systemClock } from '../../../src/client/system-clock.ts';
import { startHttpGateway } from '../../../src/gateway/http/server.ts';
import { encodeCommitNote, keyHashOf } from '../../../src/model/commit-note.ts';
import { startCluster } from '../../../src/testing/index.ts';
import { persistently } from '../../support/group-member.ts';
import { authenticationOf } from '../../support/known-clients.ts';
import { acl, entriesOf } from '../../unit/broker/access-control/acl/acls.ts';
import { recordingLogger, silentMeter } from '../../unit/gateway/broker.ts';

const CONTROLS = 'bob\n\u001b[2J\u009b\u202e';
const KEYS = ['ann', 'finished', CONTROLS, null, 'finished', `x${'ü'.repeat(500)}`, 'finished'];
const SINCE_MS = Date.now() - 3_600_000;
const resources = new AsyncDisposableStack();
let url: string;

beforeAll(async () => {
  const cluster = resources.use(await startCluster({ brokers: 1, topics: { hooks: 1 } }));
  const producer = resources.use(cluster.kafka()).producer();
  await producer.connect();
  const messages = KEYS.map((key) => ({ key, value: '1' }));
  await producer.send({ topic: 'hooks', compression: CompressionTypes.GZIP, messages });
  const unfinished = [
    { offset: 0, isWaiting: true, keyHash: keyHashOf(Buffer.from('ann')) },
    { offset: 2, isWaiting: true },
    { offset: 3, isWaiting: true },
    { offset: 4, isWaiting: true, keyHash: keyHashOf(Buffer.from('compacted away')) },
    { offset: 5, isWaiting: true },
    { offset: 6, isWaiting: false },
  ];
  const metadata = encodeCommitNote({ offset: 0, end: 7, epoch: 1, sinceMs: SINCE_MS, unfinished });
  const broker = await cluster.client();
  const offsets = [{ topic: 'hooks', partition: 0, offset: 0, metadata }];
  const member = { groupId: 'hooks', generationId: -1, memberId: '' };
  await persistently(() => broker.group({ kind: 'commit-offsets', ...member, offsets }), sleep);

  const rights = entriesOf([
    acl('allow User:reader read topic hooks'),
    acl('allow User:reader read group hooks'),
    acl('allow User:viewer describe topic hooks'),
    acl('allow User:viewer describe group hooks'),
  ]);
  const grants = [{ operations: ['read'], topic: 'hooks', group: 'hooks', keyPrefix: 'ann' }];
  const tokens = {
    reader: { user: 'reader' },
    viewer: { user: 'viewer' },
    ann: { user: 'reader', grants },
  };
  const gateway = await startHttpGateway({
    listeners: [{ host: '127.0.0.1', port: 0, protocol: 'SASL_PLAINTEXT' }],
    broker,
    authorizer: new AclAuthorizer(
      { superUsers: [], trustsAnonymous: false },
      new AclRules(() => rights),
    ),
    authentication: authenticationOf({ tokens }, systemClock),
    readiness: () => [],
    metricsText: () => Promise.resolve(''),
    clock: systemClock,
    logger: recordingLogger(),
    meter: silentMeter,
  });
  resources.defer(() => gateway.close());
  url = `http://127.0.0.1:${gateway.address.port}/v1/groups/hooks`;
});
afterAll(() => resources.disposeAsync());

async function get<View = GroupExplanation>(token: string, path = '/explain'): Promise<View> {
  const response = await fetch(url + path, { headers: { Authorization: `Bearer ${token}` } });
  expect(response.status).toBe(200);
  return (await response.json()) as View;
}

const waitingOf = ({ findings }: GroupExplanation) =>
  findings.find(({ kind }) => kind === 'waiting-keys')!.waitingKeys!;

it('a reader of the topic sees the keys that wait, and no other', async () => {
  expect(waitingOf(await get('reader')).oldest.map(({ key, offset }) => [offset, key])).toEqual([
    [0, 'ann'],
    [2, CONTROLS],
    [5, `x${'ü'.repeat(99)}…`],
  ]);
});

it('a user who may only describe the topic sees the figures without the keys', async () => {
  const waitingKeys = { keys: 5, sinceMs: SINCE_MS, offsetsBehind: 7 };
  const explanation = await get('viewer');
  expect(waitingOf(explanation)).toEqual({ ...waitingKeys, oldest: [] });
  expect(JSON.stringify(explanation)).not.toMatch(/\bann\b|bob/);
  expect(await get('viewer', '')).toMatchObject({ partitions: [{ waitingKeys }] });
});

it('a token for some keys sees no other key', async () => {
  expect(JSON.stringify(await get('ann'))).not.toMatch(/bob|ü/);
});

it('a key puts no control character into a terminal', async () => {
  const explanation = await get('reader');
  const [text, json] = [renderExplanation(explanation), renderJson(explanation)];
  expect(text).toContain(
    String.raw`Key "bob\n\u001b[2J\u{9b}\u{202e}" waits at offset 2 of hooks/0.`,
  );
  expect((text + json).replaceAll('\n', '')).not.toMatch(/\p{Cc}/u);
  expect(JSON.parse(json)).toEqual(explanation);
});
