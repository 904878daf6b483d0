/**
 * Adds up the replicated state of this broker, and refuses new entries at its limit
 * (model/state-limit.ts).
 *
 * A follower cannot refuse what its leader has written, and may have less memory or other replicas.
 * So a broker with little room reports its usage to its peers, which then refuse on its behalf.
 *
 * Idle groups count toward no refusal. Instead, a broker whose state exceeds the limit with them
 * has all coordinators delete the longest-idle ones.
 */
import type { MultiRaftHost } from '../host/multi-raft-host.ts';
import type { NodeId } from '../model/ids.ts';
import { STATE_COSTS } from '../model/state-costs.ts';
import {
  refusalBy,
  STATE_KIND_NAMES,
  totalOf,
  type Addition,
  type StateKind,
  type StateLimit,
  type StateUsage,
} from '../model/state-limit.ts';
import type { Clock, Timer } from '../platform/clock.ts';
import type { Meter } from '../platform/metrics.ts';
import { STATE_BYTES_METRIC, STATE_LIMIT_METRIC } from '../api/views/limits.ts';
import { readJson, textIn, type AskBroker, type BrokerQuery } from './broker-query.ts';

export interface StateMemoryModules {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly meter: Meter;
  readonly host: Pick<MultiRaftHost, 'peers'>;
  readonly brokers: () => readonly NodeId[];
  readonly askBroker: AskBroker;
}

interface Report extends StateUsage {
  readonly broker: NodeId;
  /** Asks for the deletion of the idle groups that were last used at or before this date. */
  readonly evictUntilMs?: number | undefined;
}

/** A part of the kind `groups`. */
export interface EvictableState {
  bytes(): number;
  /** The date up to which groups must be evicted to free `bytes`. Undefined if none is idle. */
  cutoffFor(bytes: number): number | undefined;
  evict(usedUntilMs: number): void;
}

/** A broker with more room than this cannot fill it before its next housekeeping. */
const REPORTED_ROOM_BYTES = 256 * 1024 * 1024;
const CHECK_MS = 500;
/** Eviction goes this part below the limit, so that it does not sort all groups for each new one. */
const EVICTED_RATIO = 1 / 256;
/** State that grows by this part of the limit is checked at once, so that eviction keeps up. */
const BURST_RATIO = 1 / 16;
/** If eviction cannot keep up, idle groups count again once the state is this multiple of the limit. */
const OVERRUN_RATIO_MAX = 1.25;
/** A smaller change, as a part of the limit, waits for `REPORT_MS`. */
const REPORTED_CHANGE_RATIO = 1 / 256;
const REPORT_MS = 20_000;
/** A report outlasts a restart of its broker, but a lost broker must not block the others. */
const REPORT_EXPIRY_MS = 60_000;

export const stateReport: BrokerQuery<Report, object, { readonly stateMemory: StateMemory }> = {
  asked: {
    toWire: (report) => ({ stateUsage: JSON.stringify(report) }),
    fromWire: ({ stateUsage }) => (stateUsage ? readJson(stateUsage, isReport) : undefined),
  },
  own: textIn('stateUsage'),
  answer: async ({ stateMemory }, report) => {
    stateMemory.reported(report);
    return {};
  },
};

export class StateMemory implements StateLimit {
  readonly bytesMax: number;
  private readonly modules: StateMemoryModules;
  private readonly readers = new Map<StateKind, () => number>();
  /** As last read. A decision reads only its own kind again, because some take a scan. */
  private readonly own: { readonly bytesMax: number; readonly bytes: Record<string, number> };
  private readonly received = new Map<NodeId, { report: Report; atMs: number }>();
  private readonly sent = new Map<NodeId, { totalBytes: number; atMs: number }>();
  private idleGroups: EvictableState | undefined;
  /** What `own` leaves out. */
  private idleBytes = 0;
  /** The total of `own` at the last check. */
  private checkedBytes = 0;
  private timer: Timer | undefined;
  private isStopped = false;

  constructor(bytesMax: number, modules: StateMemoryModules) {
    this.bytesMax = bytesMax;
    this.modules = modules;
    this.own = { bytesMax, bytes: {} };
    modules.meter.gauge(
      STATE_BYTES_METRIC,
      'The memory that each kind of replicated state counts toward the limit of this broker.',
      ['kind'],
      () => {
        const { bytes } = this.usage();
        return STATE_KIND_NAMES.map((kind) => ({ labels: { kind }, value: bytes[kind] ?? 0 }));
      },
    );
    modules.meter.gauge(
      STATE_LIMIT_METRIC,
      'The limit for all replicated state on this broker, which follows from `memory.bytes`.',
      [],
      () => [{ labels: {}, value: bytesMax }],
    );
  }

  track(kind: StateKind, bytes: () => number): void {
    this.readers.set(kind, bytes);
  }

  trackIdleGroups(idleGroups: EvictableState): void {
    this.idleGroups = idleGroups;
  }

