/** Detects clock skew between brokers by comparing the times that they report. */
import type { NodeId } from '../../../model/ids.ts';
import { brokersByMachine, type LocatedBroker } from '../../../metadata/rack-aware-placement.ts';
import type { HealthProblem } from '../../../api/broker-api.ts';
import { brokerSubject } from '../../../model/problem.ts';

/**
 * The largest clock skew at which the cluster still counts as healthy. A smaller skew does little
 * harm, so reporting it is left to `flotilla doctor`.
 */
const APART_MS_MAX = 60_000;

/**
 * Reports machines whose clocks differ too much from the median clock, each by its first broker
 * that responded. `ahead` says how many ms each broker's clock is ahead of the local one. The
 * median is the reference because the local clock might itself be wrong. If half of the machines
 * disagree with the other half, there is no reference.
 */
export function clockReasons(
  ahead: ReadonlyMap<NodeId, number>,
  brokers: readonly LocatedBroker[],
): HealthProblem[] {
  const ordered = brokersByMachine(brokers.filter(({ nodeId }) => ahead.has(nodeId)))
    .map(([first]) => [first!, ahead.get(first!)!] as const)
    .toSorted(([, a], [, b]) => a - b);
  const [usual, usualMs] = ordered[(ordered.length - 1) >> 1] ?? [];
  if (usual === undefined || usualMs === undefined) return [];
  const showMinutes = (ms: number): string => `${Math.round(Math.abs(ms) / 60_000)} min`;
  const [other, otherMs] = ordered[ordered.length >> 1]!;
  if (otherMs - usualMs > APART_MS_MAX) {
    const both = [usual, other].toSorted((a, b) => a - b).join(' and ');
    const text =
      `The clocks of brokers ${both} are ${showMinutes(otherMs - usualMs)} apart, and no majority decides which is right, ` +
      'so retention and scheduled records wait for the earlier one; synchronize all machines with the same NTP servers.';
    return [{ kind: 'clock-skew', subject: 'cluster', text }];
  }
  return ordered.flatMap(([nodeId, ms]) => {
    const apartMs = ms - usualMs;
    if (Math.abs(apartMs) <= APART_MS_MAX) return [];
    const how = `${showMinutes(apartMs)} ${apartMs > 0 ? 'ahead of' : 'behind'}`;
    return [
      {
        kind: 'clock-skew',
        subject: brokerSubject(nodeId),
        text:
          `The clock of broker ${nodeId} is ${how} that of broker ${usual}, but retention, tokens and certificates need the right time; ` +
          'synchronize both machines with the same NTP servers.',
      },
    ];
  });
}
