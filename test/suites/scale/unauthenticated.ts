import { WebSocket } from 'ws';
import { changeUsers } from '../../../src/broker/admin-operation-registry.ts';
import {
  connect,
  type FlotillaConnection,
} from '../../../src/client/connection/node-connection.ts';
import { encodeRequest } from '../../../src/protocol/client-frame.ts';
import { credentialOf } from '../../../src/security/scram-password-hashing.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { oneRecord } from '../../e2e/cluster/one-record.ts';
import { openSocket } from '../../e2e/cluster/raw-sockets.ts';
import { bothProtocols, urlForUsers } from '../../e2e/cluster/both-protocols.ts';
import { percentile, showCount, showMegabytes, showSeconds } from './figures.ts';
import { residentBytes } from './memory.ts';

const UNAUTHENTICATED_CLIENTS = 10_000;
const AT_ONCE = 100;
const PROBES = 200;
const LOGINS = 30;
const USER = { username: 'alice', password: 'correct horse' };
const SASL = { mechanism: 'scram-sha-256', ...USER } as const;
const VERSIONS = { protocolVersionMin: 1, protocolVersionMax: 1 };

/**
 * Opens 10,000 connections to one broker that never authenticate. Measures the memory that they
 * use, and their effect on the login and produce latency of other clients.
 */
export async function showUnauthenticated(tell: (line: string) => void): Promise<string> {
  await using cluster = await ClusterProcesses.start({
    // Raise the handshake timeout. With the default of 5 s, the broker would close the first
    // connections before the test had opened all of them.
    settings: { 'super.users': 'User:alice', 'websocket.hello.timeout.ms': 120_000 },
    settingsOf: bothProtocols,
  });
  await cluster.createTopic('probe');
  const credential = await credentialOf('SCRAM-SHA-256', USER.password);
  const user = { user: USER.username, mechanism: 'SCRAM-SHA-256', credential } as const;
  await cluster.ask((broker) => broker.ask(changeUsers, { set: [user], removed: [] }));
  const url = urlForUsers(cluster.place(1));
  const known = await cluster.until('the user exists', () => connect(url, { sasl: SASL }));
  const before = residentBytes(cluster.pidOf(1)!);
  const alone = await measure(known, url);
  const pendingLogins: WebSocket[] = [];
  const startedAtMs = performance.now();
  while (pendingLogins.length < UNAUTHENTICATED_CLIENTS) {
    const next = Array.from({ length: AT_ONCE }, (_, at) => openUnauthenticated(url, at));
    pendingLogins.push(...(await Promise.all(next)));
  }
  tell(
    `${showCount(UNAUTHENTICATED_CLIENTS)} unauthenticated clients after ${showSeconds(performance.now() - startedAtMs)}`,
  );
  const among = await measure(known, url);
  const resident = residentBytes(cluster.pidOf(1)!) - before;
  const left = pendingLogins.filter(({ readyState }) => readyState === WebSocket.OPEN).length;
  for (const socket of pendingLogins) socket.terminate();
  await known.close();
  await cluster.waitHealthy();
  return [
    `${showCount(UNAUTHENTICATED_CLIENTS)} unauthenticated connections to one broker, of which ${showCount(left)} stayed open until the end: ${showMegabytes(resident)} of memory;`,
    `acknowledgement p50 is ${alone.writes.p50} ms without these connections and ${among.writes.p50} ms with them, p99 is ${alone.writes.p99} and ${among.writes.p99} ms;`,
    `${LOGINS} new logins, p50 ${alone.logins.p50} and ${among.logins.p50} ms, p99 ${alone.logins.p99} and ${among.logins.p99} ms, none rejected`,
  ].join(' ');
}

/**
 * Opens a connection that never logs in. If the index `at` is even, the client sends a hello
 * request that says that it will authenticate. If `at` is odd, the client sends nothing.
 */
async function openUnauthenticated(url: string, at: number): Promise<WebSocket> {
  const socket = await openSocket(url);
  const hello = { ...VERSIONS, willAuthenticate: true };
  if (at % 2 === 0) socket.send(Buffer.concat(encodeRequest(1, { hello })));
  return socket;
}

interface Times {
  readonly p50: string;
  readonly p99: string;
}

async function measure(
  known: FlotillaConnection,
  url: string,
): Promise<{ writes: Times; logins: Times }> {
  const request = { topic: 'probe', partition: 0, acks: -1, timeoutMs: 5000 } as const;
  const writes = await timesOf(PROBES, async () => {
    await known.produce({ ...request, records: oneRecord(new Uint8Array(100)) });
  });
  const logins = await timesOf(LOGINS, async () => {
    const connection = await connect(url, { sasl: SASL });
    await connection.close();
  });
  return { writes, logins };
}

async function timesOf(count: number, action: () => Promise<void>): Promise<Times> {
  const timesMs: number[] = [];
  for (let i = 0; i < count; i += 1) {
    const startedAtMs = performance.now();
    await action();
    timesMs.push(performance.now() - startedAtMs);
  }
  return { p50: percentile(timesMs, 0.5).toFixed(1), p99: percentile(timesMs, 0.99).toFixed(1) };
}
