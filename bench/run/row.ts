/**
 * What the suite is made of. A row compares one figure of two contenders; a contender is a load on a system. Rows that name
 * the same contender share its runs.
 */

export type Figure =
  | 'recordsPerSecond'
  | 'p50Ms'
  | 'p99Ms'
  /** From the end of a leader to the next acknowledgement. */
  | 'recoveryMs'
  /** Of all brokers together, of one core. */
  | 'brokersCpuPercent'
  | 'brokersCpuMicrosPerBatch'
  /** Of the client's process. */
  | 'clientCpuMicrosPerRecord'
  /** The most private memory that all brokers together had. */
  | 'brokersMebibytes';

export type Figures = Readonly<Partial<Record<Figure, number>>>;

export interface Pace {
  readonly warmupMs: number;
  readonly measureMs: number;
}

/** A system that runs, with nothing in it but what its loads put there. */
export interface Place extends AsyncDisposable {
  /** Of its broker processes that are alive. */
  pids(): readonly number[];
  /** Throws a sentence when a broker has ended by itself. */
  assertWhole(): void;
}

export interface System<P extends Place = Place> {
  readonly name: string;
  /** Why it cannot be started here, with the next step; undefined when it can. */
  missing(): string | undefined;
  start(): Promise<P>;
  /** About how long start and end take together, for the estimate. */
  readonly startSeconds: number;
  /** What its first load warms up longer, because compilers at run time are still at work. */
  readonly coldMs?: number;
}

export interface Load<P extends Place = Place> {
  readonly name: string;
  run(place: P, pace: Pace): Promise<Figures>;
  /** What a run takes beyond its warm-up and measurement, for the estimate. */
  readonly extraSeconds: number;
}

export interface Contender {
  readonly system: System;
  readonly load: Load;
}

export interface Goal {
  readonly kind: 'at least' | 'at most';
  readonly ratio: number;
}

export interface Row {
  readonly name: string;
  readonly title: string;
  readonly figure: Figure;
  readonly ours: Contender;
  readonly theirs: Contender;
  /** What the table calls theirs; without it, the name of the system. */
  readonly peer?: string;
  /** Of ours divided by theirs. Without one, the row only informs. */
  readonly goal?: Goal;
  /** Whether the picture of the README shows it. */
  readonly isHeadline?: true;
}

/** Rows that are measured together: each of their systems is started once a round and carries all their loads. */
export type Chapter = readonly Row[];

/** The compiler sees here that the load fits the system; afterwards nobody has to know. */
export function on<P extends Place>(system: System<P>, load: Load<P>): Contender {
  return { system, load };
}

export function nameOf({ system, load }: Contender): string {
  return `${system.name}: ${load.name}`;
}

export const atLeast = (ratio: number): Goal => ({ kind: 'at least', ratio });
export const atMost = (ratio: number): Goal => ({ kind: 'at most', ratio });
