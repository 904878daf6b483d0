// Goal: the pacer runs every step in order, and few in one turn. Method: a clock with manual turns.
import { expect, it } from 'vitest';
import {
  BACKLOG_BYTES_MAX,
  StartPacer,
  TURN_STEPS_MAX,
} from '../../../src/gateway/reading/start-pacer.ts';
import { ManualClock, settle } from './recording-connection.ts';

it.each([
  { what: 'cheap steps', stepMs: 0, bytes: BACKLOG_BYTES_MAX, perTurn: TURN_STEPS_MAX },
  { what: 'slow steps', stepMs: 2, bytes: 0, perTurn: 2 },
  { what: 'steps during a backlog', stepMs: 0, bytes: BACKLOG_BYTES_MAX + 1, perTurn: 1 },
])('$what run $perTurn to a turn', async ({ stepMs, bytes, perTurn }) => {
  const turns: (() => void)[] = [];
  const nextTurn = () => new Promise<void>((resolve) => turns.push(resolve));
  const clock = Object.assign(new ManualClock(), { nextTurn });
  const pacer = new StartPacer(clock, { bytes });
  const all = Array.from({ length: 3 * perTurn }, (_, n) => n);
  const done: number[] = [];
  for (const n of all) {
    void pacer.run(async () => {
      clock.pass(stepMs);
      done.push(n);
    });
  }
  for (let turn = 1; turn <= 3; turn += 1) {
    expect(done).toEqual(all.slice(0, turn * perTurn));
    turns.shift()!();
    await settle();
  }
  expect(turns).toEqual([]);
});
