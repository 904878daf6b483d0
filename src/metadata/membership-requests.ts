/**
 * Types and codecs for the requests about brokers and replica placement. controller-requests.ts has the other
 * metadata requests.
 */
import type { CopyRate } from '../model/replication-throttle-rate.ts';
import type { NodeId } from '../model/ids.ts';
import type { PartitionId, TopicPartition } from '../model/topic-partition.ts';
import type { PlacedByHand } from '../model/topic-admin-types.ts';
import { ratePart } from './apply-reassignment-records.ts';
import { nodeIdsFromWire } from './reassignment-codec.ts';
import {
  idFromWire,
  idToWire,
  nodeIdFromWire,
  stateFromWire,
  stateToWire,
  type BrokerStateChange,
  type Properties,
} from './protobuf-field-conversions.ts';

export type MembershipRequest =
  | {
      readonly kind: 'finalize-upgrade';
      /**
       * True if the brokers of a new cluster sent the request automatically, to set the initial
       * metadata level (feature version). If the level cannot be set yet, the controller ignores
       * such a request instead of returning an error.
       */
      readonly isAutomatic: boolean;
      /**
       * The number of brokers that must have registered before the controller sets the initial
       * metadata level (feature version) of a new cluster.
       */
      readonly expectedBrokers?: number;
      /**
       * The metadata level (similar to Kafka's `metadata.version`) that all brokers of the new
       * cluster supported when it was created.
       */
      readonly level?: number;
    }
  | (BrokerStateChange & { readonly kind: 'set-broker-state' })
  | {
      readonly kind: 'move-partitions';
      readonly moves: readonly WantedMove[];
      /** A human-readable reason for the move, such as "reassigned by hand". */
      readonly reason: string;
      /**
       * The replication throttle for the moves. If undefined, moves in progress keep their current
       * rate.
       */
      readonly rate?: CopyRate;
      readonly validateOnly?: boolean;
    }
  /**
   * Reports partition moves that have reached their target replicas. The partition leaders send it,
   * and resend it if the response was lost.
   */
  | { readonly kind: 'complete-moves'; readonly reached: readonly ReachedTarget[] };

export type WantedMove = TopicPartition &
  (
    | { readonly replicas: PlacedByHand }
    /** Moves the partition back to its original replicas. */
    | { readonly cancel: true }
    /**
     * Rebuilds a replica that has lost its log. `renew` is the id of the broker that hosts the
     * replica.
     */
    | { readonly renew: NodeId }
  );

export interface ReachedTarget extends PartitionId {
  /** The sequence number of the reassignment that has completed (`PartitionMove.round`). */
  readonly round: number;
  /** The brokers that host the partition's replicas after the reassignment, in any order. */
  readonly replicas: readonly NodeId[];
}

type WireRequest = Properties<'MetadataRequest'>;

export function membershipToWire(request: MembershipRequest): WireRequest {
  switch (request.kind) {
    case 'finalize-upgrade': {
      const { isAutomatic, expectedBrokers = 0, level = 0 } = request;
      return { finalizeUpgrade: { isAutomatic, expectedBrokers, level } };
    }
    case 'set-broker-state':
      return { setBrokerState: stateToWire(request) };
    case 'move-partitions': {
      const { reason, rate, validateOnly = false } = request;
      const moves = request.moves.map(wantedToWire);
      return { movePartitions: { moves, reason, validateOnly, ...ratePart(rate) } };
    }
    case 'complete-moves':
      return { completeMoves: { reached: request.reached.map(reachedToWire) } };
  }
}

/**
 * Decodes a request that finalizes an upgrade, changes a broker's state, or starts or completes a
 * reassignment. Returns undefined for any other request. Throws MalformedBytes if the request is
 * invalid.
 */
export function membershipFromWire(wire: WireRequest): MembershipRequest | undefined {
  if (wire.finalizeUpgrade != null) {
    const { isAutomatic, expectedBrokers, level } = wire.finalizeUpgrade;
    return {
      kind: 'finalize-upgrade',
      isAutomatic: isAutomatic ?? false,
      ...(expectedBrokers ? { expectedBrokers } : {}),
      ...(level ? { level } : {}),
    };
  }
  if (wire.setBrokerState != null) {
    return { kind: 'set-broker-state', ...stateFromWire(wire.setBrokerState) };
  }
  if (wire.movePartitions != null) {
    const { moves, reason, rate, validateOnly } = wire.movePartitions;
    return {
      kind: 'move-partitions',
      moves: (moves ?? []).map(wantedFromWire),
      reason: reason ?? '',
      ...ratePart(rate),
      ...(validateOnly ? { validateOnly } : {}),
    };
  }
  if (wire.completeMoves == null) return undefined;
  return {
    kind: 'complete-moves',
    reached: (wire.completeMoves.reached ?? []).map(reachedFromWire),
  };
}

function wantedToWire(wanted: WantedMove): Properties<'WantedMove'> {
  const { topic, partition } = wanted;
  if ('cancel' in wanted) return { topic, partition };
  if ('renew' in wanted) return { topic, partition, renew: wanted.renew };
  return { topic, partition, target: { nodeIds: [...wanted.replicas] } };
}

function wantedFromWire(wire: Properties<'WantedMove'>): WantedMove {
  const { topic, partition, target, renew } = wire;
  const tp = { topic: topic ?? '', partition: partition ?? 0 };
  if (renew != null) return { ...tp, renew: nodeIdFromWire(renew) };
  return target == null ? { ...tp, cancel: true } : { ...tp, replicas: target.nodeIds ?? [] };
}

function reachedToWire(reached: ReachedTarget): Properties<'ReachedTarget'> {
  const { topicId, partition, round, replicas } = reached;
  return { topicId: idToWire(topicId), partition, round, nodeIds: [...replicas] };
}

function reachedFromWire(wire: Properties<'ReachedTarget'>): ReachedTarget {
  return {
    topicId: idFromWire(wire.topicId),
    partition: wire.partition ?? 0,
    round: wire.round ?? 0,
    replicas: nodeIdsFromWire(wire.nodeIds),
  };
}
