// Goal: a server that reads for several users with one Kafka object never mixes up their tokens.
// Method: `getToken` takes the user from an AsyncLocalStorage, and each token allows one key prefix.
import { AsyncLocalStorage } from 'node:async_hooks';
import { expect, it } from 'vitest';
import type { Connection } from '../../../src/platform/network.ts';
import { TOPIC, unsignedToken } from '../../support/feed-world.ts';
import { clientIn } from '../../support/sim-clients.ts';
import { keysOf, type Rig, TOKEN_MS, withPage } from './page.ts';

const USERS = ['a', 'b', 'c'];

function serverIn({ world }: Rig) {
  const user = new AsyncLocalStorage<string>();
  const sockets = new Set<Connection>();
  const calls = { running: 0, runningMax: 0 };
  const getToken = async (): Promise<string> => {
    const keyPrefix = user.getStore() ?? 'nobody';
    calls.runningMax = Math.max(calls.runningMax, (calls.running += 1));
    await world.pause(50);
    calls.running -= 1;
    const flotilla_grants = [{ operations: ['read'], topic: TOPIC, keyPrefix }];
    return unsignedToken({ sub: 'shop', flotilla_grants, tokenMs: TOKEN_MS });
  };
  const kafka = clientIn(world, { host: 'server', sockets, config: { getToken } });
  const cut = (): void => sockets.forEach((socket) => socket.close('cut'));
  return { user, kafka, calls, cut };
}

it('reads that begin at the same time each get the records of their own user', () =>
  withPage(async (rig) => {
    const { user, kafka, calls } = serverIn(rig);
    const reads = USERS.map((name) => user.run(name, () => kafka.read(TOPIC, { until: 'now' })));
    // The loops run outside the users' contexts, as they do in a pipeline.
    const keys = reads.map(async (read) => {
      const seen: string[] = [];
      for await (const { key } of read) seen.push(String(key));
      return seen;
    });
    expect(await Promise.all(keys)).toEqual([['a1'], ['b1'], ['c1']]);
    expect(calls.runningMax).toBe(1);
  }));

it.each(['a renewal', 'a reconnect', 'reauthenticate()', 'reauthenticate() while they are down'])(
  'tables and live reads keep their users after %s',
  (change) =>
    withPage(async (rig) => {
      const { user, kafka, calls, cut } = serverIn(rig);
      const tables = USERS.map((name) => user.run(name, () => kafka.table(TOPIC)));
      const seen = USERS.map((name) => {
        const keys: string[] = [];
        const read = async (): Promise<void> => {
          for await (const { key } of kafka.read(TOPIC)) keys.push(String(key));
        };
        user.run(name, read).catch((error: Error) => keys.push(error.name));
        return keys;
      });
      await rig.world.pause(1000);
      await user.run('a', async () => {
        if (change.endsWith('down') || change === 'a reconnect') cut();
        if (change.startsWith('reauthenticate')) await kafka.reauthenticate();
      });
      await rig.world.pause(change === 'a renewal' ? 2 * TOKEN_MS : 3000);
      await rig.write('a2', 'b2', 'c2');
      const expected = USERS.map((name) => `${name}1 ${name}2`);
      expect(await Promise.all(tables.map(keysOf))).toEqual(expected);
      expect(seen.map((keys) => keys.toSorted().join(' '))).toEqual(expected);
      expect(calls.runningMax).toBe(1);
    }),
);

it('a send does not wait for the tokens of many new reads', () =>
  withPage(async ({ page, world }) => {
    page.tokenDelayMs = 200;
    for (let count = 0; count < 30; count += 1) void page.read();
    await world.pause(100);
    expect(await page.send('a2')).toBe('sent');
    expect(page.tokenCalls).toBeLessThan(5);
  }));
