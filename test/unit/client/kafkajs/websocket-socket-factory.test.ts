// Goal: the socket given to kafkajs behaves like the net.Socket that it expects, whatever the
// underlying WebSocket does. Method: fake WebSockets and fake timers.
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { socketFactory as browserFactory } from '../../../../src/client/kafkajs/browser.ts';
import { socketFactory } from '../../../../src/client/kafkajs/index.ts';

type Listener = (event: never) => void;

class PlayedSocket {
  static made: PlayedSocket[] = [];
  static refuses: RegExp | undefined;
  binaryType = 'blob';
  bufferedAmount = 0;
  readonly sent: Uint8Array[] = [];
  isClosed = false;
  readonly url: string;
  readonly protocol: string;
  private readonly listeners = new Map<string, Listener[]>();

  constructor(url: string, protocol: string) {
    if (PlayedSocket.refuses?.test(url)) throw new SyntaxError('no such scheme');
    this.url = url;
    this.protocol = protocol;
    PlayedSocket.made.push(this);
  }

  addEventListener(type: string, listener: Listener): void {
    this.listeners.set(type, [...(this.listeners.get(type) ?? []), listener]);
  }

  send(data: Uint8Array): void {
    this.sent.push(data);
  }

  close(): void {
    this.isClosed = true;
  }

  play(type: 'open' | 'message' | 'error' | 'close', event: object = {}): void {
    for (const listener of this.listeners.get(type) ?? []) listener(event as never);
  }

  /** Simulates a refused connection or a rejected upgrade. */
  fail(message: string): void {
    this.play('error', { message });
    this.play('close', { code: 1006, reason: '' });
  }
}

beforeEach(() => {
  vi.useFakeTimers();
  PlayedSocket.made = [];
  PlayedSocket.refuses = undefined;
});
afterEach(() => vi.useRealTimers());

const made = (): PlayedSocket[] => PlayedSocket.made;

/** Opens a socket to the broker and records its events. */
function connect(
  urls: string | string[] = 'ws://one:1',
  host = 'flotilla',
  factory = socketFactory(urls, { WebSocket: PlayedSocket }),
) {
  const events: string[] = [];
  const socket = factory({ host, port: 9092, onConnect: () => events.push('connected') });
  socket.on('data', (bytes) => events.push(`data ${String(bytes)} ${Buffer.isBuffer(bytes)}`));
  socket.on('end', () => events.push('end'));
  socket.on('error', (error: NodeJS.ErrnoException) =>
    events.push(`${error.code} ${error.message}`),
  );
  socket.on('timeout', () => events.push('timeout'));
  socket.on('drain', () => events.push('drain'));
  socket.on('close', (hadError) => events.push(`closed ${hadError}`));
  return { socket, events };
}

test('the socket adds the broker id from a broker-N.flotilla.invalid host name to the URL query, and leaves the URL unchanged for other hosts', () => {
  connect('wss://lb.example/?tenant=a', 'broker-12.flotilla.invalid');
  connect('ws://one:1', 'localhost');
  connect('ws://one:1', 'broker-1.flotilla.invalid.example.com');
  expect(made().map(({ url }) => url)).toEqual([
    'wss://lb.example/?tenant=a&broker=12',
    'ws://one:1/',
    'ws://one:1/',
  ]);
  expect(made()[0]!.protocol).toBe('kafka');
});

test('the socket reports that it is connected when the WebSocket opens, and then sends the data written before that', () => {
  const { socket, events } = connect();
  socket.write(Buffer.from('early'), 'binary');
  expect(events).toEqual([]);
  made()[0]!.play('open');
  socket.write(Buffer.from('late'), 'binary');
  expect(events).toEqual(['connected']);
  expect(made()[0]!.sent.map(String)).toEqual(['early', 'late']);
});

test('the socket splits large writes into WebSocket messages that are small enough for every broker', () => {
  const { socket } = connect();
  made()[0]!.play('open');
  const bytes = Buffer.from(Uint8Array.from({ length: 2_500_000 }, (_, at) => at % 251));
  socket.write(bytes);
  const { sent } = made()[0]!;
  expect(sent.map(({ length }) => length)).toEqual([1_048_576, 1_048_576, 402_848]);
  expect(Buffer.concat(sent).equals(bytes)).toBe(true);
});

test('the socket emits binary messages as Buffers in Node and browsers, and ignores text messages', () => {
  const browsers = browserFactory('ws://one:1', { WebSocket: PlayedSocket });
  const node = socketFactory('ws://one:1', { WebSocket: PlayedSocket });
  for (const factory of [node, browsers]) {
    const { events } = connect('', '', factory);
    const socket = made().pop()!;
    socket.play('open');
    expect(socket.binaryType).toBe('arraybuffer');
    socket.play('message', { data: new TextEncoder().encode('hello').buffer });
    socket.play('message', { data: 'text' });
    expect(events).toEqual(['connected', 'data hello true']);
  }
});

