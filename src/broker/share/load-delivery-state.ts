/** Loads or initializes the delivery state when a partition leader starts serving a share group. */
import type { GroupConfig } from '../../metadata/group-configs.ts';
import { findCommitted } from '../../partition/read-records-below-high-watermark.ts';
import type { Replica } from '../../partition/replica.ts';
import { highWatermark } from '../../partition/log-position-to-kafka-offset.ts';
import type { Opened } from '../../share/coordinator-rpc-codec.ts';
import {
  decodeDelivery,
  decodePages,
  type StoredDelivery,
} from '../../share/persisted-delivery-state.ts';
import { confirmedStart } from '../../partition/remote-log.ts';

export interface LoadedState {
  readonly token: string;
  readonly stored: StoredDelivery;
  /**
   * True if this delivery state was just created, and the coordinator has not stored it yet. It
   * must be stored before the first delivery. Otherwise, if the group starts at `latest`, the next
   * leader could choose a later start offset and skip records.
   */
  readonly isNew: boolean;
  /**
   * The high watermark, read after the state was loaded. If the group's stored offset is higher, it
   * is moved back to this offset.
   */
  readonly logEnd: number;
}

interface LoadOptions {
  readonly open: () => Promise<Opened>;
  /**
   * Returns the group's config. It must include every change that was committed before the fetch
   * arrived, because a stale config could select the wrong start offset and skip records
   * permanently.
   */
  readonly currentConfig: () => Promise<GroupConfig['share']>;
  readonly nowMs: number;
}

export async function begin(
  replica: Replica,
  { open, currentConfig, nowMs }: LoadOptions,
): Promise<LoadedState> {
  // `open` makes the coordinator issue a new fencing token for this partition, which invalidates
  // the previous token. Confirm leadership first, so that a deposed leader does not keep
  // invalidating the new leader's token.
  const endBefore = highWatermark(await replica.confirmLeadership());
  const { token, state, pages = [], begins } = await open();
  const logEnd = highWatermark(await replica.confirmLeadership());
  if (state !== undefined) {
    const stored = { ...decodeDelivery(state), pages: decodePages(pages) };
    return { token, stored, isNew: false, logEnd };
  }
  const defaultStart = begins === undefined ? 'latest' : 'earliest';
  const reset = begins === 'start' ? undefined : (await currentConfig()).offsetReset;
  let nextOffset =
    (reset?.kind ?? defaultStart) === 'earliest' ? await confirmedStart(replica) : endBefore;
  if (reset?.kind === 'by-duration') {
    const found = await findCommitted(replica, Math.max(0, nowMs - reset.durationMs), endBefore);
    nextOffset = found?.offset ?? endBefore;
  }
  return { token, stored: { nextOffset, unfinished: [] }, isNew: true, logEnd };
}
