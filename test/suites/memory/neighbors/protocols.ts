/** A reader and a writer for each protocol. They report every failure, and leave retries to the caller. */
import { on, once } from 'node:events';
import { Agent, request, type IncomingMessage, type OutgoingHttpHeaders } from 'node:http';
import { Agent as TlsAgent } from 'node:https';
import { connect, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { connect as connectTls } from 'node:tls';
import { Kafka as KafkaJs, logLevel, Partitioners } from 'kafkajs';
import { WebSocket } from 'ws';
import { fromBatches } from '../../../../src/client/core.ts';
import { Kafka } from '../../../../src/client/index.ts';
import { socketsWith } from '../../../../src/client/node/web-socket.ts';
import { RawKafkaClient } from '../../../../src/sim/raw-kafka-client.ts';
import { TcpNetwork } from '../../../../src/transport/tcp-network.ts';
import { HOST } from '../../../support/free-ports.ts';
import type { JsonFrame } from '../../../support/json-socket.ts';
import { WAIT_MS_MAX } from '../../../support/time-limits.ts';

const NEWLINE = Buffer.from('\n');

/** Every connection goes to this port, so its broker must lead the topic. */
export interface Target {
  readonly port: number;
  /** The authority to trust. Undefined means no TLS. */
  readonly ca: string | undefined;
  /** The name of the topic or the durable stream. */
  readonly log: string;
  /** Only the Kafka writer and the JSON member can use more than one partition. */
  readonly partitions?: number;
  readonly group?: string;
  /** Closes the client. */
  readonly signal: AbortSignal;
  /** Called if `flotilla/client` opens another connection, which it does without an error. */
  readonly onReconnect?: () => void;
}

type Send = (values: readonly Buffer[]) => Promise<void>;

interface Protocol {
  /** Yields the values from the one with index `first`, and waits for new ones. */
  readonly read: (target: Target, first: number) => AsyncIterable<Buffer>;
  readonly writer: (target: Target) => Promise<Send>;
}

export const PROTOCOLS = {
  flotilla: { read: readFlotilla, writer: flotillaWriter },
  kafka: { read: readKafka, writer: kafkajsWriter },
  http: { read: readLines, writer: (target) => recordsPoster(target, {}) },
  events: {
    read: readEvents,
    writer: (target) => recordsPoster(target, { 'transfer-encoding': 'chunked' }),
  },
  streams: { read: readStream, writer: streamAppender },
  json: { read: readJson, writer: jsonWriter },
  'json-member': { read: readAsMember, writer: jsonWriter },
} as const satisfies Record<string, Protocol>;

export type ProtocolName = keyof typeof PROTOCOLS;

function flotillaClient({ port, ca, signal, onReconnect }: Target): Kafka {
  const open = socketsWith(ca === undefined ? undefined : { ca });
  let connections = 0;
  const kafka = new Kafka({
    brokers: [`${ca === undefined ? 'ws' : 'wss'}://${HOST}:${port}`],
    logLevel: 0,
    connectToLeaders: false,
    createSocket: (address, abort) => {
      // The client would leave a slow link for an advertised address.
      if (!address.includes(`:${port}`)) return Promise.reject(new Error('not the target'));
      connections += 1;
      if (connections > 1) onReconnect?.();
      return open(address, abort);
    },
  });
  signal.addEventListener('abort', () => void kafka.close().catch(() => undefined));
  return kafka;
}

async function* readFlotilla(target: Target, first: number): AsyncIterable<Buffer> {
  const options = { since: { 0: String(first) }, signal: target.signal };
  for await (const { value } of flotillaClient(target).read(target.log, options)) {
    yield asBuffer(value!);
  }
}

async function flotillaWriter(target: Target): Promise<Send> {
  const producer = flotillaClient(target).producer({ retry: { retries: 0 } });
  await producer.connect();
  return async (values) => {
    await producer.send({ topic: target.log, messages: values.map((value) => ({ value })) });
  };
}

function openSocket({ port, ca, signal }: Target, onConnect?: () => void): Socket {
  const address = { host: HOST, port };
  const socket =
    ca === undefined ? connect(address, onConnect) : connectTls({ ...address, ca }, onConnect);
  signal.addEventListener('abort', () => socket.destroy());
  return socket.setNoDelay(true);
}

/** Fetches with the default sizes of kafkajs, but without a group, whose joins would take seconds. */
async function* readKafka(target: Target, first: number): AsyncIterable<Buffer> {
  const client = new RawKafkaClient(new TcpNetwork().connectionOn(openSocket(target)));
  for (let fetchOffset = first; ;) {
    const partitions = [{ partition: 0, fetchOffset, partitionMaxBytes: 2 ** 20 }];
    const { responses } = await client.ask('Fetch', 11, {
      maxWaitMs: 5000,
      minBytes: 1,
      maxBytes: 10 * 2 ** 20,
      isolationLevel: 1,
      topics: [{ topic: target.log, partitions }],
    });
    const { errorCode, records } = responses[0]!.partitions[0]!;
    if (errorCode !== 0) throw new Error(`Fetch failed with error code ${errorCode}`);
    for (const { value } of await fromBatches(batchesIn(records), fetchOffset)) {
      fetchOffset += 1;
      yield asBuffer(value!);
    }
  }
}

function batchesIn(records: Uint8Array | readonly Uint8Array[] | null): Uint8Array[] {
  const batches = [];
  for (let rest = Buffer.concat([records ?? []].flat()); rest.length > 0;) {
    // A batch's length follows its base offset, and counts neither.
    const end = 12 + rest.readInt32BE(8);
    batches.push(rest.subarray(0, end));
    rest = rest.subarray(end);
  }
  return batches;
}

async function kafkajsWriter(target: Target): Promise<Send> {
  const { log: topic, partitions = 1, signal } = target;
  const producer = new KafkaJs({
    brokers: [`${HOST}:${target.port}`],
    logLevel: logLevel.NOTHING,
    connectionTimeout: WAIT_MS_MAX,
    retry: { retries: 0 },
    socketFactory: ({ onConnect }) => openSocket(target, onConnect),
  }).producer({ createPartitioner: Partitioners.DefaultPartitioner });
  signal.addEventListener('abort', () => void producer.disconnect().catch(() => undefined));
  await producer.connect();
  return async (values) => {
    const messages = values.map((value, at) => ({ value, partition: at % partitions }));
    await producer.send({ topic, messages });
  };
}

type Ask = (
  method: string,
  path: string,
  headers?: OutgoingHttpHeaders,
  body?: Buffer,
) => Promise<IncomingMessage>;

function httpClient({ port, ca, signal }: Target): Ask {
  const agent =
    ca === undefined ? new Agent({ keepAlive: true }) : new TlsAgent({ keepAlive: true, ca });
  const protocol = ca === undefined ? 'http:' : 'https:';
  signal.addEventListener('abort', () => agent.destroy());
  return async (method, path, headers, body) => {
    signal.throwIfAborted();
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const options = { protocol, host: HOST, port, agent, method, path, headers };
      request(options, resolve).on('error', reject).end(body);
    });
    if (response.statusCode! < 300) return response;
    throw new Error(`${method} got ${response.statusCode}: ${await text(response)}`);
  };
}