test("the socket ends normally when the WebSocket closes cleanly, and otherwise fails with the broker's message", () => {
  const close = (code: number, reason = '') => {
    const { events } = connect();
    made().at(-1)!.play('open');
    made().at(-1)!.play('close', { code, reason });
    return events.slice(1);
  };
  expect(close(1001, 'the broker is stopping')).toEqual(['end', 'closed false']);
  expect(close(1006)).toEqual(['ECONNRESET The connection was lost.', 'closed true']);
  expect(close(1008, 'There is no broker 9 in this cluster.')).toEqual([
    'EPROTO The broker closed the connection: There is no broker 9 in this cluster. (1008)',
    'closed true',
  ]);
});

test('the socket fails when no URL responds, and reports the error for each URL', () => {
  const { events } = connect(['ws://one:1', 'ws://two:2']);
  made()[0]!.fail('connect ECONNREFUSED');
  expect(made()).toHaveLength(2);
  made()[1]!.fail('');
  expect(events).toEqual([
    'ECONNREFUSED ws://one:1/ cannot be reached: connect ECONNREFUSED; ws://two:2/ cannot be reached.',
    'closed true',
  ]);
});

test('if the first URL does not respond, the socket connects to the next one and prefers it for later connections', () => {
  const factory = socketFactory(['ws://one:1', 'ws://two:2'], { WebSocket: PlayedSocket });
  const { events } = connect('', '', factory);
  vi.advanceTimersByTime(249);
  expect(made()).toHaveLength(1);
  vi.advanceTimersByTime(1);
  const [one, two] = made();
  two!.play('open');
  one!.play('open');
  expect([one!.isClosed, two!.isClosed, events]).toEqual([true, false, ['connected']]);
  connect('', '', factory);
  expect(made()[2]!.url).toBe('ws://two:2/');
});

test('the socket tries the next URL if the WebSocket constructor throws, and fails when no URL is left', async () => {
  PlayedSocket.refuses = /one/;
  const { events } = connect(['ws://one:1', 'ws://two:2']);
  const failed = connect('ws://one:1');
  await vi.advanceTimersByTimeAsync(0);
  made()[0]!.play('open');
  expect(events).toEqual(['connected']);
  expect(failed.events).toEqual([
    'ECONNREFUSED ws://one:1/ cannot be reached: no such scheme.',
    'closed true',
  ]);
});

test('emits no event other than close after end() is called', () => {
  const { socket, events } = connect();
  const [websocket] = made();
  websocket!.play('open');
  socket.end();
  socket.unref();
  expect(websocket!.isClosed).toBe(true);
  websocket!.play('message', { data: new ArrayBuffer(1) });
  websocket!.play('close', { code: 1000, reason: '' });
  expect(events).toEqual(['connected', 'closed false']);
});

test('the socket aborts all connection attempts, and fails, if end() is called before it connects', () => {
  const { socket, events } = connect(['ws://one:1', 'ws://two:2', 'ws://three:3']);
  vi.advanceTimersByTime(250);
  socket.end();
  vi.advanceTimersByTime(10_000);
  expect(made().map(({ isClosed }) => isClosed)).toEqual([true, true]);
  for (const one of made()) one.fail('closed before it was open');
  expect(events).toEqual([expect.stringContaining('while it was connecting'), 'closed true']);
});

test("write() returns false when the WebSocket's send buffer is full, and the socket emits drain once the buffer has mostly emptied", () => {
  const { socket, events } = connect();
  const [websocket] = made();
  websocket!.play('open');
  expect(socket.write(Buffer.alloc(1))).toBe(true);
  websocket!.bufferedAmount = 9e6;
  expect(socket.write(Buffer.alloc(1))).toBe(false);
  vi.advanceTimersByTime(1000);
  expect(events).toEqual(['connected']);
  websocket!.bufferedAmount = 1e6;
  vi.advanceTimersByTime(1000);
  expect(events).toEqual(['connected', 'drain']);
});

test('the socket emits a timeout event only if no data arrives for the configured time', () => {
  const { socket, events } = connect();
  const [websocket] = made();
  websocket!.play('open');
  socket.setTimeout(100);
  vi.advanceTimersByTime(90);
  websocket!.play('message', { data: new ArrayBuffer(0) });
  vi.advanceTimersByTime(90);
  expect(events).not.toContain('timeout');
  vi.advanceTimersByTime(10);
  expect(events).toContain('timeout');
});

test('writing to the socket after end() emits an EPIPE error, as with net.Socket', () => {
  const { socket, events } = connect();
  made()[0]!.play('open');
  socket.end();
  expect(socket.write(Buffer.alloc(1))).toBe(false);
  expect(events).toContain('EPIPE This socket is already closed.');
});

test.each([
  ['', /not ""/],
  ['localhost:8081', /not "localhost:8081"/],
  ['http://localhost:8081', /needs a URL such as ws:/],
  [[], /needs a URL/],
  [undefined, /needs a URL such as ws:.* not "undefined"/],
  [8081, /needs a URL such as ws:.* not "8081"/],
])('the factory immediately rejects %j as a broker URL', (urls, sentence) => {
  expect(() => socketFactory(urls as string)).toThrow(sentence);
});
