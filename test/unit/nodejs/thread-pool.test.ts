// Goal: by default, a broker gets a large libuv thread pool and a matching flush.concurrency. The
// user can override both.
import { afterEach, expect, it, vi } from 'vitest';
import { readBrokerConfig } from '../../../src/cli/broker/read-broker-config.ts';
import { resolveBrokerConfig } from '../../../src/config/broker-config.ts';
import { defaultFlushConcurrency, poolSizeToSet } from '../../../src/nodejs/thread-pool.ts';

afterEach(() => void vi.unstubAllEnvs());

it.each([
  ['by default', {}, 32],
  ['with unrelated options', { execArgv: ['--max-old-space-size=512'] }, 32],
  ['if the variable is empty', { env: { UV_THREADPOOL_SIZE: '' } }, 32],
  ['if the user has set it', { env: { UV_THREADPOOL_SIZE: '8' } }, undefined],
  ['on Windows', { platform: 'win32' as const }, undefined],
  ['after --import', { execArgv: ['--import', 'agent.mjs'] }, undefined],
  ['after a loader in NODE_OPTIONS', { env: { NODE_OPTIONS: '--loader=x.mjs' } }, undefined],
])(
  'the libuv thread pool is enlarged only if the user has not set its size and the change can still take effect (case: %s)',
  (_, process, size) => {
    expect(poolSizeToSet({ env: {}, execArgv: [], platform: 'linux', ...process })).toBe(size);
  },
);

it.each([
  [undefined, 4],
  ['many', 4],
  ['2', 4],
  ['16', 12],
  ['32', 28],
  ['1024', 128],
])(
  'the default number of concurrent disk syncs depends on the thread pool size (UV_THREADPOOL_SIZE=%s gives %i)',
  (size, syncs) => {
    expect(defaultFlushConcurrency({ UV_THREADPOOL_SIZE: size })).toBe(syncs);
  },
);

it('the CLI derives flush.concurrency from UV_THREADPOOL_SIZE unless flush.concurrency is set explicitly', async () => {
  vi.stubEnv('UV_THREADPOOL_SIZE', '32');
  expect((await readBrokerConfig({})).flushConcurrency).toBe(28);
  expect(resolveBrokerConfig([]).flushConcurrency).toBe(4);
  vi.stubEnv('FLOTILLA_CONFIG_FLUSH_CONCURRENCY', '6');
  expect((await readBrokerConfig({})).flushConcurrency).toBe(6);
});
