// Goal: a filtered read is complete if its records are only in the archive.
// Method: simulated brokers with a bucket in memory, read with a cold and a warm key cache.
import { expect, it } from 'vitest';
import { TIERED, withArchive } from '../../support/archive-world.ts';
import { clientIn } from '../../support/sim-clients.ts';

const RECORDS = 300;
const USERS = 40;

it('filtered readers get all their records from the archive', () =>
  withArchive({ brokers: 3 }, async (world) => {
    await world.create('orders', TIERED);
    const keys = Array.from({ length: RECORDS }, (_, n) => `user-${n % USERS}/${n}`);
    for (const key of keys) await world.write('orders', key, key.padEnd(100));
    await world.caughtUp('orders');
    await world.until('segments are dropped', () => world.localStart('orders') > RECORDS - USERS);
    const kafka = clientIn(world);
    const check = async (user: number): Promise<void> => {
      const keyPrefix = `user-${user}/`;
      const found: string[] = [];
      const records = kafka.read('orders', { keyPrefix, until: 'now' });
      for await (const { key } of records) found.push(String(key));
      expect(found).toEqual(keys.filter((key) => key.startsWith(keyPrefix)));
    };
    await Promise.all([0, 1, 17, 39].map(check));
    for (const user of [0, 2, 38]) await check(user);
  }));
