/**
 * The names of a consumer group's retry topics. There is one per delay, such as `kitchen.retry.5s`,
 * so that no record waits behind one with a longer delay. If the members of a group read different
 * topics, a source topic can also have its own, such as `kitchen.retry.5s.meals`.
 */
import { TOPIC_NAME_LENGTH_MAX } from './topic-partition.ts';

/** The header of a retried record that names its source topic. */
export const RETRY_SOURCE_HEADER = 'flotilla.topic';

const UNIT_MS = { d: 86_400_000, h: 3_600_000, m: 60_000, s: 1000, ms: 1 };
const SUFFIX = /^(\d+)(ms|s|m|h|d)(?:\..+)?$/;

/** Equal delays give the same name, regardless of the unit in which they were written. */
export function retryTopicOf(groupId: string, delayMs: number, source?: string): string {
  const units = Object.entries(UNIT_MS);
  const [unit, unitMs] = units.find(([, ms]) => delayMs > 0 && delayMs % ms === 0) ?? ['ms', 1];
  const shared = `${groupId}.retry.${delayMs / unitMs}${unit}`;
  if (source === undefined) return shared;
  const name = `${shared}.${source}`;
  if (name.length <= TOPIC_NAME_LENGTH_MAX) return name;
  let hash = 0;
  for (const letter of source) hash = (Math.imul(hash, 31) + letter.charCodeAt(0)) >>> 0;
  return `${shared}.${hash.toString(36)}`;
}

/** The delay of one of the group's retry topics. Undefined for any other topic. */
export function retryDelayOf(groupId: string, topic: string): number | undefined {
  const prefix = `${groupId}.retry.`;
  const match = topic.startsWith(prefix) ? SUFFIX.exec(topic.slice(prefix.length)) : null;
  return match ? Number(match[1]) * UNIT_MS[match[2] as keyof typeof UNIT_MS] : undefined;
}
