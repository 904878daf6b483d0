/**
 * Determines which topics use tiered storage, which keeps their old records only in the archive
 * (object storage). Also validates config changes that would turn tiered storage on or off.
 */
import type { BrokerConfig } from '../config/resolved-config.ts';
import { BrokerError } from '../model/errors.ts';
import { hasArchive } from './archive-entries.ts';
import { isCompacted } from './cleanup-policy.ts';
import { changedConfigs, type MetadataImage } from './metadata-image.ts';
import { topicConfigOf, type TopicConfig } from './topic-configs.ts';

/**
 * True if the topic's configs enable tiered storage.
 *
 * A cluster without an archive accepts the tiered storage configs without validation, and ignores
 * them. That allows tools to copy topic configs from other clusters.
 */
export function wantsTiering(config: TopicConfig): boolean {
  return config.remoteStorageEnable && !config.remoteLogCopyDisable && !isCompacted(config);
}

export function checkTiering(
  {
    image,
    before,
  }: { readonly image: MetadataImage; readonly before: ReadonlyMap<string, string> },
  changes: ReadonlyMap<string, string | null>,
  brokerConfig: BrokerConfig,
): void {
  if (!hasArchive(image)) return;
  const old = topicConfigOf(before, brokerConfig);
  const config = topicConfigOf(changedConfigs(before, changes), brokerConfig);
  if (wantsTiering(config)) return;
  if (wantsTiering(old)) {
    throw new BrokerError(
      'INVALID_CONFIG',
      'The old records of a tiered topic are only in the archive, so it must keep remote.storage.enable=true, and cannot be compacted or have remote.log.copy.disable=true.',
    );
  }
  if (config.remoteStorageEnable && !old.remoteStorageEnable) {
    throw new BrokerError(
      'INVALID_CONFIG',
      'remote.storage.enable=true is not allowed for a topic that is compacted or has remote.log.copy.disable=true.',
    );
  }
}
