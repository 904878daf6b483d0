// Goal: on Node's own clock, the client says what to change if a handler blocks for too long.
// Method: a process that sleeps in Atomics.wait. A slow machine only makes that block longer.
// Blocks that must end in time are in test/sim/client/blocking-handlers.test.ts.
import { devNull } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { startCluster } from '../../../src/testing/index.ts';
import { builtCommand } from '../../support/built-command.ts';
import { eventually } from '../../support/eventually.ts';
import { Program } from '../../support/program.ts';

it.concurrent.each([
  // Locks last 5 s longer than the handler timeout.
  ['handlerTimeout', 'worker', { handlerTimeout: 5000 }],
  ['sessionTimeout', 'consumer', { sessionTimeout: 8000, heartbeatInterval: 500 }],
])('a block beyond %s is logged with what to change', async (option, kind, options) => {
  await using cluster = await startCluster({ brokers: 1, topics: { jobs: 1 } });
  const script = join(import.meta.dirname, 'blocking-handler.mjs');
  const client = join(await builtCommand(), '../../library/client.mjs');
  const args = [script, client, cluster.url, kind, JSON.stringify(options)];
  await using program = new Program([process.execPath, ...args], devNull);
  const lines: string[] = [];
  program.onLine((line) => lines.push(line));
  await eventually(() => expect(lines.join('\n')).toMatch(RegExp(`again.*raise ${option}`)));
});
