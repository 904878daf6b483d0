import { expect, it } from 'vitest';
import { retryInBackground } from '../../../src/platform/background-retry.ts';
import { settle } from '../../support/settle.ts';
import { ManualClock } from '../gateway/recording-connection.ts';

/** Attempts run once a second. Returns what was reported within `seconds`. */
async function run(seconds: number, attempt: (second: number) => boolean, abortAt = Infinity) {
  const [clock, stop] = [new ManualClock(), new AbortController()];
  const seen = { attempts: 0, warnings: [] as string[], bugs: [] as string[], hasEnded: false };
  void retryInBackground(
    {
      clock,
      signal: stop.signal,
      delayMs: () => 1000,
      warn: (error) => seen.warnings.push(String(error)),
      onBug: (error) => seen.bugs.push(String(error)),
    },
    async () => attempt((seen.attempts += 1)),
  ).then(() => (seen.hasEnded = true));
  for (let second = 0; second < seconds; second += 1) {
    if (second === abortAt) stop.abort();
    clock.pass(1000);
    await settle();
  }
  return seen;
}

function fail(second: number): never {
  throw new Error(`${second}`);
}

it('warns once a minute with the last error, until an attempt succeeds', async () => {
  expect(await run(200, (second) => second === 150 || fail(second))).toEqual({
    attempts: 150,
    warnings: ['Error: 61', 'Error: 121'],
    bugs: [],
    hasEnded: true,
  });
});

it('says nothing about failures that pass within a minute', async () => {
  const seen = await run(200, (second) => second % 50 !== 0 && fail(second));
  expect(seen).toMatchObject({ attempts: 200, warnings: [], hasEnded: false });
});

it('reports a bug and ends', async () => {
  const seen = await run(5, () => (undefined as never as () => boolean)());
  expect(seen).toMatchObject({ attempts: 1, bugs: [expect.stringContaining('TypeError')] });
});

it('ends when its signal aborts', async () => {
  expect(await run(10, fail, 3)).toMatchObject({ attempts: 3, hasEnded: true });
});
