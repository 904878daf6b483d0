/** Fuzzes the URLs and frames of JSON sockets. */
import { HttpError } from '../../../../src/gateway/http/response-builders.ts';
import { CLOSE } from '../../../../src/protocol/websocket-close-codes.ts';
import { errorFrame, failureOf } from '../../../../src/json-socket/failure.ts';
import {
  FrameError,
  parseAck,
  parseSocketUrl,
  parseWrite,
  pongFor,
} from '../../../../src/json-socket/requests.ts';
import { Finding } from '../finding.ts';
import { requireSame } from '../oracle.ts';
import { seedOf } from '../seed.ts';
import { accepted, type Target } from '../target.ts';

const NOW_MS = 1_800_000_000_000;

export const jsonFrames: Target = {
  name: 'json-socket-frames',
  what: 'parseWrite and parseAck: an id is echoed as it was sent, and a refusal is never a bug',
  refusals: [HttpError],
  weight: 4,
  seeds: () =>
    [
      '{"id":1,"key":"ann","value":"tea"}',
      '{"id":"a\\u00e9","value":{"id":12345678901234567890},"headers":{"a":"b"},"partition":2}',
      '{"id":-1.5e3,"valueBase64":"AAEC","timestampMs":0}',
      '{"ack":"0-5"}',
      '{"reject":"0-5","reason":"No funds."}',
      '{"ping":17}',
    ].map((text) => seedOf(Buffer.from(text))),
  run: (input) => {
    const pong = pongFor(input);
    if (pong !== undefined) return accepted(`a ping, answered with ${typeof JSON.parse(pong)}`);
    try {
      const { id = null } = parseWrite(input, 4096, NOW_MS);
      const sent = JSON.parse(Buffer.from(input).toString()) as { id?: unknown };
      requireSame(JSON.stringify(id), JSON.stringify(sent.id ?? null), 'the id');
      return accepted(`a record with an id of type ${typeof id}`);
    } catch (error) {
      if (!(error instanceof FrameError)) throw error;
      if (failureOf(error).code !== CLOSE.policy) throw error.cause;
      JSON.parse(errorFrame(error));
    }
    return accepted(`an ack with a reason of type ${typeof parseAck(input).rejection}`);
  },
};

export const jsonUrl: Target = {
  name: 'json-socket-url',
  what: "parseSocketUrl: a member's window is within its limits",
  refusals: [HttpError],
  weight: 2,
  seeds: () =>
    [
      '',
      '?group=billing&window=1000&ackTimeout=5m&deadLetters=true',
      '?since=24h&until=now&key=ann&positions=true',
    ].map((query) => seedOf(Buffer.from(`/v1/topics/orders/records${query}`))),
  run: (input) => {
    const request = parseSocketUrl(Buffer.from(input).toString(), NOW_MS);
    if (request.kind === 'member' && !(request.window >= 1 && request.window <= 1000)) {
      throw new Finding('differential', `the window ${request.window} was accepted`);
    }
    return accepted(request.kind);
  },
};
