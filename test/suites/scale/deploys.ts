/**
 * Simulates a day of rolling restarts of workers and brokers while the workers run two-minute jobs.
 * Each hour is a separate simulation with its own seed.
 */
import { runDeploys } from '../../support/deploys.ts';
import { withQueue } from '../../support/queue-world.ts';

const HOURS = Number(process.env['DEPLOY_HOURS'] ?? 24);

export async function showDeploys(tell: (line: string) => void): Promise<string> {
  const total = { sent: 0, restarts: 0, interrupted: 0 };
  for (let seed = 1; seed <= HOURS; seed += 1) {
    await withQueue(
      async (world) => {
        const outcome = await runDeploys(world, { minutes: 60, deployEveryMs: 240_000 });
        const { sent, restarts, interrupted, faults, deadLetters } = outcome;
        if (faults.length > 0 || deadLetters > 0) {
          throw new Error(`${deadLetters} dead letters; ${faults.join(', ')}`);
        }
        total.sent += sent;
        total.restarts += restarts;
        total.interrupted += interrupted;
        tell(`hour ${seed}: ${sent} jobs, ${restarts} restarts`);
      },
      { brokers: 3, partitions: 3, seed, virtualTimeMax: '2h' },
    );
  }
  return `${HOURS} hours, ${total.sent} jobs, ${total.restarts} restarts of workers and brokers, ${total.interrupted} runs interrupted by a worker's stop; no job ran twice at once, came early, lost an attempt or became a dead letter`;
}
