import type { Offset } from './ids.ts';

/**
 * Tells a reader whether the log continues from where it stopped reading. This is always reported,
 * so records are never skipped silently.
 *
 * - `gap`: retention removed the records in [from, to) before they were read.
 * - `truncated`: the records that the reader saw at or after `from` are no longer in the log.
 * Unless a majority of the replicas lose data, this happens only when a topic is deleted and
 * recreated.
 */
export type Continuity =
  | { readonly kind: 'contiguous' }
  | { readonly kind: 'gap'; readonly from: Offset; readonly to: Offset }
  | { readonly kind: 'truncated'; readonly from: Offset };

export const CONTIGUOUS: Continuity = { kind: 'contiguous' };
