/**
 * `npm run suite -- memory [CASE...] [--mib 512,1024]` runs three brokers with default settings
 * under real memory limits. A case fails if a broker runs out of memory, a record is lost or
 * leaders keep changing.
 */
import { spawnSync } from 'node:child_process';
import { parseArgs } from 'node:util';
import { CASES } from './cases.ts';
import { runLimited } from './limited-cluster.ts';
import { CELL_OPTIONS, CELL_USAGE } from './neighbors/cells.ts';
import { whyNoMemoryLimit } from '../../support/memory-limit.ts';
import { inNamespaces } from '../../support/namespaces.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    mib: { type: 'string', default: '512,1024' },
    help: { type: 'boolean' },
    ...CELL_OPTIONS,
  },
});

async function runOne(name: string, mib: string): Promise<boolean> {
  const startedMs = performance.now();
  try {
    const figures = await runLimited(CASES[name]!, Number(mib), values);
    const seconds = Math.round((performance.now() - startedMs) / 1000);
    console.log(`ok     ${name}, ${mib} MiB, ${seconds} s: ${figures}`);
    return true;
  } catch (error) {
    console.log(`FAILED ${name}, ${mib} MiB: ${(error as Error).message}`);
    return false;
  }
}

async function runHere(name: string, mib: string): Promise<number> {
  const run = async (): Promise<number> => ((await runOne(name, mib)) ? 0 : 1);
  return CASES[name]!.hasOwnNetwork ? inNamespaces(run) : run();
}

/** The clients of a failed case would go on retrying, so each case gets a process. */
function runApart(name: string, mib: string): boolean {
  const options = Object.entries({ ...values, mib }).map(([key, value]) => `--${key}=${value}`);
  const args = [...process.execArgv, process.argv[1]!, name, ...options];
  return spawnSync(process.execPath, args, { stdio: 'inherit' }).status === 0;
}

async function main(): Promise<number> {
  const names = positionals.length === 0 ? Object.keys(CASES) : positionals;
  if (values.help === true || names.some((name) => !Object.hasOwn(CASES, name))) {
    console.log(`npm run suite -- memory [CASE...] [--mib 512,1024]`);
    console.log(`The cases: ${Object.keys(CASES).join(', ')}`);
    console.log(`These select the cells of neighbors:\n  ${CELL_USAGE.join('\n  ')}`);
    return values.help === true ? 0 : 2;
  }
  const whyNot = whyNoMemoryLimit();
  if (whyNot !== undefined) {
    console.log(`skipped: ${whyNot}`);
    return 0;
  }
  const runs = values.mib.split(',').flatMap((mib) => names.map((name) => [name, mib] as const));
  if (runs.length === 1) return runHere(...runs[0]!);
  return runs.map((run) => runApart(...run)).includes(false) ? 1 : 0;
}

process.exit(await main());
