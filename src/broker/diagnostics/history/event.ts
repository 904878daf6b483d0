/**
 * One thing that happened on a broker, as its history keeps it (docs/formats/files.md#history). The fields that an event
 * has depend on its kind. A newer broker may know more kinds and fields: those are shown, and these are left out.
 */
export interface HistoryEvent {
  readonly atMs: number;
  readonly kind: string;
  /** A PartitionKey. */
  readonly partition?: string;
  readonly term?: number;
  readonly role?: string;
  readonly leader?: number;
  readonly reason?: string;
  /** The vote that the broker has given in `term`. */
  readonly votedFor?: number;
  /** The leader that the broker followed until it asked for votes. */
  readonly formerLeader?: number;
  /** How the connection to that leader ended. */
  readonly connection?: string;
  /** The broker that was to take over. */
  readonly to?: number;
  readonly outcome?: string;
  readonly voters?: readonly number[];
  readonly learners?: readonly number[];
  /** The offsets that a truncation took out of the log, the second one exclusive. */
  readonly startOffset?: number;
  readonly endOffset?: number;
  readonly groupId?: string;
  readonly memberId?: string;
  readonly clientId?: string;
  readonly clientHost?: string;
  readonly generationId?: number;
  /** How many there are, or how many it concerns. */
  readonly members?: number;
  readonly partitions?: number;
  readonly offsets?: number;
  /** The offsets of the group go then, or later. */
  readonly expireAtMs?: number;
  /** Why a member is gone, in one word (group/outcome.ts), and when something came from it for the last time. */
  readonly loss?: string;
  readonly heardAtMs?: number;
  /** When the member's connection ended. `connection` then says how: 'closed' by the member, or 'silent'. */
  readonly connectionEndedAtMs?: number;
}

/** An event, and the broker that has it in its history. */
export interface BrokerEvent extends HistoryEvent {
  readonly nodeId: number;
}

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
  heardAtMs: 'number',
  connectionEndedAtMs: 'number',
};

export function encodeEvent(event: HistoryEvent): string {
  return JSON.stringify(event);
}

/** Undefined if the text is no event. Fields of a wrong type are left out. */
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

/** What a `Date` can hold. */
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
