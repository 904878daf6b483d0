// Goal: a share group's delivery tracker keeps the correct state for every record, in any order of
// events, and even after its state has been stored and reloaded.
// Method: apply random operations to the tracker and to a simple model with one state per offset,
// and compare the results.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { BrokerError } from '../../../../../src/model/errors.ts';
import {
  DeliveryTracker,
  type DeliveryTrackerModules,
  type Lease,
} from '../../../../../src/features/share/state/delivery-tracker.ts';
import { ACKNOWLEDGE_TYPES, type AcknowledgeType } from '../../../../../src/api/share/requests.ts';
import {
  decodeDelivery,
  decodePages,
  encodeDelivery,
  encodePages,
  progressOf,
  type EncodedPage,
} from '../../../../../src/features/groups/state/share/persisted-delivery-state.ts';

const RULES = {
  attemptsMax: 3,
  unfinishedMax: 8,
  delayedMax: 0,
  hasDeadLetters: true,
};
const LOCK_MS = 100;
const HOLDERS = [{ memberId: 'a' }, { memberId: 'b' }];

interface Modelled {
  state: 'available' | 'acquired' | 'delayed' | 'archiving' | 'finished';
  attempts: number;
  holder?: number;
  untilMs?: number;
}

const member = fc.integer({ min: 0, max: 1 });
const small = fc.integer({ min: 0, max: 7 });
const step = fc.oneof(
  { weight: 4, arbitrary: fc.record({ kind: fc.constant('fetch'), member, count: small }) },
  {
    weight: 8,
    arbitrary: fc.record({
      kind: fc.constant('tell'),
      member,
      at: small,
      types: fc.array(fc.constantFrom(...ACKNOWLEDGE_TYPES), { minLength: 1, maxLength: 3 }),
      afterMs: fc.constantFrom(0, 50),
    }),
  },
  fc.record({ kind: fc.constant('wait'), ms: fc.constantFrom(30, 60, 100) }),
  fc.record({ kind: fc.constant('leave'), member }),
  fc.record({ kind: fc.constantFrom('reopen', 'write letters') }),
);

class Pair {
  nowMs = 0;
  delivery = new DeliveryTracker(
    { nextOffset: 0, unfinished: [] },
    modules(() => this.nowMs),
  );
  readonly model: Modelled[] = [];
  private readonly pages = new Map<number, EncodedPage>();

  /** Does what the coordinator does with a write, and returns all that it has stored. */
  store() {
    const changes = this.delivery.toStored();
    for (const page of encodePages(changes)) this.pages.set(page.id, page);
    this.delivery.storedVersion = this.delivery.version;
    const pages = decodePages([...this.pages.values()]);
    return { ...decodeDelivery(encodeDelivery(changes)), pages };
  }

  fetch(holder: number, count: number): void {
    const { delivery, model } = this;
    const lease: Lease = { holder: HOLDERS[holder]!, serial: 0, lockMs: LOCK_MS };
    for (let taken = 0; taken < count; taken += 1) {
      const again = model.findIndex(({ state }) => state === 'available');
      const retries = Array.from(delivery.retries(), ([offset]) => offset);
      expect(Math.min(...retries)).toBe(again === -1 ? Infinity : again);
      expect(delivery.hasRoom).toBe(this.unfinished().length < RULES.unfinishedMax);
      if (again === -1 && !delivery.hasRoom) return;
      const offset = again === -1 ? model.length : again;
      const attempts = (model[offset]?.attempts ?? 0) + 1;
      model[offset] = { state: 'acquired', attempts, holder, untilMs: this.nowMs + LOCK_MS };
      expect(delivery.acquire(offset, lease, this.nowMs)).toBe(attempts);
    }
  }

  tell(holder: number, at: number, types: readonly AcknowledgeType[], afterMs: number): void {
    const firstOffset = this.unfinished()[at]?.[0] ?? at;
    const records = types.map((_, index) => this.model[firstOffset + index]);
    const isHeld = (one?: Modelled): boolean => one?.state === 'acquired' && one.holder === holder;
    const counts = records.every(
      (one, index) => isHeld(one) || (types[index] === 'gap' && one?.state === 'finished'),
    );
    const lastOffset = firstOffset + types.length - 1;
    const tell = (): void =>
      this.delivery.acknowledge(
        HOLDERS[holder]!.memberId,
        [{ firstOffset, lastOffset, types, afterMs }],
        this.nowMs,
      );
    if (!counts) return expect(tell).toThrow(BrokerError);
    tell();
    for (const [index, type] of types.entries()) {
      const one = records[index]!;
      if (type === 'renew') one.untilMs = this.nowMs + LOCK_MS;
      else if (type === 'release') this.fail(one, afterMs);
      else one.state = type === 'reject' ? 'archiving' : 'finished';
    }
  }

  wait(ms: number): void {
    this.nowMs += ms;
    if (this.delivery.deadlineMs <= this.nowMs) this.delivery.expire(this.nowMs);
    for (const one of this.model.filter(({ untilMs = Infinity }) => untilMs <= this.nowMs)) {
      if (one.state === 'acquired') this.fail(one, 0);
      else if (one.state === 'delayed') one.state = 'available';
    }
  }

