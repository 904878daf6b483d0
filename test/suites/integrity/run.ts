/**
 * Goal: no reuse of pooled memory corrupts a record. Method: three brokers with TLS take records with
 * checksums in rounds, each with one fault. Readers follow at the tail or fall behind. After each
 * round the replicas' files are compared, and at the end new readers get the records from the archive.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { SlowDisk } from '../../../bench/systems/slow-disk.ts';
import { MetricsText } from '../../../src/cli/doctor/metrics-text.ts';
import { SecureCluster } from '../archive/secure-cluster.ts';
import type { Results } from '../interop/results.ts';
import { showCount, showMegabytes } from '../scale/figures.ts';
import { FAULTS, type Fault } from './faults.ts';
import { Reader, type ReaderOptions } from './reader.ts';
import { ReplicaComparison } from './replica-comparison.ts';
import { Writer } from './writer.ts';

const ROUND_BYTES_MAX = 1e9;
const TOPICS = 8;
const HOLD_MS_MAX = 5000;
const STEP_MS_MAX = 600_000;
const SAMPLE_MS = 500;
const SETTINGS = {
  'remote.upload.interval.ms': 2000,
  'log.retention.ms': -1,
  'log.retention.check.interval.ms': 1000,
};
/** A broker repairs corruption from its peers, which would hide it from the other checks. */
const SIGNS_OF_CORRUPTION =
  /"level":"(error|fatal)"|damage|corrupt|crc|checksum|malformed|invariant|repair/i;

/** A topic's share of a round. kafkajs is slower, and all writers should be at work until a round ends. */
const SHARES = { websocket: 1.4 / TOPICS, kafka: 0.6 / TOPICS };

interface Plan {
  readonly rounds: number;
  readonly roundBytes: number;
}

function planOf(bytes: number): Plan {
  const rounds = Math.max(FAULTS.length, Math.ceil(bytes / ROUND_BYTES_MAX));
  return { rounds, roundBytes: bytes / rounds };
}

/** More than a round with its aborted records, so that nothing is deleted before it is compared. */
function localBytesOf(bytesPerRound: number): number {
  return Math.ceil(1.6 * bytesPerRound) + 16_000_000;
}

/** The archive, and three replicas with room for uploads that fall behind. */
export function diskBytesFor(bytes: number): number {
  return 1.2 * bytes + 3 * 2 * TOPICS * localBytesOf(planOf(bytes).roundBytes / TOPICS);
}

export class Run {
  private readonly plan: Plan;
  private readonly cluster: SecureCluster;
  private readonly disks: readonly SlowDisk[];
  private readonly writers: readonly Writer[];
  private readonly comparisons: readonly ReplicaComparison[];
  private readonly readers: Reader[] = [];
  private readonly exits: readonly string[];
  /** The most memory that was seen in the used and in the free slabs of each broker. */
  private readonly slabs = [1, 2, 3].map(() => ({ used: 0, free: 0 }));
  private fail!: (error: Error) => void;
  private readonly failed = new Promise<never>((_, reject) => (this.fail = reject));

  private constructor(
    plan: Plan,
    cluster: SecureCluster,
    disks: readonly SlowDisk[],
    exits: readonly string[],
  ) {
    this.plan = plan;
    this.cluster = cluster;
    this.disks = disks;
    this.exits = exits;
    this.writers = Array.from(
      { length: TOPICS },
      (_, n) => new Writer(cluster, n, n % 2 === 0 ? 'websocket' : 'kafka', n % 4 >= 2),
    );
    this.comparisons = this.writers.map(
      ({ topic }) =>
        new ReplicaComparison(
          cluster.processes.places.map(({ dataPath }) => join(dataPath, `${topic}-0`)),
        ),
    );
  }

  static async all(directory: string, bytes: number, results: Results): Promise<void> {
    const disks = [1, 2, 3].map((nodeId) => new SlowDisk(directory, `disk-${nodeId}`));
    const exits: string[] = [];
    const archive = pathToFileURL(join(directory, 'archive')).href;
    await using cluster = await SecureCluster.create(
      { ...SETTINGS, 'remote.storage.url': archive },
      {
        environmentOf: (nodeId) => ({ wrapper: disks[nodeId - 1]!.wrapper }),
        onEnded: (_, how) => exits.push(how),
      },
    );
    await new Run(planOf(bytes), cluster, disks, exits).runSteps(results);
  }

