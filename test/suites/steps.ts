/** Runs the steps of a release, and remembers those that are done, so that it can be resumed. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../tidy/sources.ts';
import { skipsIn, unusedExceptionsIn } from './skips.ts';

export interface Step {
  readonly name: string;
  /**
   * Called when the step starts, because it may have to build something. `doneInputs` are those of
   * the step's last run, if that passed.
   */
  readonly command: (
    doneInputs: string | undefined,
  ) => readonly [program: string, ...args: string[]];
  /** The step runs again once this differs. Undefined while there are uncommitted changes. */
  readonly inputs: () => string | undefined;
  /** It may run beside another such step that is next to it in the list. */
  readonly sharesMachine?: boolean;
  /** It only measures, so its figures are shown and it never counts as passed. */
  readonly isTable?: boolean;
}

/**
 * The number of suites that run at a time. Each keeps one or two cores busy, and with more of them the
 * tests that use real time are starved.
 */
const JOBS = 2;
const OUTCOME_WIDTH = 16;

/** Starts the items in their order. */
export async function sideBySide<T>(items: readonly T[], run: (item: T) => Promise<void>) {
  const waiting = items.values();
  const work = async (): Promise<void> => {
    for (const item of waiting) await run(item);
  };
  await Promise.all(Array.from({ length: JOBS }, work));
}

/** Keeps each step's log in `directory`. Resolves with true if every step is done. */
export async function runSteps(
  steps: readonly Step[],
  directory: string,
  tell: (line: string) => void,
): Promise<boolean> {
  mkdirSync(directory, { recursive: true });
  const turns: Step[][] = [];
  for (const [at, step] of steps.entries()) {
    if (step.sharesMachine && steps[at - 1]?.sharesMachine) turns.at(-1)!.push(step);
    else turns.push([step]);
  }
  const done: Step[] = [];
  for (const turn of turns) {
    await sideBySide(turn, async (step) => {
      if (await runStep(step, directory, tell)) done.push(step);
    });
  }
  const tables = (some: readonly Step[]): number => some.filter(({ isTable }) => isTable).length;
  const checks = (some: readonly Step[]): number => some.length - tables(some);
  if (checks(steps) > 0) tell(`${checks(done)} of ${checks(steps)} steps have passed.`);
  if (tables(steps) > 0)
    tell(`${tables(done)} of ${tables(steps)} tables are measured. No figure fails, so read them.`);
  return done.length === steps.length;
}

function pathsOf({ name }: Step, directory: string): { logPath: string; donePath: string } {
  const path = join(directory, name.replaceAll(/[^\w.]+/g, '-'));
  return { logPath: `${path}.log`, donePath: `${path}.done` };
}

/** The inputs of the step's last run, if that passed and its log is still there. */
export function doneInputsOf(step: Step, directory: string): string | undefined {
  const { logPath, donePath } = pathsOf(step, directory);
  return [logPath, donePath].every(existsSync) ? readFileSync(donePath, 'utf8') : undefined;
}

async function runStep(
  step: Step,
  directory: string,
  tell: (line: string) => void,
): Promise<boolean> {
  const { logPath, donePath } = pathsOf(step, directory);
  const inputs = step.inputs();
  const doneInputs = doneInputsOf(step, directory);
  const wasDone = inputs !== undefined && inputs === doneInputs;
  const startedMs = performance.now();
  if (inputs === undefined) {
    tell(`${'not run'.padEnd(OUTCOME_WIDTH)}${step.name}: there are uncommitted changes`);
    return false;
  }
  if (!wasDone) {
    rmSync(donePath, { force: true });
    const why = doneInputs === undefined ? '' : ', whose files have changed since it passed';
    tell(`${'running'.padEnd(OUTCOME_WIDTH)}${step.name}${why}: ${logPath}`);
  }
  const isOk = wasDone || (await runLogged(() => step.command(doneInputs), logPath));
  const log = readFileSync(logPath, 'utf8');
  const skips = skipsIn(log);
  if (step.inputs() !== inputs) skips.push('its files were changed while it ran');
  const isDone = isOk && skips.length === 0;
  if (isDone) writeFileSync(donePath, inputs);
  const success = `${step.isTable ? 'table' : 'passed'}${wasDone ? ' earlier' : ''}`;
  const outcome = isDone ? success : isOk ? 'could not run' : 'FAILED';
  const time = wasDone ? '' : `, ${Math.round((performance.now() - startedMs) / 1000)} s`;
  tell(`${outcome.padEnd(OUTCOME_WIDTH)}${step.name}${time}: ${logPath}`);
  const table = (step.isTable && log.match(/^\|.*/gm)) || [];
  for (const line of [...skips, ...unusedExceptionsIn(log), ...table])
    tell(`${''.padEnd(OUTCOME_WIDTH)}${line}`);
  return isDone;
}

async function runLogged(
  command: () => ReturnType<Step['command']>,
  logPath: string,
): Promise<boolean> {
  const log = openSync(logPath, 'w');
  try {
    const [program, ...args] = command();
    const child = spawn(program, args, { cwd: ROOT, stdio: ['ignore', log, log] });
    return (await once(child, 'exit'))[0] === 0;
  } catch (error) {
    writeFileSync(log, `${String(error)}\n`);
    return false;
  } finally {
    closeSync(log);
  }
}
