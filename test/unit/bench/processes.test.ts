// Goal: CPU time is attributed to the right processes and threads. Method: lines and thread names as /proc has them.
import { describe, expect, it } from 'vitest';
import { compilerThreads, parseTimes, treeOf } from '../../../bench/run/processes.ts';

describe('/proc', () => {
  it('is parsed when a name contains parentheses and spaces', () => {
    const stat = '42 (a) b (c) S 7 42 42 0 -1 4194560 1 2 3 4 100 50 10 5 20 0 11 0 9000 1 2';
    expect(parseTimes(stat)).toEqual({ pid: 42, parent: 7, cpuMs: 1650 });
  });

  it('yields a process with all its descendants', () => {
    const all = [0, 1, 2, 1].map((parent, i) => ({ pid: i + 1, parent, cpuMs: 0 }));
    expect(treeOf(all, 2).map(({ pid }) => pid)).toEqual([2, 3]);
    expect(treeOf(all, 9)).toEqual([]);
  });

  it.each([
    ['a JVM', ['java', 'java', 'GC Thread#0', 'C2 CompilerThre', 'C1 CompilerThre'], [3, 4]],
    ['Node 24', ['MainThread', 'DelayedTaskSche', 'V8Worker', 'V8Worker', 'libuv-worker'], [2, 3]],
    ['Node 20', Array.from({ length: 11 }, () => 'node'), [2, 3, 4, 5]],
  ])('yields the compiler threads of %s', (_, names, expected) => {
    const threads = names.map((name, i) => ({ name, cpuMs: i }));
    expect(compilerThreads(threads).map(({ cpuMs }) => cpuMs)).toEqual(expected);
  });
});
