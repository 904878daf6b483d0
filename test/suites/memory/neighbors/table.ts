/**
 * The table of neighbors: no client decides how long another waits. In each cell, slow clients of one
 * kind share a broker with healthy clients of every protocol. All cells use the same cluster.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { setMaxListeners } from 'node:events';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { metricsOf } from '../../../../bench/support/broker-metrics.ts';
import { Kafka } from '../../../../src/client/index.ts';
import { TestAuthority } from '../../../support/certificates.ts';
import type { ClusterProcesses } from '../../../support/cluster-processes.ts';
import type { MemoryLimit } from '../../../support/memory-limit.ts';
import { Program } from '../../../support/program.ts';
import { WAIT_MS_MAX } from '../../../support/time-limits.ts';
import { showSeconds } from '../../scale/figures.ts';
import { MIB, type MemoryCase } from '../limited-cluster.ts';
import { isUpload, selectCells, SOCKET_BUFFER_BYTES, type Cell } from './cells.ts';
import { HealthyClients } from './healthy-clients.ts';
import { BROKER, Listener, listenerSettings } from './listener.ts';
import { PROTOCOLS } from './protocols.ts';
import type { Job, Outcome } from './slow-clients.ts';
import { checkValue, indexOf } from './values.ts';

const GAP_MS_MAX = 2000;
/** The new consumers start when the slow clients have had this time to fill the buffers. */
const NEW_CONSUMERS_AFTER_MS = 500;
const MEMORY_SAMPLE_MS = 50;
const SCRAPE_MS = 500;

let authority: TestAuthority;

export const neighbors: MemoryCase = {
  hasOwnNetwork: true,
  options: () => {
    // With the usual buffers of several MB, a backlog for 300 readers would take minutes to read.
    const sizes = `4096 ${SOCKET_BUFFER_BYTES} ${SOCKET_BUFFER_BYTES}`;
    execFileSync('sh', ['-c', `echo ${sizes} | tee /proc/sys/net/ipv4/tcp_[rw]mem`]);
    // Such a buffer would hold only one of loopback's usual segments, and TCP would stall.
    execFileSync('ip', ['link', 'set', 'lo', 'mtu', '9000']);
    authority = new TestAuthority();
    const files = authority.issue('broker');
    return { settingsOf: (place) => listenerSettings(place, files) };
  },
  run: async (cluster, { limits, selection }) => {
    // All healthy clients listen to one abort signal.
    setMaxListeners(0);
    const cells = selectCells(selection);
    const plain = new Listener(cluster, undefined);
    const tls = new Listener(cluster, authority.ca.certificate);
    let healthy: HealthyClients | undefined;
    let slow = await startSlowClients(cluster);
    let failed = 0;
    for (const cell of cells) {
      const listener = cell.hasTls ? tls : plain;
      if (healthy?.listener !== listener) {
        healthy?.[Symbol.dispose]();
        healthy = await HealthyClients.start(listener);
      }
      const startedMs = performance.now();
      using peaks = new Peaks(cluster, limits[BROKER - 1]!);
      const { figures, failures, canGoOn } = await runCell(cell, cluster, healthy, slow);
      const name = `${cell.row} ${cell.protocol} ${cell.hasTls ? 'TLS' : 'plain'} ×${cell.count}`;
      const time = showSeconds(performance.now() - startedMs);
      const line = [`${name}, ${time}: ${figures}`, peaks.show(), ...failures].join('; ');
      console.log(`  ${failures.length === 0 ? 'ok    ' : 'FAILED'} ${line}`);
      if (failures.length > 0) failed += 1;
      if (canGoOn) continue;
      healthy[Symbol.dispose]();
      healthy = undefined;
      await slow.kill();
      slow = await startSlowClients(cluster);
    }
    healthy?.[Symbol.dispose]();
    await slow.kill();
    if (failed > 0) throw new Error(`${failed} of ${cells.length} cells failed`);
    return `all ${cells.length} cells passed`;
  },
};

async function startSlowClients({ directory }: ClusterProcesses): Promise<Program> {
  const script = join(import.meta.dirname, 'slow-clients.ts');
  const command = [process.execPath, ...process.execArgv, script];
  const program = new Program(command, join(directory, 'slow-clients.log'));
  await program.ask('');
  return program;
}

interface CellResult {
  readonly figures: string;
  readonly failures: readonly string[];
  /** False if a client has failed or is stuck, so that the next cell needs new ones. */
  readonly canGoOn: boolean;
}

