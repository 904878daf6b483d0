/**
 * Runs and measures one seed. An unhandled error fails the seed, because it would terminate a real
 * broker's process.
 */
import { runSwarm, type SwarmRun } from '../randomized-runs/run-simulation.ts';
import type { SeedResult } from './seed-results-file.ts';
import { fastTurns, settle } from './run-pending-microtasks.ts';

/**
 * One in this many seeds is run twice to check that it is deterministic. The second run processes
 * only one simulated event per turn of the event loop, instead of using the faster `fastTurns`.
 */
const REPEAT_EVERY = 50;

/** Runs a seed, and returns both its result and the run, which has the trace. */
export async function runSeed(seed: number): Promise<{ result: SeedResult; run: SwarmRun }> {
  const { run, cpuMs } = await measured(() => runSwarm({ seed, settle: fastTurns() }));
  const { outcome, traceHash: hash } = run;
  const once = { seed, cpuMs, hash, outcome };
  if (seed % REPEAT_EVERY !== 0 || 'failure' in outcome) return { result: once, run };
  const second = await measured(() => runSwarm({ seed, settle }));
  const result = { ...once, repeatCpuMs: second.cpuMs };
  if (second.run.traceHash === hash) return { result, run };
  const failure = 'a second run went another way';
  return { result: { ...result, outcome: { failure } }, run };
}

async function measured(
  work: () => Promise<SwarmRun>,
): Promise<{ readonly run: SwarmRun; readonly cpuMs: number }> {
  const before = process.cpuUsage();
  const run = await work();
  const { user, system } = process.cpuUsage(before);
  return { run, cpuMs: Math.round((user + system) / 1000) };
}
