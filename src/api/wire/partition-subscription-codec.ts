/** Encodes and decodes the messages of subscriptions. See requests.ts. */
import { CONTIGUOUS, type Continuity } from '../../model/offset-gaps.ts';
import type { Offset, Term, Uuid } from '../../model/ids.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import type { flotilla } from '../../protocol/generated/flotilla.js';
import {
  clampedUint32,
  invalid,
  lastStableOf,
  offsetOf,
  termOf,
  uuidOf,
  wordOf,
  type Maybe,
} from './protobuf-field-conversions.ts';

export type SubscriptionFrom =
  | {
      readonly kind: 'offset';
      readonly offset: Offset;
      readonly lastEpoch: Term | undefined;
      readonly topicId: Uuid | undefined;
    }
  | { readonly kind: 'earliest' }
  | { readonly kind: 'latest' };

export interface Credit {
  readonly bytes: number;
  readonly records: number;
}

/**
 * The maximum flow-control credit of a subscription: its remaining credit plus any newly added
 * credit must not exceed this.
 */
export const CREDIT_MAX = 0x7fff_ffff;

export interface SubscribeRequest {
  readonly partition: TopicPartition;
  readonly from: SubscriptionFrom;
  readonly credit: Credit;
  /**
   * True if the client wants to be notified when the subscription is stalled because the partition
   * has no leader that responds.
   */
  readonly tellStalls: boolean;
  /**
   * Only records whose key starts with this prefix are delivered. If undefined, all records are.
   */
  readonly keyPrefix?: Uint8Array | undefined;
  readonly isExactKey?: boolean | undefined;
  readonly keepAliveMs?: number | undefined;
  /** If true, the records of open and aborted transactions are delivered too. */
  readonly readUncommitted?: boolean | undefined;
}

/** The state that a reader receives when its subscription starts, and with every push. */
export interface ReadState {
  readonly continuity: Continuity;
  readonly highWatermark: Offset;
  /**
   * The first offset of the earliest open transaction. Undefined if no transaction is open below
   * the high watermark.
   */
  readonly lastStableOffset?: Offset;
  readonly logStartOffset: Offset;
  readonly leaderEpoch: Term;
}

const CONTINUITIES = ['contiguous', 'gap', 'truncated'] as const;

interface WireState {
  continuity?: Maybe<number>;
  gapFrom?: Maybe<number>;
  gapTo?: Maybe<number>;
  highWatermark?: Maybe<number>;
  lastStableOffset?: Maybe<number>;
  logStartOffset?: Maybe<number>;
  leaderEpoch?: Maybe<number>;
}

export function subscribeRequestToWire(
  request: SubscribeRequest,
): flotilla.v1.SubscribeRequest.$Properties {
  const { partition, from, credit, tellStalls, keyPrefix } = request;
  const start =
    from.kind === 'offset'
      ? { offset: from.offset, lastEpoch: from.lastEpoch ?? null, topicId: from.topicId ?? null }
      : { [from.kind]: {} };
  return {
    topic: partition.topic,
    partition: partition.partition,
    ...start,
    creditBytes: clampedUint32(credit.bytes, 'creditBytes'),
    creditRecords: clampedUint32(credit.records, 'creditRecords'),
    tellStalls,
    keyPrefix: keyPrefix ?? null,
    isExactKey: request.isExactKey ?? null,
    keepAliveMs: request.keepAliveMs ?? null,
    readUncommitted: request.readUncommitted ?? null,
  };
}

/** It is a function of its own so that the client's bundles can leave it out. */
export function subscribeRequestFromWire(
  wire: flotilla.v1.SubscribeRequest.$Properties,
): SubscribeRequest {
  const credit = { bytes: wire.creditBytes ?? 0, records: wire.creditRecords ?? 0 };
  if (credit.bytes > CREDIT_MAX || credit.records > CREDIT_MAX) {
    throw invalid(`The credit of a subscription is at most ${CREDIT_MAX} bytes and records.`);
  }
  return {
    partition: { topic: wire.topic ?? '', partition: wire.partition ?? 0 },
    from: startFromWire(wire),
    credit,
    tellStalls: wire.tellStalls ?? false,
    // A view would keep the request's read buffer alive for as long as the subscription.
    keyPrefix: wire.keyPrefix?.length ? new Uint8Array(wire.keyPrefix) : undefined,
    ...(wire.isExactKey ? { isExactKey: true } : {}),
    ...(wire.keepAliveMs ? { keepAliveMs: wire.keepAliveMs } : {}),
    ...(wire.readUncommitted ? { readUncommitted: true } : {}),
  };
}

function startFromWire(wire: flotilla.v1.SubscribeRequest.$Properties): SubscriptionFrom {
  if (wire.earliest) return { kind: 'earliest' };
  if (wire.latest) return { kind: 'latest' };
  const { offset, lastEpoch, topicId } = wire;
  if (typeof offset !== 'number') throw invalid('subscribe does not specify where to start.');
  if (offset < 0)
    throw invalid(`A subscription cannot start at offset ${offset}; offsets start at 0.`);
  const isKnown = lastEpoch !== null && lastEpoch !== undefined;
  return {
    kind: 'offset',
    offset: offsetOf(offset),
    lastEpoch: isKnown ? termOf(lastEpoch) : undefined,
    topicId: topicId ? uuidOf(topicId) : undefined,
  };
}

export interface Start {
  /** The offset of the next record to be delivered. */
  readonly startOffset: Offset;
  readonly topicId: Uuid;
}

export function subscribeResponseToWire(
  start: Start & ReadState,
): flotilla.v1.SubscribeResponse.$Properties {
  const { startOffset, topicId } = start;
  return { startOffset, topicId, ...stateToWire(start) };
}

export function subscribeResponseFromWire(
  wire: flotilla.v1.SubscribeResponse.$Properties,
): Start & ReadState {
  const { startOffset, topicId } = wire;
  return {
    startOffset: offsetOf(startOffset),
    topicId: uuidOf(topicId),
    ...stateFromWire(wire),
  };
}

export function stateToWire(
  state: ReadState,
): Omit<flotilla.v1.SubscribedRecords.$Properties, 'records'> {
  const { continuity, highWatermark, logStartOffset, leaderEpoch, lastStableOffset = null } = state;
  return {
    continuity: CONTINUITIES.indexOf(continuity.kind),
    gapFrom: continuity.kind === 'contiguous' ? 0 : continuity.from,
    gapTo: continuity.kind === 'gap' ? continuity.to : 0,
    highWatermark,
    lastStableOffset,
    logStartOffset,
    leaderEpoch,
  };
}

export function stateFromWire(wire: WireState): ReadState {
  return {
    continuity: continuityFromWire(wire),
    highWatermark: offsetOf(wire.highWatermark),
    ...lastStableOf(wire),
    logStartOffset: offsetOf(wire.logStartOffset),
    leaderEpoch: termOf(wire.leaderEpoch),
  };
}

function continuityFromWire(wire: WireState): Continuity {
  const kind = wordOf(CONTINUITIES, wire.continuity, 'continuity');
  if (kind === 'contiguous') return CONTIGUOUS;
  const from = offsetOf(wire.gapFrom);
  return kind === 'gap' ? { kind, from, to: offsetOf(wire.gapTo) } : { kind, from };
}
