// Goal: a client that exceeds its quota is throttled for as long as the quota requires, and the
// most specific quota applies.
// Method: metadata entries and a manual clock.
import * as fc from 'fast-check';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import {
  ClientQuotas,
  type QuotaSource,
} from '../../../../../src/broker/access-control/quotas/client-quotas.ts';
import {
  changeOfQuotas,
  readQuotas,
} from '../../../../../src/broker/access-control/quotas/quota-entries.ts';
import type { QuotaChange } from '../../../../../src/model/quotas.ts';
import { ManualClock } from '../../../gateway/recording-connection.ts';
import { newVersion } from '../../../../support/new-version.ts';

const RATE = 'producer_byte_rate';
const alice = { user: 'alice', clientId: 'app' };

let clock: ManualClock;
let entries: Map<string, Uint8Array>;
let source: QuotaSource;
let quotas: ClientQuotas;

function set(...changes: readonly QuotaChange[]): void {
  const { set: changed, removed } = changeOfQuotas(source, changes);
  for (const { key, value } of changed) entries.set(key, value);
  for (const { key } of removed) entries.delete(key);
  source = { entriesVersion: newVersion(), entries: () => entries };
}

beforeEach(() => {
  clock = new ManualClock();
  entries = new Map();
  source = { entriesVersion: newVersion(), entries: () => entries };
  quotas = new ClientQuotas(() => source, clock);
});

describe('a client', () => {
  it('without a quota is never throttled', () => {
    expect(quotas.areSet).toBe(false);
    expect(quotas.use(alice, RATE, 1e12)).toBe(0);
    set(
      { user: 'bob', limits: { [RATE]: 1 } },
      { user: 'alice', limits: { consumer_byte_rate: 1 } },
    );
    expect(quotas.use(alice, RATE, 1e12)).toBe(0);
  });

  it('keeps its whole debt, which a refund lowers and capped usage does not', () => {
    set({ user: 'alice', limits: { [RATE]: 1000 } });
    expect(quotas.use(alice, RATE, 101_000)).toBe(100_000);
    clock.pass(30_000);
    expect(quotas.useCapped(alice, RATE, 5000)).toBe(1000);
    expect(quotas.throttleMs(alice, RATE)).toBe(70_000);
    quotas.use(alice, RATE, -20_000);
    expect(quotas.throttleMs(alice, RATE)).toBe(50_000);
  });

  it('keeps its debt however many other clients appear', () => {
    set({ clientId: null, limits: { [RATE]: 1000 } });
    quotas.use(alice, RATE, 101_000);
    for (let i = 0; i < 20_000; i += 1) quotas.use({ user: 'bob', clientId: `${i}` }, RATE, 1);
    expect(quotas.throttleMs(alice, RATE)).toBe(100_000);
  });

  it('has its quota looked up once, not on every request', () => {
    set({ user: 'bob', limits: { [RATE]: 1 } }, { user: 'alice', limits: { [RATE]: 1000 } });
    const eve = { user: 'eve', clientId: 'app' };
    for (const client of [alice, eve]) quotas.use(client, RATE, 1);
    const written = vi.spyOn(JSON, 'stringify');
    for (const client of [alice, eve]) quotas.use(client, RATE, 1);
    expect(written).not.toHaveBeenCalled();
    written.mockRestore();
  });

  it('cannot exhaust memory with long client ids', () => {
    set({ clientId: null, limits: { [RATE]: 1000 } });
    const called = (end: string) => ({ user: 'alice', clientId: `${'x'.repeat(30_000)}${end}` });
    expect(quotas.use(called('a'), RATE, 1000)).toBe(0);
    expect(quotas.use(called('b'), RATE, 1000)).toBe(1000);
  });

  it.each([
    [{ operations: ['read'], group: 'g1' }, 100, Infinity],
    [{ operations: ['all'], transactionalId: 'pay', bytesPerSecond: 1 }, 100, Infinity],
    [{ operations: ['read'], topic: 'other' }, 100, Infinity],
    [{ operations: ['all'], bytesPerSecond: 5000 }, 100, 5000],
    [{ operations: ['write'], topic: 'orders', bytesPerSecond: 10 }, 100, 10],
  ])("keeps its token's read limit beside the grant %j", (other, read, write) => {
    const grants = [{ operations: ['read'], topic: 'orders', bytesPerSecond: 100 }, other];
    expect(quotas.perSecond({ ...alice, grants }, 'consumer_byte_rate')).toBe(read);
    expect(quotas.perSecond({ ...alice, grants }, 'producer_byte_rate')).toBe(write);
  });

  it('whose login token sets a byte rate limit shares that limit with other clients that use the same token', () => {
    const grants = [{ operations: ['all'], bytesPerSecond: 100 }];
    const page = { ...alice, grants };
    expect(quotas.use(page, RATE, 100)).toBe(0);
    expect(quotas.use({ ...page, clientId: 'other' }, RATE, 50)).toBe(500);
    expect(quotas.use(page, 'consumer_byte_rate', 100)).toBe(0);
    expect(quotas.use(page, 'request_percentage', 1e6)).toBe(0);
    expect(quotas.use({ ...page, user: 'bob' }, RATE, 100)).toBe(0);
    set({ user: 'alice', limits: { [RATE]: 10 } });
    clock.pass(60_000);
    expect(quotas.use(page, RATE, 100)).toBe(9000);
  });

  it("can send a burst of one second's worth of its quota, and is throttled for anything beyond that", () => {
    set({ user: 'alice', limits: { [RATE]: 1000 } });
    expect(quotas.use(alice, RATE, 1000)).toBe(0);
    expect(quotas.use(alice, RATE, 500)).toBe(500);
    clock.pass(500);
    expect(quotas.use(alice, RATE, 100)).toBe(100);
    clock.pass(60_000);
    expect(quotas.use(alice, RATE, 1000)).toBe(0);
  });

  it('shares a user quota with other clients of that user, and a client id quota with other clients that use that id', () => {
    set({ user: 'alice', limits: { [RATE]: 1000 } }, { clientId: null, limits: { [RATE]: 1000 } });
    quotas.use(alice, RATE, 1000);
    expect(quotas.use({ ...alice, clientId: 'other' }, RATE, 1000)).toBe(1000);
    // The default quota applies to each client id separately.
    quotas.use({ user: 'bob', clientId: 'a' }, RATE, 1000);
    expect(quotas.use({ user: 'bob', clientId: 'b' }, RATE, 1000)).toBe(0);
    expect(quotas.use({ user: 'carol', clientId: 'a' }, RATE, 1000)).toBe(1000);
  });

  it('is throttled when it exceeds its request_percentage quota', () => {
    set({ user: 'alice', limits: { request_percentage: 10 } });
    expect(quotas.use(alice, 'request_percentage', 100)).toBe(0);
    expect(quotas.use(alice, 'request_percentage', 10)).toBe(100);
    expect(quotas.useCapped(alice, 'request_percentage', 5000)).toBe(1000);
  });
});

