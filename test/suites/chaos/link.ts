/**
 * A faulty network link between two endpoints. Each direction can be stalled, or delayed by a
 * random time per chunk. As in TCP, order is preserved within a connection but not between
 * connections. Data sent before an endpoint disconnects is still delivered, with the same delay.
 */
import type { Socket } from 'node:net';
import type { Random } from '../../../src/platform/random.ts';
import { resetSocket } from '../../../src/transport/socket-reset.ts';

const QUEUED_BYTES_MAX = 4 << 20;

export type Direction = 'there' | 'back';

interface Flow {
  isHeld: boolean;
  delayMs: readonly [least: number, most: number];
}

const HEALTHY: Readonly<Flow> = { isHeld: false, delayMs: [0, 0] };

export class Link {
  readonly name: string;
  private readonly random: Random;
  /**
   * The state of each direction. Between brokers, `there` runs from the lower broker id to the
   * higher one. On a client's link, it runs from the client to the broker.
   */
  private readonly flows: Record<Direction, Flow> = { there: { ...HEALTHY }, back: { ...HEALTHY } };
  private readonly pairs = new Set<Pair>();

  constructor(name: string, random: Random) {
    this.name = name;
    this.random = random;
  }

  get connections(): number {
    return this.pairs.size;
  }

  /**
   * Routes a connection through this link. `dialer` is the socket of the connecting side, and
   * `listener` is the socket of the accepting side.
   *
   * `sentAlready` holds bytes that were already read from `dialer`, which are forwarded first.
   * `speaks` says which of the link's two directions runs from `dialer` to `listener`.
   */
  join(
    dialer: Socket,
    listener: Socket,
    sentAlready: Uint8Array,
    speaks: Direction = 'there',
  ): void {
    const hears = speaks === 'there' ? 'back' : 'there';
    const drawDelayMs = (direction: Direction) => (): number =>
      this.random.integer(...this.flows[direction].delayMs);
    const isHeld = (direction: Direction) => (): boolean => this.flows[direction].isHeld;
    const pair: Pair = {
      dialer,
      listener,
      pipes: [
        new Pipe(dialer, listener, drawDelayMs(speaks), isHeld(speaks)),
        new Pipe(listener, dialer, drawDelayMs(hears), isHeld(hears)),
      ],
    };
    if (sentAlready.length > 0) pair.pipes[0].push(sentAlready);
    this.pairs.add(pair);
    const forget = (): void => {
      if (dialer.closed && listener.closed) this.pairs.delete(pair);
    };
    dialer.on('close', forget);
    listener.on('close', forget);
  }

  delay(least: number, most: number): void {
    for (const flow of Object.values(this.flows)) flow.delayMs = [least, most];
  }

  /** Stalls these directions, including on new connections. */
  hold(...directions: readonly Direction[]): void {
    for (const direction of directions) this.flows[direction].isHeld = true;
  }

  /** Removes all faults, and delivers the held data. */
  heal(): void {
    for (const flow of Object.values(this.flows)) Object.assign(flow, HEALTHY);
    for (const pair of this.pairs) for (const pipe of pair.pipes) pipe.pump();
  }

  /** Resets both ends, and drops the data in flight. */
  cut(): void {
    for (const { dialer, listener, pipes } of this.pairs) {
      for (const pipe of pipes) pipe.drop();
      resetSocket(dialer);
      resetSocket(listener);
    }
  }

  /**
   * Resets each connection only at the end that opened it. The data in flight still reaches the
   * other end, so it can arrive at the same time as data from a new connection.
   */
  tear(): void {
    for (const { dialer } of this.pairs) resetSocket(dialer);
  }
}

interface Pair {
  readonly dialer: Socket;
  readonly listener: Socket;
  readonly pipes: readonly [Pipe, Pipe];
}

/** One direction of one connection. */
class Pipe {
  private readonly source: Socket;
  private readonly sink: Socket;
  private readonly drawDelayMs: () => number;
  private readonly isHeld: () => boolean;
  /** `undefined` marks the end of the stream. */
  private queue: { readonly bytes: Uint8Array | undefined; readonly dueMs: number }[] = [];
  private queuedBytes = 0;
  private lastDueMs = 0;
  private timer: NodeJS.Timeout | undefined;
  private hasEnded = false;
  private isDropped = false;

  constructor(source: Socket, sink: Socket, drawDelayMs: () => number, isHeld: () => boolean) {
    this.source = source;
    this.sink = sink;
    this.drawDelayMs = drawDelayMs;
    this.isHeld = isHeld;
    source.setNoDelay(true);
    source.on('data', (bytes: Buffer) => this.push(bytes));
    source.on('error', () => undefined);
    source.on('end', () => this.end());
    source.on('close', () => this.closed());
    sink.on('drain', () => this.pump());
    sink.on('close', () => this.drop());
  }

  push(bytes: Uint8Array | undefined): void {
    if (this.isDropped) return;
    this.lastDueMs = Math.max(this.lastDueMs, performance.now() + this.drawDelayMs());
    this.queue.push({ bytes, dueMs: this.lastDueMs });
    this.queuedBytes += bytes?.length ?? 0;
    if (this.queuedBytes > QUEUED_BYTES_MAX) this.source.pause();
    this.pump();
  }

  /** Forwards the chunks that are due. */
  pump(): void {
    clearTimeout(this.timer);
    this.timer = undefined;
    while (!this.isHeld()) {
      const next = this.queue[0];
      if (next === undefined || this.sink.writableNeedDrain) break;
      const waitMs = next.dueMs - performance.now();
      if (waitMs > 0) {
        this.timer = setTimeout(() => this.pump(), Math.ceil(waitMs));
        break;
      }
      this.queue.shift();
      this.queuedBytes -= next.bytes?.length ?? 0;
      if (next.bytes === undefined) this.passEnd();
      else this.sink.write(next.bytes);
    }
    if (this.queuedBytes <= QUEUED_BYTES_MAX && this.source.isPaused()) this.source.resume();
  }

  /**
   * Called when the destination socket has closed. Discards the queued data, but keeps reading from
   * the source socket to detect when that socket ends.
   */
  drop(): void {
    clearTimeout(this.timer);
    this.isDropped = true;
    this.queue = [];
    this.queuedBytes = 0;
    this.source.resume();
  }

  private end(): void {
    if (this.hasEnded) return;
    this.hasEnded = true;
    this.push(undefined);
  }

  /** Called when the source socket is fully closed, as opposed to half-closed. */
  private closed(): void {
    if (!this.hasEnded) this.end();
    else if (this.queue.length === 0 && !this.isDropped) this.sink.destroySoon();
  }

  private passEnd(): void {
    if (this.source.closed) this.sink.destroySoon();
    else this.sink.end();
  }
}
