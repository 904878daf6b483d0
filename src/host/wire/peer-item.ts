/** The decoded items of the frames between two brokers. One frame has many. */
import type { PartitionId } from '../../model/topic-partition.ts';
import type { Term } from '../../model/ids.ts';
import type { Position } from '../../model/position.ts';
import type { Message } from '../../raft/messages.ts';
import type { CleanEndAnswer, CleanEndQuestion } from '../clean-ends.ts';
import type { Leadership } from '../leadership-table.ts';
import type { Piece } from './pieces.ts';
import type { StartMark } from '../files/start-history.ts';
import type { BrokerPlace } from '../peers/address-discovery.ts';

export type PeerItem =
  | RaftItem
  | { readonly kind: 'leadership'; readonly rows: readonly Leadership[] }
  /** Packed as beats-wire.ts does it. */
  | { readonly kind: 'beats'; readonly sequence: number; readonly beats: Uint8Array }
  /** `refused` has indexes into the beats with that sequence number. */
  | { readonly kind: 'beat-answer'; readonly sequence: number; readonly refused: readonly number[] }
  | { readonly kind: 'start-mark'; readonly mark: StartMark }
  | { readonly kind: 'places'; readonly places: readonly BrokerPlace[] }
  | CleanEndQuestion
  | CleanEndAnswer
  | Piece
  | PeerRequest
  | PeerResponse;

export interface RaftItem {
  readonly kind: 'raft';
  readonly id: PartitionId;
  readonly message: Message;
  /** The generation of the replica that says it (model/replica-generation.ts). Absent: 0. */
  readonly generation?: number;
}

export function raftItem(id: PartitionId, message: Message, generation: number): RaftItem {
  return generation === 0
    ? { kind: 'raft', id, message }
    : { kind: 'raft', id, message, generation };
}

/** What the links do not deal with themselves. */
export type PartitionItem = Exclude<
  PeerItem,
  PeerRequest | PeerResponse | Piece | { kind: 'places' }
>;

/** The heartbeat of a quiet partition (raft/beat.ts). */
export interface Beat {
  readonly id: PartitionId;
  readonly term: Term;
  readonly commitIndex: Position;
}

/** A request that was forwarded because the receiver leads. The body is decoded on the broker floor. */
export interface PeerRequest {
  readonly kind: 'request';
  readonly id: number;
  readonly body: Uint8Array;
  /** Record batches, which are sent unchanged. */
  readonly payloads: readonly Uint8Array[];
}

export interface PeerResponse {
  readonly kind: 'response';
  readonly id: number;
  readonly body: Uint8Array;
  readonly payloads: readonly Uint8Array[];
}

const ITEM_BYTES = 400;
const ELEMENT_BYTES = 64;

/** An estimate of the encoded size, too large rather than too small. */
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
