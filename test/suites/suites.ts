/** The suites of `npm run suite`. */
import { Tools } from './chaos/tools.ts';
import { testFiles, type TestGroup } from './test-files.ts';

type Command = readonly [program: string, ...args: string[]];

export interface Suite {
  /** The kinds of bugs that the suite detects, in a short phrase. */
  readonly finds: string;
  /** Roughly how long the suite takes on two idle cores when it is run without arguments. */
  readonly takes: string;
  readonly command: Command;
  /**
   * CI runs the suite once for each argument list in this array. If the field is omitted, CI skips
   * the suite.
   */
  readonly ci?: readonly (readonly string[])[];
  /** The same for a release's gate, which must run whatever CI leaves out of its own suites. */
  readonly gate?: readonly (readonly string[])[];
  /** The gate runs nothing beside it. */
  readonly runsAlone?: true;
  /**
   * The suite runs once for each release, and again if one of the folders in `watches`, or its own
   * in `test/suites`, changes.
   */
  readonly release?: { readonly args?: readonly string[]; readonly watches: readonly string[] };
}

const script = (path: string): Command => ['node', path];
const tests = (group: TestGroup): Command => ['npm', 'test', '--silent', '--', ...testFiles(group)];
/**
 * Keeps a suite's network interfaces off the machine. Chromium aborts its requests whenever an
 * interface comes or goes, even on loopback, which would fail the suite that runs beside it.
 */
const inOwnNetwork = (path: string): Command =>
  Tools.look().whyNot(['root', 'ip', 'nsenter']) === undefined
    ? ['unshare', '--net', process.execPath, path]
    : script(path);
const IN_FULL = [[]];
const KAFKA = ['src/gateway/kafka', 'src/protocol/kafka'];

/**
 * The slowest suites are listed first, because CI and the gate start them in this order and run
 * several at a time.
 */
