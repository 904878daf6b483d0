// Goal: V8's young generation stays small in a broker process. Method: a child process keeps many
// objects alive for a while, once with the limit and once without.
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';

const MODULE = new URL('../../../src/nodejs/young-generation-size.ts', import.meta.url).href;

async function spaceMebibytes(isLimited: boolean): Promise<number> {
  const program = `
    import { getHeapSpaceStatistics } from 'node:v8';
    import { limitYoungSpace } from '${MODULE}';
    if (${isLimited}) limitYoungSpace();
    const alive = [];
    for (let n = 0; n < 2_000_000; n += 1) {
      alive[n % 50_000] = { n, more: [n] };
      if (n % 5000 === 0) await new Promise((turn) => setImmediate(turn));
    }
    console.log(getHeapSpaceStatistics().find((one) => one.space_name === 'new_space').space_size);`;
  // After an early major collection, V8 may allocate these objects directly in the old generation.
  // The young generation would then stay small even without the limit.
  const flag = '--no-allocation-site-pretenuring';
  const args = [flag, '--input-type=module', '--eval', program];
  const { stdout } = await promisify(execFile)(process.execPath, args);
  return Number(stdout) / 2 ** 20;
}

test("V8's young generation grows to less than half its usual size when its size limit is applied", async () => {
  const [limited, free] = await Promise.all([spaceMebibytes(true), spaceMebibytes(false)]);
  // The target is 8 MiB, but the reported size varies between collections.
  expect(limited).toBeLessThan(free / 2);
});
