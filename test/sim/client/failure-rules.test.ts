// Goal: every form of consuming a typed topic follows the same rules when its handler fails. They
// are those of docs/reference/typed-topics.md. Method: each event happens to every combination of
// options, each with its own topic and group, in one simulated cluster per group protocol.
import { describe, expect, it } from 'vitest';
import { commitSeek, planSeek } from '../../../src/cli/group/reset-offsets.ts';
import { verdictOn } from '../../../src/client/consumer/handler-failure-policy.ts';
import { ClientWorld } from '../../support/client-world.ts';
import {
  BATCH_RECORDS,
  Declined,
  FailingService,
  type Setup,
} from '../../support/failing-service.ts';

const RETRIES = 5;
const DELAYS = [1000, 20_000];
const POLICIES = [{}, { deadLetters: true }, { retryLater: { delays: DELAYS } }];
const CONCURRENCIES = [{}, { concurrency: 1 }, { concurrency: 5 }];
const ALL: Setup[] = (['run', 'runBatch', 'loop'] as const).flatMap((form) => [
  ...POLICIES.flatMap((policy) =>
    CONCURRENCIES.map((concurrency) => ({ form, options: { ...policy, ...concurrency } })),
  ),
  ...CONCURRENCIES.slice(0, 2).map((options) => ({ form, options, storesOffsets: true })),
]);
const isValid = ({ form, options }: Setup): boolean =>
  form !== 'loop' || !(options.concurrency ?? options.retryLater);

const range = (end: number, start = 0): number[] =>
  Array.from({ length: end - start }, (_, at) => start + at);
const sorted = (ids: readonly number[]): number[] => ids.toSorted((a, b) => a - b);
const BAD = 2;
const IDS = range(10);
const OTHERS = range(104, 100);

/** What the rules say about a combination of options. */
function rulesOf({ form, options }: Setup) {
  const slots = form === 'run' ? (options.concurrency ?? 1) : 1;
  const isLater = options.retryLater !== undefined;
  const parksInvalid = isLater || options.deadLetters === true;
  // The body of a loop is not retried, so it never gives up on a record.
  const parks = parksInvalid && form !== 'loop';
  const callsAlone = isLater ? 1 + DELAYS.length : 1 + RETRIES;
  const callsInBatch = form !== 'runBatch' ? 0 : isLater ? 1 : 1 + RETRIES;
  /** One slot means partition order, and more mean key order. */
  const laneOf = (id: number): string => `${Math.floor(id / 100)} ${slots > 1 ? id % 3 : ''}`;
  const firstInCall = form === 'runBatch' ? BAD - (BAD % BATCH_RECORDS) : BAD;
  const waitsForBad = (id: number): boolean => id >= firstInCall && laneOf(id) === laneOf(BAD);
  return {
    slots,
    isLater,
    parksInvalid,
    parks,
    calls: callsInBatch + callsAlone,
    laneOf,
    waitsForBad,
  };
}

/** Checks that exactly `ids` have succeeded, once each and in order, and lists the dead letters. */
async function expectOutcome(
  service: FailingService,
  { ids, dead = [], failing = [BAD], done = service.done }: Outcome,
): Promise<void> {
  const { isLater, laneOf } = rulesOf(service.setup);
  const ordered = done.filter((id) => !isLater || !failing.includes(id));
  const overtaking = ordered.filter((id, at) =>
    ordered.slice(at).some((later) => later < id && laneOf(later) === laneOf(id)),
  );
  const { errors, crashes } = service;
  expect({
    done: sorted(done),
    overtaking,
    dead: await service.deadLetters(),
    errors,
    crashes,
  }).toEqual({ done: sorted(ids), overtaking: [], dead, errors: [], crashes: 0 });
}

interface Outcome {
  readonly ids: readonly number[];
  readonly dead?: readonly unknown[];
  /** With `retryLater`, these may be overtaken. */
  readonly failing?: readonly number[];
  readonly done?: readonly number[];
}

function failWhile(service: FailingService, isFailing: (id: number) => boolean): void {
  service.before = ({ value }) => {
    if (isFailing(value.id)) throw new Declined('Declined.');
  };
}

/** Starts a process, and returns once the handler has failed on `BAD` twice. */
async function untilRetrying(service: FailingService, world: ClientWorld) {
  const state = { isBroken: true };
  failWhile(service, (id) => id === BAD && state.isBroken);
  await service.send(IDS);
  const kafka = service.start();
  await world.until(() => service.callsOf(BAD) >= 2);
  return Object.assign(state, { kafka });
}

