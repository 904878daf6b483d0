/** Sends the body of an HTTP response through a `SendQueue`, as if the response were a connection. */
import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { takenBytesOf, type WritingSocket } from '../../../base/socket-write-progress.ts';
import { copyIfSmallView } from '../../../base/bytes.ts';
import type { Clock } from '../../../platform/clock.ts';
import { Condition } from '../../../platform/timers.ts';
import type { ResponseMemory } from '../../memory/response-memory.ts';
import {
  type SendQueueLimits,
  type OutgoingConnection,
  SendQueue,
} from '../../memory/send-queue.ts';
import { TlsBuffer } from '../../memory/tls-buffer.ts';

/** A keep-alive socket keeps its buffer from one response to the next. */
const TLS_BUFFERS = new WeakMap<Socket, TlsBuffer>();

export class ResponseStream implements OutgoingConnection {
  readonly remote: OutgoingConnection['remote'];
  readonly tlsBuffer: TlsBuffer | undefined;
  readonly sendQueue: SendQueue;
  private readonly response: ServerResponse;
  private readonly flow: Condition;
  private writes = 0;

  constructor(
    response: ServerResponse,
    modules: { readonly clock: Clock; readonly memory: ResponseMemory },
    { stallMsMax }: Pick<SendQueueLimits, 'stallMsMax'>,
  ) {
    this.response = response;
    this.remote = { host: response.req.socket.remoteAddress };
    this.tlsBuffer = tlsBufferOf(response.req.socket, modules.memory);
    this.flow = new Condition(modules.clock);
    // A handler sends nothing more until there is room, so it needs no limit on unsent bytes.
    const limits = {
      stallMsMax,
      unsentBytesMax: Infinity,
      pushBytesMax: modules.memory.sliceBytes,
    };
    this.sendQueue = new SendQueue(this, modules, limits, {
      giveUp: () => response.destroy(),
      flowed: () => this.flow.notifyAll(),
    });
    if (response.destroyed) this.sendQueue.stop();
    else response.once('close', () => this.sendQueue.stop());
  }

  get bufferedBytes(): number {
    return this.writes === 0 ? 0 : this.response.writableLength;
  }

  get takenBytes(): number {
    return takenBytesOf(this.response.req.socket as WritingSocket);
  }

  send(chunks: readonly Uint8Array[]): boolean {
    for (const chunk of chunks) if (chunk.length > 0) this.sendPart(chunk);
    return true;
  }

  sendPart(part: Uint8Array): void {
    // Behind unsent bytes, each small part would keep a block of Node's buffer pool alive.
    const bytes = this.bufferedBytes > 0 ? copyIfSmallView(part) : part;
    this.writes += 1;
    this.response.write(bytes, this.written);
  }

  /** Returns undefined if there is room already. Disconnects a client that stops reading. */
  untilRoom(signal: AbortSignal): Promise<unknown> | undefined {
    if (this.sendQueue.hasCapacityWith(0)) return undefined;
    this.sendQueue.awaitCapacity();
    return this.flow.wait({ until: () => this.sendQueue.hasCapacityWith(0), signal });
  }

  /** Calls `end` when the response has been given everything, unless it closes first. */
  whenSent(end: () => void): void {
    if (this.sendQueue.isEmpty) return end();
    void this.flow.wait({ until: () => this.sendQueue.isEmpty }).then(end);
  }

  private readonly written = (error?: Error | null): void => {
    this.writes -= 1;
    if (error) return this.sendQueue.stop();
    this.sendQueue.written();
    this.flow.notifyAll();
  };
}

function tlsBufferOf(socket: Socket, memory: ResponseMemory): TlsBuffer | undefined {
  if (!('encrypted' in socket) || socket.destroyed) return undefined;
  const known = TLS_BUFFERS.get(socket);
  if (known !== undefined) return known;
  const buffer = new TlsBuffer(memory);
  TLS_BUFFERS.set(socket, buffer);
  socket.once('close', () => buffer.free());
  return buffer;
}
