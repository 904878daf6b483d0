/**
 * Most batches have neither a trace nor a transaction. They and their receipts change threads as lists of values: the names of
 * the fields would cost the main thread more than the values do.
 */
import type { Offset, Term } from '../../model/ids.ts';
import type { ProduceReceipt, ProduceRequest } from '../api.ts';

export type PlainRequest = [
  topic: string,
  partition: number,
  acks: ProduceRequest['acks'],
  timeoutMs: number,
  records: Uint8Array,
];

export type PlainReceipt = readonly [
  baseOffset: Offset,
  lastOffset: Offset,
  leaderEpoch: Term,
  logAppendTimeMs: number,
  logStartOffset: Offset,
  waitedFor: ProduceReceipt['waitedFor'],
];

export function isPlain({ trace, transaction }: ProduceRequest): boolean {
  return trace !== true && transaction === undefined;
}

export function packReceipt(receipt: ProduceReceipt): PlainReceipt {
  const { baseOffset, lastOffset, leaderEpoch, logAppendTimeMs, logStartOffset } = receipt;
  return [baseOffset, lastOffset, leaderEpoch, logAppendTimeMs, logStartOffset, receipt.waitedFor];
}

export function unpackReceipt(plain: PlainReceipt): ProduceReceipt {
  return {
    baseOffset: plain[0],
    lastOffset: plain[1],
    leaderEpoch: plain[2],
    logAppendTimeMs: plain[3],
    logStartOffset: plain[4],
    waitedFor: plain[5],
  };
}
