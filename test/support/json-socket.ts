/** A bare WebSocket that collects its JSON frames. */
import { once } from 'node:events';
import { WebSocket } from 'ws';

export interface JsonFrame {
  readonly id?: unknown;
  readonly partition?: number;
  readonly offset?: number;
  readonly key?: string | null;
  readonly value?: string | null;
  readonly ack?: string;
  readonly position?: string;
  readonly pong?: number;
  readonly error?: { readonly name: string; readonly message: string };
}

export interface JsonClient extends Disposable {
  readonly socket: WebSocket;
  readonly frames: JsonFrame[];
  /** Resolves with the close code. */
  readonly closed: Promise<number>;
  readonly send: (frame: unknown) => void;
}

export interface JsonClientOptions {
  readonly protocols?: string[];
  readonly headers?: Record<string, string>;
  /** Acknowledges each record at once. */
  readonly acks?: boolean;
  /** Answers no pings, like a dead connection or a program that blocks. */
  readonly isSilent?: boolean;
}

export async function jsonClient(
  url: string,
  options: JsonClientOptions = {},
): Promise<JsonClient> {
  const { protocols = [], headers = {}, isSilent = false } = options;
  const socket = new WebSocket(url, protocols, { headers, autoPong: !isSilent });
  const frames: JsonFrame[] = [];
  const send = (frame: unknown): void =>
    socket.send(typeof frame === 'string' ? frame : JSON.stringify(frame));
  socket.on('message', (data: Buffer, isBinary) => {
    if (isBinary) throw new Error('The broker has sent a binary frame.');
    const frame = JSON.parse(data.toString()) as JsonFrame;
    frames.push(frame);
    if (options.acks && frame.ack) send({ ack: frame.ack });
  });
  const closed = new Promise<number>((resolve) => socket.once('close', resolve));
  await once(socket, 'open');
  return { socket, frames, closed, send, [Symbol.dispose]: () => socket.terminate() };
}

/** Waits for the end, and returns the close code, the error's name and its message. */
export async function endOf({ closed, frames }: JsonClient): Promise<string> {
  const code = await closed;
  const { error } = frames.findLast((frame) => frame.error) ?? {};
  return error ? `${code} ${error.name}: ${error.message}` : String(code);
}
