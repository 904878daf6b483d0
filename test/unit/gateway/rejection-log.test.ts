// Goal: each kind of client rejection is logged, without flooding the log.
// Method: one test makes real WebSocket handshakes from origins that are not allowed. The other
// calls RejectionLog directly, with a manual clock.
import { afterEach, expect, it } from 'vitest';
import { WebSocket } from 'ws';
import { systemClock } from '../../../src/client/system-clock.ts';
import { startHttpGateway, type HttpGateway } from '../../../src/gateway/http/server.ts';
import { RejectionLog } from '../../../src/gateway/access/rejection-log.ts';
import { brokerWith, recordingLogger, silentMeter } from './broker.ts';
import { ManualClock } from './recording-connection.ts';

let gateway: HttpGateway | undefined;
afterEach(() => gateway?.close());

function refusal(url: string, origin: string): Promise<number | undefined> {
  const socket = new WebSocket(url, 'flotilla.v1', { origin });
  return new Promise((resolve) => {
    socket.on('error', () => undefined);
    socket.on('open', () => resolve(undefined));
    socket.on('unexpected-response', (_request, response) => {
      response.resume();
      resolve(response.statusCode);
    });
  });
}

it('a rejected origin is logged with the setting that would allow it', async () => {
  const logger = recordingLogger();
  gateway = await startHttpGateway({
    listeners: [{ host: '127.0.0.1', port: 0 }],
    broker: brokerWith(),
    readiness: () => [],
    metricsText: () => Promise.resolve(''),
    clock: systemClock,
    logger,
    meter: silentMeter,
  });
  const url = `ws://127.0.0.1:${gateway.address.port}`;
  for (const origin of ['https://a.example', 'https://a.example', 'https://b.example']) {
    expect(await refusal(url, origin)).toBe(403);
  }
  expect(await refusal(`${url}/kept/path`, 'https://a.example')).toBe(404);
  await fetch(`${url.replace('ws', 'http')}/livez`);
  expect(logger.warnings).toEqual([
    {
      event: 'client-refused',
      fields: {
        remote: '127.0.0.1',
        reason: 'This broker does not allow web pages of https://a.example to connect.',
        next: 'if you trust https://a.example, add it to allowed.origins',
      },
    },
    expect.objectContaining({ event: 'client-refused' }),
    {
      event: 'client-refused',
      fields: expect.objectContaining({ reason: expect.stringContaining('http.path.prefix') }),
    },
  ]);
});

it('a repeated rejection is logged again only after an interval, and the number and length of log lines are limited', () => {
  const clock = new ManualClock();
  const logger = recordingLogger();
  const log = new RejectionLog({ clock, logger });
  const tell = (kind: string) => log.tell(kind, { remote: 'there', reason: 'x'.repeat(5000) });
  tell('a');
  tell('a');
  expect(logger.warnings).toHaveLength(1);
  expect(JSON.stringify(logger.warnings).length).toBeLessThan(500);
  for (let i = 0; i < 1000; i += 1) tell(`other ${i}`);
  expect(logger.warnings).toHaveLength(100);
  clock.pass(10 * 60 * 1000);
  tell('a');
  expect(logger.warnings).toHaveLength(101);
});
