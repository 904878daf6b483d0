/** What the Node comparison measures: its loads, and the pairs of client library and server. */
import type { Figure, Figures } from '../rows.ts';

export type NodeLoad = 'single' | 'batched' | 'consume' | 'latency';
export type Library = 'flotilla' | 'kafkajs' | 'platformatic' | 'confluent' | 'nats';
/** `theirs` is Kafka, or the build that `--against` names. */
export type Server = 'ours' | 'theirs' | 'kafka-synced' | 'nats' | 'nats-synced';

export interface NodeRow {
  readonly load: NodeLoad;
  readonly title: string;
  readonly figure: Figure;
}

export const NODE_ROWS: readonly NodeRow[] = [
  { load: 'single', title: 'Concurrent single sends', figure: 'recordsPerSecond' },
  { load: 'batched', title: 'Batched sends', figure: 'recordsPerSecond' },
  { load: 'consume', title: 'Consuming with commits', figure: 'recordsPerSecond' },
  { load: 'latency', title: 'End-to-end p50', figure: 'p50Ms' },
  { load: 'latency', title: 'End-to-end p99', figure: 'p99Ms' },
];

export const NODE_LOADS = [...new Set(NODE_ROWS.map(({ load }) => load))];

export interface Stack {
  readonly name: string;
  readonly library: Library;
  readonly server: Server;
}

export const FLOTILLA: Stack = { name: 'Flotilla', library: 'flotilla', server: 'ours' };
export const BASELINE: Stack = { name: 'Baseline', library: 'flotilla', server: 'theirs' };
export const PEERS: readonly Stack[] = [
  { name: 'Kafka, Platformatic', library: 'platformatic', server: 'theirs' },
  { name: 'Kafka, Confluent', library: 'confluent', server: 'theirs' },
  { name: 'Kafka, kafkajs', library: 'kafkajs', server: 'theirs' },
  { name: 'NATS', library: 'nats', server: 'nats' },
  { name: 'Kafka, Platformatic', library: 'platformatic', server: 'kafka-synced' },
  { name: 'Kafka, Confluent', library: 'confluent', server: 'kafka-synced' },
  { name: 'NATS', library: 'nats', server: 'nats-synced' },
];

/** The share of a round's latencies that is kept, from which the p99 of all rounds is taken. */
export const SLOWEST_SHARE = 0.1;

/** The latency rounds of one system last this long together, so that no single stall decides the p99. */
const LATENCY_SECONDS_MIN = 60;
/** The number of rounds that a published run has. A run with fewer is only a quick look. */
export const ROUNDS_MIN = 10;

export function secondsOf(load: string, seconds: number): number {
  return load === 'latency' ? Math.max(seconds, LATENCY_SECONDS_MIN / ROUNDS_MIN) : seconds;
}

export interface NodeFigures extends Figures {
  /** All records of the job, including those of its ramp. */
  readonly records?: number;
  /** CPU time per record. */
  readonly clientMicros?: number;
  readonly serversMicros?: number;
  readonly slowestMs?: readonly number[];
  /** The client's resident memory after the job. */
  readonly clientBytes?: number;
}

export interface NodeMeasurement extends Pick<Stack, 'library' | 'server'> {
  readonly round: number;
  readonly load: NodeLoad;
  readonly figures: NodeFigures;
}

export interface NodeResults {
  readonly loads: readonly NodeLoad[];
  readonly stacks: readonly Stack[];
  readonly versions: readonly string[];
  readonly measurements: readonly NodeMeasurement[];
  /** Bare synced writes on the brokers' disk, once for each latency round. */
  readonly diskRounds?: readonly NodeFigures[];
}

export function latencyFigures(latenciesMs: readonly number[]): NodeFigures {
  const sorted = latenciesMs.toSorted((a, b) => a - b);
  const at = (share: number): number => sorted[Math.floor(sorted.length * share)]!;
  const slowestMs = sorted.slice(-Math.round(sorted.length * SLOWEST_SHARE));
  return { p50Ms: at(0.5), p99Ms: at(0.99), slowestMs };
}

export function isSynced({ library, server }: Stack): boolean {
  return library === 'flotilla' || server.endsWith('-synced');
}

/** Syncing does not affect reads, so the synced peers skip `consume`. */
export function stacksOf({ stacks }: NodeResults, load: NodeLoad): Stack[] {
  return stacks.filter(({ server }) => load !== 'consume' || !server.endsWith('-synced'));
}

export function measurementsOf(node: NodeResults, stack: Stack, load: NodeLoad): NodeMeasurement[] {
  return node.measurements.filter(
    (one) => one.load === load && one.library === stack.library && one.server === stack.server,
  );
}

export function isComplete(node: NodeResults, rounds: number): boolean {
  return node.loads.every((load) =>
    stacksOf(node, load).every((stack) => measurementsOf(node, stack, load).length === rounds),
  );
}
