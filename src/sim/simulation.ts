/**
 * A simulated world with virtual time, in which all randomness comes from one seed. The same seed
 * gives the same run, byte for byte. Events fire one at a time, ordered by time and then by
 * scheduling order. After each event, all promise reactions that it triggered run to completion
 * (`settle`), so that nothing depends on the machine's timing.
 */
import { invariant } from '../base/invariant.ts';
import type { Clock } from '../platform/clock.ts';
import { SimDisk } from './sim-disk.ts';
import type { PowerCut } from './disk-tree.ts';
import { TimeQueue } from '../base/time-queue.ts';
import { Lifetime } from './lifetime.ts';
import { SimNetwork } from './sim-network.ts';
import { SimClock, type ClockSkew } from './sim-clock.ts';
import { SimRandom } from './sim-random.ts';
import type { Timeline } from './timeline.ts';
import { Trace } from './trace.ts';
import { settledTurns, type Turns } from './drain-microtasks.ts';

export interface SimulationOptions {
  readonly seed: number;
  /**
   * Runs all pending promise callbacks between two simulated events. Pass a function that resolves
   * once they have all run, for example by using setImmediate. A `Turns` object does the same job
   * faster.
   */
  readonly settle: (() => Promise<void>) | Turns;
  /**
   * How many of the latest trace lines are kept. The trace hash covers every line, including those
   * that are not kept.
   */
  readonly traceLinesMax?: number;
}

export class Simulation {
  readonly network: SimNetwork;
  /** Events by virtual time, in whole microseconds so that sums are exact. */
  private readonly events = new TimeQueue<() => void>();
  private readonly lifetimes = new Map<string, Lifetime>();
  private readonly randoms = new Map<string, SimRandom>();
  private readonly disks = new Map<string, SimDisk>();
  private readonly skews = new Map<string, ClockSkew>();
  private readonly recorded: Trace;
  private readonly timeline: Timeline;
  private nowUs = 0;
  private skippedUs = 0;
  private fired = 0;
  private isRunning = false;
  private onLine: ((line: string) => void) | undefined;

  private readonly turns: Turns;

  private readonly options: SimulationOptions;

  constructor(options: SimulationOptions) {
    this.options = options;
    const { settle } = options;
    this.turns = typeof settle === 'function' ? settledTurns(settle) : settle;
    this.recorded = new Trace(options.traceLinesMax ?? 10_000);
    this.timeline = this.makeTimeline();
    this.network = new SimNetwork({
      timeline: this.timeline,
      random: (name) => this.random(name),
      lifetimeOf: (name) => this.lifetimeOf(name),
      fold: (text) => this.recorded.fold(text),
    });
  }

  /** Milliseconds since the start. */
  get now(): number {
    return this.nowUs / 1000;
  }

  /** The number of events that have fired. */
  get eventCount(): number {
    return this.fired;
  }

  /**
   * A clock for the current incarnation of a node. After `killNode` its timers are gone, and the
   * next incarnation needs a new clock.
   */
  clock(node: string, skew: Partial<ClockSkew> = {}): Clock {
    Object.assign(this.skewOf(node), skew);
    const monotonicStartMs = this.random(`clock/${node}`).integer(0, 1_000_000_000);
    return new SimClock(this.timeline, this.lifetimeOf(node), this.skewOf(node), monotonicStartMs);
  }

  /** The skew of a node's clock. Change it during a run to make the clock jump. */
  skewOf(node: string): ClockSkew {
    return this.skews.getOrInsertComputed(node, () => ({ wallMs: 0, rate: 1 }));
  }

  /**
   * Returns the random number generator with this name. Its sequence continues where it left off
   * when a node restarts.
   */
  random(name: string): SimRandom {
    return this.randoms.getOrInsertComputed(name, () => new SimRandom(this.options.seed, name));
  }

  /** The same name returns the same disk, which outlives its node. */
  disk(name: string): SimDisk {
    return this.disks.getOrInsertComputed(name, () => {
      const disk = new SimDisk({ seed: this.options.seed, name, timeline: this.timeline });
      disk.onOperation(({ operation, path, bytes, outcome }) => {
        this.recorded.fold(`disk ${name} ${operation} ${path} ${bytes} ${outcome}`);
      });
      return disk;
    });
  }

  /**
   * Kills a node, so that none of its code runs anymore. After a `process` crash, its unsynced
   * writes survive. After a `power` failure, `cut` determines which of them survive.
   */
  killNode(node: string, kind: 'process' | 'power' = 'process', cut: PowerCut = {}): void {
    this.trace(`${node} is killed (${kind})`);
    this.lifetimes.get(node)?.end();
    this.network.killNode(node, kind);
    this.disks.get(node)?.crash(kind, cut);
  }

