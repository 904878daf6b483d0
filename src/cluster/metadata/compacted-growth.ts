/**
 * Keeps partitions from being added to a compacted topic that has records. Keys would move, and a
 * tombstone in the new partition would never remove the value in the old one.
 */
import type { BrokerApi } from '../../api/broker-api.ts';
import { messageOf } from '../../base/error-message.ts';
import { shellWord } from '../../base/shell-quoting.ts';
import { isRestoring } from '../../metadata/archive-entries.ts';
import { isCompacted } from '../../metadata/cleanup-policy.ts';
import type { MetadataRequestOf } from '../../metadata/controller-requests.ts';
import type { Topic } from '../../metadata/entities.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import { topicConfigOf } from '../../metadata/topic-configs.ts';
import { BrokerError } from '../../model/errors.ts';
import { withNext } from '../../model/problem.ts';
import type { ClusterDefaults } from '../cluster-defaults.ts';

export interface GrowthModules {
  readonly defaults: Pick<ClusterDefaults, 'majorityWould'>;
  readonly broker: () => Pick<BrokerApi, 'listOffsets'>;
}

export async function rejectGrowthOfCompacted(
  image: MetadataImage,
  { name, partitionCount }: MetadataRequestOf<'add-partitions'>,
  { defaults, broker }: GrowthModules,
): Promise<void> {
  const topic = image.topic(name);
  if (topic === undefined) return;
  if (!defaults.majorityWould((config) => isCompacted(topicConfigOf(topic.configs, config))))
    return;
  // A restore puts each record into its original partition.
  if (isRestoring(image, topic)) return;
  const isUsed = await hasRecords(topic, broker()).catch((error: unknown) => {
    if (!(error instanceof BrokerError)) throw error;
    throw new BrokerError(
      'POLICY_VIOLATION',
      `The topic ${name} is compacted, so it gets more partitions only while it is empty, which cannot be checked now: ${messageOf(error)}`,
    );
  });
  if (!isUsed) return;
  throw new BrokerError(
    'POLICY_VIOLATION',
    withNext(
      `The topic ${name} is compacted and has records, so more partitions would let deleted keys come back.`,
      `Copy it as in docs/common-tasks.md, to a topic that you create with: npx flotilla topic create NEW --like=${shellWord(name)} --partitions ${partitionCount}`,
    ),
  );
}

async function hasRecords(
  { name: topic, partitions }: Topic,
  broker: Pick<BrokerApi, 'listOffsets'>,
): Promise<boolean> {
  for (const partition of partitions.keys()) {
    const start = await broker.listOffsets({ topic, partition, at: { kind: 'earliest' } });
    const end = await broker.listOffsets({ topic, partition, at: { kind: 'latest' } });
    if (start.offset !== end.offset) return true;
  }
  return false;
}