async function* linesOf(response: AsyncIterable<Buffer>): AsyncIterable<Buffer> {
  let parts: Buffer[] = [];
  for await (let chunk of response) {
    for (let end = chunk.indexOf(10); end !== -1; end = chunk.indexOf(10)) {
      yield Buffer.concat([...parts, chunk.subarray(0, end)]);
      parts = [];
      chunk = chunk.subarray(end + 1);
    }
    parts.push(chunk);
  }
}

function recordsPath({ log }: Target): string {
  return `/v1/topics/${log}/records`;
}

function parseFrame(json: Buffer): JsonFrame {
  const frame = JSON.parse(json.toString('latin1')) as JsonFrame;
  if (frame.error) throw new Error(`${frame.error.name}: ${frame.error.message}`);
  return frame;
}

async function* readLines(target: Target, first: number): AsyncIterable<Buffer> {
  const response = await httpClient(target)('GET', `${recordsPath(target)}?since=0:${first}`);
  for await (const line of linesOf(response)) yield Buffer.from(parseFrame(line).value!, 'latin1');
}

async function* readEvents(target: Target, first: number): AsyncIterable<Buffer> {
  const path = `${recordsPath(target)}?since=0:${first}`;
  const response = await httpClient(target)('GET', path, { accept: 'text/event-stream' });
  const field = 'data: {';
  for await (const line of linesOf(response)) {
    if (line.toString('latin1', 0, field.length) !== field) continue;
    const { value } = parseFrame(line.subarray(field.length - 1));
    if (typeof value === 'string') yield Buffer.from(value, 'latin1');
  }
}