  leave(holder: number): void {
    this.delivery.release(HOLDERS[holder]!);
    for (const one of this.model)
      if (one.state === 'acquired' && one.holder === holder) this.fail(one, 0);
  }

  reopen(): void {
    const stored = this.store();
    this.delivery = new DeliveryTracker(
      stored,
      modules(() => this.nowMs),
    );
    for (const one of this.model) {
      if (one.state === 'acquired') one.attempts -= 1;
      if (one.state === 'acquired') one.state = 'available';
    }
  }

  writeLetters(): void {
    for (const [offset] of this.delivery.letters()) this.delivery.finish(offset);
    for (const one of this.model) if (one.state === 'archiving') one.state = 'finished';
  }

  unfinished(): (readonly [number, string, number])[] {
    const all = this.model.map(({ state, attempts }, offset) => [offset, state, attempts] as const);
    return all.filter(([, state]) => state !== 'finished');
  }

  private fail(one: Modelled, afterMs: number): void {
    one.untilMs = this.nowMs + afterMs;
    if (one.attempts >= RULES.attemptsMax) one.state = 'archiving';
    else one.state = afterMs > 0 ? 'delayed' : 'available';
  }
}

function noop(): void {}

function modules(nowMs = () => 0): DeliveryTrackerModules {
  return { clock: { now: nowMs, monotonic: nowMs }, rules: () => RULES, ended: noop, lost: noop };
}

test('the delivery tracker agrees with a simple per-offset reference model over random sequences of operations, including reloads of its stored state', async () => {
  await fc.assert(
    fc.property(fc.array(step, { minLength: 20, maxLength: 80 }), (steps) => {
      const pair = new Pair();
      for (const one of steps) {
        if (one.kind === 'fetch') pair.fetch(one.member, one.count);
        else if (one.kind === 'tell') pair.tell(one.member, one.at, one.types, one.afterMs);
        else if (one.kind === 'wait') pair.wait(one.ms);
        else if (one.kind === 'leave') pair.leave(one.member);
        else if (one.kind === 'reopen') pair.reopen();
        else pair.writeLetters();
        const { delivery } = pair;
        expect(progressOf(pair.store())).toMatchObject({
          startOffset: pair.unfinished()[0]?.[0] ?? pair.model.length,
          unfinished: pair.unfinished().length,
        });
        const found = Array.from(delivery.unfinished, ([offset, { state, attempts }]) => [
          offset,
          state,
          attempts,
        ]);
        expect([delivery.nextOffset, found]).toEqual([pair.model.length, pair.unfinished()]);
      }
    }),
  );
});

test("a delivery state with 2,000 failed records encodes to under 40 KB without losing the dead-lettered record's failure reason", () => {
  const unfinished = Array.from({ length: 2000 }, (_, at) => ({
    firstOffset: 2 * at,
    lastOffset: 2 * at,
    attempts: 1,
    silence: undefined,
    isArchiving: at === 1999,
    reason: String(at).padEnd(500, '.'),
  }));
  const bytes = encodeDelivery({ nextOffset: 4000, unfinished });
  expect(bytes.length).toBeLessThan(40_000);
  expect(decodeDelivery(bytes).unfinished.at(-1)).toEqual(unfinished.at(-1));
});

test('when retention advances the log start, the delivery tracker drops only the unfinished records below the new log start', () => {
  const unfinished = [
    {
      firstOffset: 0,
      lastOffset: 2,
      attempts: 1,
      isArchiving: false,
      silence: undefined,
      reason: undefined,
    },
  ];
  const delivery = new DeliveryTracker({ nextOffset: 3, unfinished }, modules());
  delivery.beginAt(1);
  expect(Array.from(delivery.retries(), ([offset]) => offset)).toEqual([1, 2]);
});

test("releasing the records of one fetch leaves the records of the member's earlier fetches acquired", () => {
  const delivery = new DeliveryTracker({ nextOffset: 0, unfinished: [] }, modules());
  const holder = HOLDERS[0]!;
  for (const serial of [1, 2]) delivery.acquire(serial - 1, { holder, serial, lockMs: LOCK_MS }, 0);
  delivery.takeBack(holder, 2);
  expect(Array.from(delivery.unfinished.values(), ({ state }) => state)).toEqual([
    'acquired',
    'available',
  ]);
});

test('delays that were stored without pages move to pages', () => {
  const failure = { attempts: 1, isArchiving: false, silence: undefined, reason: 'No disk.' };
  const unfinished = [{ firstOffset: 0, lastOffset: 99, ...failure, dueInMs: 500 }];
  const old = { nextOffset: 100, unfinished, writtenAtMs: 1 };
  const after = new DeliveryTracker(
    old,
    modules(() => 1),
  ).toStored();
  const pages = [...decodePages(encodePages(after)).values()];
  expect(after.unfinished).toEqual([]);
  expect(pages.flatMap((page) => page.unfinished)).toEqual([
    { ...unfinished[0], lastOffset: 63 },
    { ...unfinished[0], firstOffset: 64 },
  ]);
});
