/** Parses the URL of a JSON socket and its frames. Invalid input throws an HttpError. */
import { HttpError, invalidRequest } from '../gateway/http/response-builders.ts';
import {
  checkParameters,
  parseReadOptions,
  READ_PARAMETERS,
  type ReadOptions,
} from '../gateway/http/topics/parse-request.ts';
import { topicOfPath } from '../gateway/http/topics/topic-records-route.ts';
import { fieldsOf, type JsonRecord, NoRecord, recordOf } from '../gateway/json-record.ts';
import { PREFIX_HINT } from '../gateway/ws/web-socket-gateway.ts';
import { durationMsOf } from '../model/duration.ts';
import { SUBPROTOCOL } from '../protocol/client-frame.ts';

export interface ReaderRequest {
  readonly kind: 'reader';
  readonly topic: string;
  readonly options: ReadOptions;
  readonly sendsPositions: boolean;
}

export interface MemberRequest {
  readonly kind: 'member';
  readonly topic: string;
  readonly groupId: string;
  readonly window: number;
  readonly ackMsMax: number;
  readonly hasDeadLetters: boolean;
}

export type SocketRequest =
  | { readonly kind: 'writer'; readonly topic: string }
  | ReaderRequest
  | MemberRequest;

export type FrameId = string | number | undefined;

/** An error that concerns one frame of a writer. */
export class FrameError extends Error {
  readonly id: FrameId;

  constructor(id: FrameId, cause: unknown) {
    super('A frame failed.', { cause });
    this.id = id;
  }
}

