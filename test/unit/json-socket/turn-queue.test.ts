import { expect, it } from 'vitest';
import { TurnQueue } from '../../../src/json-socket/turn-queue.ts';

it('a burst of tasks is spread over turns, in order', () => {
  const turns: (() => void)[] = [];
  const queue = new TurnQueue((turn) => turns.push(turn));
  const all = Array.from({ length: 500 }, (_, at) => at);
  const done: number[] = [];
  for (const at of all) queue.run(() => done.push(at));
  const counts = [done.length];
  for (const turn of turns) {
    turn();
    counts.push(done.length);
  }
  expect([counts, done]).toEqual([[200, 400, 500, 500], all]);
});
