/**
 * A fast encoder for produce responses, because the broker sends one for every batch. It writes the
 * same bytes as the general `encodeResponse`, which is slower because it first checks for each of
 * the thirty kinds of response.
 */
import { BackwardWriter } from './backward-writer.ts';
import { CORRELATION_ID_TAG, encodeResponse, PRODUCE_TAG } from './client-frame.ts';
import type { flotilla } from './generated/flotilla.js';

const VARINT = 0;
/** The tags of the ProduceResponse fields, all with the varint wire type. */
const TAGS = {
  baseOffset: (1 << 3) | VARINT,
  lastOffset: (2 << 3) | VARINT,
  leaderEpoch: (3 << 3) | VARINT,
  logAppendTimeMs: (4 << 3) | VARINT,
  logStartOffset: (5 << 3) | VARINT,
  waitedFor: (6 << 3) | VARINT,
} as const;

const writer = new BackwardWriter();

export function encodeProduceReceipt(
  correlationId: number,
  produce: flotilla.v1.ProduceResponse.$Properties,
): Uint8Array[] {
  if (produce.trace) return encodeResponse(correlationId, { produce });
  const { logAppendTimeMs } = produce;
  writer.reset();
  writer.uint(TAGS.waitedFor, produce.waitedFor ?? 0);
  writer.uint(TAGS.logStartOffset, produce.logStartOffset ?? 0);
  writer.uint(TAGS.logAppendTimeMs, zigzag(logAppendTimeMs ?? 0));
  writer.uint(TAGS.leaderEpoch, produce.leaderEpoch ?? 0);
  writer.uint(TAGS.lastOffset, produce.lastOffset ?? 0);
  writer.uint(TAGS.baseOffset, produce.baseOffset ?? 0);
  writer.message(PRODUCE_TAG, 0);
  writer.uint(CORRELATION_ID_TAG, correlationId);
  return [writer.finish()];
}

function zigzag(value: number): number {
  return value < 0 ? -2 * value - 1 : 2 * value;
}
