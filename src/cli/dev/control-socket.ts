/**
 * The control channel from `dev restart` and `dev kill` to the running `flotilla dev`. Each side
 * sends one line of JSON. It is a Unix socket, so that other users and web pages cannot reach it.
 */
import { removeSync } from 'fs-extra/esm';
import { createConnection, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { CliError } from '../cli-error.ts';
import { problemOf } from '../../model/problem.ts';

export interface ControlRequest {
  readonly command: 'restart' | 'kill';
  readonly nodeId: number;
}

/** Carries out a request, and returns the message to print. */
type Handler = (nodeId: number, command: ControlRequest['command']) => Promise<string>;

type ControlReply =
  | { readonly ok: true; readonly message: string }
  | { readonly ok: false; readonly message: string; readonly next?: string };

export interface ControlServer {
  close(): void;
}

/**
 * The length limit for the path of a Unix socket. If a path in the data directory would be too
 * long, the socket is created in the temporary directory.
 */
const SOCKET_PATH_BYTES_MAX = 100;
const REQUEST_CHARACTERS_MAX = 1000;

export function controlPath(directory: string): string {
  if (process.platform === 'win32') return `\\\\.\\pipe\\flotilla-dev-${process.pid}`;
  const path = join(directory, 'dev.sock');
  if (Buffer.byteLength(path) <= SOCKET_PATH_BYTES_MAX) return path;
  return join(tmpdir(), `flotilla-dev-${process.pid}.sock`);
}

export async function serveControl(path: string, handle: Handler): Promise<ControlServer> {
  // This process holds the directory lock, so an existing socket is stale.
  removeSocket(path);
  const server = createServer((socket) => {
    socket.on('error', () => socket.destroy());
    void respond(socket, handle);
  });
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    server.listen(path, resolve);
  });
  server.unref();
  return {
    close: () => {
      server.close();
      removeSocket(path);
    },
  };
}

/** A named pipe on Windows is not a file, and disappears with its server. */
function removeSocket(path: string): void {
  if (process.platform !== 'win32') removeSync(path);
}

async function respond(socket: Socket, handle: Handler): Promise<void> {
  const reply = await readLine(socket)
    .then(async (line): Promise<ControlReply> => {
      const { command, nodeId } = JSON.parse(line) as ControlRequest;
      if (command !== 'restart' && command !== 'kill')
        return { ok: false, message: 'Unknown request.' };
      return { ok: true, message: await handle(nodeId, command) };
    })
    .catch((error: unknown): ControlReply => {
      const { text: message, next = (error as CliError).next } = problemOf(error);
      return { ok: false, message, ...(next === undefined ? {} : { next }) };
    });
  socket.end(`${JSON.stringify(reply)}\n`);
}

/**
 * Sends a request to the running `flotilla dev` process and returns its response. Throws if that
 * process rejects the request.
 */
export async function sendControlRequest(path: string, request: ControlRequest): Promise<string> {
  const socket = createConnection(path);
  try {
    await new Promise<void>((resolve, reject) => {
      socket.once('connect', resolve);
      socket.once('error', reject);
    });
    socket.write(`${JSON.stringify(request)}\n`);
    const reply = JSON.parse(await readLine(socket)) as ControlReply;
    if (!reply.ok) throw new CliError(reply.message, reply.next);
    return reply.message;
  } catch (error) {
    if (error instanceof CliError) throw error;
    throw new CliError(
      'The running "flotilla dev" does not respond.',
      'wait until it is ready, or stop it and run: npx flotilla dev',
    );
  } finally {
    socket.destroy();
  }
}

async function readLine(socket: Socket): Promise<string> {
  let characters = 0;
  socket.on('data', (chunk: Buffer) => {
    characters += chunk.length;
    if (characters > REQUEST_CHARACTERS_MAX) socket.destroy();
  });
  for await (const line of createInterface({ input: socket, crlfDelay: Infinity })) return line;
  throw new Error('The connection closed in the middle of a line.');
}
