import type { ErrorName } from '../../model/errors.ts';
import { answerHistogram, startAtZero, type Meter } from '../../platform/metrics.ts';
import type { RequestKind } from '../../protocol/client-frame.ts';
import { CLOSE } from '../../protocol/websocket-close-codes.ts';

/** The metrics of the WebSocket gateway. */
export interface SessionMeter {
  received(bytes: number): void;
  sent(bytes: number): void;
  /** Records how long it took to write responses to the network. */
  tookToSend(seconds: number): void;
  requested(kind: RequestKind): void;
  /** Counts records pushed to a subscription. */
  pushed(records: number): void;
  failed(error: ErrorName): void;
  /** Called with the WebSocket close code when the broker closes the connection. */
  ended(code: number): void;
}

export function createSessionMeter(meter: Meter): SessionMeter {
  const received = meter.counter(
    'flotilla_websocket_received_bytes_total',
    'Bytes of frames received from WebSocket clients.',
  );
  const sent = meter.counter(
    'flotilla_websocket_sent_bytes_total',
    'Bytes of frames sent to WebSocket clients.',
  );
  const responses = answerHistogram(meter);
  const requests = meter.counter(
    'flotilla_websocket_requests_total',
    'Requests from WebSocket clients, by type.',
    ['request'],
  );
  const pushes = meter.counter(
    'flotilla_websocket_pushed_records_total',
    'Records pushed to subscriptions. Subscribers at the same offset share a fetch, so the fetched records metric counts such records only once.',
  );
  const errors = meter.counter(
    'flotilla_websocket_errors_total',
    'Requests from WebSocket clients that failed, by error.',
    ['error'],
  );
  const closes = meter.counter(
    'flotilla_websocket_closes_total',
    'WebSocket connections that the broker closed, by close code.',
    ['code'],
  );
  startAtZero(closes, 'code', Object.values(CLOSE).map(String));
  return {
    received: (bytes) => received.add(bytes),
    sent: (bytes) => sent.add(bytes),
    tookToSend: (seconds) => responses.observe(seconds),
    requested: (request) => requests.add(1, { request }),
    pushed: (records) => pushes.add(records),
    failed: (error) => errors.add(1, { error }),
    ended: (code) => closes.add(1, { code: String(code) }),
  };
}
