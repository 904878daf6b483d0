/**
 * Starts the benchmark's baseline pipeline, which replicates data without any broker logic.
 * Flotilla's throughput is compared with this upper bound, which the code calls `ceil` (for
 * ceiling).
 *
 * This process is the client. The leader and its followers run as separate processes (replica.ts).
 */
import { remove } from 'fs-extra/esm';
import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ChildProcess } from 'node:child_process';
import type { Send } from '../load-generator.ts';
import { forkScript } from '../fork-child-script.ts';
import type { Durability } from './append-file.ts';
import { connectTcp, connectWebSocket, type ClientConnection } from './client-connection.ts';
import { makeFrame } from './frame-splitter.ts';
import type { ClientTransport, ReplicaCommand, ReplicaSetup, ReplicaReport } from './replica.ts';

export interface CeilShape {
  readonly batchBytes: number;
  readonly replicas: number;
  readonly durability: Durability;
  readonly leg: ClientTransport;
  /**
   * The files are written to a new subdirectory of this directory. The subdirectory is removed at
   * the end.
   */
  readonly directory?: string;
}

/**
 * The number of distinct payloads that the client sends in rotation. The produce benchmark uses the
 * same number, so that caching does not favor either benchmark.
 */
const FRAMES = 8;
const OVER = 'the baseline pipeline exited before it responded';

export class Pipeline {
  private readonly replicas: readonly ChildProcess[];
  private readonly directory: string;
  private readonly frames: readonly Buffer[];
  private connection: ClientConnection | undefined;
  private readonly waiting: ((error?: unknown) => void)[] = [];
  private committedCount = 0;
  private head = 0;
  private isOver = false;

  private constructor(replicas: readonly ChildProcess[], directory: string, batchBytes: number) {
    this.replicas = replicas;
    this.directory = directory;
    this.frames = Array.from({ length: FRAMES }, (_, i) => makeFrame(payload(batchBytes, i)));
  }

  static async start(shape: CeilShape): Promise<Pipeline> {
    const directory = await mkdtemp(join(shape.directory ?? tmpdir(), 'flotilla-ceil-'));
    const replicas = Array.from({ length: shape.replicas }, () =>
      forkScript(import.meta.url, 'replica'),
    );
    const ceil = new Pipeline(replicas, directory, shape.batchBytes);
    try {
      await ceil.connect(shape);
      return ceil;
    } catch (error) {
      await ceil.stop();
      throw error;
    }
  }

  readonly send: Send = (sequence, done) => {
    if (this.isOver) return done(new Error(OVER));
    this.waiting.push(done);
    this.connection!.send(this.frames[sequence % FRAMES]!);
  };

  /** Starts measuring CPU time. */
  measure(): void {
    for (const replica of this.replicas) replica.send('measure' satisfies ReplicaCommand);
  }

  /** The CPU time of each replica in microseconds since `measure` was called, leader first. */
  cpuMicros(): Promise<number[]> {
    return Promise.all(
      this.replicas.map(async (replica) => {
        const measured = reportOf(replica, 'measured');
        replica.send('report' satisfies ReplicaCommand);
        return (await measured).cpuMicros;
      }),
    );
  }

  /** Stops all processes and removes their files. */
  async stop(): Promise<void> {
    this.connection?.close();
    await Promise.all(this.replicas.map(end));
    await remove(this.directory);
  }

  private async connect(shape: CeilShape): Promise<void> {
    const order = (index: number, leg: ClientTransport, followerPorts: number[]): ReplicaSetup => ({
      path: join(this.directory, `${index}.log`),
      durability: shape.durability,
      leg,
      followerPorts,
    });
    const [leader, ...followers] = this.replicas;
    const followerPorts = await Promise.all(
      followers.map((follower, i) => listen(follower, order(i + 1, 'tcp', []))),
    );
    const port = await listen(leader!, order(0, shape.leg, followerPorts));
    const open = shape.leg === 'ws' ? connectWebSocket : connectTcp;
    this.connection = await open(port, {
      committed: (count) => this.commit(count),
      closed: () => this.fail(),
    });
  }

  private commit(count: number): void {
    // Frames are acknowledged in order, so the cumulative count shows which frames are committed.
    while (this.committedCount < count) {
      this.committedCount += 1;
      const done = this.waiting[this.head]!;
      this.head += 1;
      done();
    }
    if (this.head > 4096) {
      this.waiting.splice(0, this.head);
      this.head = 0;
    }
  }

  private fail(): void {
    this.isOver = true;
    for (const done of this.waiting.splice(0).slice(this.head)) {
      done(new Error(OVER));
    }
    this.head = 0;
  }
}

function listen(replica: ChildProcess, order: ReplicaSetup): Promise<number> {
  const listening = reportOf(replica, 'listening').then((report) => report.port);
  replica.send(order satisfies ReplicaCommand);
  return listening;
}

function reportOf<K extends ReplicaReport['kind']>(
  replica: ChildProcess,
  kind: K,
): Promise<Extract<ReplicaReport, { kind: K }>> {
  return new Promise((resolve, reject) => {
    if (hasEnded(replica)) throw new Error(OVER);
    const exited = (): void => reject(new Error(OVER));
    replica.once('exit', exited);
    const received = (report: ReplicaReport): void => {
      if (report.kind !== kind) return;
      replica.off('message', received);
      replica.off('exit', exited);
      resolve(report as Extract<ReplicaReport, { kind: K }>);
    };
    replica.on('message', received);
  });
}

function hasEnded(replica: ChildProcess): boolean {
  return replica.exitCode !== null || replica.signalCode !== null;
}

/** Stops a replica process by closing its IPC channel, and waits for it to exit. */
function end(replica: ChildProcess): Promise<void> {
  return new Promise((resolve) => {
    if (hasEnded(replica)) return resolve();
    replica.once('exit', () => resolve());
    if (replica.connected) replica.disconnect();
  });
}

function payload(bytes: number, fill: number): Buffer {
  return Buffer.alloc(bytes, `flotilla ceil ${fill} `);
}
