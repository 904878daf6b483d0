// Goal: CPU time is attributed to the right processes and threads.
// Method: parse sample /proc lines and V8 trace events.
import { describe, expect, it } from 'vitest';
import { parseJvmCompilerMs, parseTimes, treeOf } from '../../../bench/compare/processes.ts';
import { parseV8CompilerMs } from '../../../bench/systems/v8-compiler.ts';

describe('reading /proc', () => {
  it('parses the parent pid and CPU time of a process whose name contains parentheses and spaces', () => {
    const stat = '42 (a) b (c) S 7 42 42 0 -1 4194560 1 2 3 4 100 50 10 5 20 0 11 0 9000 1 2';
    expect(parseTimes(stat)).toEqual({ pid: 42, parent: 7, cpuMs: 1650 });
  });

  it('finds all descendants of a process by following the parent pids', () => {
    const all = [0, 1, 2, 1].map((parent, i) => ({ pid: i + 1, parent, cpuMs: 0 }));
    expect(treeOf(all, 2).map(({ pid }) => pid)).toEqual([2, 3]);
    expect(treeOf(all, 9)).toEqual([]);
  });
});

describe('JIT compiler time', () => {
  it.each([
    ['C1 CompilerThre', 1500],
    ['C2 CompilerThre', 1500],
    ['GC Thread#0', 0],
  ])('in the JVM includes only compiler threads (thread %s counts as %d ms)', (name, ms) => {
    const stat = `42 (${name}) S 7 42 42 0 -1 4194560 1 2 3 4 100 50 10 5 20 0 11 0 9000 1 2`;
    expect(parseJvmCompilerMs(stat)).toBe(ms);
  });

  it('is measured for V8 as the CPU time of the optimizing compilers, not as wall-clock time', () => {
    const events = [
      { name: 'V8.OptimizeBackground', dur: 90_000, tdur: 3000 },
      { name: 'V8.InstallOptimizedFunctions', dur: 700, tdur: 600 },
      { name: 'V8.OptimizeConcurrentFinalize', dur: 600, tdur: 500 },
    ];
    expect(parseV8CompilerMs(JSON.stringify({ traceEvents: events }))).toBe(3.5);
  });
});
