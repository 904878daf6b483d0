// Goal: the batches that subscribers were sent are freed without a full garbage collection. Method:
// a child process pushes batches, and runs only minor collections.
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';

const MODULE = new URL('../../../src/gateway/ws/push-frames.ts', import.meta.url).href;

test('a minor collection frees the batches of earlier pushes', async () => {
  const program = `
    import { PushFrames } from '${MODULE}';
    const frames = new PushFrames();
    gc();
    gc();
    const before = process.memoryUsage().arrayBuffers;
    for (let push = 0; push < 20; push += 1) {
      const batches = [new Uint8Array(1e6)];
      const result = { batches, highWatermark: 1, logStartOffset: 0, leaderEpoch: 1 };
      frames.encode(1, result, { kind: 'contiguous' }, batches);
    }
    gc({ type: 'minor' });
    console.log((process.memoryUsage().arrayBuffers - before) / 1e6);`;
  const flags = ['--expose-gc', '--single-threaded-gc', '--min-semi-space-size=16'];
  const args = [...flags, '--input-type=module', '--eval', program];
  const { stdout } = await promisify(execFile)(process.execPath, args);
  expect(Number(stdout)).toBeLessThan(5);
});
