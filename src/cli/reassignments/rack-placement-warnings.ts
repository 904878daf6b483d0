/**
 * Prints notices about brokers without a rack, and about partitions whose replicas share a rack
 * needlessly.
 */
import { countOf } from '../../base/format-units.ts';
import { crowdedPlacements } from '../../metadata/plan-replica-balancing.ts';
import { showTopicPartition } from '../../model/topic-partition.ts';
import { printNotice } from '../output/stdout.ts';
import type { ClusterPlacement } from './start-reassignments.ts';

const SHOWN_MAX = 5;

export function showRacks({ placements, brokers, eligibleBrokers }: ClusterPlacement): void {
  const members = brokers.filter(({ state }) => state !== 'removed');
  const withoutRack = members.filter(({ rack }) => rack === undefined).map(({ nodeId }) => nodeId);
  if (withoutRack.length > 0 && withoutRack.length < members.length) {
    printNotice(
      `Without broker.rack, a broker counts as a rack of its own: ${withoutRack.join(', ')}. Set it, and restart the broker.`,
    );
  }
  const crowded = crowdedPlacements(placements, eligibleBrokers);
  if (crowded.length === 0) return;
  const names = crowded.slice(0, SHOWN_MAX).map(showTopicPartition).join(', ');
  const more = crowded.length > SHOWN_MAX ? ', ...' : '';
  printNotice(
    `${countOf(crowded.length, 'partition')} with replicas that needlessly share a rack: ${names}${more}`,
  );
}
