/** Computes how much of its client's quota a request uses. */
import type { RequestKind } from '../../protocol/client-frame.ts';
import type { Used } from '../quota-throttle.ts';
import type { ResponseChunks } from './execute-request.ts';

/** Excludes produced bytes, which `QuotaAdmission` charges before the request is executed. */
export function usedBy(
  kind: RequestKind,
  { chunks, takenMs }: { readonly chunks: ResponseChunks; readonly takenMs: number },
): Used {
  if (kind !== 'fetch') return { request_percentage: takenMs };
  return { request_percentage: takenMs, consumer_byte_rate: sizeOf(chunks) };
}

export function sizeOf(chunks: ResponseChunks): number {
  return chunks.reduce((sum, chunk) => sum + chunk.length, 0);
}
