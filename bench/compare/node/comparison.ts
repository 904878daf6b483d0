/**
 * Runs the Node comparison. For each load, the servers take turns in alternating order. Round 0
 * warms up the clients and is not recorded.
 */
import { formatFigures } from '../format.ts';
import type { Figures } from '../rows.ts';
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
/** The Java client warms up Kafka's only protocol, but not Flotilla's WebSocket listener. */
const FLOTILLA_WARM_UPS = 5;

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
        for (let round = isWarmedUp ? 0 : 1; round <= rounds; round += 1)
          await this.runRound(load, round);
        await this.deleteTopics();
      }
    } finally {
      await testbed.stop();
    }
  }

  private async runRound(load: NodeLoad, round: number): Promise<void> {
    const stacks = stacksOf(this.results, load).filter((stack) => {
      // A synced peer runs the same client as its unsynced one, and Go has no JIT compiler.
      if (round === 0 && stack.server.endsWith('-synced')) return false;
      const done = measurementsOf(this.results, stack, load);
      return done.length < this.options.rounds && !done.some((one) => one.round === round);
    });
    if (round % 2 === 0 && round > 0) stacks.reverse();
    const cold = stacks.filter(({ library }) => round === 0 && library === 'flotilla');
    for (let more = 1; more < FLOTILLA_WARM_UPS; more += 1) stacks.push(...cold);
    for (const [at, stack] of stacks.entries()) {
      if (this.options.isOver()) return;
      const what = `node-${load}, ${stack.library} on ${stack.server}`;
      await this.attempt(what, async () => {
        const figures = await this.measure(stack, load, round);
        this.options.log(
          `${round === 0 ? 'warm-up' : `round ${round}`}, ${what}: ${formatFigures(figures)}`,
        );
      });
      // Otherwise the kernel would write one server's records back while the next one is measured.
      const hasWrittenMuch = load === 'single' || load === 'batched';
      if (hasWrittenMuch && stacks[at + 1]?.server !== stack.server) await this.deleteTopics();
    }
    if (load === 'latency' && round > (this.results.diskRounds?.length ?? 0)) await this.timeDisk();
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

  private async attempt(what: string, work: () => Promise<void>): Promise<void> {
    for (let count = this.failures.get(what) ?? 0; count < FAILURES_MAX; count += 1) {
      try {
        return await work();
      } catch (error) {
        this.failures.set(what, count + 1);
        this.options.failed(what, error);
      }
    }
  }
}