const MEMBER_PARAMETERS = ['group', 'window', 'ackTimeout', 'deadLetters'];
const WINDOW = 16;
const WINDOW_MAX = 1000;
/** A whole window of these must fit into a rebalance timeout, which is an int32. */
const ACK_MS_MAX = 30 * 60_000;
const decoder = new TextDecoder();
const PING_BYTES_MAX = 64;
const ANY_PING = /^\s*\{\s*"ping"\s*:[^,]*$/;
const PING = /^\s*\{\s*"ping"\s*:\s*((?:0|[1-9]\d*)(?:\.\d+)?)\s*\}\s*$/;
/** JSON may write one byte as six, as in `\u0000`. */
const ESCAPED_BYTES_MAX = 6;
const ID_LENGTH_MAX = 256;
/** Leaves room for a stack trace as the reason of a rejection. */
const ACK_BYTES_MAX = 64 * 1024;
const REASON_LENGTH_MAX = 300;

export function parseSocketUrl(url: string, nowMs: number): SocketRequest {
  const [, path = '', search = ''] = /^([^?]*)(.*)$/s.exec(url)!;
  const topic = topicOfPath(path);
  if (topic === undefined) {
    const reason = `For JSON, connect to /v1/topics/TOPIC/records; the binary protocol is at /, with the subprotocol ${SUBPROTOCOL}. ${PREFIX_HINT}`;
    throw new HttpError(404, 'NOT_FOUND', reason);
  }
  const query = new URLSearchParams(search);
  const [first] = query.keys();
  if (first === undefined) return { topic, kind: 'writer' };
  if ([...query.keys()].some((name) => /token|^auth/i.test(name))) {
    throw invalidRequest(
      "A token does not belong in the URL; send it in the Authorization header, or offer the subprotocols 'json' and 'bearer.' + token.",
    );
  }
  if (query.has('group')) return memberOf(topic, query);
  checkParameters(query, [...MEMBER_PARAMETERS, ...READ_PARAMETERS, 'positions']);
  const misplaced = MEMBER_PARAMETERS.find((name) => query.has(name));
  if (misplaced) throw invalidRequest(`"${misplaced}" needs "group".`);
  if (!query.has('since')) {
    throw invalidRequest(
      `To read, add "since", such as since=beginning; to write, remove "${first}" and put the key and the partition in each frame.`,
    );
  }
  const sendsPositions = isSet(query, 'positions');
  query.delete('positions');
  const options = parseReadOptions(query, undefined, nowMs);
  return { topic, kind: 'reader', options, sendsPositions };
}

function memberOf(topic: string, query: URLSearchParams): MemberRequest {
  checkParameters(query, MEMBER_PARAMETERS);
  const groupId = query.get('group')!;
  if (groupId === '') throw invalidRequest('"group" must name a consumer group.');
  const window = query.get('window') ?? String(WINDOW);
  if (!/^[1-9]\d*$/.test(window) || Number(window) > WINDOW_MAX) {
    throw invalidRequest(`"window" must be an integer from 1 to ${WINDOW_MAX}.`);
  }
  const ackMsMax = durationMsOf(query.get('ackTimeout') ?? '60s') ?? 0;
  if (ackMsMax < 1000 || ackMsMax > ACK_MS_MAX) {
    throw invalidRequest('"ackTimeout" must be a duration from 1s to 30m, such as 90s.');
  }
  const hasDeadLetters = isSet(query, 'deadLetters');
  return { kind: 'member', topic, groupId, window: Number(window), ackMsMax, hasDeadLetters };
}

function isSet(query: URLSearchParams, name: string): boolean {
  const text = query.get(name) ?? 'false';
  if (text === 'true' || text === 'false') return text === 'true';
  throw invalidRequest(`"${name}" must be true or false.`);
}

/** Returns the answer if the frame is a ping. Throws if it is a ping without a number. */
export function pongFor(frame: Uint8Array): string | undefined {
  if (frame.length > PING_BYTES_MAX) return undefined;
  const text = decoder.decode(frame);
  const number = PING.exec(text)?.[1];
  if (number === undefined && ANY_PING.test(text)) {
    throw invalidRequest('A ping has a non-negative number, such as {"ping":1}.');
  }
  return number && `{"pong":${number}}`;
}

/** Throws a FrameError, which has the frame's id if that could be read. */
export function parseWrite(
  frame: Uint8Array,
  bytesMax: number,
  nowMs: number,
): JsonRecord & { readonly id: FrameId } {
  const tooLarge = (what: string, bytes: number): HttpError => {
    const reason = `The ${what} has ${bytes} bytes; max.message.bytes of the topic is ${bytesMax}.`;
    return new HttpError(413, 'MESSAGE_TOO_LARGE', reason);
  };
  let id: FrameId;
  try {
    if (frame.length > ESCAPED_BYTES_MAX * bytesMax) throw tooLarge('frame', frame.length);
    const { id: given, ...fields } = fieldsOf(frame);
    id = idOf(given);
    if ('ack' in fields) {
      throw invalidRequest('This socket writes; to consume, add ?group=NAME to its URL.');
    }
    const { record, partition } = recordOf(fields, frame, nowMs);
    let bytes = (record.key?.length ?? 0) + (record.value?.length ?? 0);
    for (const { key, value } of record.headers ?? []) bytes += key.length + (value?.length ?? 0);
    if (bytes > bytesMax) throw tooLarge('record', bytes);
    return { id, record, partition };
  } catch (error) {
    if (!(error instanceof NoRecord)) throw new FrameError(id, error);
    const reason = `The frame is not a record, such as {"value":"tea"}: ${error.reason.slice(0, REASON_LENGTH_MAX)}.`;
    throw new FrameError(id, new HttpError(400, 'INVALID_RECORD', reason));
  }
}

/** A larger number could be rounded, and would then not be echoed as it was sent. */
function idOf(id: unknown): FrameId {
  if (id === undefined || id === null) return undefined;
  if (typeof id === 'string' && id.length <= ID_LENGTH_MAX) return id;
  if (typeof id === 'number' && Math.abs(id) <= Number.MAX_SAFE_INTEGER) return id;
  throw new NoRecord(
    `its "id" must be a number below 2^53, or a string of at most ${ID_LENGTH_MAX} characters`,
  );
}

/** Parses a member's frame. `rejection` is the reason, if the member rejects the record. */
export function parseAck(frame: Uint8Array): { ack: string; rejection?: string } {
  try {
    const fields = frame.length <= ACK_BYTES_MAX ? fieldsOf(frame) : {};
    const { ack, reject, reason } = fields;
    const { length } = Object.keys(fields);
    if (typeof ack === 'string' && length === 1) return { ack };
    if (typeof reject === 'string' && typeof reason === 'string' && length === 2) {
      return { ack: reject, rejection: reason };
    }
  } catch (error) {
    if (!(error instanceof NoRecord)) throw error;
  }
  throw invalidRequest(
    'A member sends only {"ack":"..."} or, with deadLetters=true, {"reject":"...","reason":"..."}, with the ack of a record that it has received; to write, open another socket without "group".',
  );
}
