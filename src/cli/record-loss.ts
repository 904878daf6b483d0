/** What deleting or reconfiguring a topic would cost. The results are for confirmations. */
import type { BrokerApi } from '../api/broker-api.ts';
import {
  cleanupConfigsIn,
  describeLoss,
  isAboutCleanup,
  recordsIn,
  UNKNOWN_LOSS,
} from '../api/config-loss.ts';
import { countOf } from '../base/format-units.ts';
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

/** `loss` is undefined if the changes would delete nothing now. It holds while `configs` do. */
export async function previewChanges(
  broker: BrokerApi,
  topic: string,
  changes: Changes,
): Promise<{ loss?: string | undefined; configs?: Readonly<Record<string, string>> }> {
  const names = Object.keys(changes).filter(isAboutCleanup);
  if (names.length === 0) return {};
  try {
    const sizes = await sizesOf(broker, topic);
    const configs = cleanupConfigsIn(await broker.describeTopicConfig(topic));
    if (sizes !== undefined && recordsIn(sizes) === 0) return { configs };
    const values: Record<string, string> = {};
    for (const name of names) {
      const value = changes[name] ?? (await defaultOf(broker, name));
      if (value === undefined) return { loss: UNKNOWN_LOSS };
      values[name] = value;
    }
    const change = { topic, before: configs, changes: values, sizes, nowMs: Date.now() };
    return { loss: await describeLoss(broker, change), configs };
  } catch (error) {
    // A user may be allowed to change what it cannot inspect, and a partition may be down.
    return { loss: unknownIfRefused(error) ?? UNKNOWN_LOSS };
  }
}

async function defaultOf(broker: BrokerApi, config: string): Promise<string | undefined> {
  const { controller } = await broker.describeCluster();
  if (controller === undefined) return undefined;
  const [settings] = successesIn(await broker.ask(brokerSettings, { nodeId: controller }));
  return settings?.own.find(({ name }) => name === TOPIC_SETTINGS[config]!.fallback)?.value;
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

function unknownIfRefused(error: unknown): undefined {
  if (!isBrokerError(error)) throw error;
  return undefined;
}
