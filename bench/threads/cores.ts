/**
 * Cores for the threads of a simulation. A thread's code really runs, one callback at a time, and the time that this takes here
 * passes on its own core. A thread that is busy begins its next callback later; the other threads do not wait for it.
 */
import type { Clock } from '../../src/platform/clock.ts';
import type { Simulation } from '../../src/sim/simulation.ts';
import type { Turns } from '../../src/sim/turns.ts';
import { ownMs } from './thread-time.ts';

type Task = () => void;

/** Node fires no timer sooner. */
const TIMER_MS_MIN = 1;

export class Cores {
  simulation!: Simulation;
  running: Core | undefined;

  /** A callback has ended when the promises that it set off have run, and that is before the next event. */
  timed(turns: Turns): Turns {
    return {
      repeat: (step) =>
        turns.repeat(() => {
          this.running?.endCallback();
          return step();
        }),
    };
  }

  /** Now, as the code that runs sees it. */
  get nowMs(): number {
    return this.running?.nowMs ?? this.simulation.now;
  }

  /** For what happens beside the cores, in a disk or on a wire. */
  after(delayMs: number, happen: Task): void {
    this.simulation.after(Math.max(0, this.nowMs + delayMs - this.simulation.now), happen);
  }
}

/** One thread with its core, and a loop as Node has it: all that has arrived, then what waits for the end of the turn. */
export class Core {
  busyMs = 0;
  readonly clock: Clock;
  private readonly cores: Cores;
  private readonly isFree: boolean;
  private arrived: Task[] = [];
  private atEnd: Task[] = [];
  /** What is left of this part of the turn, the next one last. */
  private due: Task[] = [];
  private isAtEnd = true;
  private isAwake = false;
  private realStartMs = 0;
  private chargedMs = 0;

  /** `isFree`: its work takes no time, as if a client had any number of cores. */
  constructor(cores: Cores, isFree = false) {
    this.cores = cores;
    this.isFree = isFree;
    const epochMs = Date.now();
    this.clock = {
      now: () => epochMs + Math.floor(cores.nowMs),
      monotonic: () => cores.nowMs,
      setTimer: (delayMs, fire) => {
        let pending: Task | undefined = fire;
        cores.after(Math.max(delayMs, TIMER_MS_MIN), () => {
          if (pending !== undefined) this.post(() => pending?.());
        });
        return { cancel: () => (pending = undefined) };
      },
    };
  }

  get nowMs(): number {
    return this.cores.simulation.now + this.takenMs;
  }

  /** For work that the simulation leaves out, such as a system call. */
  charge(us: number): void {
    this.chargedMs += us / 1000;
  }

  post(task: Task): void {
    this.arrived.push(task);
    this.wake();
  }

  atEndOfTurn(task: Task): void {
    this.atEnd.push(task);
    this.wake();
  }

  endCallback(): void {
    const { takenMs } = this;
    this.cores.running = undefined;
    this.busyMs += takenMs;
    this.cores.after(takenMs, this.next);
  }

  private get takenMs(): number {
    return this.isFree ? 0 : ownMs() - this.realStartMs + this.chargedMs;
  }

  private wake(): void {
    if (this.isAwake) return;
    this.isAwake = true;
    this.cores.after(0, this.next);
  }

  private readonly next = (): void => {
    for (let part = 0; part < 2 && this.due.length === 0; part += 1) {
      this.isAtEnd = !this.isAtEnd;
      this.due = (this.isAtEnd ? this.atEnd : this.arrived).reverse();
      if (this.isAtEnd) this.atEnd = [];
      else this.arrived = [];
    }
    const task = this.due.pop();
    this.isAwake = task !== undefined;
    if (task === undefined) return void (this.isAtEnd = true);
    this.cores.running = this;
    this.chargedMs = 0;
    this.realStartMs = ownMs();
    task();
  };
}
