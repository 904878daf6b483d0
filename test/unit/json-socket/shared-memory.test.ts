import { expect, it } from 'vitest';
import { SharedMemory } from '../../../src/json-socket/shared-memory.ts';
import { ManualClock } from '../gateway/recording-connection.ts';

const MB = 1_000_000;
const [holder, first, second] = [{}, {}, {}];

function exhausted(clock = new ManualClock()): SharedMemory {
  const memory = new SharedMemory(MB, clock);
  memory.hold(holder, 2 * MB);
  expect([memory.hasRoom(first, 2 * MB), memory.hasRoom(second, 2 * MB)]).toEqual([false, false]);
  return memory;
}

it('a socket with small records never waits', () => {
  const memory = exhausted();
  expect(memory.hasRoom(second, 100_000)).toBe(true);
  memory.take(second, 100_000);
  expect([memory.isFull(second), memory.isFull(holder)]).toEqual([false, true]);
});

it('freed memory goes to the socket that has waited the longest', () => {
  const memory = exhausted();
  memory.hold(holder, 0);
  const order = () => [holder, second, first].map((socket) => memory.hasRoom(socket, 2 * MB));
  expect(order()).toEqual([false, false, true]);
  memory.take(first, 2 * MB);
  memory.hold(first, 0);
  expect(order()).toEqual([false, true, false]);
});

it.each(['closes', 'stops asking'])('a socket that %s loses its place', (what) => {
  const clock = new ManualClock();
  const memory = exhausted(clock);
  memory.remove(holder);
  if (what === 'closes') memory.remove(first);
  else clock.pass(5000);
  expect(memory.hasRoom(second, 2 * MB)).toBe(true);
});
