// Goal: the memory of large batches is freed without full garbage collections, and an idle broker
// triggers no extra collections.
//
// Method: fake memory readings test when a collection is triggered. A child process measures the
// real effect by counting V8's collections.
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { MinorGcTrigger } from '../../../src/nodejs/minor-gc-trigger.ts';

const MIB = 1024 * 1024;
const MODULE = new URL('../../../src/nodejs/minor-gc-trigger.ts', import.meta.url).href;

function check(
  heldMib: readonly number[],
  markingAt: readonly number[] = [],
): { collected: number[]; waitsMs: number[] } {
  const collected: number[] = [];
  const waitsMs: number[] = [];
  const batches = new MinorGcTrigger({
    heldBytes: () => heldMib[waitsMs.length]! * MIB,
    isMarking: () => markingAt.includes(waitsMs.length),
    collectYoung: () => collected.push(waitsMs.length),
  });
  while (waitsMs.length < heldMib.length) waitsMs.push(batches.check());
  return { collected, waitsMs };
}

test('triggers a minor GC when memory use rises a fixed amount above its recent minimum', () => {
  expect(check([1, 9, 17, 18, 3, 11, 18, 19]).collected).toEqual([2, 7]);
});

test('does not repeat a minor GC if memory use stays high because the memory is still referenced', () => {
  expect(check([100, 100, 105, 100, 110]).collected).toEqual([0]);
});

test('postpones a minor GC while V8 is in the marking phase of a major GC', () => {
  expect(check([1, 17, 25, 33], [1, 2]).collected).toEqual([3]);
});

test('checks memory use often while it is growing quickly, and rarely once it has stopped growing', () => {
  const { waitsMs } = check([0, 50, 100, 150, ...Array.from({ length: 8 }, () => 150)]);
  expect([waitsMs[0], waitsMs[3], waitsMs.at(-1)]).toEqual([500, 5, 500]);
});

/**
 * This test replaces `setTimeout` and makes V8 collect garbage on the main thread, so the result
 * does not depend on the machine's speed.
 */
test('allocating 600 buffers of 1 MiB triggers a minor GC about every 16 buffers, and almost no full GCs', async () => {
  const program = `
    import { constants, PerformanceObserver } from 'node:perf_hooks';
    import { setImmediate as turn } from 'node:timers/promises';
    import { startMinorGc } from '${MODULE}';
    const kinds = [];
    new PerformanceObserver((list) => kinds.push(...list.getEntries().map((one) => one.detail.kind)))
      .observe({ entryTypes: ['gc'] });
    let look;
    globalThis.setTimeout = (next) => ((look = next), { unref() {} });
    startMinorGc();
    for (let n = 0; n < 600; n += 1) {
      globalThis.batch = Buffer.allocUnsafeSlow(${MIB});
      await turn();
      look();
    }
    const count = (kind) => kinds.filter((one) => one === kind).length;
    console.log(count(constants.NODE_PERFORMANCE_GC_MINOR) + ' ' + count(constants.NODE_PERFORMANCE_GC_MAJOR));`;
  const flags = ['--single-threaded-gc', '--heap-growing-percent=400'];
  const args = [...flags, '--input-type=module', '--eval', program];
  const { stdout } = await promisify(execFile)(process.execPath, args);
  const [young, full] = stdout.split(' ').map(Number);
  expect(young).toBeGreaterThanOrEqual(30);
  expect(full).toBeLessThanOrEqual(3);
});

/**
 * The test keeps allocating and retaining buffers until V8 starts a major GC. The heap also holds a
 * million objects, so that the marking phase lasts for several turns of the event loop.
 */
test('detects when V8 starts and finishes the marking phase of a major GC', async () => {
  const program = `
    import { setImmediate as turn } from 'node:timers/promises';
    import { garbageCollector, watchMarking } from '${new URL('expose-v8-gc.ts', MODULE).href}';
    globalThis.kept = Array.from({ length: 1_000_000 }, (_, n) => ({ n }));
    garbageCollector()();
    const isMarking = watchMarking();
    const said = [isMarking()];
    for (let n = 0; n < 4000 && !isMarking(); n += 1) {
      kept[n % 200] = Buffer.allocUnsafeSlow(${MIB});
      await turn();
    }
    said.push(isMarking());
    kept.length = 0;
    garbageCollector()();
    await turn();
    console.log(JSON.stringify([...said, isMarking()]));`;
  const args = ['--single-threaded-gc', '--input-type=module', '--eval', program];
  const { stdout } = await promisify(execFile)(process.execPath, args);
  expect(JSON.parse(stdout)).toEqual([false, true, false]);
});
