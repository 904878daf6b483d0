// Goal: no owner, reader or lease ever sees other bytes than were stored, and memory is bounded.
// Method: random operations against a model, on a small pool that overwrites released slabs.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { InvariantViolation } from '../../../../src/base/invariant.ts';
import { copyAll, Lease, type PooledBytes } from '../../../../src/storage/memory/slab-pool.ts';
import { testPool } from '../../../support/slabs.ts';

const filled = (length: number, value: number): Uint8Array => new Uint8Array(length).fill(value);
const ACTIONS = ['store', 'store', 'release', 'unpool', 'copy', 'borrow', 'return', 'idle', 'turn'];

test('owners, copies and leases keep their bytes, and all references return to zero', () =>
  fc.assert(
    fc.property(
      fc.array(fc.tuple(fc.constantFrom(...ACTIONS), fc.nat(1000)), {
        minLength: 100,
        maxLength: 200,
      }),
      async (steps) => {
        const pool = testPool(100, 6);
        const owned: { pooled: PooledBytes; value: number }[] = [];
        const copies: { bytes: Uint8Array; value: number }[] = [];
        const leased: { lease: Lease; bytes: Uint8Array; value: number }[] = [];
        const copyOwned = (): void => {
          const all = copyAll(owned.map(({ pooled }) => pooled));
          for (const [at, bytes] of all.entries()) copies.push({ bytes, value: owned[at]!.value });
        };
        const isIntact = ({ bytes, value }: (typeof copies)[number]): boolean =>
          bytes.length > 0 && bytes.every((byte) => byte === value);
        for (const [value, [action, n]] of steps.entries()) {
          const one = owned[n % owned.length];
          const length = 1 + (n % (n % 3 === 0 ? 110 : 20));
          if (action === 'store') owned.push({ pooled: pool.store(filled(length, value)), value });
          if (action === 'release') owned.splice(n % owned.length, 1)[0]?.pooled.release();
          if (action === 'unpool') one?.pooled.unpool();
          if (action === 'copy') copyOwned();
          if (action === 'return') leased.shift()?.lease.release();
          if (action === 'idle') pool.releaseIdle();
          if (action === 'turn') await Promise.resolve();
          if (action === 'borrow' && one !== undefined) {
            const lease = new Lease();
            leased.push({ lease, bytes: lease.borrow(one.pooled), value: one.value });
          }
          if (!leased.every(isIntact) || pool.bytes > 600) return false;
        }
        copyOwned();
        for (const { pooled } of owned) pooled.release();
        for (const { lease } of leased) lease.release();
        return copies.every(isIntact) && pool.references === 0;
      },
    ),
  ));

test('a read after the release throws, and a second release frees nobody else', async () => {
  const pool = testPool();
  const [first, second] = [pool.store(filled(10, 1)), pool.store(filled(10, 2))];
  await Promise.resolve();
  first.release();
  first.release();
  expect(() => first.copy()).toThrow(InvariantViolation);
  expect(() => copyAll([first, second])).toThrow(InvariantViolation);
  expect(() => new Lease().borrow(first)).toThrow(InvariantViolation);
  expect(second.copy()).toEqual(filled(10, 2));
});

test('a slow partition does not pin a slab with each of its batches', async () => {
  const pool = testPool(1000, 1000);
  const slow = Array.from({ length: 200 }, (_, value) => {
    pool.store(filled(700, 0)).release();
    return pool.store(filled(5, value));
  });
  await Promise.resolve();
  expect(pool.bytes).toBeLessThanOrEqual(6000);
  expect(copyAll(slow)).toEqual(slow.map((_, value) => filled(5, value)));
});

test('an idle pool gives up its memory', () => {
  const pool = testPool();
  const all = Array.from({ length: 20 }, () => pool.store(filled(1000, 1)));
  for (const one of all) one.release();
  pool.releaseIdle();
  expect(pool.bytes).toBe(20 * 1024);
  pool.releaseIdle();
  expect(pool.bytes).toBe(0);
});
