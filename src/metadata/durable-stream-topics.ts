/**
 * Identifies the internal topics that store durable streams. The brokers mark these topics with a
 * config that clients can neither set nor see. So a topic that a client creates with the same name
 * is never mistaken for an internal one.
 */
import { BrokerError } from '../model/errors.ts';
import type { Topic } from './entities.ts';

/**
 * The topic config that marks the two internal topics used by durable streams. The data topic has
 * the value `STREAMS_LOG`. The checkpoint topic has the data topic's id as its value.
 */
export const STREAMS_CONFIG = 'flotilla.streams';
export const STREAMS_LOG = 'log';

/**
 * How long the record that ends a stream stays after all replicas have removed the stream's other
 * records. A replay of the topic that takes longer could see the creation and miss the end.
 */
export const STREAM_END_RETENTION_MS = 86_400_000;

/** A partition of the streams topic has offsets from here on only after a restore. */
export const RESTORED_OFFSET_MIN = 1e13;
const OFFSETS_PER_MS = 100;
/** The gap if the clock is behind that of an earlier restore. */
const FALLBACK_GAP = 1e9;

/**
 * The offset at which a restored partition of the streams topic continues. Clients may hold
 * positions from the lost end of the log, so those offsets must never be used again. The result
 * follows the clock, so that two restores of the same archive do not share offsets either. It fits
 * into the 15 digits of a position until the year 2286.
 */
export function offsetAfterRestore(archivedEnd: number, nowMs: number): number {
  const byClock = Math.max(Math.floor(nowMs) * OFFSETS_PER_MS, RESTORED_OFFSET_MIN);
  return byClock > archivedEnd ? byClock : archivedEnd + FALLBACK_GAP;
}

/** True for the streams topic and its checkpoint topic. */
export function isManagedByStreams(topic: Topic | undefined): boolean {
  return topic?.configs.has(STREAMS_CONFIG) === true;
}

export function isStreamsLog(topic: Topic | undefined): boolean {
  return topic?.configs.get(STREAMS_CONFIG) === STREAMS_LOG;
}

export function rejectWriteToStreams(topic: Topic | undefined): void {
  if (topic === undefined || !isManagedByStreams(topic)) return;
  throw new BrokerError(
    'INVALID_TOPIC_EXCEPTION',
    `Clients may not write to ${topic.name}, which stores durable streams; use /v1/stream/NAME on the HTTP listener instead.`,
  );
}

/**
 * Throws if the topic stores durable streams. `change` names the property that the client tried to
 * change, for the error message.
 */
export function rejectChangeOfStreams(topic: Topic, change: string): void {
  if (!isManagedByStreams(topic)) return;
  throw new BrokerError(
    'POLICY_VIOLATION',
    `The topic ${topic.name} stores durable streams, so its ${change} cannot be changed.`,
  );
}
