/** What a removed broker tells its operator before it exits. */
import { shellOperand } from '../base/shell-quoting.ts';
import type { BrokerConfig } from '../config/resolved-config.ts';
import { findSuccessor } from '../metadata/find-successor.ts';
import type { MetadataImage } from '../metadata/metadata-image.ts';
import type { NodeId } from '../model/ids.ts';
import { StorageRefused } from '../storage/unusable-directory-error.ts';
import { discardAdvice } from '../model/discard-advice.ts';
import { withNext } from '../model/problem.ts';

interface Removal {
  readonly nodeId: NodeId;
  readonly image: MetadataImage;
  /** A peer's result of `describeSuccessor`. */
  readonly successor: string | undefined;
  /** A broker that was recovered separately, and whose cluster continues. */
  readonly yieldedTo: NodeId | undefined;
}

export function describeSuccessor(image: MetadataImage, removed: NodeId): string | undefined {
  const next = findSuccessor(image, removed);
  if (next === undefined) return undefined;
  const where = next.place
    ? `${next.place.path}, on the file system that was mounted at ${next.place.mountPoint} when it ran`
    : 'the directory that its broker-started log line names';
  return `Broker ${next.nodeId} has replaced it at this address, and keeps the newer records in ${where}.`;
}

/** Only a broker that has seen its own removal knows that its replicas were moved first. */
export function removalError(
  { dataDir, seeds }: BrokerConfig,
  { nodeId, image, successor, yieldedTo }: Removal,
): StorageRefused {
  const discard = discardAdvice(nodeId, dataDir);
  const rejoin =
    seeds.length > 0
      ? `${discard} and start it again (for a pod, see docs/operate/kubernetes.md)`
      : `${discard} and then run "npx flotilla broker join"`;
  if (image.brokerState(nodeId) === 'removed' && successor === undefined) {
    return new StorageRefused(
      withNext(
        `Broker ${nodeId} was removed from the cluster, which no longer uses its data`,
        `to add it again as a new broker, ${rejoin}`,
      ),
    );
  }
  const newer =
    successor ??
    'If another broker has run on this host since, its directory has the newer records.';
  const why =
    yieldedTo === undefined
      ? `${newer} Start the broker with that directory, which a mount may now hide, and discard nothing while a partition has no leader.`
      : `It and broker ${yieldedTo} were recovered separately, and only that broker's cluster continues.`;
  return new StorageRefused(
    withNext(
      `Broker ${nodeId} was removed from the cluster. ${why} If a recovery has fenced broker ${nodeId}, ${dataDir} may hold the last copy of acknowledged records`,
      `if that fence was a mistake, see "Take back a wrong fence" in docs/operate/recovery.md. Otherwise, save each topic with "npx flotilla log export --data ${shellOperand(dataDir)} --topic TOPIC", and only then, to add it again as a new broker, ${rejoin}`,
    ),
  );
}
