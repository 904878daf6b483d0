// Goal: a restore that waits for the cluster says why. Method: a call that fails once and then hangs.
import { expect, onTestFinished, test, vi } from 'vitest';
import { retryingCalls } from '../../../src/cli/commands/restore.ts';
import { BrokerError } from '../../../src/model/errors.ts';

test('a restore names the last error after five seconds of waiting', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  onTestFinished(() => {
    write.mockRestore();
    vi.useRealTimers();
  });
  const use = vi
    .fn()
    .mockRejectedValueOnce(new BrokerError('LEADER_NOT_AVAILABLE', 'There is no controller.'))
    .mockImplementationOnce(async () => void vi.advanceTimersByTime(5000));
  await retryingCalls({ use })(async () => undefined);
  expect(write.mock.calls.join()).toContain('Waiting for the cluster. There is no controller.');
  expect(vi.getTimerCount()).toBe(0);
});
