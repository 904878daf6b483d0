/** The decoded items of a frame between two brokers. One frame can carry many items. */
import type { PartitionId, TopicPartition } from '../../model/topic-partition.ts';
import type { Term } from '../../model/ids.ts';
import type { Position } from '../../model/log-position.ts';
import type { Message } from '../../raft/messages.ts';
import type { CleanEndResponse, CleanEndRequest } from '../compaction-poller.ts';
import type { Leadership } from '../leadership-table.ts';
import type { Piece } from './snapshot-chunks.ts';
import type { StartMark } from '../files/start-history.ts';
import type { BrokerPlace } from '../peers/address-discovery.ts';

export type PeerItem =
  | RaftItem
  | { readonly kind: 'leadership'; readonly rows: readonly Leadership[] }
  /** A list of heartbeats for idle partitions, encoded by idle-heartbeat.ts. */
  | { readonly kind: 'beats'; readonly sequence: number; readonly beats: Uint8Array }
  /**
   * The response to a list of idle heartbeats. `refused` holds the indexes of the rejected
   * heartbeats in the list with that sequence number.
   */
  | { readonly kind: 'beat-answer'; readonly sequence: number; readonly refused: readonly number[] }
  | { readonly kind: 'start-mark'; readonly mark: StartMark }
  | { readonly kind: 'places'; readonly places: readonly BrokerPlace[] }
  | CleanEndRequest
  | CleanEndResponse
  | Piece
  | PeerRequest
  | PeerResponse;

export interface RaftItem {
  readonly kind: 'raft';
  readonly id: PartitionId;
  readonly message: Message;
  /**
   * The generation of the sending replica, which distinguishes a re-created replica from earlier
   * ones on the same broker (model/replica-generation.ts). Defaults to 0.
   */
  readonly generation?: number;
}

export function raftItem(id: PartitionId, message: Message, generation: number): RaftItem {
  return generation === 0
    ? { kind: 'raft', id, message }
    : { kind: 'raft', id, message, generation };
}

/** The items that a peer link does not handle itself, but passes on to the rest of the broker. */
export type PartitionItem = Exclude<
  PeerItem,
  PeerRequest | PeerResponse | Piece | { kind: 'places' }
>;

/** The heartbeat of an idle partition (raft/idle-heartbeat.ts). */
export interface IdleHeartbeat {
  readonly id: PartitionId;
  readonly term: Term;
  readonly commitIndex: Position;
}

/**
 * A request that was forwarded because the receiver is the leader. The body is decoded in the
 * broker layer.
 */
export interface PeerRequest {
  readonly kind: 'request';
  readonly id: number;
  readonly body: Uint8Array;
  /** Record batches, which are sent unchanged. */
  readonly payloads: readonly Uint8Array[];
  /**
   * Set for a write, which must stay in order only with other writes to this partition
   * (peers/send-queue.ts). It is not sent to the peer.
   */
  readonly writesTo?: TopicPartition | undefined;
  /** True if the request must arrive after all earlier writes. It is not sent to the peer. */
  readonly followsWrites?: boolean | undefined;
}

export interface PeerResponse {
  readonly kind: 'response';
  readonly id: number;
  readonly body: Uint8Array;
  readonly payloads: readonly Uint8Array[];
}

/** True for the items that a broker sends about once per heartbeat interval. */
export function isHeartbeat({ kind }: PeerItem): boolean {
  return kind === 'beats' || kind === 'beat-answer';
}

const ITEM_BYTES = 400;
const ELEMENT_BYTES = 64;

/** Estimates the encoded size, erring on the high side. */
export function itemBytes(item: PeerItem): number {
  return ITEM_BYTES + ELEMENT_BYTES * elementsOf(item) + payloadBytes(item);
}

function elementsOf(item: PeerItem): number {
  switch (item.kind) {
    case 'leadership':
      return item.rows.length;
    case 'beat-answer':
      return item.refused.length;
    case 'places':
      return 5 * item.places.length;
    case 'raft':
      return item.message.kind === 'append-entries' ? item.message.entries.length : 0;
    case 'start-mark':
    case 'piece':
    case 'beats':
    case 'clean-end-question':
    case 'clean-end-answer':
      return 0;
    default:
      return item.payloads.length;
  }
}

export function payloadBytes(item: PeerItem): number {
  if (item.kind === 'raft') return messageBytes(item.message);
  if (item.kind === 'beats') return item.beats.length;
  if (item.kind === 'piece') return item.bytes.length;
  if (item.kind !== 'request' && item.kind !== 'response') return 0;
  return item.body.length + item.payloads.reduce((sum, payload) => sum + payload.length, 0);
}

export function messageBytes(message: Message): number {
  if (message.kind === 'install-snapshot') return message.state.length;
  if (message.kind !== 'append-entries') return 0;
  let bytes = 0;
  for (const entry of message.entries) if (entry.kind === 'batch') bytes += entry.bytes.length;
  return bytes;
}
