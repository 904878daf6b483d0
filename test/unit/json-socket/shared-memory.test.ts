import { expect, it } from 'vitest';
import { SharedMemory } from '../../../src/json-socket/shared-memory.ts';
import { ManualClock } from '../gateway/recording-connection.ts';

const MB = 1_000_000;
const [holder, first, second] = [{}, {}, {}];

function exhausted(clock = new ManualClock()): SharedMemory {
  const memory = new SharedMemory(MB, clock);
  memory.hold(holder, 9 * MB);
  expect([memory.hasRoom(first, 2 * MB), memory.hasRoom(second, 2 * MB)]).toEqual([false, false]);
  return memory;
}

it('a socket with small records never waits', () => {
  const memory = exhausted();
  expect(memory.hasRoom(second, 100_000)).toBe(true);
  memory.take(second, 100_000);
  expect([memory.isFull(second), memory.isFull(holder)]).toEqual([false, true]);
});

it('a socket gets one record or its equal share, until the pool is overdrawn eight times', () => {
  const memory = new SharedMemory(MB, new ManualClock());
  memory.hold(holder, 2 * MB);
  memory.hold(first, MB / 4);
  expect([memory.hasRoom(first, MB / 4), memory.hasRoom(first, MB / 2)]).toEqual([true, false]);
  expect([memory.hasRoom(holder, 1), memory.hasRoom(second, MB)]).toEqual([false, true]);
  memory.hold(holder, 9 * MB);
  expect(memory.hasRoom(second, MB)).toBe(false);
});

/** Both sockets have asked for more than their equal shares, in that order. */
function contended(clock = new ManualClock()): SharedMemory {
  const memory = exhausted(clock);
  for (const socket of [first, second]) memory.hold(socket, 0.55 * MB);
  return memory;
}

it('freed memory goes to the socket that has waited the longest', () => {
  const memory = contended();
  memory.hold(holder, 0);
  const order = () => [second, first].map((socket) => memory.hasRoom(socket, 2 * MB));
  expect(order()).toEqual([false, true]);
  memory.take(first, 2 * MB);
  memory.hold(first, 0.55 * MB);
  expect(order()).toEqual([true, false]);
});

it.each(['closes', 'stops asking'])('a socket that %s loses its place', (what) => {
  const clock = new ManualClock();
  const memory = contended(clock);
  memory.remove(holder);
  memory.hold(second, 0.7 * MB);
  expect(memory.hasRoom(second, 2 * MB)).toBe(false);
  if (what === 'closes') memory.remove(first);
  else clock.pass(5000);
  expect(memory.hasRoom(second, 2 * MB)).toBe(true);
});
