/**
 * Starts the client and the two clusters that are being compared. They keep running for the whole
 * benchmark. After each measurement, this waits for the cluster to become idle, so that leftover
 * work does not affect the next measurement.
 */
import { execFile } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { CliError } from '../../src/cli/cli-error.ts';
import { unlessInterrupted } from '../../src/cli/shutdown-signals.ts';
import { Cloud } from '../systems/cloud.ts';
import type { Cluster } from '../systems/cluster.ts';
import { startFlotilla } from '../systems/flotilla.ts';
import { startKafka } from '../systems/kafka.ts';
import { Profiler } from '../systems/profiler.ts';
import { JavaClient } from './java-client.ts';
import { CpuSnapshot } from './processes.ts';
import type { CpuUse, Sample, Settings, Side } from './results.ts';
import { CLOUD, type ClientOptions, type Load } from './rows.ts';
import type { Testbed } from './suite.ts';

/** Long enough for a producer to connect and fill its buffer. */
const RAMP_MS = 1000;
const DELETION_MS_MAX = 60_000;
/**
 * How to wait for a system to become idle. It counts as idle once it uses at most `cpuMs` of CPU
 * time in one interval. After `intervalsMax` intervals the benchmark continues anyway, and the
 * system's remaining activity shows up as a disturbance of the next measurement.
 */
const SETTLE = { intervalMs: 150, cpuMs: 30, intervalsMax: 20 };

interface Parts {
  readonly directory: string;
  readonly clusters: Readonly<Record<Side, Cluster>>;
  readonly client: JavaClient;
  readonly cloud: Cloud | undefined;
  readonly profiler: Profiler | undefined;
  readonly settings: Settings;
  readonly signal: AbortSignal;
}

