/** What is run beyond `npm test`: a line for each net says what it finds, and about how long it takes on two idle cores. */
import { sourceFiles } from '../tidy/sources.ts';
import { FIRST_PROCESSES, LONG } from './core.ts';

export interface Net {
  readonly finds: string;
  readonly takes: string;
  /** `.ci/run` leaves it out, as it takes long or needs what a new machine has not. */
  readonly isByHand?: true;
  /** One after another, each as one types it behind `npm run`. */
  readonly scripts: readonly string[];
}

const CONSOLE = 'test/e2e/console/console.test.ts';

/** The longest first, since several run at a time. */
export const NETS: Readonly<Record<string, Net>> = {
  check: {
    finds: 'wrong types, suspicious and dead code, other formatting',
    takes: '1 min',
    scripts: ['check'],
  },
  processes: {
    finds: 'what goes wrong between real brokers, clients, commands and disks',
    takes: '5 min',
    scripts: [`test -- ${processTests().join(' ')}`],
  },
  sim: {
    finds: 'broken promises in a hundred random lives of a simulated cluster',
    takes: '7 min',
    scripts: ['sim -- --seeds 1..90', 'sim -- --seeds 40008..40031', 'sim -- --seeds 50000..50019'],
  },
  interop: {
    finds: 'Kafka clients of other people that are refused or misled',
    takes: '3 min',
    scripts: ['interop -- --install', 'interop'],
  },
  lives: {
    finds: 'the same in longer simulated scenarios: moves, groups, cut links, old seeds',
    takes: '2 min',
    scripts: [`test -- ${LONG.join(' ')}`],
  },
  console: {
    finds: 'pages of the console that do not work in a browser',
    takes: '2 min',
    scripts: [`test -- ${CONSOLE}`],
  },
  'storage-net': {
    finds: 'records lost by a crash, a failing or a damaged disk, in 10,000 images of it',
    takes: '1 min',
    scripts: ['storage-net -- --images 10000'],
  },
  chaos: {
    finds: 'records lost or doubled by real brokers under real faults',
    takes: '1 min',
    scripts: ['chaos -- --smoke --seed 1792698757'],
  },
  // The same inputs each time: what a run finds is of the change, and other seeds are for other runs.
  fuzz: {
    finds: 'input that a decoder neither takes nor refuses',
    takes: '1 min',
    scripts: ['fuzz -- --inputs 1000000 --seed 1'],
  },
  'model-check': {
    finds: 'an order of events that breaks a rule of Raft in a small group',
    takes: '15 min',
    isByHand: true,
    scripts: ['model-check'],
  },
  properties: {
    finds: 'inputs that break a property test, with new seeds',
    takes: '5 min',
    isByHand: true,
    scripts: ['properties'],
  },
  mutants: {
    finds: 'known faults of replicated logs that our tests would not notice',
    takes: '1 h',
    isByHand: true,
    scripts: ['mutants'],
  },
  'kafka-compare': {
    finds: 'answers that differ from those of Apache Kafka; downloads it',
    takes: '5 min',
    isByHand: true,
    scripts: ['kafka-compare'],
  },
  'kafka-apps': {
    finds: 'what stops Kafka Connect or Kafka Streams, or loses their records; downloads them',
    takes: '10 min',
    isByHand: true,
    scripts: ['kafka-apps'],
  },
};

/** All tests with real processes that neither `npm test` nor another net runs. */
function processTests(): string[] {
  const elsewhere = new Set([...FIRST_PROCESSES, CONSOLE]);
  return sourceFiles('test/e2e')
    .map(({ path }) => path)
    .filter((path) => path.endsWith('.test.ts') && !elsewhere.has(path));
}
