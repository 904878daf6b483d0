/** `npm run bench -- --install`: downloads the systems that Flotilla is compared with into the user's cache directory. */
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { fromMaven, runSteps, type Step } from '../../test/suites/interop/install.ts';
import type { Library } from '../compare/node/plan.ts';

const CACHE = join(process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'), 'flotilla-bench');
const JAVA_CLASS_PATH = join(CACHE, 'kafka.class-path');

const BULLMQ_VERSION = '6.9.14';
const IOREDIS_VERSION = '6.2.0';
const BULLMQ = join(CACHE, 'bullmq');

const DURABLE_STREAMS_VERSION = '0.3.7';
const DURABLE_STREAMS = join(CACHE, 'durable-streams');

const POM = fileURLToPath(new URL('kafka/pom.xml', import.meta.url));

const NATS_VERSION = '2.15.4';
export const NATS_SERVER = join(CACHE, 'nats', 'nats-server');

type PeerLibrary = Exclude<Library, 'flotilla'>;

const LIBRARIES: Readonly<Record<PeerLibrary, { name: string; version: string; prefix: string }>> =
  {
    kafkajs: { name: 'kafkajs', version: '2.2.4', prefix: 'clients' },
    platformatic: { name: '@platformatic/kafka', version: '2.20.0', prefix: 'clients' },
    nats: { name: '@nats-io/jetstream', version: '3.5.0', prefix: 'clients' },
    // It has native code, so a failure to install it must not affect the others.
    confluent: { name: '@confluentinc/kafka-javascript', version: '1.11.1', prefix: 'confluent' },
  };

const STEPS: readonly Step[] = [
  fromMaven('Apache Kafka', POM, JAVA_CLASS_PATH),
  {
    what: `nats-server ${NATS_VERSION}`,
    command: 'go',
    args: ['install', `github.com/nats-io/nats-server/v2@v${NATS_VERSION}`],
    env: { GOBIN: dirname(NATS_SERVER), CGO_ENABLED: '0' },
  },
  fromNpm(join(CACHE, LIBRARIES.nats.prefix), [
    `@nats-io/transport-node@${LIBRARIES.nats.version}`,
  ]),
  ...Object.values(LIBRARIES).map(({ name, version, prefix }) =>
    fromNpm(join(CACHE, prefix), [`${name}@${version}`]),
  ),
  fromNpm(BULLMQ, [`bullmq@${BULLMQ_VERSION}`, `ioredis@${IOREDIS_VERSION}`]),
  fromNpm(
    DURABLE_STREAMS,
    [`@durable-streams/server@${DURABLE_STREAMS_VERSION}`],
    '--ignore-scripts',
  ),
];

function fromNpm(prefix: string, packages: readonly string[], ...flags: string[]): Step {
  const args = ['install', '--prefix', prefix, '--no-audit', '--no-fund', ...flags, ...packages];
  return { what: packages.join(' and '), command: 'npm', args };
}

/** Returns a file from which `require` finds the library. */
export function libraryRoot(library: PeerLibrary): string {
  return join(CACHE, LIBRARIES[library].prefix, 'package.json');
}

/** Returns the name and version of the library, or undefined if it or its server is missing. */
export function installedVersion(library: PeerLibrary): string | undefined {
  const { name, prefix } = LIBRARIES[library];
  const path = join(CACHE, prefix, 'node_modules', name, 'package.json');
  if (!existsSync(path) || (library === 'nats' && !existsSync(NATS_SERVER))) return undefined;
  const { version } = JSON.parse(readFileSync(path, 'utf8')) as { version: string };
  return `${library === 'nats' ? `NATS ${NATS_VERSION} with ` : ''}\`${name}\` ${version}`;
}

export function installPeers(tell: (line: string) => void): Promise<number> {
  mkdirSync(CACHE, { recursive: true });
  return runSteps(STEPS, tell);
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
