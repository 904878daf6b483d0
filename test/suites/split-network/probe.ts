/**
 * A probe is a process that runs clients of one library, with their default settings. It reads one
 * command per line, and starts a new client for each:
 *
 *   produce|consume CLIENT_ID TOPIC ADDRESS,ADDRESS,...
 *
 * A producer writes to each of the three partitions twice a second. A consumer has a group of
 * its own, and starts at the end. For every acknowledged or delivered record, the probe prints:
 *
 *   CLIENT_ID PARTITION NOW_MS
 */
import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { ROOT } from '../../support/built-command.ts';
import { JAVA_CLASS_PATH, PYTHON_PACKAGES } from '../interop/install.ts';

export const PARTITIONS = [0, 1, 2];

export interface Library {
  readonly name: string;
  readonly usesWebSocket?: true;
  /** Undefined if the library is not installed. */
  readonly command: readonly string[] | undefined;
}

const inFolder = (name: string): string => join(import.meta.dirname, name);
const node = (name: string) => [
  process.execPath,
  '--import',
  'tsx',
  inFolder('node-probe.ts'),
  name,
];
const python = ['-B', inFolder('librdkafka_probe.py')];

export const LIBRARIES: readonly Library[] = [
  { name: 'flotilla', usesWebSocket: true, command: node('flotilla') },
  { name: 'kafkajs', command: node('kafkajs') },
  { name: 'kafkajs-websocket', usesWebSocket: true, command: node('kafkajs-websocket') },
  {
    name: 'librdkafka',
    command: existsSync('/usr/lib/python3/dist-packages/confluent_kafka')
      ? ['/usr/bin/python3', ...python]
      : undefined,
  },
  {
    name: 'librdkafka-latest',
    command: existsSync(join(PYTHON_PACKAGES, 'confluent_kafka'))
      ? ['env', `PYTHONPATH=${PYTHON_PACKAGES}`, 'python3', ...python]
      : undefined,
  },
  {
    name: 'java',
    command: existsSync(JAVA_CLASS_PATH)
      ? [
          ...['java', '-XX:TieredStopAtLevel=1', '-cp', readFileSync(JAVA_CLASS_PATH, 'utf8')],
          inFolder('JavaProbe.java'),
        ]
      : undefined,
  },
];

export class Probe implements Disposable {
  /** The last lines of the standard error. */
  private errors: readonly string[] = [];
  private readonly child: ChildProcessWithoutNullStreams;
  private readonly timesMs = new Map<string, number[]>();

  constructor([program, ...args]: readonly string[]) {
    this.child = spawn(program!, args, { cwd: ROOT });
    this.child.stdin.on('error', () => undefined);
    createInterface({ input: this.child.stderr }).on('line', (line) => {
      this.errors = [...this.errors.slice(-2000), `  ${new Date().toISOString()} ${line}`];
    });
    createInterface({ input: this.child.stdout }).on('line', (line) => {
      const [clientId, partition, atMs] = line.split(' ');
      this.timesMs.get(`${clientId} ${partition}`)?.push(Number(atMs));
    });
  }

  start(role: string, clientId: string, topic: string, addresses: readonly string[]): void {
    for (const partition of PARTITIONS) this.timesMs.set(`${clientId} ${partition}`, []);
    this.child.stdin.write(`${role} ${clientId} ${topic} ${addresses.join(',')}\n`);
  }

  /** What the client has logged last, or else what the process has. */
  errorsOf(clientId: string): string {
    const own = this.errors.filter((line) => line.includes(clientId));
    return (own.length > 0 ? own : this.errors).slice(-8).join('\n');
  }

  /** Whether the client has made progress in every partition since that time. */
  hasProgressed(clientId: string, sinceMs: number): boolean {
    return this.timesOf(clientId).every((times) => (times.at(-1) ?? -Infinity) > sinceMs);
  }

  /** The longest time between `startMs` and `endMs` without progress in one of the partitions. */
  longestGapMs(clientId: string, startMs: number, endMs: number): number {
    const gaps = this.timesOf(clientId).flatMap((all) => {
      const times = [startMs, ...all.filter((ms) => ms > startMs && ms < endMs), endMs];
      return times.slice(1).map((ms, at) => ms - times[at]!);
    });
    return gaps.reduce((longest, gap) => Math.max(longest, gap));
  }

  private timesOf(clientId: string): number[][] {
    return PARTITIONS.map((partition) => this.timesMs.get(`${clientId} ${partition}`)!);
  }

  [Symbol.dispose](): void {
    this.child.kill('SIGKILL');
  }
}
