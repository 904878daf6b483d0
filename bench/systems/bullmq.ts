/**
 * Runs BullMQ with a dedicated Redis server. Install BullMQ with `npm run bench -- --install`, and
 * Redis from the Debian package.
 */
import { mkdtempSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { removeSync } from 'fs-extra/esm';
import { freePorts, HOST } from '../../test/support/free-ports.ts';
import { ServerProcess } from './server-process.ts';

/**
 * The parts of BullMQ's API that the benchmark uses. They are declared here because BullMQ is not a
 * dependency of this project.
 */
interface BullMq {
  readonly Queue: new (name: string, options: object) => BullQueue;
  readonly Worker: new (
    name: string,
    handle: (job: { data: number }) => Promise<void>,
    options: object,
  ) => { on(event: 'completed', listener: () => void): void; close(): Promise<void> };
}

interface BullQueue {
  readonly name: string;
  add(name: string, data: number, options?: { delay: number }): Promise<unknown>;
  addBulk(jobs: readonly { name: string; data: number }[]): Promise<unknown>;
  close(): Promise<void>;
}

/**
 * How Redis persists its data. `snapshots` is the Redis default, which has no append-only file. The
 * other values enable that file and set `appendfsync`.
 */
type Persistence = 'snapshots' | 'everysec' | 'always';

export class BullMqOnRedis implements AsyncDisposable {
  private readonly library: BullMq;
  private readonly redis: ServerProcess;
  private readonly directory: string;
  private readonly connection: object;

  private constructor(path: string, port: number, persistence: Persistence) {
    this.library = createRequire(path)('bullmq') as BullMq;
    this.directory = mkdtempSync(join(tmpdir(), 'flotilla-bench-redis-'));
    this.connection = { host: HOST, port };
    const options =
      persistence === 'snapshots' ? [] : ['--appendonly', 'yes', '--appendfsync', persistence];
    const place = ['--bind', HOST, '--port', String(port), '--dir', this.directory];
    const command = ['redis-server', ...place, ...options];
    this.redis = new ServerProcess('Redis', command, join(this.directory, 'redis.log'));
  }

  static async start(path: string, persistence: Persistence): Promise<BullMqOnRedis> {
    const [port] = await freePorts(1);
    const system = new BullMqOnRedis(path, port!, persistence);
    await sleep(1000);
    system.redis.assertRuns();
    return system;
  }

  /**
   * Creates a queue that removes completed jobs, so that earlier rounds of the benchmark leave no
   * jobs in Redis.
   */
  queue(name: string): BullQueue {
    const defaultJobOptions = { removeOnComplete: true };
    return new this.library.Queue(name, { connection: this.connection, defaultJobOptions });
  }

  /**
   * Runs a BullMQ worker on the queue, and resolves once `count` jobs have been marked as completed
   * in Redis.
   */
  async work(
    { name }: BullQueue,
    { count, concurrency }: { readonly count: number; readonly concurrency: number },
    handle: (job: number) => Promise<void>,
  ): Promise<void> {
    const options = { connection: this.connection, concurrency };
    const worker = new this.library.Worker(name, ({ data }) => handle(data), options);
    let left = count;
    await new Promise<void>((resolve) => {
      worker.on('completed', () => {
        left -= 1;
        if (left === 0) resolve();
      });
    });
    await worker.close();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.redis.stop();
    removeSync(this.directory);
  }
}
