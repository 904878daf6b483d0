/** What deleting or reconfiguring a topic would cost. The results are for confirmations. */
import type { BrokerApi } from '../api/broker-api.ts';
import { countOf, showBytes, showCompactDuration } from '../base/format-units.ts';
import { brokerSettings } from '../broker/admin-operations/describe-broker-settings.ts';
import {
  partitionSizes,
  type PartitionSize,
} from '../broker/admin-operations/describe-topic-sizes.ts';
import { successesIn } from '../cluster/query-result.ts';
import { TOPIC_SETTINGS } from '../metadata/topic-configs.ts';
import { isBrokerError } from './connect/retry-rules.ts';
import { findTopic } from './find-topic.ts';
import { oneLine } from './output/table.ts';

type Changes = Readonly<Record<string, string | null>>;
type Configs = ReadonlyMap<string, string>;

/** Each limit applies only with its cleanup policy. */
const POLICIES = {
  'retention.ms': 'delete',
  'retention.bytes': 'delete',
  'min.compaction.lag.ms': 'compact',
  'delete.retention.ms': 'compact',
} as const;
type Limit = keyof typeof POLICIES;

const UNKNOWN = 'may delete records, which could not be counted';
const GROUPS_NAMED_MAX = 10;

/** Such as `up to 1,000 records`. Markers and compacted records take up offsets too. */
export async function describeRecords(broker: BrokerApi, topic: string): Promise<string> {
  const count = await countRecords(broker, topic);
  return count === undefined ? 'all records' : `up to ${countOf(count, 'record')}`;
}

/** Undefined if a partition is down, or the user may not see its size. */
export async function countRecords(broker: BrokerApi, topic: string): Promise<number | undefined> {
  await findTopic(broker, topic);
  const sizes = await sizesOf(broker, topic).catch(unknownIfRefused);
  return sizes && recordsIn(sizes);
}

/** A line that names the groups that read the topic and have members. Empty if none is known. */
export async function describeRunningGroups(broker: BrokerApi, topic: string): Promise<string> {
  const listed = await broker
    .group<'list'>({ kind: 'list', withLag: true, allowsPartial: true, topic })
    .catch(unknownIfRefused);
  const running = (listed?.groups ?? []).filter(({ members = 0 }) => members > 0);
  if (running.length === 0) return '';
  const names = running.map(({ groupId }) => oneLine(groupId)).toSorted();
  const more = names.splice(GROUPS_NAMED_MAX).length;
  return `Running groups that read it: ${names.join(', ')}${more > 0 ? ` and ${more} more` : ''}.\n`;
}

/** Such as `deletes up to 5 of 9 records`. Undefined if the changes would delete nothing now. */
export async function describeLoss(
  broker: BrokerApi,
  topic: string,
  changes: Changes,
): Promise<string | undefined> {
  if (!Object.keys(changes).some(isAboutCleanup)) return undefined;
  // A user may be allowed to change what it cannot inspect, and a partition may be down.
  return await lossOf(broker, topic, changes).catch(
    (error: unknown) => unknownIfRefused(error) ?? UNKNOWN,
  );
}

async function lossOf(
  broker: BrokerApi,
  topic: string,
  changes: Changes,
): Promise<string | undefined> {
  const sizes = await sizesOf(broker, topic);
  if (sizes !== undefined && recordsIn(sizes) === 0) return undefined;
  const entries = await broker.describeTopicConfig(topic);
  const before = new Map(entries.map(({ name, value }) => [name, value]));
  const after = new Map(before);
  for (const name of Object.keys(changes).filter(isAboutCleanup)) {
    const value = changes[name] ?? (await defaultOf(broker, name));
    if (value === undefined) return UNKNOWN;
    after.set(name, value);
  }
  const isLowered = (name: Limit): boolean => limitOf(after, name) < limitOf(before, name);
  if (!(Object.keys(POLICIES) as Limit[]).some(isLowered)) return undefined;
  if (sizes === undefined) return UNKNOWN;
  const all = countOf(recordsIn(sizes), 'record');
  const losses: string[] = [];
  if (isLowered('retention.ms')) {
    const ageMs = limitOf(after, 'retention.ms');
    const count = await countOlder(broker, topic, sizes, Math.max(0, Date.now() - ageMs));
    if (count > 0)
      losses.push(
        `deletes up to ${countOf(count, 'record')} older than ${showCompactDuration(ageMs)}, out of ${all}`,
      );
  }
  const bytesMax = limitOf(after, 'retention.bytes');
  // The sizes leave out what is only in the archive.
  const isTiered = before.get('remote.storage.enable') === 'true';
  if (
    isLowered('retention.bytes') &&
    (isTiered || sizes.some(({ sizeBytes }) => sizeBytes > bytesMax))
  )
    losses.push(`deletes the oldest of ${all}, down to ${showBytes(bytesMax)} per partition`);
  if (isLowered('min.compaction.lag.ms'))
    losses.push(
      `compacts ${all}, which deletes every record without a key and all but the newest of each key`,
    );
  else if (isLowered('delete.retention.ms'))
    losses.push(
      `deletes tombstones older than ${showCompactDuration(limitOf(after, 'delete.retention.ms'))}`,
    );
  return losses.join(', and ') || undefined;
}

function isAboutCleanup(name: string): boolean {
  return name === 'cleanup.policy' || Object.hasOwn(POLICIES, name);
}

/** An invalid value counts as no limit, because the broker will reject it. */
function limitOf(configs: Configs, name: Limit): number {
  const limit = Number(configs.get(name)?.trim() || undefined);
  return configs.get('cleanup.policy')?.includes(POLICIES[name]) && limit >= 0 ? limit : Infinity;
}

async function defaultOf(broker: BrokerApi, config: string): Promise<string | undefined> {
  const { controller } = await broker.describeCluster();
  if (controller === undefined) return undefined;
  const [settings] = successesIn(await broker.ask(brokerSettings, { nodeId: controller }));
  return settings?.own.find(({ name }) => name === TOPIC_SETTINGS[config]!.fallback)?.value;
}

async function countOlder(
  broker: BrokerApi,
  topic: string,
  sizes: readonly PartitionSize[],
  timestampMs: number,
): Promise<number> {
  let count = 0;
  for (const { partition, startOffset, endOffset } of sizes) {
    const { offset } = await broker.listOffsets({
      topic,
      partition,
      at: { kind: 'timestamp', timestampMs },
    });
    count += Math.min(offset ?? endOffset, endOffset) - startOffset;
  }
  return count;
}

/** Undefined unless every partition has reported. */
async function sizesOf(
  broker: BrokerApi,
  topic: string,
): Promise<readonly PartitionSize[] | undefined> {
  const { partitions } = await findTopic(broker, topic);
  const { sizes } = await partitionSizes(broker, topic);
  return sizes.length < partitions.length ? undefined : sizes;
}

function recordsIn(sizes: readonly PartitionSize[]): number {
  return sizes.reduce((sum, { startOffset, endOffset }) => sum + endOffset - startOffset, 0);
}

function unknownIfRefused(error: unknown): undefined {
  if (!isBrokerError(error)) throw error;
  return undefined;
}