  /**
   * Suspends a node as SIGSTOP does. Its timers and incoming messages wait, while its disk
   * completes the operations that were already issued.
   */
  suspendNode(node: string): void {
    this.trace(`${node} is suspended`);
    this.lifetimeOf(node).suspend();
    this.disks.get(node)?.suspend();
  }

  /** Everything that arrived during the suspension is delivered immediately, in order. */
  resumeNode(node: string): void {
    const lifetime = this.lifetimeOf(node);
    if (!lifetime.isSuspended) return;
    this.trace(`${node} goes on`);
    const owed = [...lifetime.resume(), ...(this.disks.get(node)?.resume() ?? [])];
    for (const fire of owed) this.timeline.schedule(0, lifetime.guard(fire));
    this.network.resumeNode(node);
  }

  /** Calls `fire` later. This is meant for test scripts, and is not bound to any node. */
  after(ms: number, fire: () => void): void {
    this.timeline.schedule(Math.ceil(ms * 1000), fire);
  }

  async runFor(ms: number): Promise<void> {
    await this.runWhile(() => true, ms);
  }

  /**
   * Evaluates the predicate after every event. Returns false if it did not become true within
   * `msMax`.
   */
  async runUntil(predicate: () => boolean, msMax: number): Promise<boolean> {
    await this.runWhile(() => !predicate(), msMax);
    return predicate();
  }

  /** Runs until the work is done, and returns its result. */
  async run<T>(work: Promise<T>, msMax = 60_000): Promise<T> {
    if (await this.tryRun(work, msMax)) return work;
    throw new Error(`the work is not done after ${msMax} ms of virtual time`);
  }

  /** Returns false if the work is not done within `msMax`. Rejects if the work rejects. */
  async tryRun(work: Promise<unknown>, msMax: number): Promise<boolean> {
    let isSettled = false;
    const settled = (): void => {
      isSettled = true;
    };
    work.then(settled, settled);
    if (!(await this.runUntil(() => isSettled, msMax))) return false;
    await work;
    return true;
  }

  /**
   * Jumps the time forward for all nodes. All events that were due in the skipped period then fire
   * late, in order, as they do when a machine wakes from sleep.
   */
  skip(ms: number): void {
    const skippedUs = Math.ceil(ms * 1000);
    this.nowUs += skippedUs;
    this.skippedUs += skippedUs;
  }

  trace(line: string): void {
    this.recorded.line(this.now, line);
    this.onLine?.(line);
  }

  /** Also passes every trace line to this listener. There can be only one. */
  onTrace(listener: (line: string) => void): void {
    this.onLine = listener;
  }

  get traceLines(): readonly string[] {
    return this.recorded.lines;
  }

  /**
   * A hash for comparing runs. It covers the trace lines, every event with its time, the checksum
   * of every frame, and every change to a disk.
   */
  traceHash(): string {
    return this.recorded.digest();
  }

  private async runWhile(shouldContinue: () => boolean, ms: number): Promise<void> {
    invariant(!this.isRunning, 'a simulation is run by one at a time');
    this.isRunning = true;
    try {
      const skippedBeforeUs = this.skippedUs;
      const plannedEndUs = this.nowUs + Math.ceil(ms * 1000);
      await this.turns.repeat(
        () => shouldContinue() && this.fireNext(plannedEndUs + this.skippedUs - skippedBeforeUs),
      );
    } finally {
      this.isRunning = false;
    }
  }

  /**
   * Fires the next event. If none is due by `endUs`, advances the time to `endUs` and returns
   * false.
   */
  private fireNext(endUs: number): boolean {
    const event = this.events.next;
    if (event === undefined || event.at > endUs) {
      this.nowUs = endUs;
      return false;
    }
    this.events.pop();
    this.nowUs = Math.max(this.nowUs, event.at);
    this.fired += 1;
    this.recorded.foldEvent(event.at, event.sequence);
    event.item();
    return true;
  }

  private lifetimeOf(node: string): Lifetime {
    const lifetime = this.lifetimes.get(node);
    if (lifetime !== undefined && !lifetime.isOver) return lifetime;
    const next = new Lifetime();
    this.lifetimes.set(node, next);
    return next;
  }

  private makeTimeline(): Timeline {
    const now = (): number => this.nowUs;
    return {
      get nowUs() {
        return now();
      },
      schedule: (delayUs, fire) => this.events.push(this.nowUs + delayUs, fire),
    };
  }
}
