/** HTTP, durable streams and the JSON socket. */
import { once } from 'node:events';
import { Agent, createServer, type IncomingMessage, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { finished } from 'node:stream/promises';
import { WebSocket } from 'ws';
import {
  countdown,
  FEW,
  inCalls,
  type Input,
  MANY,
  messageOf,
  oneByOne,
  range,
  type Row,
  SOME,
} from './row.ts';
import { newName, reading, type SendOptions, type Stage, type Work, writing } from './stage.ts';

const IN_FLIGHT = 200;
const STREAMS = 100;
// Without a timeout, the agent ignores `Keep-Alive`, and may reuse a socket just as it is closed.
const agent = new Agent({ keepAlive: true, timeout: 30_000 });

export const BINARY: SendOptions = {
  shape: ({ key, value }) => ({ key, value: Buffer.from(value).fill(0x96, 3, 4) }),
};

async function call(method: string, url: string, body?: string, type = 'application/json') {
  const sent = request(url, { method, agent, headers: { 'content-type': type } }).end(body);
  const [response] = (await once(sent, 'response')) as [IncomingMessage];
  await finished(response.resume());
  if (response.statusCode! >= 300) throw new Error(`${url} responded with ${response.statusCode}.`);
}

function urlOf({ cluster }: Stage, path: string, n = 0): string {
  return `${cluster.urls[n % cluster.urls.length]!.replace('ws', 'http')}/v1/${path}`;
}

const postEach = (input: Input, urlAt: (n: number) => string) =>
  oneByOne(input.count, IN_FLIGHT, (n) => call('POST', urlAt(n), messageOf(input, n).value));

const postToBareServer: Row['prepare'] = async (_, input) => {
  const server = createServer((posted, response) =>
    posted.resume().on('end', () => response.end('{}')),
  );
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return () => postEach(input, () => url);
};

const post: Work = (stage, topic, input) =>
  postEach(input, (n) => urlOf(stage, `topics/${topic}/records?key=key-${n}`, n));

const postLines: Work = (stage, topic, input) =>
  inCalls(input, 4, (numbers) => {
    const lines = numbers.map((n) => JSON.stringify(messageOf(input, n))).join('\n');
    return call('POST', urlOf(stage, `topics/${topic}/records`), lines, 'application/x-ndjson');
  });

const get: Work = (stage, topic) => call('GET', urlOf(stage, `topics/${topic}/records?until=now`));

const onStreams =
  (isRead: boolean): Row['prepare'] =>
  async (stage, input) => {
    const urls = range(STREAMS).map((n) => urlOf(stage, `stream/${newName('stream')}`, n));
    // The first stream creates the topic of streams.
    await stage.cluster.until('a stream exists', () => call('PUT', urls[0]!).then(() => true));
    await oneByOne(STREAMS, 10, (n) => call('PUT', urls[n]!));
    const append = () => postEach(input, (n) => urls[n % STREAMS]!);
    if (!isRead) return append;
    await append();
    return () => oneByOne(STREAMS, 4, (n) => call('GET', `${urls[n]}?offset=-1`));
  };

interface Frame {
  readonly id?: number;
  readonly ack?: string;
  readonly error?: { readonly message: string };
}

/** Ends after one frame for each record. `respond` returns the frame to send back, if any. */
async function onSocket(
  url: string,
  count: number,
  first: object[],
  respond?: (frame: Frame) => object | false,
) {
  const { add, done, fail } = countdown(count);
  const socket = new WebSocket(url).on('error', fail);
  socket.on('open', () => first.forEach((frame) => socket.send(JSON.stringify(frame))));
  socket.on('message', (data: Buffer) => {
    const frame = JSON.parse(data.toString()) as Frame;
    if (frame.error) return fail(new Error(frame.error.message));
    const response = respond?.(frame);
    if (response) socket.send(JSON.stringify(response));
    add();
  });
  await done.finally(() => socket.close());
}

const writeToSocket: Work = (stage, topic, input) => {
  const frameOf = (id: number) => ({ id, ...messageOf(input, id) });
  const url = urlOf(stage, `topics/${topic}/records`);
  return onSocket(
    url,
    input.count,
    range(IN_FLIGHT).map(frameOf),
    ({ id }) => id! + IN_FLIGHT < input.count && frameOf(id! + IN_FLIGHT),
  );
};

const readFromSocket: Work = (stage, topic, { count }) =>
  onSocket(urlOf(stage, `topics/${topic}/records?since=start`), count, []);

const joinOnSocket: Work = (stage, topic, { count }) =>
  onSocket(
    urlOf(stage, `topics/${topic}/records?group=${newName('group')}`),
    count,
    [],
    ({ ack }) => ({ ack }),
  );

export const HTTP_ROWS: readonly Row[] = [
  { name: 'bare-http', ...FEW, prepare: postToBareServer },
  { name: 'http-post', ...FEW, yardstick: 'bare-http', prepare: writing(post) },
  { name: 'http-post-lines', ...MANY, yardstick: 'send', prepare: writing(postLines) },
  { name: 'http-read', ...MANY, yardstick: 'consume', prepare: reading(get) },
  { name: 'http-read-binary', ...MANY, yardstick: 'consume', prepare: reading(get, BINARY) },
  { name: 'stream-append', ...FEW, yardstick: 'bare-http', prepare: onStreams(false) },
  { name: 'stream-read', ...FEW, yardstick: 'consume', prepare: onStreams(true) },
  { name: 'socket-write', ...SOME, yardstick: 'send-single', prepare: writing(writeToSocket) },
  { name: 'socket-read', ...MANY, yardstick: 'consume', prepare: reading(readFromSocket) },
  { name: 'socket-member', ...SOME, yardstick: 'consume', prepare: reading(joinOnSocket) },
];
