/**
 * Detects whether an address that rejects WebSockets is a Kafka listener, by sending it an
 * ApiVersions request.
 */
import { connect, isIP, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect as connectTls, type ConnectionOptions } from 'node:tls';
import { tlsOptions } from './connect/tls.ts';

const RESPONSE_MS_MAX = 500;
const CORRELATION_ID = 0x666c6f74;
/** The combined size of a response's size prefix and correlation id. */
const RESPONSE_BYTES_MIN = 8;

/** Returns the first of these URLs that speaks the Kafka protocol. */
export async function findKafkaPort(
  urls: readonly string[],
  answerMsMax = RESPONSE_MS_MAX,
): Promise<string | undefined> {
  const speaks = await Promise.all(urls.map((url) => speaksKafka(new URL(url), answerMsMax)));
  return urls.find((_, i) => speaks[i]);
}

async function speaksKafka(url: URL, answerMsMax: number): Promise<boolean> {
  if (url.port === '') return false;
  const { encodeRequest } = await import('../protocol/kafka/frames.ts');
  const call = { name: 'ApiVersions', version: 0, correlationId: CORRELATION_ID } as const;
  const request = Buffer.concat(encodeRequest({ ...call, clientId: null }, {}));
  const socket = socketTo(url);
  const answered = new Promise<boolean>((resolve) => {
    let answer = Buffer.alloc(0);
    socket.on('data', (chunk: Buffer) => {
      answer = Buffer.concat([answer, chunk]);
      if (answer.length >= RESPONSE_BYTES_MIN) resolve(answer.readInt32BE(4) === CORRELATION_ID);
    });
    socket.on('error', () => resolve(false));
    socket.on('close', () => resolve(false));
  });
  socket.write(request);
  const isAnswered = await Promise.race([answered, sleep(answerMsMax, false, { ref: false })]);
  socket.destroy();
  return isAnswered;
}

function socketTo({ protocol, hostname, port, href }: URL): Socket {
  const host = hostname.replaceAll(/[[\]]/g, '');
  const address = { host, port: Number(port) };
  if (protocol !== 'wss:') return connect(address);
  return connectTls({
    ...address,
    ...(tlsOptions([href]) as ConnectionOptions | undefined),
    ...(isIP(host) === 0 ? { servername: host } : {}),
  });
}
