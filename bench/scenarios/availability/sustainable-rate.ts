import { CliError } from '../../../src/cli/cli-error.ts';

/** A smaller gain is within the noise between runs. */
const GAIN_MIN = 1.1;
const RUNS_MAX = 8;

/** Repeats a full load until its rate stops rising, and returns the highest rate. */
export async function sustainableRate(run: () => Promise<number>): Promise<number> {
  let highest = 0;
  for (let count = 0; count < RUNS_MAX; count += 1) {
    const rate = await run();
    if (rate < highest * GAIN_MIN) return Math.max(rate, highest);
    highest = rate;
  }
  throw new CliError(
    `The rate under full load did not settle in ${RUNS_MAX} runs.`,
    'measure when the machine is idle.',
  );
}
