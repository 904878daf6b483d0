/**
 * Prints the traces of `produce --trace`: the first few as they arrive, and the slowest of the rest
 * at the end.
 */
import { showCount } from '../../base/format-units.ts';
import type { ProduceTrace } from '../../model/produce-latency-trace.ts';

interface TracedBatch {
  readonly name: string;
  readonly trace: ProduceTrace;
  /** Time from sending the request to receiving its response. */
  readonly clientMs: number;
}

const SHOWN_MAX = 5;

export class TraceReport {
  private readonly printNotice: (line: string) => void;
  private count = 0;
  private slowest: TracedBatch | undefined;

  constructor(printNotice: (line: string) => void) {
    this.printNotice = printNotice;
  }

  add(batch: TracedBatch): void {
    this.count += 1;
    if (this.count <= SHOWN_MAX) return this.printNotice(renderTrace(batch));
    if (batch.clientMs > (this.slowest?.clientMs ?? 0)) this.slowest = batch;
  }

  end(): void {
    if (this.slowest === undefined) return;
    this.printNotice(
      `Batches not shown: ${showCount(this.count - SHOWN_MAX)}. The slowest of them:`,
    );
    this.printNotice(renderTrace(this.slowest));
  }
}

/** One line for each step, in the order in which they happened. */
export function renderTrace({ name, trace, clientMs }: TracedBatch): string {
  const lines = [`${name}: ${showMs(clientMs)} for this command`];
  if (trace.forwarded !== undefined) {
    const { by, tookMs } = trace.forwarded;
    lines.push(`  forwarded by broker ${by}, which waited ${showMs(tookMs)} for the leader`);
  }
  if (trace.isRepeated === true) lines.push('  an earlier attempt had already written it');
  for (const [ms, step] of stepsOf(trace)) lines.push(`  ${showMs(ms).padStart(10)}  ${step}`);
  for (const { nodeId, acknowledgedMs } of trace.replicas) {
    if (acknowledgedMs === undefined)
      lines.push(
        `  ${'-'.padStart(10)}  not on broker ${nodeId} yet${nodeId === trace.slowest ? ' (slowest)' : ''}`,
      );
  }
  return lines.join('\n');
}

function stepsOf(trace: ProduceTrace): (readonly [ms: number, step: string])[] {
  const { leader, slowest } = trace;
  const note = (nodeId: number) => (nodeId === slowest ? ' (slowest)' : '');
  const steps: (readonly [ms: number | undefined, step: string])[] = [
    [0, `received by the leader, broker ${leader}`],
    [trace.queuedMs, 'queued for the disk'],
    [trace.appendedMs, 'being written to disk'],
    ...trace.replicas.map(
      ({ nodeId, acknowledgedMs }) =>
        [
          acknowledgedMs,
          `${nodeId === leader ? 'synced by the leader' : `acknowledged by broker ${nodeId}`}${note(nodeId)}`,
        ] as const,
    ),
    [trace.committedMs, 'committed'],
    [trace.answeredMs, 'answered'],
  ];
  const known = steps.filter((step): step is readonly [number, string] => step[0] !== undefined);
  return known.toSorted(([a], [b]) => a - b);
}

function showMs(ms: number): string {
  return `${ms.toFixed(2)} ms`;
}