  private async runSteps(results: Results): Promise<void> {
    const rounds = Array.from({ length: this.plan.rounds }, (_, round) => {
      const fault = FAULTS[round % FAULTS.length]!;
      return [`round ${round + 1}: ${fault.name}`, () => this.round(round, fault)] as const;
    });
    const steps = [
      ['the cluster starts', () => this.start()],
      ...rounds,
      ['the readers have every acknowledged record and no aborted one', () => this.finishReaders()],
      ['new readers get the same from the archive', () => this.readArchive()],
      ['the replicas are identical', () => this.stopAndCompare()],
      ['the slabs and every fault were in use', async () => this.checkCoverage()],
    ] as const;
    for (const [name, step] of steps) {
      if (!(await results.try(name, () => this.watch(step())))) return;
    }
  }

  /** Rejects as soon as a reader or a broker reports a fault, or if the step hangs. */
  private async watch(step: Promise<string | void>): Promise<string | void> {
    const deadlineMs = performance.now() + STEP_MS_MAX;
    for (const ended = step.then((detail) => ({ detail })); ;) {
      const result = await Promise.race([this.failed, ended, sleep(SAMPLE_MS)]);
      this.checkBrokers();
      if (result !== undefined) return result.detail;
      assert.ok(performance.now() < deadlineMs, 'the step hangs');
      for (const nodeId of this.cluster.processes.nodeIds) void this.sampleSlabs(nodeId);
    }
  }

  private checkBrokers(): void {
    const { processes } = this.cluster;
    for (const nodeId of processes.nodeIds) {
      const line = processes
        .logOf(nodeId)
        .split('\n')
        .find((one) => SIGNS_OF_CORRUPTION.test(one));
      assert.ok(line === undefined, `broker ${nodeId} logged ${line}`);
    }
    const exit = this.exits.find((how) => how !== 'SIGKILL' && how !== 'exit code 0');
    assert.ok(exit === undefined, `a broker ended with ${exit}`);
  }

  private async sampleSlabs(nodeId: number): Promise<void> {
    const metrics = new MetricsText(await this.cluster.metricsOf(nodeId).catch(() => ''));
    const peak = this.slabs[nodeId - 1]!;
    for (const state of ['used', 'free'] as const) {
      const bytes = metrics.value(`flotilla_slab_pool_bytes{state="${state}"}`) ?? 0;
      peak[state] = Math.max(peak[state], bytes);
    }
  }

  private async start(): Promise<void> {
    const { cluster, writers, plan } = this;
    cluster.processes.startAll();
    await cluster.untilHealthy();
    await cluster.addApplication();
    for (const { topic, protocol } of writers) {
      const localBytes = localBytesOf(plan.roundBytes * SHARES[protocol]);
      await cluster.application.create(topic, {
        'remote.storage.enable': 'true',
        'local.retention.bytes': `${localBytes}`,
        'segment.bytes': `${Math.ceil(localBytes / 8)}`,
      });
    }
    // Each kind of writer has two topics, so it has a reader of each protocol.
    const tail = writers.map(
      (writer, n) =>
        ({ name: 'tail', writer, protocol: n < TOPICS / 2 ? 'websocket' : 'kafka' }) as const,
    );
    const slow = ['slow-1', 'slow-2'].flatMap((name) => [
      { name, isSlow: true, writer: writers[1]!, protocol: 'websocket' } as const,
      { name, isSlow: true, writer: writers[6]!, protocol: 'kafka' } as const,
    ]);
    this.readers.push(...(await this.startReaders([...tail, ...slow])));
  }

  private async round(round: number, fault: Fault): Promise<string> {
    const { cluster, writers, disks } = this;
    const { roundBytes } = this.plan;
    const targetOf = (one: Writer): number => (round + 1) * roundBytes * SHARES[one.protocol];
    const progressOf = (one: Writer): number => one.acknowledgedBytes / targetOf(one);
    const written = (): number => sum(writers, (one) => one.acknowledgedBytes);
    const hold = async (): Promise<void> => {
      const [bytes, endMs] = [written() + roundBytes / 5, performance.now() + HOLD_MS_MAX];
      while (written() < bytes && performance.now() < endMs) await sleep(20);
    };
    const inject = async (): Promise<number> => {
      await hold();
      const { topic } = writers.toSorted((a, b) => progressOf(a) - progressOf(b))[0]!;
      const leader = await cluster.processes.until(`${topic} has a leader`, async () => {
        const [described] = await cluster.admin.use((one) => one.describeTopics([topic]));
        return described!.partitions[0]!.leader;
      });
      assert.ok(
        writers.some((one) => progressOf(one) < 1),
        'the round ended before its fault',
      );
      await fault.run({ processes: cluster.processes, disks, leader, hold });
      return leader;
    };
    const [leader] = await Promise.all([
      inject(),
      ...writers.map((one) => one.writeUpTo(targetOf(one))),
    ]);
    for (const [n, { topic }] of writers.entries())
      await this.comparisons[n]!.compareBelow(await this.untilReplicated(topic));
    return `leader ${leader}; ${showMegabytes(written())} are acknowledged`;
  }

