/**
 * Each broker has its own defaults for retention and compaction, but all brokers share the archive.
 * So the archive follows the defaults that keep the most records.
 */
import { TOPIC_SETTINGS } from '../../metadata/topic-configs.ts';
import type { SettingName } from '../../config/settings.ts';

/** The values of topic configs, by name. */
export type CleanupDefaults = Readonly<Record<string, string>>;

export const KEEP_EVERYTHING: CleanupDefaults = {
  'cleanup.policy': '',
  'retention.ms': '-1',
  'retention.bytes': '-1',
};

const limitOf = (text: string): number => (Number(text) < 0 ? Infinity : Number(text));
const longer = (a: string, b: string): string => (limitOf(b) > limitOf(a) ? b : a);
const commonPolicy = (a: string, b: string): string =>
  a
    .split(',')
    .filter((one) => b.includes(one))
    .join(',');

const MERGES = {
  'cleanup.policy': commonPolicy,
  'retention.ms': longer,
  'retention.bytes': longer,
  'delete.retention.ms': longer,
  'min.compaction.lag.ms': longer,
  'max.compaction.lag.ms': longer,
};

/** Returns the defaults that delete a record only if each of `all` would. */
export function mergeCleanupDefaults(all: readonly CleanupDefaults[]): CleanupDefaults {
  return cleanupDefaultsOf((_, config) => all.flatMap((defaults) => defaults[config] ?? []));
}

/** The same for the values of each broker setting. A config without values is left out. */
export function cleanupDefaultsOf(
  valuesOf: (setting: SettingName, config: string) => readonly string[],
): CleanupDefaults {
  return Object.fromEntries(
    Object.entries(MERGES).flatMap(([config, merge]) => {
      const values = valuesOf(TOPIC_SETTINGS[config]!.fallback!, config);
      return values.length === 0 ? [] : [[config, values.reduce(merge)]];
    }),
  );
}
