/**
 * `npm run bench -- NAME` runs a scenario, and `npm run bench -- micro NAME` a microbenchmark.
 * Without a name, it compares Flotilla with Kafka and NATS. See bench/README.md.
 */
import { readdirSync } from 'node:fs';
import { CliError } from '../src/cli/cli-error.ts';
import { renderError } from '../src/cli/output/render-error.ts';

/** Each is a script in `scenarios/`, which runs when it is imported. */
const SCENARIOS: Readonly<Record<string, string>> = {
  archive: 'backup, tiered storage and restore',
  availability: 'how long writes and reads stall during faults, compared with Kafka',
  breadth: 'the CPU time of each feature and interface, beside a yardstick',
  builds: 'the CPU time and memory of several builds',
  'cloud-disk': 'builds on disks with slow syncs',
  'cloud-disk-simulated': 'thread pool sizes on simulated cloud disks',
  compaction: 'whether compaction keeps up, and what it adds to latency',
  'compaction-pass': 'one compaction pass and the backlog under load, beside Apache Kafka',
  compressed: 'large zstd batches from Java, compared with Kafka',
  conditions: 'whether anyone is worse off than in a release, in virtual time',
  cores: 'several brokers per machine',
  'fan-out': 'pushes to many WebSocket subscribers',
  feeds: "pages that each follow one user's records, beside NATS JetStream",
  fleet: 'many small producers and a few groups, beside Kafka and NATS or other builds',
  links: 'members and small writes on long, thin and lossy links, beside Kafka',
  memory: 'the throughput of brokers with a memory limit',
  queue: 'job queues, compared with BullMQ',
  'queue-neighbours': 'how a busy queue slows down offset commits',
  'start-cluster': 'the startup of a test cluster, and the time to the first record',
  streams: 'durable streams',
  'typed-topic': 'the consumers of a typed topic, compared with eachMessage',
};

const MICRO = readdirSync(new URL('micro/', import.meta.url)).flatMap(
  (file) => /^([\w-]+)\.ts$/.exec(file)?.[1] ?? [],
);

const NAMES = [
  'Other benchmarks (npm run bench -- NAME --help):',
  ...Object.entries(SCENARIOS).map(([name, measures]) => `  ${name.padEnd(22)}${measures}`),
  `  ${'micro NAME'.padEnd(22)}one component: ${MICRO.join(', ')}`,
].join('\n');

const takeWord = (): string => process.argv.splice(2, 1)[0] ?? '';

async function main(): Promise<unknown> {
  if (process.argv[2]?.startsWith('-') !== false) {
    const { compareCommand } = await import('./compare/command.ts');
    return compareCommand.addHelpText('after', `\n${NAMES}`).parseAsync();
  }
  const name = takeWord();
  if (Object.hasOwn(SCENARIOS, name)) return import(`./scenarios/${name}.ts`);
  const component = name === 'micro' ? takeWord() : '';
  if (MICRO.includes(component)) return import(`./micro/${component}.ts`);
  throw new CliError(
    `There is no benchmark "${`${name} ${component}`.trim()}".`,
    'list them with: npm run bench -- --help',
  );
}

try {
  await main();
} catch (error) {
  const { text, exitCode } = renderError(error, { helpCommand: 'npm run bench -- --help' });
  if (text !== '') console.error(text);
  process.exitCode = exitCode;
}
process.exit();
