// Goal: while a broker's replicas are idle, its tick timer fires only once per heartbeat interval,
// but the tick count stays correct.
// Method: the tests use a simulated clock and set `isBusy` directly.
import { expect, test } from 'vitest';
import { Ticker } from '../../../src/host/ticker.ts';
import type { Clock } from '../../../src/platform/clock.ts';
import { simulatedWorld, sleep } from '../../support/worlds.ts';

interface Play {
  readonly clock: Clock;
  readonly ticker: Ticker;
  readonly state: { isBusy: boolean };
  /** The reported ticks, with `!` marking a heartbeat. */
  readonly told: string[];
}

function play(script: (play: Play) => Promise<void>): Promise<void> {
  const { clock, run } = simulatedWorld();
  const state = { isBusy: true };
  const told: string[] = [];
  const ticker = new Ticker(
    { tickMs: 20, heartbeatTicks: 5 },
    {
      clock,
      tick: (isHeartbeatDue) => told.push(`${ticker.ticks}${isHeartbeatDue ? '!' : ''}`),
      isBusy: () => state.isBusy,
    },
  );
  return run(async () => {
    ticker.start();
    await script({ clock, ticker, state, told });
    ticker.stop();
  });
}

test('the Raft tick timer fires on every tick while replicas are busy, and only at the heartbeat interval while they are idle', async () => {
  await play(async ({ clock, state, told }) => {
    await sleep(clock, 130);
    state.isBusy = false;
    await sleep(clock, 300);
    expect(told).toEqual(['1', '2', '3', '4', '5!', '6', '7', '10!', '15!', '20!']);
  });
});

test('the Raft tick count stays accurate even though the timer skips ticks while all replicas are idle', async () => {
  await play(async ({ clock, ticker, state, told }) => {
    state.isBusy = false;
    await sleep(clock, 110);
    expect([told.at(-1), ticker.ticks]).toEqual(['5!', 5]);
    await sleep(clock, 45);
    expect([told.at(-1), ticker.ticks]).toEqual(['5!', 7]);
    state.isBusy = true;
    ticker.wake();
    expect(ticker.ticks).toBe(7);
    await sleep(clock, 10);
    expect(told.at(-1)).toBe('8');
    await sleep(clock, 40);
    expect(told.slice(-2)).toEqual(['9', '10!']);
  });
});

test('the Raft tick count follows the clock however often an idle broker is woken', async () => {
  await play(async ({ clock, ticker, state }) => {
    state.isBusy = false;
    const startMs = clock.monotonic();
    for (let wakes = 0; wakes < 50; wakes += 1) {
      await sleep(clock, 73);
      ticker.wake();
    }
    expect(ticker.ticks).toBe(Math.floor((clock.monotonic() - startMs) / 20));
  });
});

test('a broker whose event loop needs 200 ms per turn sends heartbeats in every turn, but counts only one tick', async () => {
  const { clock, run } = simulatedWorld();
  const busy: Clock = {
    now: () => clock.now(),
    monotonic: () => clock.monotonic(),
    setTimer: (_, fire) => clock.setTimer(200, fire),
  };
  const told: string[] = [];
  const tick = (isDue: boolean): number => told.push(`${ticker.ticks}${isDue ? '!' : ''}`);
  const options = { tickMs: 20, heartbeatTicks: 5 };
  const ticker: Ticker = new Ticker(options, { clock: busy, tick, isBusy: () => true });
  await run(async () => {
    ticker.start();
    await sleep(clock, 700);
    ticker.stop();
  });
  expect(told).toEqual(['1!', '2!', '3!']);
});

test('the Raft tick timer does not fire after it is stopped', async () => {
  await play(async ({ clock, ticker, told }) => {
    await sleep(clock, 50);
    ticker.stop();
    ticker.wake();
    await sleep(clock, 200);
    expect(told).toEqual(['1', '2']);
  });
});