const EVENTS: Record<string, (service: FailingService, world: ClientWorld) => Promise<void>> = {
  async 'a record fails once'(service, world) {
    failWhile(service, (id) => id === BAD && service.callsOf(BAD) === 1);
    await service.send(IDS);
    service.start();
    await world.pause(12_000);
    await expectOutcome(service, { ids: IDS });
    expect(service.callsOf(BAD)).toBe(2);
  },

  async 'a record always fails'(service, world) {
    const { parks, calls, waitsForBad } = rulesOf(service.setup);
    const isLoop = service.setup.form === 'loop';
    failWhile(service, (id) => id === BAD);
    await service.send(IDS);
    service.start();
    await world.until(() => service.callsOf(BAD) >= 3);
    // A loop that throws ends, and so stops its other partitions too.
    const others = isLoop ? [] : OTHERS;
    await service.send(others);
    await world.until(() => others.every((id) => service.done.includes(id)), 500);
    await world.pause(40_000);
    const ids = [...IDS.filter((id) => (parks ? id !== BAD : !waitsForBad(id))), ...others];
    await expectOutcome(service, { ids, dead: parks ? [BAD] : [] });
    if (parks) expect(service.callsOf(BAD)).toBe(calls);
    else expect(service.callsOf(BAD)).toBeGreaterThan(RETRIES + 1);
    if (parks || isLoop) return;
    const attempts = service.calls.filter(({ id }) => id === BAD).map(({ attempt }) => attempt);
    expect(attempts).toEqual(range(attempts.length + 1, 1));
  },

  async 'a record is invalid'(service, world) {
    const { parksInvalid } = rulesOf(service.setup);
    await service.send(IDS.map((id) => (id === BAD ? 'bad' : id)));
    service.start();
    await world.pause(8000);
    if (!parksInvalid) expect(service.errors.splice(0)).toMatchObject([{ offset: String(BAD) }]);
    const ids = parksInvalid ? IDS.filter((id) => id !== BAD) : range(BAD);
    await expectOutcome(service, { ids, dead: parksInvalid ? ['bad'] : [] });
    expect(service.calls).toHaveLength(ids.length);
  },

  async 'every call fails for 15 s'(service, world) {
    const { slots, parks, isLater } = rulesOf(service.setup);
    const all = range(60);
    let endMs: number | undefined;
    failWhile(service, () => world.now < (endMs ??= world.now + 15_000));
    await service.send(all, 60);
    service.start();
    await world.pause(40_000);
    // The retries of a record take 6 to 15 s, and it keeps its slot meanwhile.
    const dead = await service.deadLetters();
    expect(dead.length).toBeLessThanOrEqual(parks && !isLater ? 2 * slots : 0);
    const ids = all.filter((id) => !dead.includes(id));
    // Each record has its own key here, so only one slot orders them.
    const done = slots > 1 ? sorted(service.done) : service.done;
    await expectOutcome(service, { ids, dead, done, failing: all });
  },

  async 'every call fails for 5 s with what looks like a bug'(service, world) {
    if (service.setup.form === 'loop') return;
    let endMs: number | undefined;
    service.before = () => (world.now < (endMs ??= world.now + 5000) ? JSON.parse('<html>') : 0);
    await service.send(IDS);
    service.start();
    await world.pause(30_000);
    await expectOutcome(service, { ids: IDS, failing: IDS });
  },

  async 'a record always meets a bug'(service, world) {
    const { parks, calls } = rulesOf(service.setup);
    if (service.setup.form === 'loop') return;
    service.before = ({ value }) => (value.id === BAD ? JSON.parse('<html>') : 0);
    await service.send(IDS);
    service.start();
    await world.pause(40_000);
    expect(service.callsOf(BAD)).toBe(parks ? calls : 1 + RETRIES);
    expect(await service.deadLetters()).toEqual(parks ? [BAD] : []);
    expect(service.errors).toMatchObject(parks ? [] : [{ cause: { name: 'SyntaxError' } }]);
  },

  async 'a call hangs'(service, world) {
    const { waitsForBad } = rulesOf(service.setup);
    const signals: AbortSignal[] = [];
    service.before = ({ value, signal }) =>
      value.id === BAD && signals.push(signal) === 1 ? new Promise(() => undefined) : undefined;
    await service.send(IDS);
    const kafka = service.start();
    await world.until(() => signals.length > 0);
    await world.pause(1000);
    await service.send(OTHERS);
    await world.pause(75_000);
    const others = (service.setup.options.concurrency ?? 1) > 1 ? OTHERS : [];
    await expectOutcome(service, { ids: [...IDS.filter((id) => !waitsForBad(id)), ...others] });
    const offset = IDS.find(waitsForBad)!;
    expect(service.logs).toEqual([expect.stringMatching(`for a minute.*"offset":"${offset}"`)]);
    expect(signals[0]!.aborted).toBe(false);
    await kafka.close({ graceMs: 1000 });
    expect(signals[0]!.aborted).toBe(true);
    service.start();
    await world.until(() => service.done.length >= IDS.length + OTHERS.length);
    await expectOutcome(service, { ids: [...IDS, ...OTHERS] });
    expect([service.callsOf(BAD), signals[1]!.aborted]).toEqual([2, false]);
  },

  async 'the group rebalances during a retry'(service, world) {
    const state = await untilRetrying(service, world);
    service.start();
    await world.pause(4000);
    state.isBroken = false;
    await world.pause(25_000);
    await expectOutcome(service, { ids: IDS });
  },

  async 'the client closes during a retry'(service, world) {
    const state = await untilRetrying(service, world);
    await world.pause(100);
    expect(await world.time(state.kafka.close())).toBeLessThan(1000);
    const calls = service.callsOf(BAD);
    state.isBroken = false;
    service.start();
    await world.pause(25_000);
    await expectOutcome(service, { ids: IDS });
    expect(service.callsOf(BAD)).toBe(calls + 1);
  },

  async 'the group seeks to the start during a retry'(service, world) {
    const { isLater } = rulesOf(service.setup);
    const state = await untilRetrying(service, world);
    // With `retryLater`, the first retry is finished by now, and the second one waits.
    await world.pause(2000);
    await state.kafka.close();
    const broker = world.cluster.broker(1);
    const groupId = service.name;
    await commitSeek(broker, groupId, await planSeek(broker, { groupId, to: { kind: 'start' } }));
    state.isBroken = false;
    service.done.length = 0;
    service.offsets.clear();
    service.start();
    await world.pause(25_000);
    await expectOutcome(service, { ids: isLater ? [...IDS, BAD] : IDS });
  },

  async 'the topic is recreated'(service, world) {
    const { name } = service;
    const later = range(260, 200);
    service.before = ({ value }) => world.pause(value.id < 200 ? 300 : 1);
    await service.send(range(60));
    service.start();
    await world.until(() => service.done.length > BATCH_RECORDS);
    await using admin = world.kafka().admin();
    await admin.connect();
    await admin.deleteTopics({ topics: [name] });
    service.firstId = later[0]!;
    service.offsets.clear();
    await admin.createTopics({ topics: [{ topic: name, numPartitions: 2 }] });
    await service.send(later);
    await world.pause(25_000);
    await expectOutcome(service, { ids: later, done: service.done.filter((id) => id >= 200) });
    const old = service.done.filter((id) => id < 200);
    expect(old).toHaveLength(new Set(old).size);
  },
};

