/** `npm run bench -- --install`: downloads the systems that Flotilla is compared with into the user's cache directory. */
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { fromMaven, runSteps, type Step } from '../../test/interop/install.ts';

const CACHE = join(process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'), 'flotilla-bench');
const JAVA_CLASS_PATH = join(CACHE, 'kafka.class-path');

const BULLMQ_VERSION = '6.9.0';
const IOREDIS_VERSION = '5.11.1';
const BULLMQ = join(CACHE, 'bullmq');

const DURABLE_STREAMS_VERSION = '0.3.7';
const DURABLE_STREAMS = join(CACHE, 'durable-streams');

const POM = fileURLToPath(new URL('kafka/pom.xml', import.meta.url));

const STEPS: readonly Step[] = [
  fromMaven('Apache Kafka', POM, JAVA_CLASS_PATH),
  {
    what: `BullMQ ${BULLMQ_VERSION}`,
    command: 'npm',
    args: [
      'install',
      '--prefix',
      BULLMQ,
      '--no-audit',
      '--no-fund',
      `bullmq@${BULLMQ_VERSION}`,
      `ioredis@${IOREDIS_VERSION}`,
    ],
  },
  {
    what: `The reference server of Durable Streams ${DURABLE_STREAMS_VERSION}`,
    command: 'npm',
    args: [
      'install',
      '--prefix',
      DURABLE_STREAMS,
      '--no-audit',
      '--no-fund',
      '--ignore-scripts',
      `@durable-streams/server@${DURABLE_STREAMS_VERSION}`,
    ],
  },
];

export async function installPeers(tell: (line: string) => void): Promise<void> {
  mkdirSync(CACHE, { recursive: true });
  await runSteps(STEPS, tell);
}

/** Returns the class path of Apache Kafka, for use with `java -cp`. */
export function kafkaClassPath(): string {
  return readFileSync(JAVA_CLASS_PATH, 'utf8').trim();
}

export function kafkaVersion(): string {
  return /kafka-clients-([\d.]+)\.jar/.exec(kafkaClassPath())![1]!;
}

export function missingKafka(): string | undefined {
  if (existsSync(JAVA_CLASS_PATH)) return undefined;
  return 'Apache Kafka is not installed. Install it with: npm run bench -- --install';
}

/** Returns the path of BullMQ's package.json, or undefined if BullMQ is not installed. */
export function bullMqPath(): string | undefined {
  const path = join(BULLMQ, 'node_modules', 'bullmq', 'package.json');
  return existsSync(path) ? path : undefined;
}

/** The URL of the module to import. Undefined when it is not installed. */
export function durableStreamsServerUrl(): string | undefined {
  const path = join(DURABLE_STREAMS, 'node_modules/@durable-streams/server/dist/index.js');
  return existsSync(path) ? pathToFileURL(path).href : undefined;
}
