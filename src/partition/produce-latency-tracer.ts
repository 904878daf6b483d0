/**
 * Records when a batch reaches each step of the produce path, for a producer that requested a trace
 * (model/produce-latency-trace.ts). For a replica without traced batches, the only cost is checking the
 * length of an empty list.
 */
import { BrokerError } from '../model/errors.ts';
import type { NodeId, Term } from '../model/ids.ts';
import { isAtOrBefore, type Position } from '../model/log-position.ts';
import { describeProgress, type ProduceTrace } from '../model/produce-latency-trace.ts';
import { withTimeout } from '../platform/timers.ts';
import type { Clock } from '../platform/clock.ts';
import type { FollowerView } from '../raft/describe.ts';

/** The parts of a replica that tracing needs. */
export interface TracedLog {
  readonly isLeader: boolean;
  readonly commitIndex: Position;
  readonly options: { readonly self: { readonly nodeId: NodeId } };
  readonly raft: {
    readonly durable: Position;
    readonly isVoter: boolean;
    followers(): readonly FollowerView[];
  };
  termAt(position: Position): Term | undefined;
  inSyncReplicas(): readonly NodeId[];
}

interface Stage {
  readonly end: Position;
  readonly term: Term;
  /** Set if the producer resent a batch that is already in the log. */
  readonly isRepeated?: true;
}

/**
 * After a traced batch is committed, the produce response waits for the remaining in-sync replicas,
 * so that the trace includes their timings. This is the maximum time to wait.
 */
const LATE_MS_MAX = 1000;

export class BatchTrace {
  readonly leader: NodeId;
  private readonly clock: Clock;
  private readonly startMs: number;
  private readonly replicas = new Map<NodeId, number | undefined>();
  private queuedMs: number | undefined;
  private appendedMs: number | undefined;
  private committedMs: number | undefined;
  private isRepeated = false;
  private isAnswered = false;
  private readonly complete: Promise<void>;
  private readonly completion = Promise.withResolvers<void>();

  /** `startMs` is when the request reached the leader. */
  constructor(leader: NodeId, clock: Clock, startMs: number = clock.monotonic()) {
    this.leader = leader;
    this.clock = clock;
    this.startMs = startMs;
    this.complete = this.completion.promise;
  }

  queued(isRepeated: boolean): void {
    this.queuedMs = this.elapsed();
    this.isRepeated = isRepeated;
  }

  writing(): void {
    this.appendedMs ??= this.elapsed();
  }

  /**
   * Updates the trace with the batch's replication and commit progress. Returns true when the trace
   * is finished.
   */
  observe(log: TracedLog, { end, term }: Stage): boolean {
    if (this.isAnswered) return true;
    const nowMs = this.elapsed();
    if (log.isLeader) this.noteReplicas(log, end, nowMs);
    if (this.committedMs === undefined && isAtOrBefore(end, log.commitIndex)) {
      if (log.termAt(end) !== term) return true;
      this.committedMs = nowMs;
    }
    if (this.committedMs === undefined) return false;
    const isWaitedFor = (id: NodeId) => this.replicas.get(id) === undefined;
    if (log.isLeader && log.inSyncReplicas().some(isWaitedFor)) return false;
    this.completion.resolve();
    return true;
  }

  /**
   * Resolves when the batch is committed and the other in-sync replicas either have it or have
   * timed out.
   */
  async follow(committed: Promise<void>): Promise<void> {
    try {
      await committed;
      await this.others();
    } catch (error) {
      throw error instanceof BrokerError ? this.withTraceDetails(error) : error;
    } finally {
      this.isAnswered = true;
    }
  }

  show(): ProduceTrace {
    const { leader, queuedMs, appendedMs, committedMs, isRepeated } = this;
    const replicas = [...this.replicas]
      .toSorted(([a], [b]) => a - b)
      .map(([nodeId, ms]) => (ms === undefined ? { nodeId } : { nodeId, acknowledgedMs: ms }));
    const syncedMs = this.replicas.get(leader);
    const slowest = replicas.toSorted((a, b) => latenessOf(b) - latenessOf(a))[0];
    return {
      leader,
      ...(queuedMs === undefined ? {} : { queuedMs }),
      ...(appendedMs === undefined ? {} : { appendedMs }),
      ...(syncedMs === undefined ? {} : { syncedMs }),
      ...(committedMs === undefined ? {} : { committedMs }),
      answeredMs: this.elapsed(),
      replicas,
      ...(slowest === undefined || replicas.length < 2 ? {} : { slowest: slowest.nodeId }),
      ...(isRepeated ? { isRepeated } : {}),
    };
  }

  private elapsed(): number {
    return this.clock.monotonic() - this.startMs;
  }

  private noteReplicas({ raft, options }: TracedLog, end: Position, nowMs: number): void {
    if (raft.isVoter) this.note(options.self.nodeId, isAtOrBefore(end, raft.durable), nowMs);
    for (const { nodeId, isVoter, match } of raft.followers()) {
      if (isVoter) this.note(nodeId, isAtOrBefore(end, match), nowMs);
    }
  }

  private note(nodeId: NodeId, hasIt: boolean, nowMs: number): void {
    if (this.replicas.get(nodeId) === undefined) {
      this.replicas.set(nodeId, hasIt ? nowMs : undefined);
    }
  }

  private async others(): Promise<void> {
    if (this.committedMs === undefined) return;
    await withTimeout(this.clock, LATE_MS_MAX, this.complete, () => undefined);
  }

  private withTraceDetails(error: BrokerError): BrokerError {
    const trace = this.show();
    const explainedError = new BrokerError(
      error.errorName,
      `${error.message} ${describeProgress(trace)}`,
    );
    explainedError.trace = trace;
    return explainedError;
  }
}

function latenessOf({ acknowledgedMs }: { readonly acknowledgedMs?: number }): number {
  return acknowledgedMs ?? Number.MAX_SAFE_INTEGER;
}

/**
 * The maximum number of batches that are traced at once. Any further batch gets a trace that
 * contains only the time at which the batch was queued.
 */
const FOLLOWED_MAX = 1000;

/** Tracks the batches of one replica whose producers requested a latency trace. */
export class BatchTraces {
  private followed: { readonly trace: BatchTrace; readonly place: Stage }[] = [];

  follow(trace: BatchTrace, place: Stage): void {
    trace.queued(place.isRepeated === true);
    if (this.followed.length < FOLLOWED_MAX) this.followed.push({ trace, place });
  }

  /** Called when everything up to `end` is being written to disk. */
  writing(end: Position): void {
    for (const { trace, place } of this.followed) {
      if (isAtOrBefore(place.end, end)) trace.writing();
    }
  }

  /**
   * Updates the traces with the replication progress of their batches. Call this whenever the
   * commit index or a replica's match index might have advanced.
   */
  observe(log: TracedLog): void {
    if (this.followed.length === 0) return;
    this.followed = this.followed.filter(({ trace, place }) => !trace.observe(log, place));
  }
}