describe.each(['classic', 'consumer'] as const)('with the %s protocol', (groupProtocol) => {
  it.each(Object.entries(EVENTS))('every form follows the rules if %s', (_, event) =>
    ClientWorld.run({}, async (world) => {
      const cases = ALL.filter(isValid).map(async ({ options, ...rest }, at) => {
        const name = `service-${at}`;
        await world.cluster
          .broker(1)
          .createTopic({ name, partitionCount: 2, replicationFactor: 1 });
        const setup = { ...rest, options: { ...options, groupProtocol } };
        return event(new FailingService(world, name, setup), world).then(
          () => [],
          (error: Error & { actual?: unknown }) => [
            `${JSON.stringify(setup)}: ${error.message} ${JSON.stringify(error.actual)}`.slice(
              0,
              400,
            ),
          ],
        );
      });
      expect((await Promise.all(cases)).flat()).toEqual([]);
    }),
  );
});

it('a loop rejects the other combinations', () =>
  ClientWorld.run({}, async (world) => {
    const topic = world.kafka().topic('orders');
    for (const { options } of ALL.filter((setup) => !isValid(setup))) {
      expect(() => topic.consume({ groupId: 'g', ...options })).toThrow(/concurrency|retryLater/);
    }
  }));

it.each([
  'Failed to fetch',
  'Failed to fetch (api.example.org)',
  'network error',
  'NetworkError when attempting to fetch resource.',
  'Load failed',
  'The Internet connection appears to be offline.',
  'The network connection was lost.',
  'Network request failed',
])('a browser\'s "%s" is no sign of a bug, even after the first round', (message) => {
  const rules = { retriesMax: RETRIES, backOffMs: () => 1 };
  const verdict = (text: string, mode: 'in-place' | 'restart') =>
    verdictOn(new TypeError(text), RETRIES + 1, { ...rules, mode });
  expect(verdict(message, 'in-place').kind).toBe('retry');
  expect(verdict(message, 'restart')).toMatchObject({ error: { retryCount: RETRIES } });
  expect(verdict('fetch is not a function', 'in-place').kind).toBe('stop');
});