describe('with several matching quotas', () => {
  /** The quota entities that match the client, from the highest precedence to the lowest. */
  const inOrder = [
    { user: 'alice', clientId: 'app' },
    { user: 'alice', clientId: null },
    { user: 'alice' },
    { user: null, clientId: 'app' },
    { user: null, clientId: null },
    { user: null },
    { clientId: 'app' },
    { clientId: null },
  ];

  it('the most specific one applies, as in Kafka', async () => {
    await fc.assert(
      fc.property(fc.subarray([...inOrder.keys()], { minLength: 1 }), (present) => {
        entries.clear();
        quotas = new ClientQuotas(() => source, clock);
        set(...present.map((at) => ({ ...inOrder[at]!, limits: { [RATE]: 1000 * (at + 1) } })));
        const perSecond = 1000 * (Math.min(...present) + 1);
        expect(quotas.use(alice, RATE, 2 * perSecond)).toBe(1000);
      }),
      { numRuns: 100 },
    );
  });
});

describe('altering a quota', () => {
  it('leaves the limits that the request does not mention unchanged, and removes a quota that has no limits left', () => {
    set({ user: 'alice', limits: { [RATE]: 1, request_percentage: 2 } });
    set({ user: 'alice', limits: { [RATE]: null, consumer_byte_rate: 3 } });
    const limits = { request_percentage: 2, consumer_byte_rate: 3 };
    expect(readQuotas(source)).toEqual([{ user: 'alice', limits }]);
    set({ user: 'alice', limits: { request_percentage: null, consumer_byte_rate: null } });
    expect(entries.size).toBe(0);
  });
});
