// Goal: a handler that blocks the event loop runs each record once, or the client says why not.
// Method: each case is a process with short timeouts, which sleeps in Atomics.wait. They run at once.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import { Program } from '../../support/program.ts';
import { builtCommand, ROOT } from '../../support/built-command.ts';
import { eventually } from '../../support/eventually.ts';

interface Case {
  readonly kind: 'worker' | 'consumer';
  readonly count: number;
  readonly options: object;
  readonly requestTimeout?: number;
  readonly steps: readonly { block?: number; wait?: number; extend?: string }[];
}

// Locks last 5 s longer than the handler timeout.
const WORKER = { kind: 'worker', count: 10, options: { handlerTimeout: 5000 } } as const;
const SESSION = { sessionTimeout: 8000, heartbeatInterval: 500 };
const CONSUMER = {
  kind: 'consumer',
  count: 12,
  options: SESSION,
  steps: [{ block: 1000 }],
} as const;
const LIMIT = /one job at a time|concurrently again/;
const STRETCH = { wait: 1, block: 4000 };

const ONCE: Record<string, Case> = {
  'jobs-that-block': { ...WORKER, steps: [{ block: 1300 }] },
  'jobs-that-await-first': { ...WORKER, steps: [{ wait: 1, block: 1300 }] },
  'jobs-that-start-together': { ...WORKER, steps: [{ wait: 300, block: 1300 }] },
  'jobs-that-await-last': { ...WORKER, steps: [{ wait: 300, block: 650 }, { wait: 300 }] },
  'an-extended-job': { ...WORKER, count: 1, steps: [{ extend: '1m', block: 12_000 }] },
  'a-job-in-stretches': {
    ...WORKER,
    count: 1,
    options: {},
    requestTimeout: 3900,
    steps: Array.from({ length: 6 }, () => STRETCH),
  },
  'a-consumer': CONSUMER,
  'a-concurrent-consumer': { ...CONSUMER, options: { ...SESSION, concurrency: 12 } },
  'the-consumer-protocol': {
    ...CONSUMER,
    options: { ...SESSION, concurrency: 12, groupProtocol: 'consumer' },
  },
};
const TOO_LONG: Record<string, Case> = {
  handlerTimeout: { ...WORKER, count: 1, steps: [{ block: 12_000 }] },
  sessionTimeout: { ...CONSUMER, steps: [{ block: 12_000 }] },
};

let cluster: TestCluster;
const directory = mkdtempSync(join(tmpdir(), 'flotilla-blocking-'));
const programs: Program[] = [];
const lines: Record<string, string[]> = {};

beforeAll(async () => {
  const cases = Object.entries({ ...ONCE, ...TOO_LONG });
  const topics = Object.fromEntries(cases.map(([name]) => [name, 1]));
  cluster = await startCluster({ brokers: 1, topics });
  // Each program has an exit listener.
  process.setMaxListeners(process.getMaxListeners() + cases.length);
  const script = join(ROOT, 'test/e2e/client/blocking-handler.mjs');
  const client = join(await builtCommand(), '../../library/client.mjs');
  for (const [name, one] of cases) {
    const args = [script, client, cluster.url, JSON.stringify({ name, ...one })];
    const program = new Program([process.execPath, ...args], join(directory, name));
    lines[name] = [];
    program.onLine((line) => LIMIT.test(line) || lines[name]!.push(line));
    programs.push(program);
  }
});
afterAll(async () => {
  await Promise.all(programs.map((program) => program.kill()));
  await cluster?.[Symbol.asyncDispose]();
  rmSync(directory, { recursive: true });
});

it.each(Object.entries(ONCE))('each record runs once: %s', async (groupId, { kind, count }) => {
  await using admin = cluster.kafka().admin();
  await admin.connect();
  const finished = async () =>
    kind === 'worker'
      ? (await admin.fetchShareGroupOffsets({ groupId }))[0]?.partitions[0]?.startOffset
      : (await admin.fetchOffsets({ groupId }))[0]?.partitions[0]?.offset;
  await eventually(async () => {
    if (lines[groupId]!.length <= count) expect(await finished()).toBe(String(count));
  });
  expect(lines[groupId]).toEqual(Array.from({ length: count }, (_, value) => `run ${value}`));
});

it.each(Object.keys(TOO_LONG))('a block beyond %s is logged with what to change', (option) =>
  eventually(() => expect(lines[option]!.join('\n')).toMatch(RegExp(`again.*raise ${option}`))),
);
