// Goal: a client that watches an admin view over WebSocket receives the view's changes. Method: the
// tests set the view's content, advance a manual clock, and check the frames that the session
// sends.
import { beforeEach, expect, it } from 'vitest';
import { applyChange, type Json, type JsonChange } from '../../../src/base/json-diff.ts';
import type { ClientQuotas } from '../../../src/broker/access-control/quotas/client-quotas.ts';
import { SharedViews } from '../../../src/gateway/views/shared-views.ts';
import { Session } from '../../../src/gateway/ws/session.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { encodeRequest, type Request } from '../../../src/protocol/client-frame.ts';
import { brokerWith, recordingLogger } from './broker.ts';
import { ManualClock, RecordingConnection, settle } from './recording-connection.ts';
import { byteQuota } from './byte-quota.ts';
import { sessionModules } from './session-modules.ts';

const HELLO = { hello: { protocolVersionMin: 1, protocolVersionMax: 1 } };

let clock: ManualClock;
let connection: RecordingConnection;
let views: SharedViews;
let asked: string[];
let view: Json | BrokerError;

beforeEach(async () => {
  clock = new ManualClock();
  connection = new RecordingConnection();
  asked = [];
  view = { lag: 1, topics: ['a', 'b'] };
  const show = (name: string): Promise<string> => {
    asked.push(name);
    if (view instanceof BrokerError) return Promise.reject(view);
    return Promise.resolve(`${JSON.stringify(view)}\n`);
  };
  views = new SharedViews({ nameOf: (path) => path, show }, clock);
  await open(connection, { watchesMax: 2 });
});

async function open(
  to: RecordingConnection,
  limits: Parameters<typeof sessionModules>[3] = {},
): Promise<void> {
  const modules = sessionModules(brokerWith(), clock, recordingLogger(), limits);
  new Session({ ...modules, views }, to);
  to.deliver(encodeRequest(1, HELLO));
  await settle();
  expect(to.take()[0]!.hello!.features).toContain('watch');
}

async function ask(correlationId: number, request: Request, of = connection) {
  of.deliver(encodeRequest(correlationId, request));
  await settle();
  return of.take();
}

async function after(ms: number, of = connection) {
  clock.pass(ms);
  await settle();
  return of.take();
}

it('a client that has exceeded its read quota still gets the updates of admin views', async () => {
  const quotas = byteQuota('console', clock);
  const limited = new RecordingConnection();
  new Session(
    { ...sessionModules(brokerWith(), clock, recordingLogger()), views, quotas },
    limited,
  );
  await ask(1, { hello: { ...HELLO.hello, clientName: 'console' } }, limited);
  view = 'a'.repeat(100_000);
  await ask(2, { watch: { path: '/v1/x' } }, limited);
  await ask(3, { watch: { path: '/console/stream?name=a' } }, limited);
  view = 'b';
  expect(await after(1000, limited)).toMatchObject([{ correlationId: 2, response: 'viewChanged' }]);
});

it("subscribing to a stream's messages counts against the read quota, but subscribing to an admin endpoint does not", async () => {
  let bytesRead = 0;
  const use = (_client: unknown, limit: string, amount: number): number => {
    if (limit === 'consumer_byte_rate') bytesRead += amount;
    return 0;
  };
  const quotas = {
    areSet: true,
    use,
    useCapped: use,
    throttleMs: () => 0,
  } as unknown as ClientQuotas;
  const limited = new RecordingConnection();
  new Session(
    { ...sessionModules(brokerWith(), clock, recordingLogger()), views, quotas },
    limited,
  );
  await ask(1, HELLO, limited);
  view = 'a'.repeat(1000);
  await ask(2, { watch: { path: '/v1/x' } }, limited);
  await ask(3, { watch: { path: '/console/stream?name=a' } }, limited);
  view = 'b'.repeat(1000);
  await after(1000, limited);
  expect(Math.floor(bytesRead / 1000)).toBe(2);
});

it('a client that watches an HTTP API path gets the whole JSON response first, and then only the changes', async () => {
  const [first] = await ask(5, { watch: { path: '/v1/x?a=1', intervalMs: 500 } });
  let shown = JSON.parse(first!.watch!.json!) as Json;
  expect([first!.correlationId, shown, asked]).toEqual([5, view, ['/v1/x?a=1']]);
  expect(await after(500)).toEqual([]);
  view = { lag: 2, topics: ['a', 'b'] };
  const [second] = await after(500);
  expect(second).toMatchObject({ correlationId: 5, viewChanged: { change: '[{"lag":[2]},[]]' } });
  shown = applyChange(shown, JSON.parse(second!.viewChanged!.change!) as JsonChange);
  expect(shown).toEqual(view);
  expect(await ask(6, { unwatch: { watch: 5 } })).toMatchObject([{ correlationId: 6 }]);
  view = 3;
  expect(await after(5000)).toEqual([]);
});

