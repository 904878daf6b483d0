/**
 * Checks that a secured broker, which has the topic `orders`, gives nothing but its probes to a
 * client without a login or with a token that grants nothing.
 */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { connect } from 'node:tls';
import kafkajs from 'kafkajs';
import { WebSocket } from 'ws';

export interface SecuredBroker {
  /** The path of the built `flotilla` command. */
  readonly command: string;
  readonly host: string;
  readonly ca: string;
  /** The HTTP listeners that accept a connection without a certificate. */
  readonly urls: readonly string[];
  readonly kafkaPorts: readonly number[];
  /** The ports that require a certificate, such as the peer port. */
  readonly certificatePorts: readonly number[];
}

const RECORDS = '/v1/topics/orders/records';
const REFUSED = [
  'GET /metrics',
  'GET /v1/cluster',
  'GET /v1/users',
  'GET /v1/acls',
  'GET /v1/brokers/1/settings',
  'GET /v1/topics/orders',
  `GET ${RECORDS}?since=start&until=now`,
  `POST ${RECORDS}`,
  'PUT /v1/stream/chat',
  'GET /v1/stream/chat',
];
const LISTS = ['topics', 'partitions', 'leaders', 'groups'];
const DENIAL = /AUTHORIZATION_FAILED|AUTHENTICATION_FAILED/;

export async function checkStranger(broker: SecuredBroker, token?: string): Promise<void> {
  for (const url of broker.urls) {
    await checkHttp(broker, url, token);
    await checkSockets(broker, url.replace('http', 'ws'), token);
  }
  for (const port of broker.kafkaPorts) await checkKafka(broker, port, token);
  for (const port of broker.certificatePorts) {
    const socket = connect({ host: broker.host, port, ca: broker.ca });
    await assert.rejects(text(socket), { code: 'ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED' });
  }
}

function headersOf(token: string | undefined): Record<string, string> {
  return token === undefined ? {} : { authorization: `Bearer ${token}` };
}

async function checkHttp({ ca }: SecuredBroker, url: string, token?: string): Promise<void> {
  const ask = async (line: string, login = headersOf(token)): Promise<string> => {
    const [method, path] = line.split(' ');
    const headers = { ...login, 'content-type': 'application/json' };
    const { request } = url.startsWith('https') ? https : http;
    const call = request(url + path!, { method, headers, ca, agent: false });
    call.end(method === 'POST' ? '{"value":"forged"}' : undefined);
    const [response] = (await once(call, 'response')) as [http.IncomingMessage];
    return `${line}: ${response.statusCode} ${await text(response)}`;
  };
  for (const probe of ['/livez', '/readyz', '/readyz/broker'])
    assert.match(await ask(`GET ${probe}`, {}), /^\S+ \S+ 200 /);
  for (const line of REFUSED) assert.match(await ask(line), /^\S+ \S+ 40[13] /);
  for (const list of LISTS)
    assert.match(await ask(`GET /v1/${list}`), /^\S+ \S+ (401 |200 \{"\w+":\[\]\}\s*$)/);
}

async function checkSockets(broker: SecuredBroker, url: string, token?: string): Promise<void> {
  const { command, ca } = broker;
  for (const query of ['', '?since=start', '?group=shop']) {
    const socket = new WebSocket(url + RECORDS + query, { ca, headers: headersOf(token) });
    socket.on('open', () => query === '' && socket.send('{"value":"forged"}'));
    const answer = await once(socket, 'message').then(String, String);
    socket.terminate();
    if (!/server response: 40[13]/.test(answer)) assert.match(answer, DENIAL);
  }
  using directory = mkdtempDisposableSync(join(tmpdir(), 'flotilla-stranger-'));
  const cwd = directory.path;
  const words = [resolve(command), 'consume', 'orders', '-e', '--broker', url];
  writeFileSync(join(cwd, 'ca.pem'), ca);
  if (token !== undefined) {
    writeFileSync(join(cwd, 'token'), token);
    words.push('--token-file', 'token');
  }
  const env = { ...process.env, FLOTILLA_CA: 'ca.pem' };
  const [stdout, stderr] = await new Promise<[string, string]>((done) => {
    execFile(process.execPath, words, { cwd, env }, (_, out, error) => done([out, error]));
  });
  assert.equal(stdout, '');
  assert.match(stderr, /may not|log in|login|grants/);
}

async function checkKafka(broker: SecuredBroker, port: number, token?: string): Promise<void> {
  const oauthBearerProvider = () => Promise.resolve({ value: token! });
  const admin = new kafkajs.Kafka({
    brokers: [`${broker.host}:${port}`],
    ssl: { ca: broker.ca },
    ...(token === undefined ? {} : { sasl: { mechanism: 'oauthbearer', oauthBearerProvider } }),
    connectionTimeout: 30_000,
    retry: { retries: 0 },
    logLevel: kafkajs.logLevel.NOTHING,
  }).admin();
  await assert.rejects(
    admin.connect().then(() => admin.fetchTopicMetadata({ topics: ['orders'] })),
    token === undefined ? /Closed connection|SASL/ : /Not authorized|SASL/,
  );
  await admin.disconnect();
}
