// Goal: a client that misuses the `kafka` WebSocket subprotocol gets a clear error, and other
// clients are unaffected.
// Method: a raw `ws` client connects to an in-process broker. Some tests ask that broker to relay
// the connection to another broker.
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { WebSocket, type ClientOptions } from 'ws';
import { KAFKA_LIMITS } from '../../../src/gateway/kafka/limits.ts';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import { encodeRequest } from '../../../src/protocol/kafka/frames.ts';

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startCluster({ brokers: 3 });
});
afterAll(async () => cluster?.[Symbol.asyncDispose]());

const MIB = 1024 * 1024;
const MESSAGE_BYTES_MAX = 8 * MIB;
const { frameBytesMax: FRAME_BYTES_MAX, requestBytesMax: REQUEST_BYTES_MAX } = KAFKA_LIMITS;
const VERSIONS = Buffer.concat(
  encodeRequest({ name: 'ApiVersions', version: 3, correlationId: 1, clientId: 'raw' }, {}),
);

/** Resolves with 'open', or with the status and message of the rejection. */
async function attempt(
  path: string,
  protocols: string[] = ['kafka'],
  options: ClientOptions = {},
): Promise<string> {
  const socket = new WebSocket(`${cluster.urls[0]}${path}`, protocols, options);
  try {
    return await new Promise((resolve) => {
      socket.on('open', () => resolve(`open ${socket.protocol}`));
      socket.on('error', (error) => resolve(`error ${error.message}`));
      socket.on('unexpected-response', (_request, response) => {
        let body = '';
        response.on('data', (chunk) => (body += chunk));
        response.on('end', () => resolve(`${response.statusCode} ${body.trim()}`));
      });
    });
  } finally {
    socket.terminate();
  }
}

/**
 * Opens a WebSocket at `path` and sends the messages. Resolves with the close code and reason when
 * the connection closes.
 */
function closeOf(path: string, ...messages: (Buffer | string)[]): Promise<[number, string]> {
  const socket = new WebSocket(`${cluster.urls[0]}${path}`, 'kafka', { perMessageDeflate: false });
  socket.on('error', () => undefined);
  socket.on('open', () => {
    for (const message of messages) socket.send(message);
  });
  return new Promise((resolve) => {
    socket.once('close', (code, reason) => resolve([code, reason.toString()]));
  });
}

/** Returns the correlation id of the response. */
function answerTo(path: string, ...messages: Buffer[]): Promise<number> {
  const socket = new WebSocket(`${cluster.urls[0]}${path}`, 'kafka');
  socket.on('open', () => {
    for (const message of messages) socket.send(message);
  });
  return new Promise((resolve, reject) => {
    socket.once('error', reject);
    socket.once('message', (data: Buffer) => {
      socket.close();
      resolve(data.readInt32BE(4));
    });
  });
}

function announcing(bytes: number): Buffer {
  const header = Buffer.alloc(4);
  header.writeUInt32BE(bytes);
  return header;
}

describe('the WebSocket upgrade', () => {
  it('selects the supported subprotocol that the client prefers', async () => {
    expect(await attempt('/')).toBe('open kafka');
    expect(await attempt('/?broker=3', ['x', 'kafka', 'flotilla.v1'])).toBe('open kafka');
    expect(await attempt('/', ['flotilla.v1', 'kafka'])).toBe('open flotilla.v1');
  });

  it('without a supported subprotocol is rejected with a message that lists the supported subprotocols', async () => {
    for (const protocols of [['Kafka'], ['kafka.v1']]) {
      expect(await attempt('/', protocols)).toContain(
        '400 The WebSocket subprotocol must be flotilla.v1 or kafka or json.',
      );
    }
  });

  it('is rejected if the URL has an invalid broker id or the wrong path', async () => {
    for (const broker of ['-1', '1.5', 'one', '', '99999999999']) {
      expect(await attempt(`/?broker=${broker}`)).toBe(`400 "${broker}" is not a node id.`);
    }
    expect(await attempt('/kafka?broker=1')).toMatch(
      /^404 Binary WebSocket clients connect to the path \/\. .* set http\.path\.prefix\.$/,
    );
    expect(await attempt('/?broker=1', ['flotilla.v1'])).toMatch(/^404 /);
  });

  it('from a foreign origin is rejected', async () => {
    const origin = 'https://evil.example';
    expect(await attempt('/?broker=2', ['kafka'], { origin })).toBe(
      `403 This broker does not allow web pages of ${origin} to connect.`,
    );
  });
});

describe.each(['/', '/?broker=2'])(
  'a Kafka client that connects over WebSocket (path %s)',
  (path) => {
    it('gets a response however its request is split across WebSocket messages', async () => {
      expect(await answerTo(path, VERSIONS)).toBe(1);
      expect(await answerTo(path, ...Array.from(VERSIONS, (byte) => Buffer.of(byte)))).toBe(1);
      expect(await answerTo(path, Buffer.alloc(0), Buffer.concat([VERSIONS, VERSIONS]))).toBe(1);
    });

    it.each<[string, (Buffer | string)[], [number, RegExp]]>([
      [
        'sends a text frame',
        [VERSIONS.toString('latin1')],
        [1003, /^this protocol has binary frames/],
      ],
      ['sends a message that is too large', [Buffer.alloc(MESSAGE_BYTES_MAX + 1)], [1009, /^/]],
      [
        'sends the size prefix of a request that is too large',
        [announcing(FRAME_BYTES_MAX + 1)],
        [1009, /^a frame of 104857601 bytes was announced, at most 104857600 are allowed$/],
      ],
      [
        'exceeds the size limit for requests other than Produce',
        [announcing(REQUEST_BYTES_MAX + 1), Buffer.alloc(MIB, 3), Buffer.alloc(7 * MIB + 1, 3)],
        [1009, /^a request without records has 8388609 bytes; the maximum is 8388608$/],
      ],
      ['sends an empty request', [announcing(0)], [1002, /^a request without a header$/]],
      [
        'sends a request for an unsupported API',
        [announcing(10), Buffer.from([0, 99, 0, 0, 0, 0, 0, 1, 255, 255])],
        [1008, /^a request of API 99 in version 0, which is not supported$/],
      ],
    ])(
      'is disconnected with a close code and a reason if it %s',
      async (_, messages, [code, reason]) => {
        expect(await closeOf(path, ...messages)).toEqual([code, expect.stringMatching(reason)]);
        expect(await answerTo(path, VERSIONS)).toBe(1);
      },
    );
  },
);

it('a WebSocket that asks for an unknown broker id is closed with a reason that names the id', async () => {
  expect(await closeOf('/?broker=9')).toEqual([1008, 'There is no broker 9 in this cluster.']);
});
