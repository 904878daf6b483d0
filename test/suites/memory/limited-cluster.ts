/** Three brokers with default settings, each under a real memory limit. */
import { totalmem } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { ClusterProcesses, type ClusterOptions } from '../../support/cluster-processes.ts';
import { MemoryLimit } from '../../support/memory-limit.ts';
import { Elections, hasTooManyElections } from './elections.ts';
import type { CellSelection } from './neighbors/cells.ts';

export const MIB = 2 ** 20;
const EXIT_MS_MAX = 2000;
const SAMPLE_MS = 50;
const WAIT_MS_MAX = 300_000;

interface CaseContext {
  /** In the order of the brokers. */
  readonly limits: readonly MemoryLimit[];
  readonly selection: CellSelection;
  readonly elections: Pick<Elections, 'whileOpening'>;
}

export interface MemoryCase {
  /** The case runs in a network namespace, whose settings it may change. */
  readonly hasOwnNetwork?: true;
  /** Its run without a limit keeps `memory.bytes`, or it would store many times as much. */
  readonly fillsState?: true;
  /** Settings that the case cannot do without, and a wrapper that runs inside the limit. */
  readonly options?: () => Pick<ClusterOptions, 'settings' | 'settingsOf'> & {
    wrapper?: readonly string[];
  };
  /** Resolves with a line of figures. Rejects if a record is lost. */
  readonly run: (cluster: ClusterProcesses, context: CaseContext) => Promise<string>;
}

/** A case with many elections runs again without a limit, because a busy machine causes them too. */
export async function runLimited(
  memoryCase: MemoryCase,
  mib: number,
  selection: CellSelection,
): Promise<string> {
  const limited = await runOnce(memoryCase, mib, selection);
  if (!hasTooManyElections(limited.intervals)) return limited.figures;
  const kept = memoryCase.fillsState && { 'memory.bytes': mib * MIB };
  const unlimited = await runOnce(memoryCase, Math.floor(totalmem() / MIB), selection, kept).catch(
    ({ message }: Error) => ({ figures: message, intervals: 0 }),
  );
  const figures = `${limited.figures}. Without a limit: ${unlimited.figures}`;
  if (!hasTooManyElections(limited.intervals, unlimited.intervals)) return figures;
  throw new Error(`Too many elections: ${figures}`);
}

/** Rejects as soon as a broker runs out of memory. `FLOTILLA_MAIN` selects another build. */
async function runOnce(
  { options, run }: MemoryCase,
  mib: number,
  selection: CellSelection,
  extraSettings?: ClusterOptions['settings'],
): Promise<{ figures: string; intervals: number }> {
  const limits = [1, 2, 3].map((nodeId) => new MemoryLimit(String(nodeId), mib * MIB));
  const peaks = limits.map(() => 0);
  const sampling = setInterval(() => {
    for (const [at, limit] of limits.entries()) peaks[at] = Math.max(peaks[at]!, limit.usedBytes);
  }, SAMPLE_MS);
  let fail: (error: Error) => void = () => undefined;
  const failed = new Promise<never>((_, reject) => (fail = reject));
  failed.catch(() => undefined);
  const main = process.env['FLOTILLA_MAIN'];
  const { wrapper = [], settings, ...others } = options?.() ?? {};
  try {
    await using cluster = await ClusterProcesses.start({
      ...others,
      settings: { ...settings, ...extraSettings },
      waitMsMax: WAIT_MS_MAX,
      environmentOf: (nodeId) => ({ wrapper: [...limits[nodeId - 1]!.wrapper, ...wrapper] }),
      onEnded: (nodeId, how) => {
        const isKilled = limits[nodeId - 1]!.kills > 0;
        if (isKilled) fail(new Error(`The kernel killed broker ${nodeId} for its memory.`));
        // V8 aborts at the heap's limit. A case ends brokers only with SIGKILL or SIGTERM.
        else if (!/SIGKILL|SIGTERM|code 0/.test(how)) fail(new Error(`Broker ${nodeId}: ${how}.`));
      },
      ...(main !== undefined && { commandOf: () => main }),
    });
    using elections = new Elections(cluster);
    // The clients of a dead broker may fail before its exit is noticed.
    const running = run(cluster, { limits, selection, elections }).catch((error: Error) =>
      sleep(EXIT_MS_MAX, error),
    );
    const result = await Promise.race([running, failed]);
    await elections.sample();
    const figures = `${elections.show()}; the brokers used at most ${peaks.map((peak) => Math.round(peak / MIB)).join(', ')} MiB`;
    if (typeof result !== 'string') throw new Error(`${result.message}; ${figures}`);
    return { figures: `${result}; ${figures}`, intervals: elections.intervals };
  } finally {
    clearInterval(sampling);
    for (const limit of limits) limit[Symbol.dispose]();
  }
}
