/**
 * `npm run suite -- client-faults` runs real clients against passing faults.
 * It checks what the application sees, and no error codes.
 */
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { NETWORK_PROGRAMS } from '../../support/broker-network.ts';
import { inNamespaces, missingPrograms } from '../../support/namespaces.ts';
import { FAULTS, SHORT_FAULTS } from './faults.ts';
import { LIBRARIES, type Library } from './libraries.ts';
import { Matrix } from './matrix.ts';
import { GAP_MS_MAX } from './problems.ts';
import { startTestBed } from './test-bed.ts';
import { CONTROLLER_MOVE_MS_MAX, CUT_MS, RECOVERY_MS_MAX, Trial } from './trial.ts';
import { Workload } from './workload.ts';

const SHORT_LIBRARIES = ['kafkajs', 'kcat'];
/** Each has about 20 clients. More would saturate two cores, and the gaps would measure that. */
const LIBRARIES_AT_ONCE = 3;

const USAGE = `npm run suite -- client-faults [--short] [--faults NAMES] [--only NAMES] [--command FILE]

Fails unless every client object works again within ${RECOVERY_MS_MAX / 1000} s of the repair, every acknowledged record
is read, and every transaction has the reported outcome. During a cut of ${CUT_MS / 1000} s that leaves a
majority, no producer or consumer may have a gap of more than ${GAP_MS_MAX / 1000} s. If the controller must move,
both times count from that move, but at the latest from ${CONTROLLER_MOVE_MS_MAX / 1000} s after the cut.

  --short    runs fewer faults with ${SHORT_LIBRARIES.join(', ')}, and checks no times
  --faults   some of ${Object.keys(FAULTS).join(',')}
  --only     some of ${LIBRARIES.map(({ name }) => name).join(',')}
  --command  runs the brokers of another build, given by its dist/command/main.js

To install the clients, run: npm run suite -- interop --install`;

interface Options {
  readonly faults: readonly string[];
  readonly libraries: readonly Library[];
  readonly isShort: boolean;
  readonly command: string | undefined;
}

async function run(directory: string, options: Options): Promise<number> {
  const commands = new Map<Library, string[]>();
  for (const library of options.libraries) {
    await library.command().then(
      (command) => commands.set(library, command),
      (error: unknown) =>
        console.log(`SKIPPED: ${library.name} is not installed: ${String(error)}`),
    );
  }
  if (commands.size === 0) return 0;
  await using bed = await startTestBed(directory, options.command);
  const matrix = new Matrix(
    Array.from(commands.keys(), ({ name }) => name),
    console.log,
  );
  for (const fault of options.faults) {
    for (const left = [...commands]; left.length > 0;) {
      const workloads = left
        .splice(0, LIBRARIES_AT_ONCE)
        .map((one) => new Workload(...one, bed, fault));
      const trial = new Trial(bed, workloads, !options.isShort);
      await trial.run(fault).finally(() => workloads.forEach((one) => one[Symbol.dispose]()));
      for (const { library, clients } of workloads) {
        const problems = trial.problems.filter(({ client }) => clients.includes(client));
        const gapMs = Math.max(...clients.map((client) => trial.gapsMs.get(client) ?? 0));
        matrix.add(fault, library.name, problems, gapMs);
      }
      await Promise.all(workloads.map((workload) => workload.deleteTopics()));
    }
  }
  const hasAllFaults = Object.keys(FAULTS).every((fault) => options.faults.includes(fault));
  for (const line of matrix.summary(hasAllFaults)) console.log(line);
  return matrix.failedCells > 0 ? 1 : 0;
}

async function main(): Promise<number> {
  const [flag, text] = [{ type: 'boolean' }, { type: 'string' }] as const;
  const options = { help: flag, short: flag, faults: text, only: text, command: text };
  const { values } = parseArgs({ options });
  const { help, short: isShort = false } = values;
  const faults = values.faults?.split(',') ?? Object.keys(isShort ? SHORT_FAULTS : FAULTS);
  const all = LIBRARIES.map(({ name }) => name);
  const names = values.only?.split(',') ?? (isShort ? SHORT_LIBRARIES : all);
  const libraries = LIBRARIES.filter(({ name }) => names.includes(name));
  if (
    help ||
    libraries.length < names.length ||
    !faults.every((one) => Object.hasOwn(FAULTS, one))
  ) {
    console.log(USAGE);
    return help ? 0 : 2;
  }
  const command = values.command && resolve(values.command);
  const missing = process.getuid?.() === 0 ? missingPrograms(...NETWORK_PROGRAMS, 'cc') : ['root'];
  if (missing.length === 0)
    return inNamespaces((directory) => run(directory, { faults, libraries, isShort, command }));
  console.log(`SKIPPED: client-faults, which needs ${missing.join(', ')}`);
  return 0;
}

process.exitCode = await main();
