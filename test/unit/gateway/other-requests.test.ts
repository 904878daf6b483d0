// Goal: the HTTP gateway handles the requests that Java, curl, proxies and load balancers send,
// such as an offer to upgrade to HTTP/2.
// Method: writes raw requests to a real port, with and without TLS.
import { once } from 'node:events';
import { connect as connectTcp, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../../src/client/system-clock.ts';
import { startHttpGateway, type HttpGateway } from '../../../src/gateway/http/server.ts';
import { TestAuthority } from '../../support/certificates.ts';
import { brokerWith, recordingLogger, silentMeter } from './broker.ts';

const OFFER = 'Connection: Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\nHTTP2-Settings: AAEAAEAA\r\n';

let gateway: HttpGateway;
let port = 0;
let metrics = Promise.resolve('up 1\n');
const authority = new TestAuthority();
const { certificate, key } = authority.issue('server');

beforeEach(async () => {
  const guards = { options: { cert: certificate, key }, guard: () => {}, userOf: () => undefined };
  gateway = await startHttpGateway({
    listeners: [
      { host: '127.0.0.1', port: 0 },
      { host: '127.0.0.1', port: 0, protocol: 'SSL', tls: guards },
    ],
    broker: brokerWith(),
    readiness: () => [],
    metricsText: () => metrics,
    clock: systemClock,
    logger: recordingLogger(),
    meter: silentMeter,
    limits: { newConnectionsPerAddressMax: 3, connectionsPerAddressMax: 3 },
  });
  port = gateway.address.port;
});
afterEach(() => gateway.close());

/** Sends the request, and returns the response text once that text matches the pattern `end`. */
async function answerTo(socket: Socket, request: string, end: RegExp): Promise<string> {
  let answer = '';
  const take = (bytes: Uint8Array): void => void (answer += Buffer.from(bytes).toString('latin1'));
  socket.on('data', take);
  socket.write(request);
  await expect.poll(() => answer).toMatch(end);
  socket.off('data', take);
  return answer;
}

describe('a request that offers an upgrade to HTTP/2', () => {
  for (const isEncrypted of [false, true]) {
    it(`is ignored ${isEncrypted ? 'with TLS' : 'without TLS'}, for consecutive requests`, async () => {
      const socket = isEncrypted
        ? connectTls({
            port: gateway.addresses[1]!.port,
            host: '127.0.0.1',
            ca: authority.ca.certificate,
          })
        : connectTcp(port, '127.0.0.1');
      for (let i = 0; i < 5; i += 1) {
        const request = `GET /readyz HTTP/1.1\r\nHost: localhost\r\n${OFFER}\r\n`;
        expect(await answerTo(socket, request, /"ready":true/)).toMatch(/^HTTP\/1\.1 200 OK/);
      }
      socket.destroy();
    });
  }

  it('gets a response if it has a body, and so does the next pipelined request', async () => {
    const socket = connectTcp(port, '127.0.0.1');
    const closed = once(socket, 'close');
    const post = `POST /livez HTTP/1.1\r\nHost: localhost\r\nContent-Length: 5\r\n${OFFER}\r\nhello`;
    const next = `GET /livez HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n`;
    const answers = await answerTo(socket, post + next, /ok\n$/);
    expect(answers.match(/^HTTP\/1\.1 \d+/gm)).toEqual(['HTTP/1.1 405', 'HTTP/1.1 200']);
    await closed;
  });

  it('is served even if it is pipelined behind a request that has no response yet', async () => {
    const socket = connectTcp(port, '127.0.0.1');
    const ask = (headers = ''): string =>
      `GET /livez HTTP/1.1\r\nHost: localhost\r\n${headers}\r\n`;
    const requests = ask() + ask(OFFER) + ask() + ask(OFFER);
    expect(await answerTo(socket, requests, /(ok\n[^]*){4}$/)).not.toContain('404');
    socket.destroy();
  });

  it('does not crash the server if the client disconnects before the previous request is answered', async () => {
    metrics = new Promise((resolve) => void setTimeout(resolve, 200, 'up 1\n'));
    const socket = connectTcp(port, '127.0.0.1');
    const ask = (headers = ''): string =>
      `GET /metrics HTTP/1.1\r\nHost: localhost\r\n${headers}\r\n`;
    socket.write(ask() + ask(OFFER));
    await new Promise((resolve) => void setTimeout(resolve, 50));
    socket.resetAndDestroy();
    await metrics;
    expect(await fetch(`http://127.0.0.1:${port}/livez`)).toMatchObject({ status: 200 });
  });
});

it('an absolute URL in the request line is treated as its path', async () => {
  const socket = connectTcp(port, '127.0.0.1');
  for (const url of [`http://localhost:${port}/livez`, `HTTP://localhost/livez?x=http://y/`]) {
    const request = `GET ${url} HTTP/1.1\r\nHost: localhost\r\n\r\n`;
    expect(await answerTo(socket, request, /ok\n$/)).toMatch(/^HTTP\/1\.1 200/);
  }
  socket.destroy();
});

it('the HTTP server advertises a keep-alive timeout above 60 s, the usual idle timeout of load balancers', async () => {
  const socket = connectTcp(port, '127.0.0.1');
  const answer = await answerTo(socket, 'GET /livez HTTP/1.1\r\nHost: localhost\r\n\r\n', /ok\n$/);
  expect(Number(/Keep-Alive: timeout=(\d+)/.exec(answer)?.[1])).toBeGreaterThan(60);
  socket.destroy();
});
