/** BullMQ on a Redis of its own. BullMQ comes with `npm run bench -- --install`, Redis from Debian. */
import { mkdtempSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { removeSync } from 'fs-extra/esm';
import { freePorts, HOST } from '../../test/support/free-ports.ts';
import { ServerProcess } from './server-process.ts';

/** What this needs of BullMQ, which is no dependency of the project. */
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

/** `snapshots` is the default of Redis: no append-only file. */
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

  /** It keeps no finished jobs, so that later rounds find Redis as the first did. */
  queue(name: string): BullQueue {
    const defaultJobOptions = { removeOnComplete: true };
    return new this.library.Queue(name, { connection: this.connection, defaultJobOptions });
  }

  /** Resolves when Redis knows that `count` jobs are done. */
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
