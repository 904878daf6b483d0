/**
 * Generates keys that are written once, deleted later, and never written again. These keys expose a
 * replica that missed a tombstone, because no later write overwrites the stale value.
 */
import type { SimRandom } from '../sim-random.ts';

export interface TableRecord {
  readonly key: string;
  /** Null for a tombstone. */
  readonly value: string | null;
}

const BEGIN_CHANCE = 0.1;
const LIVING_MAX = 5;

export class ShortLivedKeys {
  private readonly random: SimRandom;
  private readonly living: string[] = [];
  private begun = 0;

  constructor(random: SimRandom) {
    this.random = random;
  }

  /**
   * Returns a record that creates or deletes a short-lived key. Most calls return an empty list.
   */
  next(): readonly TableRecord[] {
    if (!this.random.chance(BEGIN_CHANCE)) return [];
    if (this.living.length === LIVING_MAX) return [{ key: this.living.shift()!, value: null }];
    this.begun += 1;
    const key = `passing-${this.begun}`;
    this.living.push(key);
    return [{ key, value: `value of ${key}` }];
  }
}
