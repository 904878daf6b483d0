/** The configs of a restored topic. It keeps its retention and compaction, whatever the brokers' defaults. */
import { countOf } from '../../base/format-units.ts';
import {
  mergeCleanupDefaults,
  cleanupDefaultsOf,
  type CleanupDefaults,
} from '../../features/archive/cleanup-defaults.ts';
import type { Topic } from '../../metadata/entities.ts';
import type { NodeId } from '../../model/ids.ts';
import { isBrokerError } from '../connect/retry-rules.ts';
import type { RestoredTopic, RestoreJob } from './restore-context.ts';
import { brokerSettings } from '../../broker/admin-operations/describe-broker-settings.ts';
import { successesIn } from '../../cluster/query-result.ts';

type Configs = Readonly<Record<string, string>>;

interface Defaults {
  /** Undefined if the catalog does not record them. */
  readonly source: CleanupDefaults | undefined;
  /** Those of each broker in the target cluster. */
  readonly target: readonly CleanupDefaults[];
}

const RETENTION = ['retention.ms', 'retention.bytes'];
const COMPACTION_LAGS = ['min.compaction.lag.ms', 'max.compaction.lag.ms'];

/** Returns none if the user may not read the brokers' settings. All of the source's then count as different. */
export async function readTargetDefaults(
  { use }: RestoreJob,
  brokers: readonly { readonly nodeId: NodeId }[],
): Promise<CleanupDefaults[]> {
  try {
    const responses = await use((broker) =>
      Promise.all(brokers.map(({ nodeId }) => broker.ask(brokerSettings, { nodeId }))),
    );
    return successesIn(responses.flat()).map(({ own }) =>
      cleanupDefaultsOf((setting) =>
        own.flatMap(({ name, value }) => (name === setting ? value : [])),
      ),
    );
  } catch (error) {
    if (isBrokerError(error) && error.errorName === 'CLUSTER_AUTHORIZATION_FAILED') return [];
    throw error;
  }
}

export function topicConfigsOf(
  topic: Topic,
  overrides: Configs | undefined,
  defaults: Defaults,
): Configs {
  const own = { ...Object.fromEntries(topic.configs), ...overrides };
  const configs = { ...inheritedConfigs(own, defaults), ...own };
  // Drop `remote.storage.enable` if the topic is compacted or has `remote.log.copy.disable=true`,
  // because topic creation rejects both combinations. The original topic can still have one of them
  // if it was created before the cluster had an archive.
  const isExcluded = /true/i.test(configs['remote.log.copy.disable'] ?? '');
  if (isExcluded || /compact/i.test(configs['cleanup.policy'] ?? '')) {
    delete configs['remote.storage.enable'];
  }
  return configs;
}

/**
 * The source's defaults that applied to the topic, and that a target broker does not share. A shorter
 * retention is left out, so that a restore deletes nothing that the target cluster would keep.
 */
function inheritedConfigs(own: Configs, { source = {}, target }: Defaults): Configs {
  const wanted = (name: string, one: CleanupDefaults): string | undefined =>
    (RETENTION.includes(name) ? mergeCleanupDefaults([one, source]) : source)[name];
  const differs = (name: string): boolean =>
    target.length === 0 || target.some((one) => one[name] !== wanted(name, one));
  // A topic's own lag can contradict the default of the other one, which topic creation rejects.
  const [least = 0, most = Infinity] = COMPACTION_LAGS.map((name) => own[name] ?? source[name]);
  const excluded = Number(least) > Number(most) ? COMPACTION_LAGS : [];
  return Object.fromEntries(
    Object.entries(source).filter(
      ([name, value]) =>
        own[name] === undefined &&
        !excluded.includes(name) &&
        !isUnlimitedLag(name, value) &&
        differs(name),
    ),
  );
}

/** Catalogs up to 0.13.0 have this default. It would keep the values of deleted keys on disk. */
function isUnlimitedLag(name: string, value: string): boolean {
  return name === 'max.compaction.lag.ms' && Number(value) >= Number.MAX_SAFE_INTEGER;
}

export function warnOfDefaults(
  { warn }: RestoreJob,
  topics: readonly RestoredTopic[],
  overrides: Configs | undefined,
  defaults: Defaults,
): void {
  const owns = topics.map(({ archived }) => ({
    ...Object.fromEntries(archived.configs),
    ...overrides,
  }));
  for (const [name, value] of Object.entries(defaults.source ?? {})) {
    const { length } = owns.filter((own) => name in inheritedConfigs(own, defaults));
    if (length === 0) continue;
    warn(
      `Setting ${name}=${value} on ${countOf(length, 'topic')}, because that was the default of the archived cluster.`,
    );
  }
  if (defaults.source !== undefined) return;
  for (const name of RETENTION) {
    const limit = defaults.target.find((one) => Number(one[name]) >= 0)?.[name];
    const { length } = owns.filter((own) => own[name] === undefined);
    if (limit === undefined || length === 0) continue;
    warn(
      `The catalog does not record the brokers' defaults, so this cluster's ${name}=${limit} applies to ${countOf(length, 'topic')}. To keep all records, restore with --config ${name}=-1.`,
    );
  }
}
