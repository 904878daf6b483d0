/** Limits how much of a core a process may use, through a control group of Linux. Needs root. */
import { existsSync, mkdirSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CliError } from '../../src/cli/cli-error.ts';

const ROOT = '/sys/fs/cgroup';
/**
 * The cgroup's CPU period. The kernel requires a quota of at least 1 ms per period, so the lowest
 * possible limit is 10% of a core.
 */
const PERIOD_MICROS = 10_000;

/**
 * Limits the process to a fraction of one core. `share` must be at least 0.1. After the process has
 * exited, dispose of the returned object to remove the cgroup.
 */
export function limitCpu(pid: number, share: number): Disposable {
  const quota = String(Math.round(PERIOD_MICROS * share));
  const isFirstVersion = existsSync(join(ROOT, 'cpu', 'cgroup.procs'));
  const group = join(ROOT, isFirstVersion ? 'cpu' : '', `flotilla-bench-${pid}`);
  try {
    mkdirSync(group);
    if (isFirstVersion) {
      writeFileSync(join(group, 'cpu.cfs_period_us'), String(PERIOD_MICROS));
      writeFileSync(join(group, 'cpu.cfs_quota_us'), quota);
    } else {
      writeFileSync(join(group, 'cpu.max'), `${quota} ${PERIOD_MICROS}`);
    }
    writeFileSync(join(group, 'cgroup.procs'), String(pid));
  } catch (error) {
    if (existsSync(group)) rmdirSync(group);
    throw new CliError(
      `This machine does not let us limit the CPU of a process: ${(error as Error).message}`,
      'run it as root on Linux, outside a container.',
    );
  }
  return { [Symbol.dispose]: () => rmdirSync(group) };
}
