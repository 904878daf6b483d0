/**
 * Writes transaction markers to partitions. If another broker leads the partition, the marker is
 * forwarded to that broker.
 */
import type { MultiRaftHost } from '../../host/multi-raft-host.ts';
import { rejectWhileClosed } from '../../metadata/deleted-topics.ts';
import { BrokerError } from '../../model/errors.ts';
import type { NodeId } from '../../model/ids.ts';
import {
  GROUPS_TOPIC,
  isOwnTopic,
  partitionKey,
  showTopicPartition,
  type PartitionId,
} from '../../model/topic-partition.ts';
import type { TransactionMarker } from '../../model/transaction-types.ts';
import type { Replica } from '../../partition/replica.ts';
import { writeMarker } from '../../partition/transactions/write-marker.ts';
import type { Clock } from '../../platform/clock.ts';
import { encodeTransactionRequest } from '../../api/transaction/codec.ts';
import type {
  AbortHangingRequest,
  MarkRequest,
  TransactionPartition,
  TransactionResponse,
} from '../../api/transaction/requests.ts';
import { RemoteBroker } from '../../cluster/remote-broker.ts';
import type { LeaderLookup } from '../../cluster/leaders/leader-lookup.ts';
import { PartitionPlacements } from '../../cluster/leaders/partition-placements.ts';
import type { MetadataPartition } from '../../cluster/metadata/metadata-partition.ts';
import { rejectWhileRestoring } from '../../cluster/replicas/write-checks.ts';
import type { MetadataGate } from '../../cluster/metadata/metadata-gate.ts';

export interface MarkerSenderOptions {
  readonly self: NodeId;
  /** How long to wait for a partition to elect a leader when sending it a transaction marker. */
  readonly leaderWaitMs: number;
  /** How long to wait for a transaction marker to be committed. */
  readonly commitMsMax: number;
}

export interface MarkerSenderModules {
  readonly clock: Clock;
  readonly host: MultiRaftHost;
  readonly gate: MetadataGate;
  readonly lookup: LeaderLookup;
  readonly metadata: MetadataPartition;
  readonly metadataCaughtUp: () => Promise<void>;
  /** Writes the marker to a partition of `__consumer_offsets` that this broker leads. */
  readonly writeGroupMarker: (partition: PartitionId, marker: TransactionMarker) => Promise<void>;
}

export class MarkerSender {
  private readonly options: MarkerSenderOptions;
  private readonly modules: MarkerSenderModules;
  private readonly places: PartitionPlacements;

  constructor(options: MarkerSenderOptions, modules: MarkerSenderModules) {
    this.options = options;
    this.modules = modules;
    this.places = new PartitionPlacements(modules);
  }

  /**
   * Called by a transaction coordinator. Resolves when the commit or abort marker is committed in
   * the partition's log, or the topic is deleted.
   */
  async deliver(partition: TransactionPartition, marker: TransactionMarker): Promise<void> {
    const { metadata, metadataCaughtUp } = this.modules;
    const isUnknown = (): boolean => metadata.image.topicById(partition.topicId) === undefined;
    // An unknown topic may be so new that it is not in the local metadata yet. Wait for the
    // metadata to catch up before concluding that the topic was deleted.
    if (isUnknown()) await metadataCaughtUp();
    if (!isUnknown()) await this.handle({ kind: 'mark', partition, marker }, true);
  }

  async handle(
    request: MarkRequest | AbortHangingRequest,
    mayForward: boolean,
  ): Promise<TransactionResponse> {
    const { self, leaderWaitMs, commitMsMax } = this.options;
    const { lookup, host } = this.modules;
    const partition = request.kind === 'mark' ? request.partition : this.partitionOf(request);
    const leader = mayForward
      ? (lookup.known(partition) ??
        (await lookup.find(partition, leaderWaitMs, showTopicPartition(partition))))
      : self;
    if (leader === self) await this.write(partition, request);
    else {
      const remote = new RemoteBroker(host.peers, leader, commitMsMax);
      await remote.transaction(0, encodeTransactionRequest(request));
    }
    return { kind: request.kind };
  }

  private partitionOf(request: AbortHangingRequest): TransactionPartition {
    const { topic } = request;
    if (isOwnTopic(topic)) {
      throw new BrokerError(
        'INVALID_TOPIC_EXCEPTION',
        `Only coordinators end transactions in ${topic}.`,
      );
    }
    return { topic, ...this.places.locate(request).id };
  }

  private async write(
    partition: TransactionPartition,
    request: MarkRequest | AbortHangingRequest,
  ): Promise<void> {
    const { clock, host, writeGroupMarker } = this.modules;
    if (request.kind === 'mark' && partition.topic === GROUPS_TOPIC) {
      return writeGroupMarker(partition, request.marker);
    }
    const replica = host.replica(partitionKey(partition));
    if (replica === undefined) throw new BrokerError('NOT_LEADER_OR_FOLLOWER');
    rejectWhileRestoring(this.modules.metadata.image, partition.topicId);
    const marker = request.kind === 'mark' ? request.marker : abortOf(request, replica);
    // A marker after the last upload would take an offset that the restored topic uses again.
    if (replica.producers?.transactions.openOf(marker.producerId) === undefined)
      rejectWhileClosed(this.modules.metadata.image, partition.topicId);
    const deadlineMs = clock.monotonic() + this.options.commitMsMax;
    return writeMarker(replica, marker, { nowMs: clock.now(), deadlineMs });
  }
}

function abortOf(request: AbortHangingRequest, { producers }: Replica): TransactionMarker {
  const last = producers?.transactions.markerOf(request.producerId);
  const { producerId, producerEpoch, coordinatorEpoch = last?.coordinatorEpoch ?? 0 } = request;
  return {
    producerId,
    producerEpoch,
    coordinatorEpoch,
    outcome: 'abort',
    transactionNumber: undefined,
  };
}
