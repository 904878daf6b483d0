/**
 * A minimal HTTP/1.1 client that sends one request at a time on each connection. The benchmark runs
 * on the same machine as the servers. It avoids `fetch`, which would use more CPU than the servers
 * do.
 */
import { connect, type Socket } from 'node:net';

interface Connection {
  readonly socket: Socket;
  received: string;
  respond: ((status: number) => void) | undefined;
}

/**
 * The maximum number of requests in flight. Further requests are queued, so that an overloaded
 * server is not flooded with new connections.
 */
const REQUESTS_MAX = 256;

export class HttpPool implements Disposable {
  private readonly port: number;
  private readonly idle: Connection[] = [];
  private readonly sockets = new Set<Socket>();
  private readonly waiting: (() => void)[] = [];
  private inFlight = 0;

  constructor(port: number) {
    this.port = port;
  }

  /** Sends ASCII text to a stream, and rejects unless the response has a 2xx status. */
  async send(method: 'PUT' | 'POST', name: string, body = ''): Promise<void> {
    if (this.inFlight < REQUESTS_MAX) this.inFlight += 1;
    else await new Promise<void>((resolve) => this.waiting.push(resolve));
    const connection = this.idle.pop() ?? this.open();
    const status = await new Promise<number>((resolve) => {
      connection.respond = resolve;
      connection.socket.write(
        `${method} /v1/stream/${name} HTTP/1.1\r\nHost: 127.0.0.1:${this.port}\r\nContent-Type: text/plain\r\nContent-Length: ${body.length}\r\n\r\n${body}`,
        'latin1',
      );
    });
    const next = this.waiting.shift();
    if (next === undefined) this.inFlight -= 1;
    else next();
    if (status < 200 || status > 299)
      throw new Error(`${method} ${name} on port ${this.port} got status ${status}.`);
  }

  /** Opens an SSE response, and resolves at its first control event. `onData` gets everything after that. */
  follow(name: string, onData: (text: string) => void): Promise<void> {
    const socket = this.connect();
    socket.write(
      `GET /v1/stream/${name}?offset=now&live=sse HTTP/1.1\r\nHost: 127.0.0.1:${this.port}\r\n\r\n`,
    );
    return new Promise((resolve, reject) => {
      socket.on('close', () => reject(new Error(`The reader of ${name} was disconnected.`)));
      socket.on('data', (text: string) => {
        if (/^HTTP\/1.1 [^2]/.test(text)) reject(new Error(text));
        if (text.includes('event: control')) resolve();
        onData(text);
      });
    });
  }

  [Symbol.dispose](): void {
    for (const socket of this.sockets) socket.destroy();
  }

  private connect(): Socket {
    const socket = connect({ host: '127.0.0.1', port: this.port, noDelay: true });
    this.sockets.add(socket);
    return socket.setEncoding('latin1').on('error', () => undefined);
  }

  private open(): Connection {
    const connection: Connection = { socket: this.connect(), received: '', respond: undefined };
    connection.socket.on('data', (text: string) => {
      connection.received += text;
      if (!isComplete(connection.received)) return;
      const { received, respond } = connection;
      connection.received = '';
      connection.respond = undefined;
      this.idle.push(connection);
      respond?.(Number(received.slice(9, 12)));
    });
    connection.socket.on('close', () => {
      if (connection.respond !== undefined) connection.respond(0);
      else if (this.idle.includes(connection)) this.idle.splice(this.idle.indexOf(connection), 1);
    });
    return connection;
  }
}

function isComplete(response: string): boolean {
  const bodyAt = response.indexOf('\r\n\r\n') + 4;
  if (bodyAt < 4) return false;
  if (/^transfer-encoding: chunked/im.test(response)) return response.endsWith('0\r\n\r\n');
  return response.length >= bodyAt + Number(/^content-length: (\d+)/im.exec(response)?.[1] ?? 0);
}
