/**
 * Loaded into a broker with `--import`. On SIGUSR2, it prints the most CPU time that the main thread
 * has spent in one turn of the event loop since the last signal. The unit is the CPU time of a fixed
 * piece of work, so neither the speed nor the load of the machine matters.
 */
import { isMainThread } from 'node:worker_threads';

function cpuMs(): number {
  const { user, system } = (process as unknown as Record<string, typeof process.cpuUsage>)
    .threadCpuUsage!();
  return (user + system) / 1000;
}

/** The time of 100,000 small allocations. It takes 40 ms, because the clock may tick only every 4. */
function yardstickMs(): number {
  const startMs = cpuMs();
  let count = 0;
  while (cpuMs() - startMs < 40) {
    for (const end = count + 1000; count < end; count += 1) JSON.parse(`{"at":${count}}`);
  }
  return ((cpuMs() - startMs) * 100_000) / count;
}

if (isMainThread) {
  let unitMs = yardstickMs();
  let lastMs = cpuMs();
  let longestMs = 0;
  const sample = (): void => {
    const nowMs = cpuMs();
    longestMs = Math.max(longestMs, nowMs - lastMs);
    lastMs = nowMs;
  };
  setInterval(sample, 2).unref();
  process.on('SIGUSR2', () => {
    sample();
    // The speed of a shared machine changes, so the work is timed before and after.
    const beforeMs = unitMs;
    unitMs = yardstickMs();
    const units = longestMs / Math.max(beforeMs, unitMs);
    process.stdout.write(`longest-turn ${units} ${Math.round(longestMs)} ms\n`);
    [lastMs, longestMs] = [cpuMs(), 0];
  });
}
