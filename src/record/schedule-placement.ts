/** Decides which partition of `__flotilla_scheduled` stores a scheduled record. */
import { javaHash } from '../base/java-hash.ts';
import { murmur2 } from './murmur2.ts';

export const SCHEDULER_COUNT = 6;

/** The place of a record without a key, and of every record below metadata level 13. */
export function schedulerOfId(id: string): number {
  return javaHash(id) % SCHEDULER_COUNT;
}

export function schedulerOf(id: string, key: Uint8Array | null): number {
  if (key === null) return schedulerOfId(id);
  // Use other bits than the default partitioner, so that every scheduler serves every partition.
  return (murmur2(key) >>> 16) % SCHEDULER_COUNT;
}

/**
 * Changes the last digit of a random id so that the id's hash names the key's scheduler. Consecutive
 * digits have consecutive hashes, so one of them fits unless the hash overflows.
 */
export function idForKey(randomId: string, key: Uint8Array | null): string {
  if (key === null) return randomId;
  const scheduler = schedulerOf(randomId, key);
  for (let digit = 0; digit <= 9; digit += 1) {
    const id = randomId.slice(0, -1) + digit;
    if (schedulerOfId(id) === scheduler) return id;
  }
  return randomId;
}

/** True if the id has the form of those that the producer generates. */
export function looksGenerated(id: string): boolean {
  return /^[\da-f]{32}$/.test(id);
}
