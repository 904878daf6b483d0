/** Detects clock skew between brokers by comparing the times that they report. */
import type { NodeId } from '../../../model/branded-id-and-offset-types.ts';
import type { Reason } from './unhealthy-partitions.ts';

/**
 * The largest clock skew at which the cluster still counts as healthy. A smaller skew does little
 * harm, so reporting it is left to `flotilla doctor`.
 */
const APART_MS_MAX = 60_000;

/**
 * Reports brokers whose clocks differ too much from the median clock. `ahead` says how many ms each
 * broker's clock is ahead of the local one. The median is the reference because the local clock
 * might itself be wrong.
 */
export function clockReasons(ahead: ReadonlyMap<NodeId, number>): Reason[] {
  const ordered = [...ahead].toSorted(([, a], [, b]) => a - b);
  const [usual, usualMs] = ordered[(ordered.length - 1) >> 1] ?? [];
  if (usual === undefined || usualMs === undefined) return [];
  return ordered.flatMap(([nodeId, ms]) => {
    const apartMs = ms - usualMs;
    if (Math.abs(apartMs) <= APART_MS_MAX) return [];
    const minutes = Math.round(Math.abs(apartMs) / 60_000);
    const how = `${minutes} min ${apartMs > 0 ? 'ahead of' : 'behind'}`;
    return [
      {
        text:
          `The clock of broker ${nodeId} is ${how} that of broker ${usual}, but retention, tokens and certificates need the right time; ` +
          'synchronize both machines with the same NTP servers.',
      },
    ];
  });
}