export const SUITES: Readonly<Record<string, Suite>> = {
  extended: {
    finds: 'faults that only the slowest test files show',
    takes: '30 min',
    command: tests('extended'),
    gate: IN_FULL,
  },
  scenarios: {
    finds: 'faults in scripted scenarios on simulated clusters, and in the slow unit tests',
    takes: '5 min',
    command: tests('scenarios'),
    ci: IN_FULL,
  },
  changed: {
    finds: 'faults that the slowest test files of the changed folders show (--list)',
    takes: '3 min',
    command: script('test/suites/changed/main.ts'),
    ci: IN_FULL,
  },
  // In CI, the randomized suites use fixed seeds. A CI failure is therefore caused by the code
  // change, and not by a new seed.
  sim: {
    finds: 'violated guarantees in random runs of a simulated cluster (--seeds 1..100)',
    takes: '5 min',
    command: ['node', 'config/tooling/run-sim.mjs'],
    ci: [['--each', '4']],
    gate: [['--each', '10']],
    release: {
      args: ['--each', '100', '--jobs', '2'],
      watches: ['src/raft', 'src/sim', 'src/storage'],
    },
  },
  processes: {
    finds: 'faults between real brokers, clients, commands and disks',
    takes: '2 min',
    command: tests('processes'),
    ci: IN_FULL,
  },
  'client-faults': {
    finds: 'real clients that do not carry on after a passing fault (--short); needs root',
    takes: '40 min',
    command: script('test/suites/client-faults/main.ts'),
    ci: [['--short', '--faults', 'isolated,frozen-leader,rolling-restart']],
    gate: [
      ['--short', '--only', 'kcat'],
      ['--only', 'flotilla,kafkajs,java'],
    ],
    // It fails if clients take too long.
    runsAlone: true,
    release: { watches: KAFKA },
  },
  check: {
    finds: 'type errors, lint findings, dead code and wrong formatting',
    takes: '2 min',
    command: ['npm', 'run', '--silent', 'check'],
  },
  console: {
    finds: 'console pages that do not work in a browser',
    takes: '3 min',
    command: tests('console'),
    ci: [['-t', 'every-page|overview']],
    gate: IN_FULL,
  },
  conditions: {
    finds: 'loads and bystanders that are worse off under a quota, a slow disk or a thin link',
    takes: '2 min',
    command: ['npm', 'run', '--silent', 'bench', '--', 'conditions'],
    ci: IN_FULL,
  },
  interop: {
    finds: 'third-party Kafka clients that fail or get wrong results',
    takes: '4 min',
    command: script('test/suites/interop/main.ts'),
    ci: [['--only', 'flotilla,kafkajs,confluent']],
    release: { watches: KAFKA },
  },
  chaos: {
    finds: 'records that real brokers lose or duplicate under real faults (--smoke)',
    takes: '6 min',
    command: inOwnNetwork('test/suites/chaos/main.ts'),
    ci: [['--smoke', '--seed', '1792698757']],
    gate: IN_FULL,
  },
  macos: {
    finds: 'steps of the README that fail under an emulation of macOS',
    takes: '1 min',
    command: script('test/suites/macos/main.ts'),
    gate: IN_FULL,
  },
  'storage-crashes': {
    finds: 'records lost to a crash, or to a failing or damaged disk',
    takes: '1 min',
    command: script('test/suites/storage-crashes/main.ts'),
    ci: [
      ['--images', '4000'],
      ['faults', '--seed', '70030', '--images', '1'],
    ],
    gate: IN_FULL,
  },
  fuzz: {
    finds: 'input that makes a decoder crash or hang',
    takes: '1 min',
    command: script('test/suites/fuzz/main.ts'),
    ci: [['--inputs', '300000', '--seed', '1']],
  },
  proxy: {
    finds: 'clients that break, or fail silently, behind a real nginx',
    takes: '30 s',
    command: tests('proxy'),
    ci: IN_FULL,
  },
  archive: {
    finds:
      'records that a backup or restore loses, on real brokers and MinIO (or --drill, --seeds, --recovery, --wrong-guesses, --interruptions)',
    takes: '3 min',
    command: script('test/suites/archive/main.ts'),
    gate: IN_FULL,
  },
  slips: {
    finds: "records that an operator's mistake on a host destroys (--quick); needs Linux",
    takes: '8 min',
    command: script('test/suites/slips/main.ts'),
    ci: [['--quick', 'wrong-path', 'not-mounted-in-service', 'second-cluster', 'other-volume']],
    gate: IN_FULL,
  },
  integrity: {
    finds: 'records that real brokers corrupt, lose or repeat in 10 GB of traffic (--gb)',
    takes: '25 min',
    command: script('test/suites/integrity/main.ts'),
    gate: [['--gb', '1']],
  },
  memory: {
    finds:
      'loads that kill a broker of 512 MiB or 1 GiB, or make its clients wait for slow ones; needs root',
    takes: '70 min',
    command: script('test/suites/memory/main.ts'),
    gate: [['kafkajs-backlog', '--mib', '512']],
    release: { watches: ['src/config', 'src/features', 'src/gateway'] },
  },
  'model-check': {
    finds: 'an order of events that violates Raft in a small group',
    takes: '15 min',
    command: script('test/suites/model-check/main.ts'),
    release: { watches: ['src/raft'] },
  },
  properties: {
    finds: 'inputs that break a property test, using new seeds',
    takes: '5 min',
    command: script('test/suites/properties/main.ts'),
    release: { watches: [] },
  },
  mutants: {
    finds: 'known bugs of replicated logs that the tests would miss',
    takes: '1 h',
    command: script('test/suites/mutants/main.ts'),
  },
  scale: {
    finds: 'claims of the manual that do not hold at full size',
    takes: 'hours',
    command: script('test/suites/scale/main.ts'),
    release: {
      args: ['old-upgrade'],
      watches: ['src/metadata', 'src/protocol', 'src/storage'],
    },
  },
  'chat-example': {
    finds: 'text that the chat example loses or repeats in Chromium when its processes are killed',
    takes: '1 min',
    command: script('test/suites/chat-example/main.ts'),
  },
  packages: {
    finds:
      'packed files that fail with pnpm, Jest, Next.js, NestJS and other tools; downloads them',
    takes: '5 min',
    command: script('test/suites/packages/main.ts'),
    // It rebuilds dist/, from which some tests serve the console.
    runsAlone: true,
    gate: IN_FULL,
  },
  streams: {
    finds: 'failures in the Durable Streams conformance suite and clients; downloads them',
    takes: '5 min',
    command: script('test/suites/streams/main.ts'),
    release: { watches: ['src/features/streams', 'src/gateway/http', 'src/resumable-stream'] },
  },
  openapi: {
    finds: 'HTTP responses that the OpenAPI file does not allow, with Schemathesis; downloads it',
    takes: '5 min',
    command: script('test/suites/openapi/main.ts'),
    release: {
      watches: [
        'src/api/views',
        'src/broker/diagnostics',
        'src/features/streams',
        'src/gateway/http',
      ],
    },
  },
  kubernetes: {
    finds: 'faults in the image, the compose file and the Helm chart; needs root and podman',
    takes: '15 min',
    command: script('test/suites/kubernetes/main.ts'),
    release: { watches: ['config/docker', 'config/helm', 'src/broker/cluster-formation'] },
  },
  'client-suites': {
    finds: 'failures in the group tests of franz-go and librdkafka; downloads them',
    takes: 'varies',
    command: script('test/suites/client-suites/main.ts'),
    release: { watches: [...KAFKA, 'src/features/groups', 'src/features/share'] },
  },
  'kafka-compare': {
    finds: 'responses that differ from those of Apache Kafka; downloads it',
    takes: '5 min',
    command: script('test/suites/kafka-compare/main.ts'),
    release: { watches: KAFKA },
  },
  'kafka-migration': {
    finds: 'steps of the MirrorMaker 2 guide that fail with a real Apache Kafka; downloads it',
    takes: '2 min',
    command: script('test/suites/kafka-migration/main.ts'),
    release: { watches: KAFKA },
  },
  'kafka-apps': {
    finds: 'faults that stop Kafka Connect or Kafka Streams; downloads them',
    takes: '10 min',
    command: script('test/suites/kafka-apps/main.ts'),
    release: { watches: KAFKA },
  },
};
