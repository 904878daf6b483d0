// Goal: a flood of connections that never log in neither locks out new clients nor affects
// authenticated ones. Method: a real listener with a low connection limit, many more connections
// than that, and clients with a token.
import { afterEach, expect, it } from 'vitest';
import { WebSocket } from 'ws';
import { connect } from '../../../src/client/connection/node-connection.ts';
import { systemClock } from '../../../src/client/system-clock.ts';
import { startHttpGateway, type HttpGateway } from '../../../src/gateway/http/server.ts';
import { PendingLogins } from '../../../src/gateway/access/pending-logins.ts';
import { encodeRequest } from '../../../src/protocol/client-frame.ts';
import { authenticationOf } from '../../support/known-clients.ts';
import { brokerWith, recordingLogger, silentMeter } from './broker.ts';

const PENDING_LOGINS_MAX = 40;
const FLOOD_CONNECTIONS = 300;
const VERSIONS = { protocolVersionMin: 1, protocolVersionMax: 1 };

let gateway: HttpGateway | undefined;
afterEach(() => gateway?.close());

it('when too many connections have not logged in yet, the one that has waited longest is closed', () => {
  const gone: number[] = [];
  const pendingLogins = new PendingLogins(2);
  const [first] = [1, 2].map((one) => pendingLogins.enter(() => gone.push(one)));
  first!();
  pendingLogins.enter(() => gone.push(3));
  expect(gone).toEqual([]);
  pendingLogins.enter(() => gone.push(4));
  pendingLogins.enter(() => gone.push(5));
  expect([gone, pendingLogins.size]).toEqual([[2, 3], 2]);
});

it('clients can log in and work during a flood of unauthenticated connections', async () => {
  gateway = await startHttpGateway({
    listeners: [{ host: '127.0.0.1', port: 0, protocol: 'SASL_PLAINTEXT' }],
    broker: brokerWith({ describeTopics: () => Promise.resolve([]) }),
    authentication: authenticationOf({ tokens: { good: { user: 'alice' } } }, systemClock),
    readiness: () => [],
    metricsText: () => Promise.resolve(''),
    clock: systemClock,
    logger: recordingLogger(),
    meter: silentMeter,
    limits: {
      pendingLoginsMax: PENDING_LOGINS_MAX,
      connectionsMax: FLOOD_CONNECTIONS,
      helloMsMax: 60_000,
    },
  });
  const url = `ws://127.0.0.1:${gateway.address.port}`;
  const early = await connect(url, { getToken: () => 'good' });
  const codes: number[] = [];
  for (let i = 0; i < FLOOD_CONNECTIONS; i += 1) {
    const socket = new WebSocket(url, 'flotilla.v1');
    const opened = new Promise((resolve) => socket.once('open', resolve));
    socket.on('close', (code) => codes.push(code));
    await opened;
    // Half of the clients start a login and never finish it.
    const hello = { ...VERSIONS, willAuthenticate: true };
    if (i % 2 === 0) socket.send(Buffer.concat(encodeRequest(1, { hello })));
    if (i % 50 > 0) continue;
    const late = await connect(url, { getToken: () => 'good' });
    expect([await early.describeTopics(), await late.describeTopics()]).toEqual([[], []]);
    await late.close();
  }
  const gone = Array(FLOOD_CONNECTIONS - PENDING_LOGINS_MAX).fill(1013);
  await expect.poll(() => codes).toEqual(gone);
  expect(await early.describeTopics()).toEqual([]);
  await early.close();
});
