/**
 * A simulated operator, who does what the commands, `cluster health` and the brokers' exit messages
 * recommend, and nothing else. In particular, a disk is saved only if a message says how.
 */
import assert from 'node:assert/strict';
import {
  listLoads,
  recoverCluster,
  repairArchive,
} from '../../src/broker/admin-operation-registry.ts';
import { describeRepair } from '../../src/cli/archive-repair-text.ts';
import { CliError } from '../../src/cli/cli-error.ts';
import { objectionTo, requireLost } from '../../src/cli/lost-brokers.ts';
import { ArchiveReader } from '../../src/cli/restore/archive-reader.ts';
import { restore } from '../../src/cli/restore/restore.ts';
import { LogExport } from '../../src/host/files/log-export.ts';
import { DATA_DIRECTORY, hostOf } from '../../src/sim/sim-cluster.ts';
import type { ArchiveWorld } from './archive-world.ts';
import { removeDirectory } from './directory-copy.ts';
import { MemoryBucket } from './memory-bucket.ts';
import { replaceBroker } from './recovery-scenario.ts';
import { recover } from './recovery.ts';
import { RetryingClient } from './retrying-client.ts';
import { batchOf } from './sim-broker.ts';
import { StorageRefused } from '../../src/storage/unusable-directory-error.ts';

const ROUNDS_MAX = 30;

/** A client that reaches only one broker. */
export class BrokerClient extends RetryingClient {
  private readonly world: ArchiveWorld;
  private readonly id: number;

  constructor(world: ArchiveWorld, id: number) {
    super();
    this.world = world;
    this.id = id;
  }

  sleep(ms: number): Promise<void> {
    return this.world.sleep(ms);
  }

  protected brokerFor() {
    return this.world.cluster.broker(this.id);
  }

  async send(topic: string, ...values: readonly string[]): Promise<void> {
    const request = { topic, partition: 0, acks: -1, timeoutMs: 2000 } as const;
    await this.use((broker) => broker.produce({ ...request, records: batchOf(...values) }));
  }

  async values(topic: string): Promise<string[]> {
    return (await this.read(topic)).map(([, , value]) => value!);
  }

  /** Works for the queue of the topic `jobs` until none is left. A job in `held` stays unfinished. */
  async work(held: readonly string[] = []): Promise<string[]> {
    const member = { groupId: 'workers', memberId: 'worker', topics: ['jobs'] };
    const join = { memberEpoch: 0, fromBeginning: true, clientId: '', clientHost: '' };
    const limits = { recordsMax: 100, bytesMax: 1 << 20, waitMsMax: 500 };
    const done: string[] = [];
    const broker = await this.world.connect(this.id);
    await this.use(() => broker.share({ kind: 'heartbeat', ...member, ...join }));
    for (let emptyFetches = 0; emptyFetches < 3; emptyFetches += 1) {
      const { partitions } = await this.use(() =>
        broker.share({ kind: 'fetch', ...member, ...limits }),
      );
      const acquired = partitions.flatMap((one) => one.acquired ?? []);
      if (acquired.length === 0) continue;
      const jobs = (await this.read('jobs')).filter(
        ([offset, , value]) =>
          !held.includes(value!) &&
          acquired.some(
            ({ firstOffset, lastOffset }) => offset >= firstOffset && offset <= lastOffset,
          ),
      );
      const acknowledgements = jobs.map(([offset]) => ({
        firstOffset: offset,
        lastOffset: offset,
        types: ['accept' as const],
      }));
      const request = {
        ...member,
        partitions: [{ topic: 'jobs', partition: 0, acknowledgements }],
      };
      await this.use(() => broker.share({ kind: 'acknowledge', ...request }));
      done.push(...jobs.map(([, , value]) => value!));
      emptyFetches = -1;
    }
    await broker.close();
    return done;
  }
}

export class Operator {
  /** The values that were exported or restored. */
  readonly saved = new Set<string>();
  /** The `restore` commands that were printed for later use. */
  readonly notes: string[] = [];
  /** The brokers whose client listeners the operator cannot reach. */
  readonly hidden = new Set<number>();
  /** Why each broker has exited. */
  readonly exits = new Map<number, string>();
  private readonly world: ArchiveWorld;
  private readonly topics: readonly string[];
  private copies = 0;

  constructor(world: ArchiveWorld, topics: readonly string[]) {
    this.world = world;
    this.topics = topics;
    for (const id of world.cluster.ids) if (world.cluster.isRunning(id)) this.watch(id);
  }

  async start(id: number): Promise<void> {
    await this.world.cluster.startBroker(id);
    this.watch(id);
  }

  private watch(id: number): void {
    const { cluster, simulation } = this.world;
    void cluster.node(id).excluded.then(({ message }) => {
      this.exits.set(id, message);
      simulation.after(0, () => cluster.kill(id));
    });
  }

