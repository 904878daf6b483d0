/**
 * The calls that brokers make to the coordinator of a share group. A partition leader opens the
 * group's state on the coordinator and receives a fencing token. The coordinator accepts only
 * writes that carry the latest token, and an offset reset revokes that token. A late write from an
 * old leader therefore cannot overwrite newer state.
 */
import { MalformedBytes } from '../../../../base/byte-reader.ts';
import { isUuidText } from '../../../../base/kafka-uuid-base64url.ts';
import { uuid } from '../../../../model/ids.ts';
import type { PartitionId } from '../../../../model/topic-partition.ts';
import { guarded } from '../../../../protocol/client-frame.ts';
import { flotilla } from '../../../../protocol/generated/delivery.js';
import {
  decodeShareRequest,
  decodeShareResponse,
  encodeShareRequest,
  encodeShareResponse,
} from '../../../../api/share/codec.ts';
import type { ShareRequest, ShareResponse } from '../../../../api/share/requests.ts';
import type { EncodedPage } from './persisted-delivery-state.ts';
import { plainBytes } from '../../../../base/bytes.ts';

const { CoordinatorCall: WireCall, CoordinatorAnswer: WireAnswer } = flotilla.delivery.v1;

export interface StateWrite extends PartitionId {
  readonly token: string;
  /**
   * The sequence number of this write among the writes with the same fencing token. The coordinator
   * uses it to ignore duplicate and out-of-order writes.
   */
  readonly version: number;
  /**
   * The partition's delivery state, as encoded by persisted-delivery-state.ts. If undefined, the
   * call only checks that the fencing token is still valid.
   */
  readonly state: Uint8Array | undefined;
  /** The pages that have changed. They are stored atomically with `state`. */
  readonly pages?: readonly EncodedPage[] | undefined;
}

export interface Opened {
  readonly kind: 'open';
  readonly token: string;
  /**
   * The partition's stored delivery state. Undefined if the group has not started reading the
   * partition.
   */
  readonly state: Uint8Array | undefined;
  readonly pages?: readonly EncodedPage[] | undefined;
  /**
   * Set if the group should read this partition from the beginning. The value gives the reason:
   *
   * - `start`: the partition was added after the group subscribed. The group's config is ignored.
   * - `wished-start`: a member subscribed with `fromBeginning`. The group's config takes
   * precedence.
   */
  readonly begins: 'start' | 'wished-start' | undefined;
}

export interface Written {
  readonly kind: 'write';
  /**
   * Whether each write was accepted, in the order of the writes. False means that its fencing token
   * is no longer valid.
   */
  readonly isTaken: readonly boolean[];
  /** True if the coordinator's state, or the group's part of it, has reached its size limit. */
  readonly isFull: boolean;
}

export type CoordinatorCall =
  | ShareRequest
  | ({ readonly kind: 'open' } & PartitionId)
  | { readonly kind: 'write'; readonly writes: readonly StateWrite[] };

export type CoordinatorAnswer = ShareResponse | Opened | Written;

export function encodeCall(call: CoordinatorCall): Uint8Array {
  const finish = (wire: flotilla.delivery.v1.CoordinatorCall.$Properties): Uint8Array =>
    plainBytes(WireCall.encode(wire).finish());
  if (call.kind === 'open') return finish({ open: call });
  if (call.kind !== 'write') return finish({ request: encodeShareRequest(call) });
  const writes = call.writes.map((write) => ({
    ...write,
    state: write.state ?? null,
    pages: pagesToWire(write.pages),
  }));
  return finish({ write: { writes } });
}

/** Decodes a call to the coordinator. Throws MalformedBytes if the bytes are invalid. */
export function decodeCall(bytes: Uint8Array): CoordinatorCall {
  const { request, open, write } = guarded('a share call', () => WireCall.decode(bytes));
  if (open) return { kind: 'open', ...idOf(open) };
  if (!write) return decodeShareRequest(request ?? new Uint8Array());
  const writes = (write.writes ?? []).map((one) => ({
    ...idOf(one),
    token: one.token ?? '',
    version: one.version ?? 0,
    state: one.state ?? undefined,
    pages: pagesOf(one.pages),
  }));
  return { kind: 'write', writes };
}

/**
 * True if the call writes no record. The coordinator must confirm its leadership before it handles
 * such a call, because a deposed coordinator would otherwise respond from stale state.
 */
export function onlyReads(call: CoordinatorCall): boolean {
  if (call.kind === 'write') return call.writes.every(({ state }) => state === undefined);
  return call.kind === 'describe' || call.kind === 'offsets';
}

export function encodeAnswer(reply: CoordinatorAnswer): Uint8Array {
  const finish = (wire: flotilla.delivery.v1.CoordinatorAnswer.$Properties): Uint8Array =>
    plainBytes(WireAnswer.encode(wire).finish());
  if (reply.kind === 'write') return finish({ write: { ...reply, isTaken: [...reply.isTaken] } });
  if (reply.kind !== 'open') return finish({ response: encodeShareResponse(reply) });
  const { token, state = null, begins = '' } = reply;
  return finish({ open: { token, state, begins, pages: pagesToWire(reply.pages) } });
}

/** Throws MalformedBytes. */
export function decodeAnswer(bytes: Uint8Array): CoordinatorAnswer {
  const { response, open, write } = guarded('a share response', () => WireAnswer.decode(bytes));
  if (write) return { kind: 'write', isTaken: write.isTaken ?? [], isFull: write.isFull ?? false };
  if (!open) return decodeShareResponse(response ?? new Uint8Array());
  const begins = (['start', 'wished-start'] as const).find((word) => word === open.begins);
  return {
    kind: 'open',
    token: open.token ?? '',
    state: open.state ?? undefined,
    begins,
    pages: pagesOf(open.pages),
  };
}

type WirePage = flotilla.delivery.v1.Page.$Properties;

function pagesToWire(pages: readonly EncodedPage[] = []): WirePage[] {
  return pages.map(({ id, state = null }) => ({ id, state }));
}

function pagesOf(pages: readonly WirePage[] | null | undefined): EncodedPage[] | undefined {
  if (!pages?.length) return undefined;
  return pages.map(({ id, state }) => ({ id: id ?? 0, state: state ?? undefined }));
}

function idOf({ topicId, partition }: flotilla.delivery.v1.Place.$Properties): PartitionId {
  if (!topicId || !isUuidText(topicId)) throw new MalformedBytes('a partition has no topic id');
  return { topicId: uuid(topicId), partition: partition ?? 0 };
}
