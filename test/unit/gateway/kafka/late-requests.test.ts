// Tests that a transactional request is treated as stale only if the same producer has already
// moved on to a newer connection. The tests call `LateRequests` directly, with a manual clock.
import { expect, test } from 'vitest';
import { LateRequests } from '../../../../src/gateway/kafka/late-requests.ts';
import { ManualClock, settle } from '../recording-connection.ts';

const PRODUCER = { producerId: 7, producerEpoch: 1 };
const OTHERS = [
  { ...PRODUCER, producerId: 8 },
  { ...PRODUCER, producerEpoch: 2 },
];

function listener(pausedMs = 0) {
  const requests = new LateRequests();
  const clock = new ManualClock();
  const leaving = new AbortController();
  const resumesMs = clock.monotonic() + pausedMs;
  const isPaused = () => clock.monotonic() <= resumesMs;
  const open = () => requests.open({ clock, isPaused, leaving: leaving.signal, user: () => 'ann' });
  return { clock, leaving, open };
}

test('an EndTxn request on an older connection is stale once the producer has sent AddPartitionsToTxn on a newer connection', () => {
  const { open } = listener();
  const [older, newer] = [open(), open()];
  older.added(PRODUCER, 1);
  expect([older.isLateEnd(PRODUCER), newer.isLateEnd(PRODUCER)]).toEqual([false, false]);
  newer.added(PRODUCER, 2);
  // Suppose that a delayed AddPartitionsToTxn now arrives on the older connection. An EndTxn on
  // that connection must still count as stale.
  older.added(PRODUCER, 2);
  expect([older.isLateEnd(PRODUCER), newer.isLateEnd(PRODUCER)]).toEqual([true, false]);
  expect(OTHERS.map((other) => older.isLateEnd(other))).toEqual([false, false]);
});

test("a producer's write on an older connection is treated as stale after that producer has written on a newer connection", () => {
  const { open } = listener();
  const [older, newer] = [open(), open()];
  const writes = [older, newer, older, older, newer].map((one) => one.isLateWrite(PRODUCER));
  expect(writes).toEqual([false, false, true, true, false]);
  expect(OTHERS.map((other) => older.isLateWrite(other))).toEqual([false, false]);
});

test('a producer can use one connection for writes and another for the coordinator without its requests being treated as stale', () => {
  const { open } = listener();
  const [first, second, third] = [open(), open(), open()];
  second.added(PRODUCER, 1);
  expect(first.isLateWrite(PRODUCER)).toBe(false);
  third.isLateWrite(PRODUCER);
  expect(second.isLateEnd(PRODUCER)).toBe(false);
});

test('a connection remembers which transaction a producer last added partitions to, until forget() is called', () => {
  const { open } = listener();
  const [connection, other] = [open(), open()];
  connection.added(PRODUCER, 0);
  expect([connection.numberOf(PRODUCER), other.numberOf(PRODUCER)]).toEqual([0, undefined]);
  // A coordinator that runs an older release does not report a transaction number.
  connection.added(PRODUCER, undefined);
  expect(connection.numberOf(PRODUCER)).toBeUndefined();
  connection.added(PRODUCER, 2);
  connection.forget(PRODUCER);
  expect(connection.numberOf(PRODUCER)).toBeUndefined();
});

test('a connection evicts the state of its least recently used producer when it has more than 1,000 producers', () => {
  const connection = listener().open();
  const producer = (producerId: number) => ({ producerId, producerEpoch: 0 });
  for (let id = 0; id < 1000; id += 1) connection.added(producer(id), 1);
  connection.added(producer(0), 2);
  connection.added(producer(1000), 1);
  expect([0, 1, 2, 1000].map((id) => connection.numberOf(producer(id)))).toEqual([
    2,
    undefined,
    1,
    1,
  ]);
});

test.each([
  [0, 1900, true],
  [0, 2000, false],
  [5000, 6900, true],
  [5000, 7000, false],
  [30_000, 40_000, true],
])(
  'a connection that is paused for %i ms and closes after %i ms was abandoned: %s',
  async (pausedMs, closeMs, expected) => {
    const { clock, leaving, open } = listener(pausedMs);
    const isAbandoned = open().isAbandoned();
    for (let ms = 0; ms < closeMs; ms += 100) {
      clock.pass(100);
      await settle();
    }
    leaving.abort();
    expect([await isAbandoned, clock.pendingTimers]).toEqual([expected, 0]);
  },
);