  /** Call this when a kind may have changed by much at once. */
  read(kind: StateKind): void {
    const bytes = this.readers.get(kind)?.() ?? 0;
    this.own.bytes[kind] = bytes;
    if (kind !== 'groups') return;
    const isOverrun = totalOf(this.own) >= OVERRUN_RATIO_MAX * this.bytesMax;
    this.idleBytes = isOverrun ? 0 : Math.min(this.idleGroups?.bytes() ?? 0, bytes);
    this.own.bytes[kind] -= this.idleBytes;
  }

  usage(): StateUsage {
    for (const kind of this.readers.keys()) this.read(kind);
    return { bytesMax: this.bytesMax, bytes: { ...this.own.bytes } };
  }

  refusal(kind: StateKind, addition?: Addition): string | undefined {
    this.read(kind);
    const grownBytes = this.idleBytes > 0 ? totalOf(this.own) - this.checkedBytes : 0;
    const isBurst = grownBytes >= BURST_RATIO * this.bytesMax;
    if (isBurst || (this.timer === undefined && this.hasLittleRoom)) this.check();
    let refusal = refusalBy(this.modules.self, this.own, kind, addition);
    for (const { report } of this.received.values())
      refusal ??= refusalBy(report.broker, report, kind, addition);
    return refusal;
  }

  replicaRefusal(broker: NodeId, count: number, added: number): string | undefined {
    const usage = broker === this.modules.self ? this.usage() : this.received.get(broker)?.report;
    if (usage === undefined) return undefined;
    // A peer's report lacks the topics of the last moment.
    const replicaBytes = STATE_COSTS.replica + STATE_COSTS.partition;
    const partitions = Math.max(usage.bytes.partitions ?? 0, (count - added) * replicaBytes);
    const current = { ...usage, bytes: { ...usage.bytes, partitions } };
    return refusalBy(broker, current, 'partitions', { bytes: added * replicaBytes });
  }

  reported(report: Report): void {
    if (!this.modules.brokers().includes(report.broker)) return;
    this.received.set(report.broker, { report, atMs: this.modules.clock.monotonic() });
    if (report.evictUntilMs !== undefined) this.idleGroups?.evict(report.evictUntilMs);
  }

  /** The peer may have restarted, with more memory and without this broker's report. */
  peerOpened(peer: NodeId): void {
    this.received.delete(peer);
    this.sent.delete(peer);
  }

  /** Called periodically. Repeats itself more often while there is little room. */
  check(): void {
    const { clock } = this.modules;
    this.timer?.cancel();
    this.timer = undefined;
    if (this.isStopped) return;
    for (const [peer, { atMs }] of this.received)
      if (clock.monotonic() - atMs >= REPORT_EXPIRY_MS) this.received.delete(peer);
    const usage = this.usage();
    this.checkedBytes = totalOf(usage);
    if (this.hasLittleRoom) this.timer = clock.setTimer(CHECK_MS, () => this.check());
    else if (this.sent.size === 0) return;
    this.report(usage, this.evictSurplus());
    if (!this.hasLittleRoom) this.sent.clear();
  }

  stop(): void {
    this.isStopped = true;
    this.timer?.cancel();
  }

  private get hasLittleRoom(): boolean {
    return this.bytesMax - totalOf(this.own) - this.idleBytes < REPORTED_ROOM_BYTES;
  }

  /** Returns the date up to which idle groups must go, or undefined if none must. */
  private evictSurplus(): number | undefined {
    const { idleGroups, bytesMax } = this;
    const surplusBytes = totalOf(this.own) + this.idleBytes - bytesMax;
    if (surplusBytes < 0 || !idleGroups?.bytes()) return undefined;
    const usedUntilMs = idleGroups.cutoffFor(surplusBytes + EVICTED_RATIO * bytesMax);
    if (usedUntilMs !== undefined) idleGroups.evict(usedUntilMs);
    return usedUntilMs;
  }

  private report(usage: StateUsage, evictUntilMs: number | undefined): void {
    const { self, clock, host, brokers, askBroker } = this.modules;
    const now = { totalBytes: totalOf(usage), atMs: clock.monotonic() };
    // Far from the limit, the peers need only a rough figure.
    const changeBytes = Math.max(
      this.bytesMax * REPORTED_CHANGE_RATIO,
      (this.bytesMax - now.totalBytes) / 16,
    );
    for (const peer of brokers()) {
      if (peer === self || !host.peers.isConnected(peer)) continue;
      const last = this.sent.get(peer);
      const isCurrent =
        evictUntilMs === undefined &&
        last !== undefined &&
        now.atMs - last.atMs < REPORT_MS &&
        Math.abs(now.totalBytes - last.totalBytes) < changeBytes &&
        now.totalBytes < this.bytesMax === last.totalBytes < this.bytesMax;
      if (isCurrent) continue;
      this.sent.set(peer, now);
      // A lost report is repeated after `REPORT_MS`.
      askBroker(peer, stateReport, { ...usage, broker: self, evictUntilMs }).catch(() => undefined);
    }
  }
}

function isReport({ broker, bytesMax, bytes, evictUntilMs = 0 }: Report): boolean {
  const isObject = typeof bytes === 'object' && bytes !== null;
  return (
    isObject && [broker, bytesMax, evictUntilMs, ...Object.values(bytes)].every(Number.isFinite)
  );
}
