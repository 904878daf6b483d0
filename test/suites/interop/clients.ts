/**
 * Lists the Kafka clients under test and how to start each one. A client that is not installed on
 * this machine is reported as skipped.
 */
import { execFile } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { ClusterProcesses } from '../../support/cluster-processes.ts';
import { type InteropClient, withoutNullHeaders } from './client.ts';
import { flotillaClient, kafkajsClient } from './kafkajs-shaped.ts';
import { GO_PROGRAMS, JAVA_CLASS_PATH, place, PYTHON_PACKAGES } from './install.ts';
import { kcatClient } from './kcat.ts';
import { lineClient } from './line-client.ts';
import { platformaticClient } from './platformatic.ts';
import { type Results, said } from './results.ts';

/**
 * The full path of Debian's Python, which can import the packages installed with apt. A different
 * Python might come first in PATH.
 */
const DEBIAN_PYTHON = '/usr/bin/python3';

const python = (program: string, brokers: readonly string[]): string[] => [
  DEBIAN_PYTHON,
  '-B',
  place(`python/${program}`),
  brokers.join(','),
];

/**
 * Like `python`, but uses the client packages that `--install` downloaded rather than Debian's
 * packages.
 */
const latestPython = (program: string, brokers: readonly string[]): string[] => [
  ...['env', `PYTHONPATH=${installed(PYTHON_PACKAGES)}`, 'python3', '-B'],
  ...[place(`python/${program}`), brokers.join(',')],
];

export const javaClassPath = (): string => readFileSync(installed(JAVA_CLASS_PATH), 'utf8');

function java(brokers: readonly string[]): string[] {
  return ['java', '-cp', javaClassPath(), place('java/Interop.java'), brokers.join(',')];
}

export function installed(path: string): string {
  if (!existsSync(path)) throw new Error(`there is no ${path}`);
  return path;
}

/**
 * Builds a Go client program and returns its path. The build downloads nothing, so
 * its Go modules must already be installed.
 */
export async function builtGoProgram(program: string): Promise<string> {
  const built = join(GO_PROGRAMS, program);
  const options = { cwd: place('go'), env: { ...process.env, GOPROXY: 'off' } };
  await promisify(execFile)('go', ['build', '-o', built, `./${program}`], options);
  return built;
}

async function go(program: string, brokers: readonly string[]): Promise<string[]> {
  return [await builtGoProgram(program), brokers.join(',')];
}

const FRAMES: InteropClient['snappy'] = { writes: 'framed', reads: ['bare', 'framed'] };

const NO_NULL_HEADERS = 'a header without a value cannot be written (it can be read)';
const withEmptyAsNull: InteropClient['visible'] = (record) => ({
  ...record,
  k: record.k || null,
  v: record.v || null,
  h: record.h.map(([name, value]) => [name, value || null]),
});
const INSTALL = 'npm run suite -- interop --install';

interface Starter {
  /** What the user must install to run this client. Undefined if the client is always available. */
  readonly needs?: string;
  readonly start: (cluster: ClusterProcesses) => Promise<InteropClient> | InteropClient;
}

export const CLIENTS: Readonly<Record<string, Starter>> = {
  flotilla: { start: ({ urls }) => flotillaClient(urls) },
  kafkajs: { start: ({ kafkaAddresses }) => kafkajsClient(kafkaAddresses) },
  platformatic: { start: ({ kafkaAddresses }) => platformaticClient(kafkaAddresses) },
  kcat: { needs: 'Debian: kcat', start: ({ kafkaAddresses }) => kcatClient(kafkaAddresses) },
  confluent: {
    needs: 'Debian: python3-confluent-kafka',
    start: ({ kafkaAddresses }) => lineClient('confluent', python('confluent.py', kafkaAddresses)),
  },
  'kafka-python': {
    needs: 'Debian: python3-kafka',
    start: ({ kafkaAddresses }) =>
      lineClient('kafka-python', python('kafka_python.py', kafkaAddresses), {
        exceptions: [NO_NULL_HEADERS],
        writable: withoutNullHeaders,
        snappy: FRAMES,
      }),
  },
  'confluent-latest': {
    needs: INSTALL,
    start: ({ kafkaAddresses }) =>
      lineClient('confluent-latest', latestPython('confluent.py', kafkaAddresses)),
  },
  'kafka-python-latest': {
    needs: INSTALL,
    start: ({ kafkaAddresses }) =>
      lineClient('kafka-python-latest', latestPython('kafka_python_latest.py', kafkaAddresses), {
        exceptions: [NO_NULL_HEADERS],
        writable: withoutNullHeaders,
        snappy: FRAMES,
      }),
  },
  aiokafka: {
    needs: INSTALL,
    start: ({ kafkaAddresses }) =>
      lineClient('aiokafka', latestPython('aio_kafka.py', kafkaAddresses), { snappy: FRAMES }),
  },
  java: {
    needs: `a JDK, and ${INSTALL}`,
    start: ({ kafkaAddresses }) => lineClient('java', java(kafkaAddresses), { snappy: FRAMES }),
  },
  'franz-go': {
    needs: `Go, and ${INSTALL}`,
    start: async ({ kafkaAddresses }) => lineClient('franz-go', await go('franz', kafkaAddresses)),
  },
  sarama: {
    needs: `Go, and ${INSTALL}`,
    start: async ({ kafkaAddresses }) =>
      lineClient('sarama', await go('sarama', kafkaAddresses), { snappy: FRAMES }),
  },
  'kafka-go': {
    needs: `Go, and ${INSTALL}`,
    start: async ({ kafkaAddresses }) =>
      lineClient('kafka-go', await go('kafka-go', kafkaAddresses), {
        exceptions: ['it reads empty bytes as null'],
        visible: withEmptyAsNull,
        snappy: FRAMES,
      }),
  },
};

export async function startClients(
  names: readonly string[],
  cluster: ClusterProcesses,
  results: Results,
): Promise<InteropClient[]> {
  const clients: InteropClient[] = [];
  for (const name of names) {
    const { needs, start } = CLIENTS[name]!;
    try {
      clients.push(await start(cluster));
    } catch (error) {
      const lastLine = said(error).trim().split('\n').at(-1)!;
      const line = `${name}: not on this machine (${needs ?? 'npm'}): ${lastLine}`;
      if (needs === undefined) results.fail(line);
      else results.skip(line);
    }
  }
  return clients;
}
