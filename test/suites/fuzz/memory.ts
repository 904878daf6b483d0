/**
 * Measures how much memory the process uses. The figure includes objects that have not been garbage
 * collected yet.
 */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** The JavaScript heap plus off-heap buffers. */
export function heldBytes(): number {
  const { heapUsed, external } = process.memoryUsage();
  return heapUsed + external;
}

/** Which of the inputs makes memory grow the most, and by how much. */
export async function largestOf(
  inputs: readonly Uint8Array[],
  run: (input: Uint8Array) => Promise<void>,
): Promise<{ index: number; bytes: number }> {
  const collect = garbageCollector();
  let largest = { index: 0, bytes: 0 };
  for (const [index, input] of inputs.entries()) {
    collect();
    const before = heldBytes();
    // Ignore errors, because the fuzzer has already run this input once and recorded any failure.
    await run(input).catch(() => undefined);
    const bytes = heldBytes() - before;
    if (bytes > largest.bytes) largest = { index, bytes };
  }
  return largest;
}

function garbageCollector(): () => void {
  setFlagsFromString('--expose-gc');
  return runInNewContext('gc') as () => void;
}
