import { expect, it, onTestFinished, vi } from 'vitest';
import { atEndOfTurn } from '../../../src/websocket/end-of-turn.ts';

it("runs work although the application's test has faked the timers", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const ran = new Promise<void>(atEndOfTurn);
  expect(vi.getTimerCount()).toBe(0);
  await ran;
});
