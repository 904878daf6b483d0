/**
 * Kafka's cleanup.policy, which decides what happens to a topic's old records, and the rules for
 * the related settings.
 */
import type { BrokerConfig } from '../config/resolved-config.ts';
import { showValue } from '../config/setting-definition.ts';
import { BrokerError } from '../model/errors.ts';
import { changedConfigs } from './metadata-image.ts';
import { isSet, topicConfigOf, type TopicConfig } from './topic-configs.ts';

type Cleanup = Pick<TopicConfig, 'cleanupPolicy'>;

export function isCompacted({ cleanupPolicy }: Cleanup): boolean {
  return cleanupPolicy.includes('compact');
}

/** True if records are deleted by age and size. */
export function isDeletedByRetention({ cleanupPolicy }: Cleanup): boolean {
  return cleanupPolicy.includes('delete');
}

/** Returns the lower of two limits, where a negative value means unlimited. */
export function stricterLimit(a: number, b: number): number {
  return a < 0 || b < 0 ? Math.max(a, b) : Math.min(a, b);
}

/** True if a topic with these configs might keep fewer records after the changes. */
export function mayDropRecords(
  configs: ReadonlyMap<string, string>,
  changes: ReadonlyMap<string, string | null>,
  brokerConfig: BrokerConfig,
): boolean {
  const before = topicConfigOf(configs, brokerConfig);
  const after = topicConfigOf(changedConfigs(configs, changes), brokerConfig);
  const limits = [
    'retentionMs',
    'retentionBytes',
    ...(isCompacted(after) ? (['minCompactionLagMs', 'deleteRetentionMs'] as const) : []),
  ] as const;
  return (
    limits.some((limit) => stricterLimit(before[limit], after[limit]) !== before[limit]) ||
    after.cleanupPolicy.some((policy) => !before.cleanupPolicy.includes(policy))
  );
}

/**
 * Validates the combination of settings. Call this after validating each change on its own. A null
 * value restores the default.
 */
export function checkCleanup(
  before: ReadonlyMap<string, string>,
  changes: ReadonlyMap<string, string | null>,
  brokerConfig: BrokerConfig,
): void {
  const after = new Map(before);
  for (const [name, value] of changes) {
    if (value === null) after.delete(name);
    else after.set(name, value);
  }
  const config = topicConfigOf(after, brokerConfig);
  const { minCompactionLagMs: least, maxCompactionLagMs: most } = config;
  const isAboutLags = changes.has('min.compaction.lag.ms') || changes.has('max.compaction.lag.ms');
  // Check the two compaction lags only if one of them changes. Earlier versions stored them without
  // validation, and an invalid pair must not block an unrelated change.
  if (!isAboutLags || most >= least) return;
  // A longer minimum overrides the built-in maximum, which nobody has chosen.
  if (!isSet('max.compaction.lag.ms', after, brokerConfig)) return;
  throw new BrokerError(
    'INVALID_CONFIG',
    `max.compaction.lag.ms is ${showValue(most)}; it must be at least min.compaction.lag.ms, which is ${showValue(least)}.`,
  );
}