async function runCell(
  cell: Cell,
  cluster: ClusterProcesses,
  healthy: HealthyClients,
  slow: Program,
): Promise<CellResult> {
  const { fault, protocol, records, valueBytes, partitions } = cell;
  const { listener } = healthy;
  await listener.lead();
  const log = await (isUpload(fault)
    ? listener.createLog(protocol, partitions)
    : listener.backlog(protocol, records, valueBytes, partitions));
  const job: Job = { ...listener.addressOf(protocol), cell, log, groupPrefix: listener.newName() };
  const before = await healthy.observe();

  await slow.ask(JSON.stringify(job));
  const heldMs = performance.now();
  await sleep(NEW_CONSUMERS_AFTER_MS);
  await healthy.addNewConsumers();
  await sleep(cell.holdMs - NEW_CONSUMERS_AFTER_MS);
  const restoredMs = performance.now();
  const outcome = await catchUp(cell, healthy, slow);
  if (outcome === undefined) {
    const { ms, who } = healthy.largestGap;
    const failures = [`a gap above ${GAP_MS_MAX} ms, so the cell ended early`];
    return { figures: `gap ${Math.round(ms)} ms (${who})`, failures, canGoOn: false };
  }
  const { slowed, closes, retries, failure } = outcome;
  const { largest, errors } = await healthy.observe();

  const failures = [...before.errors, ...errors].slice(0, 2);
  if (failure !== undefined) failures.push(failure);
  const canGoOn = failures.length === 0;
  if (largest.ms > GAP_MS_MAX) failures.push(`a gap above ${GAP_MS_MAX} ms`);
  if (slowed < cell.count / 2) failures.push('most slow clients did not get started');
  if (fault === 'thin-upload' && closes > 0) failures.push('a thin upload was closed');
  if (isUpload(fault) && failure === undefined) {
    await checkStored(cluster, job).catch((error: Error) => failures.push(error.message));
  }
  const phase =
    largest.startedMs < heldMs ? 'start' : largest.startedMs < restoredMs ? 'hold' : 'catch-up';
  const gap = `gap ${Math.round(largest.ms)} ms (${largest.who}, from the ${phase})`;
  const figures = `${gap}; ${slowed} slowed, ${closes} closed, ${retries} retries`;
  return { figures, failures, canGoOn };
}

/** Resolves with undefined if the cell has already failed, and the slow clients take long. */
async function catchUp(
  { holdMs }: Cell,
  healthy: HealthyClients,
  slow: Program,
): Promise<Outcome | undefined> {
  const answer = slow.ask('');
  for (;;) {
    const line = await Promise.race([answer, sleep(holdMs, undefined)]);
    if (line !== undefined) return JSON.parse(line) as Outcome;
    if (healthy.largestGap.ms > GAP_MS_MAX) return undefined;
  }
}

/** A retry may store a record twice. Deletes the topic afterward. */
async function checkStored(cluster: ClusterProcesses, { cell, log }: Job): Promise<void> {
  const { url, httpPort: port } = cluster.place(BROKER);
  const expected = cell.count * cell.records;
  const stored = new Set<number>();
  const take = (value: Buffer): void => {
    checkValue(value, indexOf(value), cell.valueBytes);
    stored.add(indexOf(value));
  };
  if (cell.protocol === 'streams') {
    const target = { port, ca: undefined, log, signal: AbortSignal.timeout(WAIT_MS_MAX) };
    for await (const value of PROTOCOLS.streams.read(target, 0)) {
      take(value);
      if (stored.size === expected) break;
    }
  } else {
    await using kafka = new Kafka({ brokers: [url], logLevel: 0 });
    for await (const { value } of kafka.read(log, { until: 'now' })) take(value!);
    await cluster.ask((client) => client.deleteTopic(log));
  }
  assert.equal(stored.size, expected, `${stored.size} of ${expected} records are stored`);
}

/** The most memory that the broker has used, and the largest size of its files for unsent bytes. */
class Peaks implements Disposable {
  private memoryBytes = 0;
  /** Negative if the broker does not have the metric. */
  private fileBytes = -1;
  private readonly timers: NodeJS.Timeout[];

  constructor(cluster: ClusterProcesses, limit: MemoryLimit) {
    const sample = (): void => {
      this.memoryBytes = Math.max(this.memoryBytes, limit.usedBytes);
    };
    const scrape = async (): Promise<void> => {
      const metric = await metricsOf(cluster, BROKER);
      this.fileBytes = Math.max(this.fileBytes, metric('flotilla_unsent_file_bytes', -1));
    };
    this.timers = [
      setInterval(sample, MEMORY_SAMPLE_MS),
      setInterval(() => void scrape().catch(() => undefined), SCRAPE_MS),
    ];
  }

  show(): string {
    const files = this.fileBytes < 0 ? '' : `, files ${(this.fileBytes / MIB).toFixed(1)} MiB`;
    return `memory ${Math.round(this.memoryBytes / MIB)} MiB${files}`;
  }

  [Symbol.dispose](): void {
    for (const timer of this.timers) clearInterval(timer);
  }
}
