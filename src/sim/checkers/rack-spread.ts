/**
 * Checks that each replica of a new partition is in a different rack, as long as at most one rack
 * is down. With more racks down, replicas are allowed to share a rack, so that a majority of them
 * can be on reachable brokers. The health report must then mention the shared rack.
 */
import { Checker } from './checker-base-class.ts';

export interface Placement {
  readonly partition: string;
  /** The rack of each replica. */
  readonly racks: readonly string[];
}

export class RackSpread extends Checker {
  /**
   * Checks the placement of a new partition. `racksDown` is an upper bound on the number of racks
   * that were unreachable when the controller chose the placement.
   */
  placed(placement: Placement, racksDown: number): void {
    this.countCheck();
    if (!sharesRack(placement) || racksDown > 1) return;
    this.broken(`${show(placement)}, although at most one rack was down`);
  }

  /**
   * Checks that the health report mentions a shared rack if and only if some partition has replicas
   * that share one. This runs after the faults have ended.
   */
  reported(placements: readonly Placement[], isReported: boolean): void {
    this.countCheck(placements.length);
    const crowded = placements.find(sharesRack);
    if (isReported === (crowded !== undefined)) return;
    if (crowded === undefined) this.broken('health reports a shared rack, but there is none');
    this.broken(`${show(crowded)}, and health does not report it`);
  }
}

export function sharesRack({ racks }: Placement): boolean {
  return new Set(racks).size < racks.length;
}

function show({ partition, racks }: Placement): string {
  return `${partition} has its replicas in ${racks.join(', ')}`;
}
