import type { Offset } from './branded-id-and-offset-types.ts';

/**
 * How a reader's next records follow the ones that it already has. This is always reported, so
 * records are never skipped silently.
 *
 * - `gap`: retention removed the records in [from, to) before they were read.
 * - `truncated`: the records that the reader saw at or after `from` are no longer in the log.
 *   With an intact majority, this happens only when a topic is deleted and recreated.
 */
export type Continuity =
  | { readonly kind: 'contiguous' }
  | { readonly kind: 'gap'; readonly from: Offset; readonly to: Offset }
  | { readonly kind: 'truncated'; readonly from: Offset };

export const CONTIGUOUS: Continuity = { kind: 'contiguous' };
