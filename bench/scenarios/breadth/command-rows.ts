/** The command line, beside an empty Node.js and kcat. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { freeDevPort } from '../../../test/e2e/cli/dev-process.ts';
import { BINARY } from './http-rows.ts';
import { messageOf, oneByOne, range, type Row } from './row.ts';
import { newName, reading, type Stage, type Work } from './stage.ts';

const STARTS = { small: 5, unit: 'starts' };
const START = { ...STARTS, yardstick: 'node-start' };
const LINES = { small: 300_000, large: 3000 };

const repeating =
  (start: (stage: Stage) => Promise<unknown>): Row['prepare'] =>
  async (stage, { count }) =>
  () =>
    oneByOne(count, 1, () => start(stage));

const command = (...words: string[]) => repeating((stage) => stage.command(words));

/** Starts three brokers in a new directory, and stops them when they are ready. */
async function startDev({ dist, cluster }: Stage): Promise<void> {
  const words = [
    'dev',
    '--json',
    '--data',
    join(cluster.directory, newName('dev')),
    '--http-port',
    `${await freeDevPort()}`,
  ];
  const dev = spawn(process.execPath, [join(dist, 'command/main.js'), ...words], {
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  dev.stdout.once('data', () => dev.kill('SIGINT'));
  const [errors, [code]] = await Promise.all([text(dev.stderr), once(dev, 'exit')]);
  if (code !== 0) throw new Error(`flotilla dev exited with code ${code}: ${errors}`);
}

const kcat = (stage: Stage, args: readonly string[], input?: string) =>
  stage.run('kcat', ['-b', stage.cluster.kafkaAddresses[0]!, '-q', ...args], input);

const piping =
  (produce: (stage: Stage, topic: string, lines: string) => Promise<void>): Row['prepare'] =>
  async (stage, input) => {
    const topic = await stage.topic();
    const messages = range(input.count).map((n) => messageOf(input, n));
    const lines = messages.map(({ key, value }) => `${key}|${value}\n`).join('');
    return () => produce(stage, topic, lines);
  };

const kcatConsume =
  (...options: string[]): Work =>
  (stage, topic) =>
    kcat(stage, ['-C', '-t', topic, '-e', ...options]);
const consume =
  (...options: string[]): Work =>
  (stage, topic) =>
    stage.command(['consume', topic, '-e', ...options]);

export const COMMAND_ROWS: readonly Row[] = [
  {
    name: 'node-start',
    ...STARTS,
    prepare: repeating((stage) => stage.run(process.execPath, ['-e', ''])),
  },
  { name: 'cli-version', ...START, prepare: command('--version') },
  { name: 'cli-topic-list', ...START, prepare: command('topic', 'list') },
  { name: 'cli-leaders', ...START, prepare: command('leaders') },
  { name: 'cli-group-list', ...START, prepare: command('group', 'list') },
  { name: 'npm-start', ...START, small: 1, prepare: repeating(startDev) },
  {
    name: 'kcat-produce',
    ...LINES,
    prepare: piping((stage, topic, lines) => kcat(stage, ['-P', '-t', topic, '-K', '|'], lines)),
  },
  {
    name: 'cli-produce',
    ...LINES,
    yardstick: 'kcat-produce',
    prepare: piping((stage, topic, lines) => stage.command(['produce', topic, '-K', '|'], lines)),
  },
  { name: 'kcat-consume', ...LINES, prepare: reading(kcatConsume()) },
  { name: 'cli-consume', ...LINES, yardstick: 'kcat-consume', prepare: reading(consume()) },
  { name: 'kcat-export', ...LINES, prepare: reading(kcatConsume('-J')) },
  { name: 'cli-export', ...LINES, yardstick: 'kcat-export', prepare: reading(consume('--json')) },
  {
    name: 'cli-export-binary',
    ...LINES,
    yardstick: 'kcat-export',
    prepare: reading(consume('--json'), BINARY),
  },
];
