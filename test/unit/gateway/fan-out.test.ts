// Goal: the broker pushes a record to many subscribers without blocking the event loop. The
// subscribers share one fetch and one encoded frame, but each gets the same guarantees as if it
// were the only subscriber.
// Method: one session per subscriber, an in-memory log and a manual clock.
import { expect, it } from 'vitest';
import type { Authorizer } from '../../../src/broker/access-control/authorizer-types.ts';
import type {
  ClientQuotas,
  QuotaClient,
} from '../../../src/broker/access-control/quotas/client-quotas.ts';
import { splitBatches } from '../../../src/client/connection/split-batches.ts';
import { SLICE_PUSHES } from '../../../src/platform/delivery-queue.ts';
import { SESSION_LIMITS } from '../../../src/gateway/ws/limits.ts';
import { Session } from '../../../src/gateway/ws/session.ts';
import { BrokerError, ERRORS } from '../../../src/model/errors.ts';
import type { Grant } from '../../../src/model/principal.ts';
import type { Timer } from '../../../src/platform/clock.ts';
import { encodeRequest, type Request } from '../../../src/protocol/client-frame.ts';
import { recordingLogger } from './broker.ts';
import { DEMO, LogBroker, offsetsOf } from './log-broker.ts';
import { ManualClock, RecordingConnection, settle } from './recording-connection.ts';
import { sessionModules } from './session-modules.ts';

const MANY = 3 * SLICE_PUSHES;
const ID = 7;

/**
 * A manual clock on which a timer with no delay fires in the next event loop iteration, as in Node.
 * Tests call `spend` to simulate time spent on the CPU.
 */
class TurnClock extends ManualClock {
  private spentMs = 0;

  override setTimer(delayMs: number, fire: () => void): Timer {
    return super.setTimer(Math.max(delayMs, 1), fire);
  }

  override monotonic(): number {
    return super.monotonic() + this.spentMs;
  }

  spend(ms: number): void {
    this.spentMs += ms;
  }
}

interface Wanted {
  readonly name?: string;
  readonly id?: number;
  readonly grants?: readonly Grant[];
  readonly subscribe?: Request['subscribe'];
}

class World {
  readonly clock = new TurnClock();
  readonly log = new LogBroker(this.clock);
  readonly denied = new Set<string>();
  checkMs = 0;
  private readonly authorizer: Authorizer = {
    allows: ({ name }) => !this.denied.has(name),
    check: ({ name }) => {
      this.clock.spend(this.checkMs);
      if (this.denied.has(name)) throw new BrokerError('TOPIC_AUTHORIZATION_FAILED');
    },
  };
  /** The user `limited` has to wait for a second after each push. */
  private readonly quotas = {
    areSet: true,
    use: ({ user }: QuotaClient, limit: string) =>
      user === 'limited' && limit === 'consumer_byte_rate' ? 1000 : 0,
    useCapped: () => 0,
    throttleMs: () => 0,
    perSecond: () => Infinity,
  } as unknown as ClientQuotas;
  private readonly modules = sessionModules(this.log.api, this.clock, recordingLogger());

  async subscribe(count: number, wanted: Wanted = {}): Promise<RecordingConnection[]> {
    const { name = 'reader', id = ID, grants } = wanted;
    const place = { host: 'client', door: 'http', listener: 'HTTP' } as const;
    const principal = { name, shownBy: 'token', ...place, ...(grants && { grants }) } as const;
    const { authorizer, quotas } = this;
    const connections = Array.from({ length: count }, () => new RecordingConnection());
    const hello = { protocolVersionMin: 1, protocolVersionMax: 1 };
    for (const connection of connections) {
      new Session({ ...this.modules, authorizer, quotas, principal }, connection);
      connection.deliver(encodeRequest(1, { hello }));
    }
    await settle();
    const credit = { creditBytes: 1 << 20, creditRecords: 1000 };
    const subscribe = { ...DEMO, earliest: {}, ...credit, ...wanted.subscribe };
    for (const connection of connections) connection.deliver(encodeRequest(id, { subscribe }));
    await this.turns(20);
    for (const connection of connections) expect(connection.take()[1]?.subscribe).toBeTruthy();
    return connections;
  }

  /**
   * Appends one record and waits until the broker has pushed it to the first group of subscribers.
   * Any remaining subscribers get the record in later event loop turns (see `turns`).
   */
  async append(valueBytes?: number): Promise<void> {
    this.log.append(1, valueBytes);
    await settle();
  }

  async turns(count: number): Promise<void> {
    await settle();
    for (let turn = 0; turn < count; turn += 1) {
      this.clock.pass(1);
      await settle();
    }
  }
}

const served = (connections: readonly RecordingConnection[]): number =>
  connections.filter(({ sent }) => sent.length > 0).length;

function offsetsAt(connection: RecordingConnection, id = ID): number[] {
  return connection.take().flatMap(({ correlationId, subscribedRecords }) => {
    expect(correlationId).toBe(id);
    return offsetsOf(splitBatches(subscribedRecords!.records ?? new Uint8Array()));
  });
}

it('the fan-out pushes one fetch result to a limited number of subscribers at a time, and yields to the event loop in between', async () => {
  const world = new World();
  const all = await world.subscribe(MANY);
  world.log.fetched.length = 0;
  await world.append();
  for (let slice = 1; slice <= 3; slice += 1) {
    expect(served(all)).toBeGreaterThan((slice - 1) * SLICE_PUSHES);
    expect(served(all)).toBeLessThanOrEqual(slice * SLICE_PUSHES);
    await world.turns(1);
  }
  expect(all.map((one) => offsetsAt(one))).toEqual(all.map(() => [0]));
  expect(world.log.fetched).toMatchObject([{ offset: 1 }]);
});

