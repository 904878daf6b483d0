// Goal: killing a test broker closes each of its sockets, so that the process can exit. Method: real
// sockets on the loopback address.
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { ReservedPort } from '../../../src/testing/reserved-port.ts';

async function connected() {
  const port = await ReservedPort.open('127.0.0.1');
  onTestFinished(() => port.close());
  const accepted = new Promise<Socket>((resolve) => port.attach(resolve));
  const client = connect(port.address).resume();
  await once(client, 'connect');
  return { port, client, server: await accepted };
}

it('resets an open connection', async () => {
  const { port, client } = await connected();
  port.cut();
  await expect(once(client, 'end')).rejects.toThrow('ECONNRESET');
});

it('closes a connection that the broker has just ended', async () => {
  const { port, server } = await connected();
  server.end();
  // The shutdown begins in the next tick, and completes in the next turn of the event loop.
  process.nextTick(() => port.cut());
  await expect(once(server, 'close')).resolves.toEqual([false]);
});
