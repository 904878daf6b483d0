/**
 * The interface through which the rest of the broker uses the archive in object storage. The
 * implementation (archiver.ts) is loaded only if `remote.storage.url` is set.
 */
import type { BrokerApi, ShareApi } from '../../api/broker-api.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import { BrokerError } from '../../model/errors.ts';
import type { NodeId, Uuid, Term } from '../../model/ids.ts';
import type { RemoteLog } from '../../partition/remote-log.ts';
import type { Replica } from '../../partition/replica.ts';
import type { BrokerResult } from '../../cluster/query-result.ts';
import type { CutRequest, CutResponse } from './cut-messages.ts';
import type { ArchiveRepair, ArchiveStatus, RepairMode } from '../../api/archive-status.ts';
import type { EntriesChange } from '../../metadata/entries.ts';
import type { ClusterContext } from '../../cluster/context.ts';
import type { ImportStatus } from '../../api/recovery-plan.ts';
import type { Disk } from '../../platform/disk.ts';
import type { PartitionId } from '../../model/topic-partition.ts';

export interface ArchiveHost {
  readonly importWait: RecoveryWait;
  start(): void;
  stop(): void;
  status(): ArchiveStatus;
  remoteLogOf(replica: Replica): RemoteLog;
  /**
   * Throttles a restore that is writing to a tiered partition: throws a retriable error while many
   * of the partition's records still have to be uploaded to the archive. Otherwise, a restore that
   * is larger than the local disks would fill them.
   */
  throttleImport(replica: Replica): void;
  /** Empties the archive of a partition that this broker leads. */
  reset(replica: Replica): Promise<void>;
  repair(replica: Replica, mode: RepairMode): Promise<ArchiveRepair>;
  /**
   * Uploads the records of a partition that this broker leads, or writes a catalog if `replica` is
   * that of the metadata. Resolves with the time, by the archive's clock, at which that was done.
   * `end` is the high watermark by default.
   */
  flush(replica: Replica, end?: number): Promise<number>;
  /**
   * Gives a replica without a leader the archived records that it lacks. A replica of the metadata
   * gets configs and permissions instead, and one of the groups gets offsets. Never rejects.
   */
  importInto(replica: Replica, term: Term): Promise<void>;
  /** Says what the archive has, for the plan of a recovery that would continue from `image`. */
  compare(ids: readonly PartitionId[], image: MetadataImage): Promise<ArchiveComparison>;
}

/** How long `importInto` waits for the bucket (import-wait.ts). */
interface RecoveryWait {
  choose(waitMs: number): Promise<void>;
  status(): ImportStatus;
  recoveryStarted(): void;
  recoveryFinished(): void;
}

export interface ForgottenEntries extends EntriesChange {
  /** False if the catalog does not say whether it is newer than the survivor. */
  readonly isCertain: boolean;
}

export interface ArchiveComparison {
  /** Where the archive of each partition ends, if it has one that can be imported. */
  readonly ends: readonly (number | undefined)[];
  /** The archived topics that `image` lacks, by name or else by ID. */
  readonly forgotten: readonly string[];
  /** The configs that `importInto` would add to `image`, as `topic name=value`. */
  readonly configs: readonly string[];
  readonly entries: ForgottenEntries | undefined;
}

/** The archive has its own `limits`, and is built after the broker. */
export interface ArchiveHostModules extends Omit<ClusterContext, 'limits' | 'broker'> {
  readonly clusterId: Uuid;
  readonly disk: Disk;
  readonly broker: BrokerApi & ShareApi;
  /** Sends a step of a transaction cut to the given brokers, or by default to all. */
  readonly queryCut: (
    request: CutRequest,
    brokers?: readonly NodeId[],
  ) => Promise<readonly BrokerResult<CutResponse>[]>;

  readonly image: () => MetadataImage;
}

export type CreateArchive = (modules: ArchiveHostModules) => ArchiveHost;

function archiveNotConfigured(): BrokerError {
  return new BrokerError(
    'KAFKA_STORAGE_ERROR',
    'This broker cannot reach the archive; set remote.storage.url on every broker.',
  );
}

/**
 * A placeholder RemoteLog for tiered topics on a broker without `remote.storage.url`. Reads fail
 * with a configuration error instead of an out-of-range error, which would make consumers skip the
 * archived records.
 */
export const UNREACHABLE_REMOTE_LOG: RemoteLog = {
  startOffset: 0,
  endOffset: 0,
  loaded: () => Promise.reject(archiveNotConfigured()),
  isPending: () => false,
  read: () => {
    throw archiveNotConfigured();
  },
  findTimestamp: () => Promise.reject(archiveNotConfigured()),
  deleteBefore: () => Promise.reject(archiveNotConfigured()),
};
