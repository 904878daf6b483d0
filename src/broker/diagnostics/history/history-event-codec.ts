/**
 * Encodes and decodes the events in a broker's history as JSON
 * (docs/internals/formats/files.md#history). The fields of an event depend on its kind. For
 * compatibility with newer brokers, the decoder keeps events of unknown kinds and drops unknown
 * fields.
 */
import type { HistoryEvent } from '../../../api/views/history.ts';

type FieldType = 'number' | 'string' | 'numbers';

const FIELDS: Readonly<Record<keyof HistoryEvent, FieldType>> = {
  atMs: 'number',
  kind: 'string',
  partition: 'string',
  term: 'number',
  role: 'string',
  leader: 'number',
  reason: 'string',
  votedFor: 'number',
  formerLeader: 'number',
  connection: 'string',
  to: 'number',
  outcome: 'string',
  voters: 'numbers',
  learners: 'numbers',
  startOffset: 'number',
  endOffset: 'number',
  groupId: 'string',
  memberId: 'string',
  clientId: 'string',
  clientHost: 'string',
  generationId: 'number',
  members: 'number',
  partitions: 'number',
  offsets: 'number',
  expireAtMs: 'number',
  loss: 'string',
  memberReason: 'string',
  awaited: 'string',
  heardAtMs: 'number',
  connectionEndedAtMs: 'number',
};

export function encodeEvent(event: HistoryEvent): string {
  return JSON.stringify(event);
}

/** Returns undefined if the text is not a valid event. Fields of the wrong type are dropped. */
export function decodeEvent(text: string): HistoryEvent | undefined {
  const value = parse(text);
  if (typeof value !== 'object' || value === null) return undefined;
  const known = Object.entries(FIELDS).filter(([field, type]) =>
    isOfType((value as Record<string, unknown>)[field], type),
  );
  const event = Object.fromEntries(
    known.map(([field]) => [field, (value as Record<string, unknown>)[field]]),
  ) as Partial<HistoryEvent>;
  const { atMs, kind, expireAtMs = 0, heardAtMs = 0, connectionEndedAtMs = 0 } = event;
  if (atMs === undefined || kind === undefined) return undefined;
  if (![atMs, expireAtMs, heardAtMs, connectionEndedAtMs].every(isTime)) return undefined;
  return event as HistoryEvent;
}

/** True if the value is in the range of a `Date`. */
function isTime(ms: number): boolean {
  return Number.isSafeInteger(ms) && ms >= 0 && ms <= 8.64e15;
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function isOfType(value: unknown, type: FieldType): boolean {
  if (type === 'numbers') return Array.isArray(value) && value.every(Number.isSafeInteger);
  return type === 'number' ? Number.isSafeInteger(value) : typeof value === 'string';
}
