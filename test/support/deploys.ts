/**
 * Simulates rolling restarts of workers and brokers while two-minute jobs run. Every third job is
 * first postponed for a minute.
 */
import type { ShareConsumer, SharedMessage } from '../../src/client/types.ts';
import type { QueueWorld } from './queue-world.ts';

export interface DeploysOutcome {
  readonly sent: number;
  readonly done: number;
  /** The number of times that a running job was aborted because its worker was stopping. */
  readonly interrupted: number;
  readonly restarts: number;
  readonly deadLetters: number;
  /**
   * One message for each violation: a job ran twice, ran before its postponement ended, or used up
   * a delivery attempt.
   */
  readonly faults: readonly string[];
}

const JOB_MS = 120_000;
const POSTPONED_MS = 60_000;
const SEND_EVERY_MS = 20_000;
const WORKERS = 3;

export async function runDeploys(
  world: QueueWorld,
  { minutes, deployEveryMs }: { readonly minutes: number; readonly deployEveryMs: number },
): Promise<DeploysOutcome> {
  const { cluster } = world;
  const faults: string[] = [];
  const running = new Set<string>();
  const done = new Set<string>();
  const notBefore = new Map<string, number>();
  let [sent, interrupted, restarts] = [0, 0, 0];

  const handle = async (job: SharedMessage): Promise<void> => {
    const id = String(job.value);
    if (running.has(id) || done.has(id)) faults.push(`${id} ran twice`);
    if (job.attempt > 1) faults.push(`${id} lost an attempt`);
    if (cluster.now < (notBefore.get(id) ?? 0)) faults.push(`${id} came early`);
    if (Number(id) % 3 === 0 && !notBefore.has(id)) {
      notBefore.set(id, cluster.now + POSTPONED_MS);
      await job.postpone(POSTPONED_MS);
      return;
    }
    running.add(id);
    const aborted = new Promise((resolve) => job.signal.addEventListener('abort', resolve));
    await Promise.race([cluster.sleep(JOB_MS), aborted]);
    running.delete(id);
    if (job.signal.aborted) interrupted += 1;
    else done.add(id);
  };
  const start = async (): Promise<ShareConsumer> => {
    const worker = await world.worker({}, { brokers: [cluster.random.integer(1, 3)] });
    await worker.run(handle);
    return worker;
  };

  const workers: ShareConsumer[] = [];
  while (workers.length < WORKERS) workers.push(await start());
  const endMs = cluster.now + minutes * 60_000;
  const sending = (async () => {
    for (; cluster.now < endMs; await cluster.sleep(SEND_EVERY_MS)) await world.send((sent += 1));
  })();
  while (cluster.now + deployEveryMs < endMs) {
    await cluster.sleep(deployEveryMs);
    for (const [at, worker] of workers.entries()) {
      await worker.stop({ graceMs: 10_000 });
      workers[at] = await start();
      await cluster.stop(at + 1);
      await cluster.sleep(cluster.random.integer(100, 10_000));
      await cluster.restart(at + 1);
      await cluster.sleep(cluster.random.integer(2000, 10_000));
      restarts += 2;
    }
  }
  await sending;
  await cluster.until(() => done.size === sent, '10m');
  await world.drained();
  for (const worker of workers) await worker.stop();
  const deadLetters = (await world.deadLetters()).length;
  return { sent, done: done.size, interrupted, restarts, deadLetters, faults };
}
