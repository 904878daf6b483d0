// Goal: a broker's clock counts the connections of every kind of listener, and work yields to them
// for a limited time. Method: real listeners, and a clock that counts its turns.
import { once } from 'node:events';
import * as http from 'node:http';
import * as https from 'node:https';
import * as net from 'node:net';
import * as tls from 'node:tls';
import { expect, it } from 'vitest';
import { ClusterClock } from '../../../src/cluster/time/cluster-clock.ts';
import { NodeClock } from '../../../src/nodejs/node-clock.ts';
import { Turns } from '../../../src/platform/turns.ts';
import { ManualClock } from '../gateway/recording-connection.ts';

it.each<[string, () => net.Server]>([
  ['TCP', () => net.createServer({ pauseOnConnect: true })],
  ['TLS', () => tls.createServer()],
  ['HTTP', () => http.createServer()],
  ['HTTPS', () => https.createServer()],
])('the clock counts a connection over %s before its first byte', async (_, create) => {
  const clock = new ClusterClock(new NodeClock());
  const server = create().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const before = clock.acceptedConnections();
  const client = net.connect((server.address() as net.AddressInfo).port, '127.0.0.1');
  const [socket] = (await once(server, 'connection')) as [net.Socket];
  client.destroy();
  socket.destroy();
  server.close();
  expect(clock.acceptedConnections()).toBe(before + 1);
});

it.each([
  { connections: 0, skipsMax: 8, expected: 1 },
  { connections: 3, skipsMax: 8, expected: 4 },
  { connections: 100, skipsMax: 8, expected: 9 },
  { connections: 100, skipsMax: 0, expected: 1 },
])('with $connections connections and $skipsMax skips, work waits $expected turns', async (row) => {
  let turns = 0;
  const clock = Object.assign(new ManualClock(), {
    nextTurn: async () => void (turns += 1),
    acceptedConnections: () => Math.min(turns, row.connections),
  });
  await new Turns(clock).next(row.skipsMax);
  expect(turns).toBe(row.expected);
});

it('work stops skipping turns that are long without it', async () => {
  let turns = 0;
  const clock = Object.assign(new ManualClock(), {
    nextTurn: async (): Promise<void> => clock.pass((turns += 1) < 4 ? 1 : 100),
    acceptedConnections: () => turns,
  });
  await new Turns(clock).next(64);
  expect(turns).toBe(5);
});