export async function withTestbed<T>(
  { settings, needsCloud, signal }: Pick<Parts, 'settings' | 'signal'> & { needsCloud: boolean },
  work: (testbed: ProcessTestbed) => Promise<T>,
): Promise<T> {
  const { build, against, profileDirectory } = settings;
  const directory = mkdtempSync(join(tmpdir(), 'flotilla-bench-'));
  try {
    using cloud = needsCloud ? await Cloud.start(directory) : undefined;
    const profiler =
      profileDirectory === undefined ? undefined : new Profiler(profileDirectory, directory);
    const wrapper = cloud?.wrapper ?? [];
    const forFlotilla = { directory, wrapper: [...wrapper, ...(profiler?.wrapper ?? [])] };
    await using ours = await startFlotilla(forFlotilla, build);
    await using theirs = await (against === undefined
      ? startKafka({ directory, wrapper })
      : startFlotilla(forFlotilla, against));
    using client = await JavaClient.start(directory, wrapper);
    const clusters = { ours, theirs };
    const parts = { directory, clusters, client, cloud, profiler, settings, signal };
    const testbed = new ProcessTestbed(parts);
    await testbed.waitUntilReady();
    return await work(testbed);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

export class ProcessTestbed implements Testbed {
  readonly parts: Parts;
  /**
   * The names of the topics that the consume benchmarks read, keyed by system and load. Each topic
   * is filled once and reused by later runs.
   */
  private readonly filledTopics = new Map<string, string>();
  private topicCount = 0;

  constructor(parts: Parts) {
    this.parts = parts;
  }

  async waitUntilReady(): Promise<void> {
    for (const side of ['ours', 'theirs'] as const) {
      try {
        await this.deleteTopic(side, await this.createTopic(side, { partitions: 1 }));
      } finally {
        if (!this.parts.signal.aborted) this.assertRunning();
      }
    }
  }

  /**
   * Measures the median round-trip time with the simulated cloud network delay turned on. Throws if
   * the delay has no effect.
   */
  async measureCloudRoundTripMs(): Promise<number> {
    const { p50Ms = 0 } = await this.parts.cloud!.withDelays(() => this.send('ours', 'ping', {}));
    if (p50Ms >= CLOUD.roundTripMs) return p50Ms;
    throw new CliError(`The network delay has no effect: a round trip takes ${p50Ms} ms.`);
  }

  async run(side: Side, load: Load, phase: string): Promise<Sample> {
    const isWarmUp = phase === 'warm-up';
    const isKept = load.command === 'consume';
    const topic = await (isKept
      ? this.fillTopic(side, load)
      : this.createTopic(side, load.options));
    const { profiler, clusters, signal } = this.parts;
    const measure = (): Promise<Sample> =>
      load.isCloud ? this.measureInCloud(side, load, topic) : this.measure(side, load, topic);
    try {
      if (profiler === undefined || isWarmUp || !this.isFlotilla(side)) return await measure();
      return await profiler.profile(
        `${load.name}-${side}-${phase}`,
        clusters[side].pids(),
        measure,
      );
    } finally {
      if (!signal.aborted) {
        this.assertRunning();
        if (!isKept) await this.deleteTopic(side, topic);
        if (!isWarmUp) await this.settle(side);
      }
    }
  }

  assertRunning(): void {
    for (const cluster of Object.values(this.parts.clusters)) cluster.assertRunning();
    this.parts.client.assertRunning();
  }

  private async measure(side: Side, load: Load, topic: string): Promise<Sample> {
    const measureMs = Math.round(this.parts.settings.seconds * 1000);
    const options = { ...load.options, topic, rampMs: RAMP_MS, measureMs };
    const edges: CpuUse[] = [];
    const figures = await this.send(side, load.command, options, async () => {
      edges.push(await this.cpu(side));
    });
    const [start, end] = edges as [CpuUse, CpuUse];
    // Every broker spends some time on JIT compilation at startup, so a total of 0 means that the
    // measurement is broken. Warm-up ends when the JIT time is low, so without this check the
    // brokers would wrongly count as warmed up.
    if (end.compilersMs === 0) throw new CliError('The time of the JIT compilers cannot be read.');
    const used = (key: keyof CpuUse): number => Math.max(0, Math.round(end[key] - start[key]));
    const cpu = {
      elapsedMs: used('elapsedMs'),
      brokersMs: used('brokersMs'),
      compilersMs: used('compilersMs'),
      clientMs: used('clientMs'),
      idleSystemMs: used('idleSystemMs'),
      othersMs: used('othersMs'),
      stolenMs: used('stolenMs'),
    };
    return { figures, cpu };
  }

  private async measureInCloud(side: Side, load: Load, topic: string): Promise<Sample> {
    const cloud = this.parts.cloud!;
    const before = cloud.delayedSyncs();
    const sample = await cloud.withDelays(() => this.measure(side, load, topic));
    if (!this.isFlotilla(side) || cloud.delayedSyncs() > before) return sample;
    throw new CliError('The sync delay had no effect on Flotilla.');
  }

  /** Running totals; only the difference between two calls has a meaning. */
  private async cpu(side: Side): Promise<CpuUse> {
    const { clusters, client } = this.parts;
    const snapshot = new CpuSnapshot();
    return {
      elapsedMs: snapshot.atMs,
      brokersMs: snapshot.of(clusters[side].pids()),
      compilersMs: await clusters[side].compilersMs(),
      clientMs: snapshot.of([client.pid]),
      idleSystemMs: snapshot.of(clusters[side === 'ours' ? 'theirs' : 'ours'].pids()),
      othersMs: snapshot.ofOthers(),
      stolenMs: snapshot.stolen(),
    };
  }

  async createTopic(side: Side, { partitions, flush }: ClientOptions): Promise<string> {
    this.topicCount += 1;
    const topic = `bench${this.topicCount}`;
    await this.send(side, 'create', {
      topic,
      partitions: partitions!,
      ...(flush !== undefined && { flush }),
    });
    return topic;
  }

  private async fillTopic(side: Side, { name, options }: Load): Promise<string> {
    const key = `${side} ${name}`;
    const filled = this.filledTopics.get(key);
    if (filled !== undefined) return filled;
    const topic = await this.createTopic(side, options);
    await this.send(side, 'fill', { ...options, topic });
    await this.flushFileSystem();
    this.filledTopics.set(key, topic);
    return topic;
  }

  /** Resolves when the files are gone and the file system has nothing left to write back. */
  async deleteTopic(side: Side, topic: string): Promise<void> {
    await this.send(side, 'delete', { topic });
    const hasFiles = (directory: string): boolean =>
      readdirSync(directory).some((name) => name.startsWith(`${topic}-`));
    const deadlineMs = performance.now() + DELETION_MS_MAX;
    while (this.parts.clusters[side].dataDirectories.some(hasFiles)) {
      if (performance.now() > deadlineMs) throw new CliError(`The topic ${topic} was not deleted.`);
      await sleep(25);
    }
    await this.flushFileSystem();
  }

  async flushFileSystem(): Promise<void> {
    await promisify(execFile)('sync', ['--file-system', this.parts.directory]);
  }

  private async settle(side: Side): Promise<void> {
    const pids = this.parts.clusters[side].pids();
    for (let interval = 0; interval < SETTLE.intervalsMax; interval += 1) {
      const beforeMs = new CpuSnapshot().of(pids);
      await sleep(SETTLE.intervalMs);
      if (new CpuSnapshot().of(pids) - beforeMs <= SETTLE.cpuMs) return;
    }
  }

  private isFlotilla(side: Side): boolean {
    return side === 'ours' || this.parts.settings.against !== undefined;
  }

  private send(
    side: Side,
    command: string,
    options: ClientOptions,
    onWindowEdge?: () => Promise<void>,
  ) {
    const { client, clusters, signal } = this.parts;
    const { servers } = clusters[side];
    return unlessInterrupted(client.send(command, { servers, ...options }, onWindowEdge), signal);
  }
}