it('a client that watches an admin view is notified once when the view becomes unavailable, and again when it is back', async () => {
  await ask(5, { watch: { path: '/v1/x' } });
  const before = view;
  view = new BrokerError('LEADER_NOT_AVAILABLE');
  expect(await after(1000)).toMatchObject([{ viewChanged: { error: { retriable: true } } }]);
  expect(await after(1000)).toEqual([]);
  view = before;
  const [again] = await after(1000);
  expect([again!.viewChanged?.change, again!.viewChanged?.error]).toEqual([null, null]);
});

it('a client that subscribes to an admin endpoint receives the error if the subscription fails or is rejected', async () => {
  await ask(5, { watch: { path: '/v1/x' } });
  view = new BrokerError('GROUP_ID_NOT_FOUND');
  expect(await after(1000)).toMatchObject([{ viewChanged: { error: { retriable: false } } }]);
  const looks = asked.length;
  expect(await after(10_000)).toEqual([]);
  expect(asked.length).toBe(looks);
  expect(await ask(5, { watch: { path: '/v1/x' } })).toMatchObject([
    { correlationId: 5, error: { name: 'GROUP_ID_NOT_FOUND' } },
  ]);
});

it('a slow client that watches an admin view skips intermediate updates, which are not queued for it', async () => {
  await ask(5, { watch: { path: '/v1/x', intervalMs: 250 } });
  connection.bufferedBytes = 1e9;
  for (let lag = 0; lag < 20; lag += 1) {
    view = { lag };
    expect(await after(250)).toEqual([]);
  }
  connection.bufferedBytes = 0;
  expect(await after(250)).toMatchObject([{ viewChanged: { change: '[{"lag":19}]' } }]);
});

it('clients with the same permissions that watch the same admin view share one computation of it', async () => {
  const other = new RecordingConnection();
  await open(other);
  await ask(5, { watch: { path: '/v1/x' } });
  await ask(9, { watch: { path: '/v1/x' } }, other);
  expect(asked).toHaveLength(1);
  view = 7;
  clock.pass(1000);
  await settle();
  expect([connection.take(), other.take()]).toMatchObject([
    [{ correlationId: 5, viewChanged: { change: '[7]' } }],
    [{ correlationId: 9, viewChanged: { change: '[7]' } }],
  ]);
  expect(asked).toHaveLength(2);
});

it('the broker limits how many admin views a client can watch, and how often they are refreshed', async () => {
  await ask(5, { watch: { path: '/v1/x', intervalMs: 1 } });
  await ask(6, { watch: { path: '/v1/y' } });
  expect(await ask(7, { watch: { path: '/v1/z' } })).toMatchObject([
    { error: { name: 'THROTTLING_QUOTA_EXCEEDED' } },
  ]);
  view = 7;
  expect(await after(200)).toEqual([]);
  expect(await after(50)).toHaveLength(1);
});

it("a client that subscribes to an HTTP API endpoint gets updates at its own interval, regardless of other clients' intervals", async () => {
  const other = new RecordingConnection();
  await open(other);
  await ask(5, { watch: { path: '/v1/x', intervalMs: 3_600_000 } });
  await after(10_000);
  view = 7;
  expect(await ask(9, { watch: { path: '/v1/x', intervalMs: 250 } }, other)).toMatchObject([
    { watch: { json: '7' } },
  ]);
  view = 8;
  expect(await after(250, other)).toMatchObject([{ viewChanged: { change: '[8]' } }]);
  other.close('it leaves');
  await after(10_000);
  expect(clock.pendingTimers).toBe(1);
});

it('a request to watch an admin view is rejected while the views that are already being watched use too much memory', async () => {
  // Give each client a different response, so that they cannot share a cache entry. In production,
  // this happens when clients have tokens with different permissions.
  const many = Array.from({ length: 9 }, () => new RecordingConnection());
  for (const [client, to] of many.entries()) {
    await open(to);
    view = String(client).repeat(8_000_000);
    const [answer] = await ask(5, { watch: { path: `/v1/${client}` } }, to);
    expect(answer!.error?.name ?? 'watched').toBe(
      client < 8 ? 'watched' : 'THROTTLING_QUOTA_EXCEEDED',
    );
  }
  many[0]!.close('it leaves');
  await after(5000);
  const [answer] = await ask(5, { watch: { path: '/v1/8' } }, many[8]);
  expect(answer!.watch?.json).toHaveLength(8_000_002);
});
