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
import { SUBPROTOCOL } from '../protocol/client-frame.ts';

export type SocketRequest = { readonly topic: string } & (
  | { readonly kind: 'writer' }
  | { readonly kind: 'reader'; readonly options: ReadOptions }
  | { readonly kind: 'member'; readonly groupId: string; readonly window: number }
);

export type FrameId = string | number | undefined;

/** An error that concerns one frame of a writer. */
export class FrameError extends Error {
  readonly id: FrameId;

  constructor(id: FrameId, cause: unknown) {
    super('A frame failed.', { cause });
    this.id = id;
  }
}

const WINDOW = 16;
const WINDOW_MAX = 1000;
const ID_LENGTH_MAX = 256;
const ACK_BYTES_MAX = 1024;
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
  if (query.has('group')) return { topic, kind: 'member', ...memberOptionsOf(query) };
  checkParameters(query, ['group', 'window', ...READ_PARAMETERS]);
  if (query.has('window')) throw invalidRequest('"window" needs "group".');
  if (!query.has('since')) {
    throw invalidRequest(
      `To read, add "since", such as since=beginning; to write, remove "${first}" and put the key and the partition in each frame.`,
    );
  }
  return { topic, kind: 'reader', options: parseReadOptions(query, undefined, nowMs) };
}

function memberOptionsOf(query: URLSearchParams): { groupId: string; window: number } {
  checkParameters(query, ['group', 'window']);
  const groupId = query.get('group')!;
  if (groupId === '') throw invalidRequest('"group" must name a consumer group.');
  const text = query.get('window') ?? String(WINDOW);
  if (/^[1-9]\d*$/.test(text) && Number(text) <= WINDOW_MAX) {
    return { groupId, window: Number(text) };
  }
  throw invalidRequest(`"window" must be an integer from 1 to ${WINDOW_MAX}.`);
}

/** Throws a FrameError, which has the frame's id if that could be read. */
export function parseWrite(
  frame: Uint8Array,
  bytesMax: number,
  nowMs: number,
): JsonRecord & { readonly id: FrameId } {
  let id: FrameId;
  try {
    if (frame.length > bytesMax) {
      const reason = `The frame has ${frame.length} bytes; max.message.bytes of the topic is ${bytesMax}.`;
      throw new HttpError(413, 'MESSAGE_TOO_LARGE', reason);
    }
    const { id: given, ...fields } = fieldsOf(frame);
    id = idOf(given);
    if ('ack' in fields) {
      throw invalidRequest('This socket writes; to consume, add ?group=NAME to its URL.');
    }
    return { id, ...recordOf(fields, frame, nowMs) };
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

/** Returns the `ack` of a member's frame. */
export function parseAck(frame: Uint8Array): string {
  try {
    const { ack, ...others } = frame.length <= ACK_BYTES_MAX ? fieldsOf(frame) : {};
    if (typeof ack === 'string' && Object.keys(others).length === 0) return ack;
  } catch (error) {
    if (!(error instanceof NoRecord)) throw error;
  }
  throw invalidRequest(
    'A member sends only {"ack":"..."}, with the ack of a record that it has received; to write, open another socket without "group".',
  );
}