function frameOf(value: Buffer): Buffer {
  return Buffer.concat([Buffer.from('{"value":"'), value, Buffer.from('"}')]);
}

function asLines(lines: readonly Buffer[]): Buffer {
  return Buffer.concat(lines.flatMap((line) => [line, NEWLINE]));
}

async function recordsPoster(target: Target, framing: OutgoingHttpHeaders): Promise<Send> {
  const ask = httpClient(target);
  const headers = { ...framing, 'content-type': 'application/x-ndjson' };
  return async (values) => {
    await text(await ask('POST', recordsPath(target), headers, asLines(values.map(frameOf))));
  };
}

const STREAM_TYPE = { 'content-type': 'text/plain' };

export async function createStream(target: Target): Promise<void> {
  await text(await httpClient(target)('PUT', `/v1/stream/${target.log}`, STREAM_TYPE));
}

/** A stream has one value per line. Its offsets are opaque, so a reader starts at the beginning. */
async function* readStream(target: Target, first: number): AsyncIterable<Buffer> {
  const ask = httpClient(target);
  async function* poll(): AsyncIterable<Buffer> {
    for (let offset = '-1'; ;) {
      const response = await ask('GET', `/v1/stream/${target.log}?live=long-poll&offset=${offset}`);
      yield* response;
      offset = String(response.headers['stream-next-offset']);
    }
  }
  let index = 0;
  for await (const line of linesOf(poll())) if (index++ >= first) yield line;
}

async function streamAppender(target: Target): Promise<Send> {
  const ask = httpClient(target);
  return async (values) => {
    await text(await ask('POST', `/v1/stream/${target.log}`, STREAM_TYPE, asLines(values)));
  };
}

async function openJsonSocket(target: Target, query: string) {
  const { port, ca, signal } = target;
  const url = `${ca === undefined ? 'ws' : 'wss'}://${HOST}:${port}${recordsPath(target)}${query}`;
  const socket = new WebSocket(url, { ca, perMessageDeflate: false }).on('error', () => undefined);
  signal.addEventListener('abort', () => socket.terminate());
  socket.on('close', (code) => socket.emit('error', new Error(`closed with code ${code}`)));
  const messages = on(socket, 'message');
  await once(socket, 'open');
  const next = async (): Promise<JsonFrame> =>
    parseFrame(((await messages.next()).value as [Buffer])[0]);
  return { socket, next };
}

async function* readJson(target: Target, first: number): AsyncIterable<Buffer> {
  const { next } = await openJsonSocket(target, `?since=0:${first}`);
  for (;;) yield Buffer.from((await next()).value!, 'latin1');
}

/** Acknowledges a record when the caller asks for the next one. */
async function* readAsMember(target: Target, first: number): AsyncIterable<Buffer> {
  const { socket, next } = await openJsonSocket(target, `?group=${target.group}`);
  for (;;) {
    const { offset, value, ack } = await next();
    if (offset! >= first) yield Buffer.from(value!, 'latin1');
    socket.send(JSON.stringify({ ack }));
  }
}

async function jsonWriter(target: Target): Promise<Send> {
  const { socket, next } = await openJsonSocket(target, '');
  return async (values) => {
    for (const value of values) socket.send(frameOf(value), { binary: false });
    for (const _ of values) await next();
  };
}

function asBuffer({ buffer, byteOffset, length }: Uint8Array): Buffer {
  return Buffer.from(buffer, byteOffset, length);
}
