/** The configs of a group as administrators see them. */
import type { ConfigEntry } from './topics.ts';

/** A value, and who says so. */
interface GroupConfigValue {
  readonly name: string;
  readonly value: string;
  readonly source: 'group' | 'broker' | 'default';
}

export interface GroupConfigEntry
  extends GroupConfigValue, Pick<ConfigEntry, 'documentation' | 'hasEffect'> {
  /** All that have a say, the one that counts first. */
  readonly synonyms: readonly GroupConfigValue[];
}
