/** Checks that all brokers have the same version, memory and settings. */
import { STATE_LIMIT_METRIC } from '../../api/views/limits.ts';
import { showBytes } from '../../base/format-units.ts';
import { MEMORY_BYTES_LEAST, settingOf, SHARE_NAMES } from '../../config/memory-shares.ts';
import { MetricsText } from './metrics-text.ts';
import type { SelfDescription } from '../../broker/admin-operations/describe-local-broker.ts';
import type { UpgradeState } from '../rolling-upgrade-progress.ts';
import { ok, problem, type Check } from './check-result.ts';

/**
 * Machine-specific settings, which may differ between brokers. For example, one machine may allow
 * fewer connections.
 */
const OWN_SETTINGS =
  /^(?:node\.id|broker\.(?:id|rack)|connections\.max|memory\.bytes|(?:data|log)\.dirs?|log\.level|restart\.command|.*\.(?:host|port)|.*listeners|ssl\..*\.location|flush\.concurrency|leader\.replication\.throttled\.rate)$/;
/** Their defaults follow `memory.bytes`. */
const SIZE_SETTINGS: readonly string[] = SHARE_NAMES.flatMap((share) => settingOf(share) ?? []);
/** Machines of the same type report slightly different memory. */
const MEMORY_RATIO_MIN = 0.9;

/**
 * Checks that the brokers agree on their version and settings. `upgrade` is the state of the
 * cluster's upgrade, or undefined if that state is currently unavailable.
 */
export function agreementChecks(
  brokers: readonly SelfDescription[],
  upgrade?: UpgradeState,
): Check[] {
  if (brokers.length === 0) return [];
  return [
    checkVersions(brokers, upgrade),
    ...checkMemory(brokers),
    ...checkSettings(brokers),
    ...checkReplication(brokers),
  ];
}

function checkVersions(brokers: readonly SelfDescription[], upgrade?: UpgradeState): Check {
  const where = { name: 'versions' };
  const next = 'finish the upgrade: restart the older ones with the new version, one at a time.';
  // Check the upgrade state before comparing version numbers, because two builds can have the same
  // version number and still support different features.
  if (upgrade !== undefined && upgrade.older.length > 0)
    return problem(where, upgrade.sentence, next);
  const versions = brokersByValue(brokers, ({ version }) => version);
  if (versions.size > 1)
    return problem(where, `The brokers run different versions: ${shown(versions)}.`, next);
  if (upgrade?.canFinish === true) return ok(where, upgrade.sentence);
  return ok(where, `All brokers run version ${brokers[0]!.version}.`);
}

/**
 * Compares the limits for replicated state, which also reveal a smaller heap, and are equal for all
 * large machines.
 */
function checkMemory(brokers: readonly SelfDescription[]): Check[] {
  const known = brokers.flatMap(({ nodeId, settings, metrics }) => {
    const stateBytes = new MetricsText(metrics).value(STATE_LIMIT_METRIC);
    const bytes = Number(settings.find(({ name }) => name === 'memory.bytes')?.value);
    return stateBytes === undefined ? [] : [{ nodeId, bytes, stateBytes }];
  });
  const [most] = known.toSorted((a, b) => b.stateBytes - a.stateBytes);
  if (most === undefined) return [];
  const tooSmall = known.filter(({ bytes }) => bytes < MEMORY_RATIO_MIN * MEMORY_BYTES_LEAST);
  if (tooSmall.length > 0) {
    return tooSmall.map(({ nodeId: broker, bytes }) =>
      problem(
        { name: 'memory', broker },
        `Broker ${broker} has ${showBytes(bytes)} of memory but needs ${MEMORY_BYTES_LEAST / 2 ** 20} MiB, so it may be killed under load.`,
        "raise its container's limit or memory.bytes, or run fewer brokers on its machine.",
      ),
    );
  }
  const smaller = known.filter(({ stateBytes }) => stateBytes < MEMORY_RATIO_MIN * most.stateBytes);
  if (smaller.length === 0) {
    const least = showBytes(Math.min(...known.map(({ bytes }) => bytes)));
    const which = known.length < brokers.length ? 'broker that reports its memory' : 'broker';
    return [ok({ name: 'memory' }, `Every ${which} has ${least} or more.`)];
  }
  return smaller.map(({ nodeId: broker, bytes, stateBytes }) => {
    const hasLess = bytes < most.bytes;
    const cause = hasLess
      ? `has ${showBytes(bytes)} of memory, and broker ${most.nodeId} has ${showBytes(most.bytes)}`
      : `has a smaller heap than broker ${most.nodeId}`;
    return problem(
      { name: 'memory', broker },
      `Broker ${broker} ${cause}. New state is rejected once broker ${broker} holds ${showBytes(stateBytes)} of it, not ${showBytes(most.stateBytes)}.`,
      hasLess
        ? 'give all brokers the same memory (the limit of the container, or memory.bytes).'
        : 'remove --max-old-space-size from its NODE_OPTIONS, or give all brokers the same one.',
    );
  });
}

