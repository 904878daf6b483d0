/**
 * Runs the Node comparison. For each load, the servers take turns in alternating order. Round 0
 * warms up the clients and the servers, and is not recorded.
 */
import { formatFigures } from '../format.ts';
import type { Figures } from '../rows.ts';
import { isRising } from '../warm-up.ts';
import {
  measurementsOf,
  stacksOf,
  type NodeLoad,
  type NodeResults,
  type Server,
  type Stack,
} from './plan.ts';

/** A step that has failed this often is not tried again, because each failure may be a timeout. */
const FAILURES_MAX = 2;
const WARM_UPS_MAX = 32;

export interface NodeTestbed {
  start(stacks: readonly Stack[]): Promise<void>;
  createTopic(stack: Stack, load: NodeLoad): Promise<string>;
  deleteTopic(stack: Stack, topic: string): Promise<void>;
  run(stack: Stack, load: NodeLoad, topic: string): Promise<Figures>;
  timeBareWrites(): Promise<Figures>;
  stop(): Promise<void>;
}

export interface ComparisonOptions {
  readonly testbed: NodeTestbed;
  readonly rounds: number;
  readonly isWarmedUp: boolean;
  readonly isOver: () => boolean;
  readonly save: (results: NodeResults) => void;
  /** Throws if the run cannot continue. */
  readonly failed: (what: string, error: unknown) => void;
  readonly log: (line: string) => void;
}

export class Comparison {
  private results: NodeResults;
  private readonly options: ComparisonOptions;
  private readonly failures = new Map<string, number>();
  private readonly topics = new Map<Server, { stack: Stack; topic: string }>();

  constructor(results: NodeResults, options: ComparisonOptions) {
    this.results = results;
    this.options = options;
  }

  async run(): Promise<void> {
    const { testbed, rounds, isWarmedUp } = this.options;
    try {
      await testbed.start(this.results.stacks);
      for (const load of this.results.loads) {
        if (isWarmedUp) await this.warmUp(load);
        for (let round = 1; round <= rounds; round += 1) await this.runRound(load, round);
        await this.deleteTopics();
      }
    } finally {
      await testbed.stop();
    }
  }

  /** Repeats the load on each system until its rate stops rising. A load without a rate runs once. */
  private async warmUp(load: NodeLoad): Promise<void> {
    // The synced NATS has the same client as the unsynced one, and Go has no JIT compiler.
    const stacks = this.unfinished(load).filter(({ server }) => server !== 'nats-synced');
    for (const stack of stacks) {
      const rates: number[] = [];
      while (isRising(rates) && rates.length < WARM_UPS_MAX && !this.options.isOver()) {
        const rate = (await this.runOnce(stack, load, 0))?.recordsPerSecond;
        if (writesMuch(load)) await this.deleteTopics();
        if (rate === undefined) break;
        rates.push(rate);
      }
    }
  }

  private async runRound(load: NodeLoad, round: number): Promise<void> {
    const stacks = this.unfinished(load).filter(
      (stack) => !measurementsOf(this.results, stack, load).some((one) => one.round === round),
    );
    if (round % 2 === 0) stacks.reverse();
    for (const [at, stack] of stacks.entries()) {
      if (this.options.isOver()) return;
      await this.runOnce(stack, load, round);
      if (writesMuch(load) && stacks[at + 1]?.server !== stack.server) await this.deleteTopics();
    }
    if (load === 'latency' && round > (this.results.diskRounds?.length ?? 0)) await this.timeDisk();
  }

  private unfinished(load: NodeLoad): Stack[] {
    return stacksOf(this.results, load).filter(
      (stack) => measurementsOf(this.results, stack, load).length < this.options.rounds,
    );
  }

  /** Resolves with undefined if the load has failed too often. */
  private runOnce(stack: Stack, load: NodeLoad, round: number): Promise<Figures | undefined> {
    const what = `node-${load}, ${stack.library} on ${stack.server}`;
    return this.attempt(what, async () => {
      const figures = await this.measure(stack, load, round);
      this.options.log(
        `${round === 0 ? 'warm-up' : `round ${round}`}, ${what}: ${formatFigures(figures)}`,
      );
      return figures;
    });
  }

  private async timeDisk(): Promise<void> {
    const { testbed, save, log } = this.options;
    const figures = await testbed.timeBareWrites();
    log(`bare synced writes: ${formatFigures(figures)}`);
    this.results = { ...this.results, diskRounds: [...(this.results.diskRounds ?? []), figures] };
    save(this.results);
  }

  private async measure(stack: Stack, load: NodeLoad, round: number): Promise<Figures> {
    const { testbed, save } = this.options;
    const { library, server } = stack;
    const topic = this.topics.get(server)?.topic ?? (await testbed.createTopic(stack, load));
    this.topics.set(server, { stack, topic });
    const figures = await testbed.run(stack, load, topic);
    if (round === 0) return figures;
    const measurements = [...this.results.measurements, { round, load, library, server, figures }];
    this.results = { ...this.results, measurements };
    save(this.results);
    return figures;
  }

  private async deleteTopics(): Promise<void> {
    for (const { stack, topic } of this.topics.values()) {
      await this.attempt(`deleting a topic of ${stack.server}`, () =>
        this.options.testbed.deleteTopic(stack, topic),
      );
    }
    this.topics.clear();
  }

  private async attempt<T>(what: string, work: () => Promise<T>): Promise<T | undefined> {
    for (let count = this.failures.get(what) ?? 0; count < FAILURES_MAX; count += 1) {
      try {
        return await work();
      } catch (error) {
        this.failures.set(what, count + 1);
        this.options.failed(what, error);
      }
    }
    return undefined;
  }
}

/** Such a load's topic is deleted at once, or the kernel would write it back during the next run. */
function writesMuch(load: NodeLoad): boolean {
  return load === 'single' || load === 'batched';
}
