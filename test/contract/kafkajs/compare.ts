/**
 * Runs each program with kafkajs and with `flotilla/client`, and compares the whole results. No
 * program has an expected value, except where docs/reference/kafkajs.md lists a difference.
 */
import { isDeepStrictEqual } from 'node:util';
import { afterAll, beforeAll, it } from 'vitest';
import { startCluster } from '../../../src/testing/index.ts';
import { type ClientName, type Setup, Trial } from './trial.ts';

type Result = Record<string, unknown>;
/** The fields of a result that differ. */
type Fields = Record<string, readonly [kafkajs: unknown, flotilla: unknown]>;

export interface Program {
  readonly title: string;
  readonly run: (trial: Trial) => Promise<object | void>;
  /** By the first cell of their row in the reference. */
  readonly differences: Record<string, Fields>;
}

export function program(
  title: string,
  run: Program['run'],
  differences: Program['differences'] = {},
): Program {
  return { title, run, differences };
}

/** With `isIsolated`, each run has its own broker, which it may stop. */
export function compare(programs: readonly Program[], { isIsolated = false } = {}): void {
  let shared: Setup | undefined;
  beforeAll(async () => void (shared = isIsolated ? undefined : await start()));
  afterAll(() => shared && stop(shared));
  for (const one of programs) {
    it.concurrent(one.title, async ({ expect }) => {
      const [theirs, ours] = await Promise.all([
        resultOf(one, 'kafkajs', shared),
        resultOf(one, 'flotilla', shared),
      ]);
      const found = Object.keys({ ...theirs, ...ours })
        .filter((key) => !isDeepStrictEqual(theirs[key], ours[key]))
        .map((key) => [key, [theirs[key], ours[key]]]);
      expect(Object.fromEntries(found)).toEqual(
        Object.assign({}, ...Object.values(one.differences)),
      );
    });
  }
}

async function resultOf(
  { run }: Program,
  name: ClientName,
  shared: Setup | undefined,
): Promise<Result> {
  const setup = shared ?? (await start());
  const trial = new Trial(name, setup);
  try {
    const result = { ...(await run(trial)), ...(await trial.end()) };
    return JSON.parse(JSON.stringify(result).replaceAll(trial.topic, 'topic')) as Result;
  } catch (cause) {
    // A handler may still be blocked, so this cannot wait.
    trial.end().catch(() => undefined);
    throw new Error(`The program fails with ${name}: ${String(cause)}`, { cause });
  } finally {
    if (!shared) await stop(setup);
  }
}

async function start(): Promise<Setup> {
  const cluster = await startCluster({ brokers: 1 });
  const kafka = cluster.kafka({ logLevel: 0 });
  const [admin, producer] = [kafka.admin(), kafka.producer()];
  await Promise.all([admin.connect(), producer.connect()]);
  return { cluster, admin, producer };
}

async function stop({ cluster, admin, producer }: Setup): Promise<void> {
  await Promise.all([admin.disconnect(), producer.disconnect()]);
  await cluster[Symbol.asyncDispose]();
}