function checkSettings(brokers: readonly SelfDescription[]): Check[] {
  const where = { name: 'settings' };
  const maps = new Map(
    brokers.map((broker) => [
      broker,
      new Map(broker.settings.map(({ name, value }) => [name, value])),
    ]),
  );
  const names = new Set(brokers.flatMap(({ settings }) => settings.map(({ name }) => name)));
  const followsMemory = (name: string): boolean =>
    SIZE_SETTINGS.includes(name) &&
    brokers.every(
      ({ settings }) => settings.find((one) => one.name === name)?.source === 'default',
    );
  const differing = [...names]
    .filter((name) => !followsMemory(name))
    // Skip machine-specific settings. Also skip a setting that some broker lacks, which can happen
    // when the brokers run different versions.
    .filter((name) => !OWN_SETTINGS.test(name) && [...maps.values()].every((one) => one.has(name)))
    .map((name) => {
      return { name, values: brokersByValue(brokers, (broker) => maps.get(broker)!.get(name)!) };
    })
    .filter(({ values }) => values.size > 1);
  if (differing.length === 0) return [ok(where, 'All brokers have the same settings.')];
  return differing.map(({ name, values }) =>
    problem(
      { ...where, subject: `setting ${name}` },
      `${name} differs: ${shown(values)}.`,
      `set ${name} to one value in the configuration of all brokers, and restart them one at a time.`,
    ),
  );
}

function checkReplication(brokers: readonly SelfDescription[]): Check[] {
  const [{ settings, addresses }] = brokers as [SelfDescription];
  const count = new Set(addresses.map(({ nodeId }) => nodeId)).size;
  const numberOf = (name: string) => Number(settings.find((one) => one.name === name)?.value);
  const where = { name: 'replication' };
  const factor = numberOf('default.replication.factor');
  const least = numberOf('min.insync.replicas');
  if (count === 0) {
    const finding = 'No broker is registered with the cluster yet.';
    return [problem(where, finding, 'see what it is waiting for: npx flotilla cluster health')];
  }
  if (factor > count) {
    const finding = `New topics need ${factor} replicas (default.replication.factor), but there are ${count} brokers.`;
    return [problem(where, finding, 'add brokers with "npx flotilla broker join", or lower it.')];
  }
  if (least >= factor && factor > 1) {
    const finding = `min.insync.replicas is ${least} for ${factor} replicas, so the loss of one broker stops all writes.`;
    return [problem(where, finding, 'lower min.insync.replicas; 1 still means a majority here.')];
  }
  return [ok(where, `New topics have ${factor} replicas on ${count} brokers.`)];
}

function brokersByValue(
  brokers: readonly SelfDescription[],
  read: (broker: SelfDescription) => string,
): Map<string, number[]> {
  const found = new Map<string, number[]>();
  for (const broker of brokers) {
    const value = read(broker);
    found.set(value, [...(found.get(value) ?? []), broker.nodeId]);
  }
  return found;
}

function shown(values: ReadonlyMap<string, readonly number[]>): string {
  return [...values]
    .map(([value, ids]) => `${value || 'nothing'} (broker ${ids.join(', ')})`)
    .join(', ');
}
