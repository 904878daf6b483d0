/**
 * Runs and measures one seed. An unhandled error fails the seed, because it would terminate a real
 * broker's process.
 */
import { runSwarm, type SwarmRun } from '../randomized-runs/run-simulation.ts';
import type { SeedResult } from './results-file.ts';
import { fastTurns, settle } from './run-pending-microtasks.ts';

/**
 * Every 50th seed is run twice to check that the simulation is deterministic. The first run uses
 * `fastTurns`, which processes several simulated events per turn of the event loop. The second run
 * processes only one per turn.
 */
const REPEAT_EVERY = 50;

/**
 * Runs the simulation for one seed. Returns the `result` to report, and the full `run`, which
 * includes the trace.
 */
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
