// Goal: concurrent changes to users and quotas through several brokers all take effect.
// Method: simulated brokers.
import { expect, test } from 'vitest';
import {
  changeQuotas,
  changeUsers,
  listQuotas,
  listUsers,
} from '../../../src/broker/admin-operation-registry.ts';
import { QUOTA_LIMITS } from '../../../src/model/quotas.ts';
import type { UserCredential } from '../../../src/model/scram-user-credentials.ts';
import { inWorld } from '../../support/sim-broker.ts';

function credentialOf(user: string): UserCredential {
  const key = new Uint8Array(32).fill(1);
  const credential = { salt: new Uint8Array(16), iterations: 4096, storedKey: key, serverKey: key };
  return { user, mechanism: 'SCRAM-SHA-256', credential };
}

test('quota limits for one user that are set concurrently through different brokers all take effect', async () => {
  await inWorld({ brokers: 3 }, async ({ cluster }) => {
    const set = QUOTA_LIMITS.map((limit, at) =>
      cluster.broker(at + 1).ask(changeQuotas, [{ user: 'ada', limits: { [limit]: at + 1 } }]),
    );
    await Promise.all(set);
    const limits = Object.fromEntries(QUOTA_LIMITS.map((limit, at) => [limit, at + 1]));
    expect(await cluster.broker(2).ask(listQuotas, {})).toEqual([{ user: 'ada', limits }]);
  });
});

test('only one cluster secret is created, even if the first users are added concurrently through several brokers', async () => {
  await inWorld({ brokers: 3 }, async ({ cluster }) => {
    const seen = new Set<string>();
    const add = async (id: number): Promise<void> => {
      const set = [credentialOf(`user-${id}`)];
      await cluster.broker(id).ask(changeUsers, { set, removed: [] });
      seen.add(String(cluster.node(id).users.secret));
    };
    await Promise.all([1, 2, 3].map(add));
    expect(await cluster.broker(1).ask(listUsers, {})).toHaveLength(3);
    expect(seen.size).toBe(1);
  });
});
