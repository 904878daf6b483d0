/**
 * A network without faults and with any bandwidth, for threads with cores. As on a real socket, the frames of a turn leave in one
 * write, and one read takes all that has arrived.
 */
import {
  NetworkFault,
  type Address,
  type Connection,
  type ConnectionHandlers,
  type Network,
} from '../../src/platform/network.ts';
import type { Core, Cores } from './cores.ts';
import type { Costs } from './costs.ts';

const WIRE_MS = 0.05;
/** Node reads so much at once, and the frames are views of it. */
const READ_BYTES = 64 * 1024;

type Frame = readonly Uint8Array[];

interface World {
  readonly cores: Cores;
  readonly costs: Costs;
}

export class TimedNetwork {
  private readonly world: World;
  private readonly servers = new Map<string, { core: Core; accept: (end: End) => void }>();

  constructor(world: World) {
    this.world = world;
  }

  node(host: string, core: Core): Network {
    return {
      listen: ({ port }, accept) => {
        this.servers.set(`${host}:${port}`, { core, accept });
        return Promise.resolve({ address: { host, port }, close: () => Promise.resolve() });
      },
      connect: (address) =>
        new Promise((resolve, reject) => {
          const server = this.servers.get(`${address.host}:${address.port}`);
          if (server === undefined) return reject(new NetworkFault('refused', 'nobody listens'));
          const near = new End(this.world, core, address);
          const far = new End(this.world, server.core, { host, port: 1 });
          [near.other, far.other] = [far, near];
          server.core.post(() => server.accept(far));
          core.post(() => resolve(near));
        }),
    };
  }
}

class End implements Connection {
  readonly remote: Address;
  readonly bufferedBytes = 0;
  other!: End;
  private readonly world: World;
  private readonly core: Core;
  private handlers: ConnectionHandlers | undefined;
  private unsent: Frame[] = [];
  private unread: Uint8Array[] = [];
  private isReadDue = false;
  private isPaused = false;
  private isClosed = false;

  constructor(world: World, core: Core, remote: Address) {
    this.world = world;
    this.core = core;
    this.remote = remote;
  }

  handle(handlers: ConnectionHandlers): void {
    this.handlers = handlers;
    this.readSoon();
  }

  send(chunks: Frame): boolean {
    if (this.unsent.push(chunks) === 1) this.core.atEndOfTurn(() => this.write());
    return true;
  }

  pause(): void {
    this.isPaused = true;
  }

  resume(): void {
    this.isPaused = false;
    this.readSoon();
  }

  close(reason: string): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.core.post(() => this.handlers?.closed(reason));
    this.core.atEndOfTurn(() =>
      this.world.cores.after(2 * WIRE_MS, () => this.other.close(reason)),
    );
  }

  private write(): void {
    const { unsent, other } = this;
    this.unsent = [];
    let bytes = 0;
    for (const frame of unsent) bytes += sizeOf(frame);
    this.charge(unsent.length, bytes);
    this.handlers?.written?.();
    this.world.cores.after(WIRE_MS, () => {
      other.unread.push(...copied(unsent, bytes));
      other.readSoon();
    });
  }

  private readSoon(): void {
    if (this.isReadDue || this.unread.length === 0) return;
    this.isReadDue = true;
    this.core.post(() => this.read());
  }

  private read(): void {
    const { unread } = this;
    this.isReadDue = false;
    let [frames, bytes] = [0, 0];
    while (frames < unread.length && bytes < READ_BYTES) {
      if (this.handlers === undefined || this.isPaused || this.isClosed) break;
      bytes += unread[frames]!.length;
      this.handlers.frame(unread[frames++]!);
    }
    if (frames === 0) return;
    this.charge(frames, bytes);
    this.unread = unread.slice(frames);
    this.readSoon();
  }

  private charge(frames: number, bytes: number): void {
    const { socketUs, frameUs, kibUs } = this.world.costs;
    this.core.charge(socketUs + frames * frameUs + (bytes / 1024) * kibUs);
  }
}

function sizeOf(frame: Frame): number {
  let bytes = 0;
  for (const chunk of frame) bytes += chunk.length;
  return bytes;
}

function copied(frames: readonly Frame[], bytes: number): Uint8Array[] {
  let [read, at, left] = [new Uint8Array(0), 0, bytes];
  return frames.map((frame) => {
    const size = sizeOf(frame);
    if (at + size > read.length) {
      [read, at] = [new Uint8Array(Math.max(size, Math.min(left, READ_BYTES))), 0];
    }
    for (const chunk of frame) {
      read.set(chunk, at);
      at += chunk.length;
    }
    left -= size;
    return read.subarray(at - size, at);
  });
}
