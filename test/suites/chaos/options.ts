/** Parses the command line of the chaos suite. */
import { FAULT_NAMES, type FaultName } from './faults/catalogue.ts';
import type { Pace } from './schedule.ts';

export interface RunOptions {
  readonly seed: number;
  /** How long faults are injected. The final reads come afterwards. */
  readonly forMs: number;
  readonly faults: readonly FaultName[];
  readonly pace: Pace;
}

const MINUTES = 5;
/** Keeps a smoke run, including setup and teardown, to about a minute. */
const SMOKE_MS = 45_000;
const PACE: Pace = { holdMs: [1000, 8000], quietMs: [500, 4000] };
const SMOKE_PACE: Pace = { holdMs: [500, 1500], quietMs: [100, 500] };

export const USAGE = `npm run suite -- chaos [--minutes N] [--seed S] [--faults a,b] [--smoke]
npm run suite -- chaos check HISTORY    checks a history that was kept

Faults: ${FAULT_NAMES.join(', ')}`;

/** Returns the parsed options, or an error message if the arguments are invalid. */
export function parseOptions(args: readonly string[], anySeed: number): RunOptions | string {
  let seed = anySeed;
  let minutes: number | undefined;
  let faults: readonly FaultName[] = FAULT_NAMES;
  let isSmoke = false;
  for (let at = 0; at < args.length; at += 1) {
    const name = args[at]!;
    if (name === '--smoke') {
      isSmoke = true;
      continue;
    }
    at += 1;
    const value = args[at] ?? '';
    if (name === '--minutes') {
      minutes = Number(value);
      if (!(minutes > 0)) return `--minutes requires a number above 0, not "${value}".`;
    } else if (name === '--seed') {
      seed = Number(value);
      if (value === '' || !Number.isSafeInteger(seed) || seed < 0) {
        return `--seed requires a whole number, not "${value}".`;
      }
    } else if (name === '--faults') {
      const wanted = value.split(',');
      const unknownFault = wanted.find((one) => !FAULT_NAMES.includes(one as FaultName));
      if (unknownFault !== undefined) {
        return `There is no fault "${unknownFault}". Choose from: ${FAULT_NAMES.join(', ')}.`;
      }
      faults = wanted as FaultName[];
    } else return `Unknown argument "${name}".`;
  }
  const forMs = minutes === undefined ? (isSmoke ? SMOKE_MS : MINUTES * 60_000) : minutes * 60_000;
  return { seed, forMs, faults, pace: isSmoke ? SMOKE_PACE : PACE };
}
