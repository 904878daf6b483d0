/** Carries out a plan: one system at a time, its loads one after the other, and every result saved at once. */
import { describeMachine } from '../../src/cli/bench/machine.ts';
import { CliError } from '../../src/cli/cli-error.ts';
import { unlessInterrupted } from '../../src/cli/interrupt.ts';
import { said } from '../../test/interop/results.ts';
import { save, type BenchDocument, type Run } from './document.ts';
import { estimateSeconds, firstPace, type Session } from './plan.ts';
import { privateMebibytes, takeSnapshot, useBetween } from './processes.ts';
import { nameOf, type Contender, type Figures, type Pace, type Place } from './row.ts';

const MEMORY_SAMPLE_MS = 200;

export interface SuiteOptions {
  readonly path: string;
  readonly pace: Pace;
  /** No session begins that would end later; the rounds that were measured count. */
  readonly minutesMax: number;
  readonly signal: AbortSignal;
  readonly tell: (line: string) => void;
}

export async function runSuite(
  sessions: readonly Session[],
  begun: BenchDocument,
  options: SuiteOptions,
): Promise<BenchDocument> {
  const { pace, minutesMax, tell } = options;
  const suite = new Suite(begun, options);
  const deadlineMs = performance.now() + minutesMax * 60_000;
  for (const [at, session] of sessions.entries()) {
    if (performance.now() + estimateSeconds([session], pace) * 1000 > deadlineMs) {
      tell(
        `${minutesMax} min are over: ${sessions.length - at} of ${sessions.length} starts left out`,
      );
      break;
    }
    const left = Math.ceil(estimateSeconds(sessions.slice(at), pace) / 60);
    tell(`round ${session.round}, about ${left} min left: ${session.system.name}`);
    await suite.runSession(session);
  }
  return suite.document;
}

interface Turn {
  readonly round: number;
  readonly pace: Pace;
}

class Suite {
  document: BenchDocument;
  private readonly options: SuiteOptions;

  constructor(document: BenchDocument, options: SuiteOptions) {
    this.document = document;
    this.options = options;
  }

  async runSession({ round, system, contenders }: Session): Promise<void> {
    const { signal } = this.options;
    if (this.document.machines.length < round) {
      const machine = await unlessInterrupted(describeMachine(), signal);
      this.change({ machines: [...this.document.machines, machine] });
    }
    let left = contenders;
    try {
      await using place = await system.start();
      while (left.length > 0) {
        const isFirst = left.length === contenders.length;
        const pace = isFirst ? firstPace(system, this.options.pace) : this.options.pace;
        await this.attempt(place, left[0]!, { round, pace });
        left = left.slice(1);
        place.assertWhole();
      }
    } catch (error) {
      if (signal.aborted) throw error;
      for (const contender of left) this.fail(contender, round, error);
    }
  }

  /** A load that fails does not keep the next one from its turn. */
  private async attempt(place: Place, contender: Contender, turn: Turn): Promise<void> {
    const { signal, tell } = this.options;
    try {
      const run = await unlessInterrupted(this.measure(place, contender, turn), signal);
      this.change({ runs: [...this.document.runs, run] });
      tell(`  ${contender.load.name}: ${shown(run)}`);
    } catch (error) {
      if (signal.aborted) throw error;
      this.fail(contender, turn.round, error);
    }
  }

  private fail(contender: Contender, round: number, error: unknown): void {
    const sentence = error instanceof CliError ? error.message : said(error);
    const failure = { round, contender: nameOf(contender), sentence };
    this.change({ failures: [...this.document.failures, failure] });
    this.options.tell(`  ${contender.load.name} FAILED: ${sentence}`);
  }

  private async measure(place: Place, { system, load }: Contender, turn: Turn): Promise<Run> {
    const startedAt = new Date().toISOString();
    let brokersMebibytes = 0;
    const sample = (): void => {
      brokersMebibytes = Math.max(brokersMebibytes, privateMebibytes(place.pids()));
    };
    const sampling = setInterval(sample, MEMORY_SAMPLE_MS);
    const before = takeSnapshot(place.pids());
    try {
      const figures = await load.run(place, turn.pace);
      // Clients go on with a new leader; the figures of such a run would be those of something else.
      place.assertWhole();
      sample();
      const after = takeSnapshot(place.pids());
      const memory: Figures = brokersMebibytes > 0 ? { brokersMebibytes } : {};
      return {
        round: turn.round,
        contender: nameOf({ system, load }),
        startedAt,
        figures: { ...memory, ...figures },
        cpu: before && after && useBetween(before, after),
      };
    } finally {
      clearInterval(sampling);
    }
  }

  private change(part: Partial<BenchDocument>): void {
    this.document = { ...this.document, ...part };
    save(this.options.path, this.document);
  }
}

function shown({ figures, cpu }: Run): string {
  const parts = Object.entries(figures).map(([name, value]) => `${name} ${value.toPrecision(4)}`);
  if (cpu !== undefined) parts.push(`CPU of others ${cpu.othersPercent} %`);
  return parts.join(', ');
}
