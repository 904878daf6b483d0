import { randomInt } from 'node:crypto';
import { SimCluster } from '../sim/sim-cluster.ts';
import { Simulation } from '../sim/simulation.ts';
import { installNatives } from '../nodejs/natives.ts';
import { millisecondsOf, type Duration } from './parse-duration.ts';
import { rejectUnknownOptions } from './reject-unknown-options.ts';
import {
  brokerCountOf,
  settingsOf,
  topicsOf,
  type ClusterOptions,
} from './start-cluster-options.ts';
import { withSynchronousCodecs } from './synchronous-codecs.ts';
import { SimulatedCluster } from './simulated-cluster.ts';
import { SimulatedBroker } from './simulated-broker.ts';
import { TestingError } from './api-misuse-error.ts';
import { knownOptions, PLAIN } from '../model/option-checker.ts';

export interface SimulateOptions extends Pick<ClusterOptions, 'brokers' | 'topics' | 'config'> {
  /** The seed of the first run. Default: the environment variable `FLOTILLA_SEED`, or a random number. */
  readonly seed?: number;
  /** How many seeds to run, one after the other. Default 1. Always 1 if `FLOTILLA_SEED` is set. */
  readonly runs?: number;
  /** A run that needs more virtual time than this fails. Default ten minutes. */
  readonly virtualTimeMax?: Duration;
}

const SIMULATE_OPTIONS = knownOptions<SimulateOptions>('simulate', {
  brokers: PLAIN,
  topics: PLAIN,
  config: PLAIN,
  seed: PLAIN,
  runs: PLAIN,
  virtualTimeMax: PLAIN,
});
const SEED_MAX = 0xffff_ffff;
const SEED_VARIABLE = 'FLOTILLA_SEED';

/**
 * Runs a test in virtual time, with simulated brokers, disks, network and `cluster.kafka()`
 * clients. With the same Flotilla version and Node major version, the same seed reproduces the run
 * event by event. A failure reports its seed, so it can be replayed. The test must wait with
 * `sleep`, `until` or client calls, because virtual time does not wait for setTimeout or real I/O.
 */
export async function simulate(
  options: SimulateOptions,
  test: (cluster: SimulatedCluster) => Promise<void>,
): Promise<void> {
  rejectUnknownOptions(SIMULATE_OPTIONS, options);
  installNatives();
  // Preload the lazily imported modules, because clients cannot load them in virtual time.
  await import('../client/admin/acls.ts');
  await import('../client/admin/delete-records.ts');
  await import('../client/admin/reassignments.ts');
  await import('../client/consumer/lazy-features.ts');
  await import('../client/login/scram.ts');
  await import('../client/share/index.ts');
  await import('../client/producer/scheduled-records.ts');
  for (const seed of seedsOf(options)) {
    try {
      await withSynchronousCodecs(() => runOnce(options, seed, test));
    } catch (error) {
      throw withSeed(error, seed);
    }
  }
}

async function runOnce(
  options: SimulateOptions,
  seed: number,
  test: (cluster: SimulatedCluster) => Promise<void>,
): Promise<void> {
  const { virtualTimeMax = '10m' } = options;
  const simulation = new Simulation({ seed, settle });
  const brokers = new SimCluster(simulation, {
    brokers: brokerCountOf(options),
    settings: settingsOf(options),
  });
  const slots = brokers.ids.map((id) => new SimulatedBroker(id, { simulation, cluster: brokers }));
  const cluster = new SimulatedCluster({ simulation, slots, seed });
  const work = async (): Promise<void> => {
    await Promise.all(slots.map((slot) => slot.start()));
    await cluster.until(() => slots.every(({ node }) => node?.readiness().length === 0));
    const { broker } = slots[0]!.node!;
    await cluster.until(
      async () => (await broker.describeCluster()).brokers.length === slots.length,
    );
    await cluster.until(() =>
      slots.every(({ node }) => node!.memberParts.metadata.image.level > 0),
    );
    await Promise.all(topicsOf(options).map((topic) => broker.createTopic(topic)));
    await cluster.ready();
    await test(cluster);
  };
  try {
    const isDone = await simulation.tryRun(work(), millisecondsOf(virtualTimeMax));
    if (isDone) return;
    throw new TestingError(
      `The test had not finished after ${String(virtualTimeMax)} of virtual time; wait with cluster.sleep() or cluster.until(), not with timers of Node, or raise virtualTimeMax.`,
    );
  } finally {
    cluster.end();
    for (const id of brokers.ids) if (brokers.isRunning(id)) brokers.kill(id);
  }
}

function settle(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}

function seedsOf({ seed, runs = 1 }: SimulateOptions): readonly number[] {
  const replayed = process.env[SEED_VARIABLE];
  if (replayed !== undefined && replayed !== '') return [checked(replayed, SEED_VARIABLE)];
  if (!Number.isInteger(runs) || runs < 1) {
    throw new TestingError(`There cannot be ${runs} runs; use at least 1.`);
  }
  const first = checked(seed ?? randomInt(SEED_MAX), 'seed');
  return Array.from({ length: runs }, (_, at) => (first + at) % (SEED_MAX + 1));
}

function checked(requested: number | string, name: string): number {
  const seed = Number(requested);
  if (Number.isInteger(seed) && seed >= 0 && seed <= SEED_MAX) return seed;
  throw new TestingError(`${name} cannot be ${requested}; give an integer from 0 to ${SEED_MAX}.`);
}

/**
 * Appends replay instructions to the error's message. Returns the same error object, so that a test
 * runner can still show its diff.
 */
function withSeed(error: unknown, seed: number): Error {
  const failure = error instanceof Error ? error : new Error(String(error));
  const was = failure.message;
  const message = `${was}\n[simulated with seed ${seed}; run it again with ${SEED_VARIABLE}=${seed} or { seed: ${seed} }]`;
  // Use `defineProperty`, because assigning to `message` throws if the error is a DOMException. The
  // reason of an aborted signal can be one.
  Object.defineProperty(failure, 'message', { value: message, configurable: true, writable: true });
  // Update the copy of the message in the stack too, because some test runners print only the
  // stack.
  if (failure.stack !== undefined) failure.stack = failure.stack.replace(was, () => message);
  return failure;
}