  private async finishReaders(): Promise<string> {
    await Promise.all(this.writers.map((one) => one.disconnect()));
    await this.finish(this.readers);
    const sends = this.writers.flatMap((one) => one.sends);
    return (['acknowledged', 'aborted', 'unknown'] as const)
      .map((outcome) => {
        const some = sends.filter((one) => one.outcome === outcome);
        const [records, bytes] = [sum(some, (one) => one.count), sum(some, (one) => one.bytes)];
        return `${outcome}: ${showCount(records)} records, ${showCount(some.length)} sends, ${showMegabytes(bytes)}`;
      })
      .join('; ');
  }

  private async readArchive(): Promise<string> {
    const { cluster, writers } = this;
    let archivedBytes = 0;
    for (const { topic, sends } of writers) {
      const localStart = await cluster.processes.until(
        `${topic} begins in the archive`,
        async () => {
          const start = Math.min(
            ...(await this.replicasOf(topic)).map((one) => one.logStartOffset),
          );
          return start > 0 && start;
        },
      );
      const archived = sends.filter(
        (one) => one.outcome === 'acknowledged' && (one.baseOffset ?? Infinity) < localStart,
      );
      archivedBytes += sum(archived, (one) => one.bytes);
    }
    const readers = writers.map(
      (writer, n) =>
        ({ name: 'late', writer, protocol: n < TOPICS / 2 ? 'kafka' : 'websocket' }) as const,
    );
    await this.finish(await this.startReaders(readers));
    return `${showMegabytes(archivedBytes)} were on no broker's disk`;
  }

  private async stopAndCompare(): Promise<string> {
    const { processes } = this.cluster;
    const ends = await Promise.all(this.writers.map(({ topic }) => this.untilReplicated(topic)));
    // A clean stop empties the journal, and logs an error if a slab is still referenced.
    await Promise.all(processes.nodeIds.map((nodeId) => processes.stopBroker(nodeId)));
    for (const [n, comparison] of this.comparisons.entries())
      await comparison.compareRest(ends[n]!);
    return `${showMegabytes(sum(this.comparisons, (one) => one.comparedBytes))} on each broker`;
  }

  private checkCoverage(): string {
    const counts = {
      kills: [this.exits.filter((how) => how === 'SIGKILL').length],
      'delayed syncs': this.disks.map((one) => one.delayedSyncs()),
      'aborted transactions': this.writers
        .filter((one) => one.isTransactional)
        .map((one) => one.aborts),
      'stalls of slow readers': this.readers
        .filter((one) => one.name.includes('slow'))
        .map((one) => one.stalls),
      'most MiB in used slabs': this.slabs.map(({ used }) => used / 2 ** 20),
      // The pool takes a free slab before it allocates one, so these were reused.
      'most MiB in free slabs': this.slabs.map(({ free }) => free / 2 ** 20),
    };
    const text = Object.entries(counts)
      .map(([name, each]) => `${name}: ${each.join(', ')}`)
      .join('; ');
    assert.ok(!Object.values(counts).flat().includes(0), text);
    return text;
  }

  private async startReaders(all: readonly Omit<ReaderOptions, 'fail'>[]): Promise<Reader[]> {
    const readers = all.map((options) => new Reader(this.cluster, { ...options, fail: this.fail }));
    await Promise.all(readers.map((one) => one.start()));
    return readers;
  }

  private async finish(readers: readonly Reader[]): Promise<void> {
    for (const reader of readers) {
      await this.cluster.processes.until(
        `${reader.name} is at the end`,
        async () => reader.isAtEnd,
      );
    }
    await Promise.all(readers.map((one) => one.stop()));
    for (const reader of readers) reader.compare();
  }

  /** Waits until every replica has all records and knows that they are committed. Returns their end. */
  private async untilReplicated(topic: string): Promise<number> {
    return await this.cluster.processes.until(`the replicas of ${topic} are in sync`, async () => {
      const replicas = await this.replicasOf(topic);
      const ends = new Set(
        replicas.flatMap((one) => [one.syncedEnd[0], one.logEnd[0], one.highWatermark]),
      );
      return ends.size === 1 && replicas[0]!.highWatermark;
    });
  }

  private async replicasOf(topic: string) {
    const { replicas } = await this.cluster.admin.use((one) =>
      one.describePartition({ topic, partition: 0 }),
    );
    const reachable = replicas.filter((one) => one.isReachable);
    assert.equal(reachable.length, this.disks.length, `a replica of ${topic} does not respond`);
    return reachable;
  }
}

function sum<T>(all: readonly T[], valueOf: (one: T) => number): number {
  return all.reduce((total, one) => total + valueOf(one), 0);
}
