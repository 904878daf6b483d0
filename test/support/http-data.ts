/** Helpers for tests of the HTTP APIs for topics and durable streams. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import type { BrokerNode } from '../../src/broker/broker-node.ts';
import { createAcls } from '../../src/broker/admin-operations/create-acls.ts';
import {
  startHttpGateway,
  type HttpGateway,
  type HttpGatewayOptions,
} from '../../src/gateway/http/server.ts';
import { jsonSockets } from '../../src/json-socket/json-sockets.ts';
import type { RestartableBroker } from '../../src/testing/restartable-broker.ts';
import type { TestCluster } from '../../src/testing/test-cluster.ts';
import { AdvanceableClock } from '../../src/testing/advanceable-clock.ts';
import { acl } from '../unit/broker/access-control/acl/acls.ts';
import { recordingLogger, silentMeter } from '../unit/gateway/broker.ts';
import { authenticationOf, type KnownToken } from './known-clients.ts';

export function httpUrlOf(cluster: TestCluster, id = 1): string {
  return cluster.urls[id - 1]!.replace('ws:', 'http:');
}

export function nodeOf(cluster: TestCluster, id = 1): BrokerNode {
  return (cluster.brokers[id - 1] as RestartableBroker).node!;
}

export async function addAcls(cluster: TestCluster, ...lines: string[]): Promise<void> {
  const { broker } = nodeOf(cluster);
  await broker.ask(createAcls, lines.map(acl));
  await broker.own.metadataCaughtUp();
}

export interface TestListener extends AsyncDisposable {
  readonly url: string;
  readonly gateway: HttpGateway;
  /** Drives the listener's timeouts, but not those of the broker. */
  readonly clock: AdvanceableClock;
}

/** Starts an extra HTTP listener on broker `id`. With `tokens`, it requires a login. */
export async function startListener(
  cluster: TestCluster,
  { tokens, ...options }: Partial<HttpGatewayOptions> & { tokens?: Record<string, KnownToken> },
  id = 1,
): Promise<TestListener> {
  const { broker, authorizer, quotas, streams } = nodeOf(cluster, id);
  const clock = new AdvanceableClock();
  const gateway = await startHttpGateway({
    listeners: [{ host: '127.0.0.1', port: 0, protocol: tokens ? 'SASL_PLAINTEXT' : 'PLAINTEXT' }],
    broker,
    authorizer,
    quotas,
    streams,
    authentication: authenticationOf({ tokens: tokens ?? {} }, clock),
    loadJsonSockets: async (modules) => jsonSockets(modules),
    readiness: () => [],
    metricsText: () => Promise.resolve(''),
    clock,
    logger: recordingLogger(),
    meter: silentMeter,
    ...options,
  });
  const url = `http://127.0.0.1:${gateway.address.port}`;
  return { url, gateway, clock, [Symbol.asyncDispose]: () => gateway.close() };
}

/** The status code and the error name of a response, such as `403 FORBIDDEN_ORIGIN`. */
export async function failureOf(request: Response | Promise<Response>): Promise<string> {
  const response = await request;
  const { error } = (await response.json()) as { error?: { name: string } };
  return `${response.status} ${error?.name}`;
}

export interface ServerSentEvent {
  readonly event: string;
  readonly id: string | undefined;
  readonly data: string;
}

/** Yields the events of a response, including those that have only an id. */
export async function* eventsOf(response: Response): AsyncGenerator<ServerSentEvent, undefined> {
  let pending = '';
  for await (const text of response.body!.pipeThrough(new TextDecoderStream())) {
    const blocks = (pending + text).split('\n\n');
    pending = blocks.pop()!;
    for (const block of blocks.filter((one) => !one.startsWith(':'))) {
      const values = (field: string): string[] =>
        block
          .split('\n')
          .filter((line) => line.startsWith(`${field}:`))
          .map((line) => line.slice(field.length + 1).replace(/^ /, ''));
      const [event = 'message'] = values('event');
      yield { event, id: values('id')[0], data: values('data').join('\n') };
    }
  }
}

export interface RawClient extends Disposable {
  readonly socket: Socket;
  received(): string;
}

/** Sends text that `fetch` would not send, such as an incomplete request. */
export async function rawRequest(url: string, text: string): Promise<RawClient> {
  const socket = connect(Number(new URL(url).port), '127.0.0.1');
  await once(socket, 'connect');
  let received = '';
  socket.on('data', (chunk) => (received += chunk.toString('latin1')));
  socket.on('error', () => undefined);
  socket.write(text);
  return { socket, received: () => received, [Symbol.dispose]: () => void socket.destroy() };
}
