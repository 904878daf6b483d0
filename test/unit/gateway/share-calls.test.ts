// Goal: the WebSocket gateway enforces its limits on share group requests, fills in the client's
// host, rejects malformed requests, and lets a consumer release its records during a shutdown.
// Method: send requests to a session whose fake connection and fake broker record all calls.
import { beforeEach, expect, it } from 'vitest';
import type { ShareApi } from '../../../src/api/broker-api.ts';
import { SESSION_LIMITS } from '../../../src/gateway/ws/limits.ts';
import { Session } from '../../../src/gateway/ws/session.ts';
import { encodeRequest } from '../../../src/protocol/client-frame.ts';
import { encodeShareRequest } from '../../../src/api/share/codec.ts';
import type { ShareRequest } from '../../../src/api/share/requests.ts';
import { brokerWith, recordingLogger } from './broker.ts';
import { ManualClock, RecordingConnection, settle } from './recording-connection.ts';
import { sessionModules } from './session-modules.ts';

const MEMBER = { groupId: 'g', memberId: 'm' };
const FETCH = { kind: 'fetch', ...MEMBER, topics: ['t'], recordsMax: 1, bytesMax: 9 } as const;
const ACQUIRED = [{ firstOffset: 0, lastOffset: 0, attempt: 1 }];

let connection: RecordingConnection;
let session: Session;
let calls: { request: ShareRequest; signal: AbortSignal | undefined }[];
let lastId: number;

/**
 * A fake share group API that records its calls. A fetch with `waitMsMax` above 0 never completes.
 */
const share: ShareApi['share'] = (request: ShareRequest, options) => {
  calls.push({ request, signal: options?.signal });
  if (request.kind !== 'fetch') return Promise.resolve({ kind: 'release' } as never);
  if (request.waitMsMax > 0) return new Promise(() => undefined);
  const partitions = [{ topic: 't', partition: 0, batches: [], acquired: ACQUIRED }];
  return Promise.resolve({ kind: 'fetch', lockMs: 1, partitions } as never);
};

async function ask(request: ShareRequest | Uint8Array): Promise<void> {
  const bytes = request instanceof Uint8Array ? request : encodeShareRequest(request);
  connection.deliver(encodeRequest((lastId += 1), { share: bytes }));
  await settle();
}

beforeEach(async () => {
  [connection, calls, lastId] = [new RecordingConnection(), [], 1];
  const broker = Object.assign(brokerWith(), { share });
  const limits = { fetchesInFlightMax: 2 };
  const modules = sessionModules(broker, new ManualClock(), recordingLogger(), limits);
  session = new Session(modules, connection);
  connection.deliver(encodeRequest(1, { hello: { protocolVersionMin: 1, protocolVersionMax: 1 } }));
  await settle();
  connection.take();
});

it('the gateway limits the size, the wait time and the concurrency of share fetches', async () => {
  for (let i = 0; i < 3; i += 1) await ask({ ...FETCH, bytesMax: 2e9, waitMsMax: 2e9 });
  const { fetchBytesMax: bytesMax, waitMsMax } = SESSION_LIMITS;
  expect(calls).toMatchObject([{ request: { bytesMax, waitMsMax } }, {}]);
  expect(connection.take()).toMatchObject([{ error: { name: 'THROTTLING_QUOTA_EXCEEDED' } }]);
});

it("the gateway sets a share group member's client host to the remote address of the connection, ignoring the host in the request", async () => {
  await ask({ kind: 'heartbeat', ...MEMBER, memberEpoch: 0, clientId: 'c', clientHost: 'a lie' });
  expect(calls[0]!.request).toMatchObject({ clientHost: `/${connection.remote.host}` });
});

it('a malformed share request gets an error, and the connection stays open', async () => {
  for (const bytes of [[0xff], [0x0a, 0x01, 0x67]]) await ask(new Uint8Array(bytes));
  await ask({ kind: 'release', ...MEMBER });
  const outcomes = connection.take().map(({ error, response }) => error?.name ?? response);
  expect(outcomes).toEqual(['INVALID_REQUEST', 'INVALID_REQUEST', 'share']);
});

it("a graceful shutdown aborts a share consumer's pending requests only after the consumer sends its release request", async () => {
  await ask({ ...FETCH, waitMsMax: 0 });
  await ask({ ...FETCH, waitMsMax: 1000 });
  session.drain(1000);
  expect(calls.map(({ signal }) => signal?.aborted)).toEqual([false, false]);
  await ask({ kind: 'release', ...MEMBER });
  expect(calls.map(({ signal }) => signal?.aborted)).toEqual([true, true, true]);
});
