/**
 * Forwards share group calls (leader-requests.ts) to the broker that leads the
 * partition. Requests and responses are encoded as the LeaderCall and LeaderAnswer messages of
 * delivery.proto.
 */
import { MalformedBytes } from '../../base/byte-reader.ts';
import { BrokerError } from '../../model/errors.ts';
import { nodeId } from '../../model/ids.ts';
import { guarded } from '../../protocol/client-frame.ts';
import { flotilla } from '../../protocol/generated/delivery.js';
import {
  decodeShareRequest,
  decodeShareResponse,
  encodeShareRequest,
  encodeShareResponse,
} from '../../api/share/codec.ts';
import type { ShareResponse } from '../../api/share/requests.ts';
import type { ShareLeader, WorkerFetch } from './leader-requests.ts';
import { plainBytes } from '../../base/bytes.ts';

const { LeaderCall, LeaderAnswer } = flotilla.delivery.v1;
type WireCall = flotilla.delivery.v1.LeaderCall.$Properties;
type WireAnswer = flotilla.delivery.v1.LeaderAnswer.$Properties;

/**
 * The timeout for calls that the leader can respond to immediately. It is short, because a share
 * consumer has to wait this long if the leader is unresponsive.
 */
const QUICK_MS = 1000;
/**
 * The timeout for an acknowledgment. It is longer than for other calls, because the leader has to
 * wait for the coordinator.
 */
const ACKNOWLEDGE_MS = 5000;
/** A redelivery may first wait for room, and then for the coordinator. */
const REDELIVER_MS = 10_000;
const NO_BYTES = new Uint8Array();

export function remoteLeader(
  send: (call: Uint8Array, timeoutMs: number) => Promise<Uint8Array>,
): ShareLeader {
  const ask = async (call: WireCall, timeoutMs: number): Promise<WireAnswer> => {
    const bytes = await send(plainBytes(LeaderCall.encode(call).finish()), timeoutMs);
    return guarded('a response from a leader', () => LeaderAnswer.decode(bytes));
  };
  return {
    acquire: async (fetch) => {
      const reply = await ask(
        { ...callOf(fetch), acquire: encodeShareRequest(fetch.request) },
        QUICK_MS,
      );
      return { response: responseIn(reply, 'fetch'), isLast: reply.isLast ?? false };
    },
    ready: async (fetch) => {
      await ask(
        { ...callOf(fetch), ready: encodeShareRequest(fetch.request) },
        fetch.request.waitMsMax,
      );
    },
    acknowledge: async (request) =>
      responseIn(
        await ask({ ...request.from, acknowledge: encodeShareRequest(request) }, ACKNOWLEDGE_MS),
        'acknowledge',
      ),
    release: async ({ broker, worker }, serial) => {
      await ask({ broker, worker, serial: serial ?? null, release: true }, QUICK_MS);
    },
    redeliver: async (request) => {
      const measure = encodeShareResponse({ kind: 'offsets', partitions: [] });
      const call = { groupId: request.groupId, measure, redeliver: encodeShareRequest(request) };
      const { response } = await ask(call, REDELIVER_MS);
      if (decodeShareResponse(response ?? NO_BYTES).kind === 'redeliver') return;
      throw new BrokerError(
        'UNSUPPORTED_VERSION',
        "The partition's leader does not support share redelivery; upgrade it.",
      );
    },
    measure: async (groupId, partitions) => {
      const measure = encodeShareResponse({ kind: 'offsets', partitions });
      return responseIn(await ask({ groupId, measure }, QUICK_MS), 'offsets').partitions;
    },
  };
}

/**
 * Handles a request that another broker has forwarded to this leader. Do not await anything before
 * `execute`, or the requests from one broker could be reordered.
 */
export async function handleLeaderCall(
  leader: ShareLeader,
  bytes: Uint8Array,
): Promise<Uint8Array> {
  const call = guarded('a call to a leader', () => LeaderCall.decode(bytes));
  return plainBytes(LeaderAnswer.encode(await execute(leader, call)).finish());
}

async function execute(leader: ShareLeader, call: WireCall): Promise<WireAnswer> {
  const worker = { broker: nodeId(call.broker ?? 0), worker: call.worker ?? 0 };
  if (call.acknowledge) {
    const request = ofKind(decodeShareRequest(call.acknowledge), 'acknowledge');
    const from = call.worker ? worker : undefined;
    return { response: encodeShareResponse(await leader.acknowledge({ ...request, from })) };
  }
  if (call.redeliver?.length) {
    await leader.redeliver(ofKind(decodeShareRequest(call.redeliver), 'redeliver'));
    return { response: encodeShareResponse({ kind: 'redeliver' }) };
  }
  if (call.measure) {
    const stored = ofKind(decodeShareResponse(call.measure), 'offsets');
    const partitions = await leader.measure(call.groupId ?? '', stored.partitions);
    return { response: encodeShareResponse({ ...stored, partitions }) };
  }
  const fetchIn = (request: Uint8Array): WorkerFetch => ({
    ...worker,
    serial: call.serial ?? 0,
    takesLast: call.takesLast ?? false,
    suspects: { capacity: call.capacity ?? 0, held: call.heldSuspects ?? [] },
    request: ofKind(decodeShareRequest(request), 'fetch'),
  });
  if (call.acquire) {
    const { response, isLast } = await leader.acquire(fetchIn(call.acquire));
    return { response: encodeShareResponse(response), isLast };
  }
  if (call.ready) await leader.ready(fetchIn(call.ready));
  else if (call.release) await leader.release(worker, call.serial ?? undefined);
  else throw new MalformedBytes('a call to a leader is of an unknown kind');
  return {};
}

function callOf({ broker, worker, serial, takesLast, suspects }: WorkerFetch): WireCall {
  const { capacity, held } = suspects;
  return { broker, worker, serial, takesLast, capacity, heldSuspects: [...held] };
}

function responseIn<Kind extends ShareResponse['kind']>({ response }: WireAnswer, kind: Kind) {
  return ofKind(decodeShareResponse(response ?? NO_BYTES), kind);
}

function ofKind<Message extends { kind: string }, Kind extends Message['kind']>(
  message: Message,
  kind: Kind,
): Extract<Message, { kind: Kind }> {
  if (message.kind !== kind) throw new MalformedBytes(`expected ${kind}, not ${message.kind}`);
  return message as Extract<Message, { kind: Kind }>;
}