it('a new record is pushed to fewer subscribers per event loop turn if the pushes are large or slow', async () => {
  const world = new World();
  const all = await world.subscribe(SLICE_PUSHES);
  await world.append(50_000);
  expect(served(all)).toBeLessThan(SLICE_PUSHES / 3);
  await world.turns(20);
  for (const one of all) expect(offsetsAt(one)).toEqual([0]);
  world.checkMs = 1;
  await world.append();
  expect(served(all)).toBe(2);
});

it('every subscriber receives records in order even if more are appended while earlier ones are still being delivered', async () => {
  const world = new World();
  const all = await world.subscribe(MANY);
  for (let record = 0; record < 5; record += 1) {
    await world.append();
    await world.turns(1);
  }
  await world.turns(30);
  expect(all.map((one) => offsetsAt(one))).toEqual(all.map(() => [0, 1, 2, 3, 4]));
  expect(world.log.fetched.filter(({ offset }) => offset === 5)).toHaveLength(1);
});

it('with many subscribers on a partition, each gets its first push before any gets a second', async () => {
  const world = new World();
  const all = await world.subscribe(MANY);
  await world.append();
  await world.append();
  await world.turns(2);
  expect(all.filter(({ sent }) => sent.length > 1)).toHaveLength(0);
});

it('the fan-out does not let a partition with many subscribers delay the subscribers of another partition', async () => {
  const world = new World();
  const all = await world.subscribe(MANY);
  const other = await world.subscribe(2, { subscribe: { partition: 1 } });
  await world.append();
  await world.turns(2);
  expect(served(other)).toBe(2);
  expect(served(all)).toBeLessThan(MANY);
});

it('a subscriber that loses read permission or unsubscribes while a batch is being pushed to many subscribers does not receive that batch', async () => {
  const world = new World();
  await world.subscribe(MANY);
  const [revoked] = await world.subscribe(1, { name: 'revoked' });
  const [leaving, last] = await world.subscribe(2);
  await world.append();
  world.denied.add('revoked');
  leaving!.deliver(encodeRequest(8, { unsubscribe: { subscription: ID } }));
  await world.turns(10);
  const code = ERRORS.TOPIC_AUTHORIZATION_FAILED.code;
  expect(revoked!.take()).toMatchObject([{ subscriptionEnded: { error: { code } } }]);
  expect(leaving!.take().map(({ correlationId }) => correlationId)).toEqual([8]);
  expect(offsetsAt(last!)).toEqual([0]);
});

it('subscribers that share a fetch each receive only the keys that they are allowed to read, under their own subscription id', async () => {
  const world = new World();
  const grants = [{ operations: ['read'], topic: DEMO.topic, keyPrefix: 'mine/' }];
  const [first] = await world.subscribe(1);
  const [narrow] = await world.subscribe(1, { grants });
  const [filtered] = await world.subscribe(1, { subscribe: { keyPrefix: Uint8Array.of(1) } });
  const [otherId] = await world.subscribe(1, { id: 300 });
  const [last] = await world.subscribe(1);
  await world.append();
  expect([first, narrow, filtered, last].map((one) => offsetsAt(one!))).toEqual([[0], [], [], [0]]);
  expect(offsetsAt(otherId!, 300)).toEqual([0]);
});

it('pauses only the subscribers that have run out of flow-control credit, quota or buffer space, and they miss no records', async () => {
  const world = new World();
  const [first, slow] = await world.subscribe(2);
  const [poor] = await world.subscribe(1, { subscribe: { creditRecords: 1 } });
  const [limited] = await world.subscribe(1, { name: 'limited' });
  const [last] = await world.subscribe(1);
  const all = [first!, slow!, poor!, limited!, last!];
  slow!.bufferedBytes = SESSION_LIMITS.pushBytesMax;
  // The first two batches arrive in the same fetch. The subscriber `poor` has credit for only one
  // record, so it receives only the first batch.
  world.log.append();
  await world.append();
  await world.append();
  expect(all.map((one) => offsetsAt(one))).toEqual([[0, 1, 2], [], [0], [0, 1], [0, 1, 2]]);
  slow!.drain();
  poor!.deliver(encodeRequest(8, { addCredit: { subscription: ID, bytes: 0, records: 10 } }));
  world.clock.pass(1000);
  await world.turns(1);
  expect(all.map((one) => offsetsAt(one))).toEqual([[], [0, 1, 2], [1, 2], [2], []]);
});

it('does not share a fetch between subscribers with different isolation levels', async () => {
  const world = new World();
  const log = { ...world.log.api };
  // The record belongs to an open transaction.
  world.log.api.fetch = async (request) => {
    const result = await log.fetch(request);
    const lastStableOffset = result.logStartOffset;
    return request.readUncommitted ? result : { ...result, batches: [], lastStableOffset };
  };
  const [uncommitted] = await world.subscribe(1, { subscribe: { readUncommitted: true } });
  const [committed] = await world.subscribe(1);
  await world.append();
  expect([offsetsAt(uncommitted!), offsetsAt(committed!)]).toEqual([[0], []]);
});

it('all subscribers of a partition still receive new records after a temporary NOT_LEADER_OR_FOLLOWER error', async () => {
  const world = new World();
  const all = await world.subscribe(MANY);
  world.log.fault = 'NOT_LEADER_OR_FOLLOWER';
  world.log.wake();
  await world.turns(10);
  world.log.fault = undefined;
  await world.append();
  await world.turns(60);
  expect(all.map((one) => offsetsAt(one))).toEqual(all.map(() => [0]));
});