  /** Runs `cluster recover`, or only its first `steps`. Returns the message if it refuses. */
  async recover(id: number, steps = Infinity): Promise<string | undefined> {
    const { cluster, simulation } = this.world;
    const client = new BrokerClient(this.world, id);
    const plan = await client.use((broker) => broker.ask(recoverCluster, {}));
    try {
      await requireLost(plan, await cluster.broker(id).describeCluster(), [], async (url) => {
        const other = cluster.ids.find((one) => new URL(url).hostname === hostOf(one))!;
        const responds = cluster.isRunning(other) && !this.hidden.has(other);
        return responds ? cluster.broker(other).describeCluster() : undefined;
      });
    } catch (error) {
      if (error instanceof CliError) return error.message;
      throw error;
    }
    const objection = plan.partitionCount > 0 ? objectionTo(plan, undefined) : undefined;
    if (objection !== undefined) return objection.message;
    if (steps === Infinity) await recover(cluster.broker(id), simulation);
    for (let left = steps === Infinity ? 0 : steps; left > 0; left -= 1) {
      await client.use((broker) => broker.ask(recoverCluster, { lost: plan.lost }));
      await client.sleep(200);
    }
    return undefined;
  }

  /** Follows the advice of `cluster health` on one broker until it has nothing to report. */
  async followAdvice(id: number): Promise<void> {
    const { world } = this;
    let reasons: readonly string[] = [];
    for (let [round, quietRounds] = [0, 0]; round < ROUNDS_MAX; round += 1) {
      await world.sleep(1500);
      const health = await world.cluster.broker(id).clusterHealth();
      reasons = health.reasons;
      quietRounds = health.isHealthy ? quietRounds + 1 : 0;
      if (quietRounds === 2) return;
      for (const [at, command] of (health.commands ?? []).entries()) {
        if (await this.follow(id, reasons[at]!, command)) break;
      }
    }
    assert.fail(`The advice does not lead to a healthy cluster: ${reasons.join(' ')}`);
  }

  /** Returns false if the command only shows something. */
  private async follow(id: number, reason: string, command: string): Promise<boolean> {
    const { world } = this;
    const [, , first, second, operand] = command.split(' ');
    if (first === 'cluster' && second === 'recover') await this.recover(id);
    else if (first === 'archive' && second === 'repair') await this.repair(id, operand);
    else if (first === 'restore') await this.restore(id, command);
    else if (first === 'log') {
      const broker = Number(/broker (\d+)/.exec(reason)![1]);
      const disk = world.simulation.disk(hostOf(broker));
      const path = `${DATA_DIRECTORY}/set-aside`;
      const copies = await disk.list(path).catch(() => []);
      for (const { name } of copies) await this.export(broker, `${path}/${name}`);
      if (copies.length > 0) await removeDirectory({ disk, path });
    } else if (first === 'broker' && second === 'replace') {
      const lost = Number(operand);
      if (world.cluster.isRunning(lost)) world.cluster.kill(lost);
      await replaceBroker(world, lost);
      if (`${reason} ${this.exits.get(lost)}`.includes('log export')) await this.export(lost);
    } else return false;
    return true;
  }

  private async repair(id: number, name: string | undefined): Promise<void> {
    const { use } = new BrokerClient(this.world, id);
    const loads = await use((broker) => broker.ask(listLoads, {}));
    const all = loads.flatMap((load) => ('own' in load && load.own.archive?.diverged) || []);
    for (const one of name === undefined ? all : [name]) {
      const request = { topic: one.split('/')[0]!, partition: 0, mode: 'repair' } as const;
      const text = describeRepair(one, await use((broker) => broker.ask(repairArchive, request)));
      this.notes.push(...(/npx flotilla restore .*/.exec(text) ?? []));
    }
  }

  /** Runs a printed `restore` command, and returns the values of the copy. */
  async restore(id: number, command: string): Promise<string[]> {
    const { world } = this;
    const client = new BrokerClient(world, id);
    const [folder, topic] = [/--from s3:\/\/bucket\/?(\S*)/, /--topic[ =](\S+)/].map(
      (pattern) => pattern.exec(command)![1]!,
    ) as [string, string];
    const bucket = new MemoryBucket();
    const prefix = folder === '' ? '' : `${folder}/`;
    for (const key of world.bucket.keys(prefix))
      bucket.objects.set(key.slice(prefix.length), world.bucket.objects.get(key)!);
    const source = await ArchiveReader.find(bucket.store());
    const ignore = (): void => undefined;
    const job = {
      source,
      use: client.use,
      warn: ignore,
      progress: ignore,
      now: () => world.nowMs,
      sleep: (ms: number) => world.sleep(ms),
    };
    const as = `copy-${(this.copies += 1)}`;
    assert.equal((await restore(job, { topic, as })).omittedRecords, 0);
    const values = await client.values(as);
    for (const value of values) this.saved.add(value);
    return values;
  }

  async export(id: number, directory = DATA_DIRECTORY): Promise<void> {
    const { simulation } = this.world;
    const disk = simulation.disk(hostOf(id));
    if (!disk.describe().some((line) => line.startsWith(directory))) return;
    for (const topic of this.topics) {
      await new LogExport(directory, topic, {
        disk,
        clock: simulation.clock('cli'),
        random: simulation.random('export'),
        write: async (_from, records) => {
          for (const { value } of records)
            this.saved.add(new TextDecoder().decode(value ?? undefined));
        },
        notice: () => undefined,
        fault: (text) => assert.fail(text),
      })
        .run()
        .catch((error: unknown) => {
          if (!(error instanceof StorageRefused)) throw error;
        });
    }
  }
}
