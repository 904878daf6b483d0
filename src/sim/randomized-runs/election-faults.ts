/**
 * Faults that strike during an election, or while a leader does not yet know that it has been
 * replaced.
 */
import { hostOf } from '../sim-cluster.ts';
import type { FaultContext } from './fault-context.ts';

/** How long the voters' disks stall. The stall must last until the power cut, which ends it. */
const DISK_STALL_MS = 5000;

/**
 * Tests that brokers write a vote to disk before they grant it.
 *
 * The fault kills the leader and stalls the disks of all other brokers except one, the candidate.
 * If the stalled brokers wrongly grant their votes, the candidate becomes leader.
 *
 * The fault then isolates the candidate, cuts the power of the stalled brokers, and restarts them
 * along with the old leader. They have forgotten their votes, so they could elect a second leader
 * in the same term.
 */
export function loseVotes({ world, random }: FaultContext, leader: number | undefined): boolean {
  const { fleet, simulation } = world;
  const others = fleet.up.filter((id) => id !== leader);
  if (leader === undefined || fleet.hasAbsent || others.length < 2) return false;
  const candidate = others[random.integer(0, others.length - 1)]!;
  const voters = others.filter((id) => id !== candidate);
  for (const id of voters) simulation.disk(hostOf(id)).stall(DISK_STALL_MS);
  const afterMs = random.integer(200, 2500);
  const awayMs = random.integer(1500, 4000);
  fleet.takeOffline(leader, 'off', afterMs);
  simulation.after(afterMs, () => {
    fleet.callBack();
    if (world.isRepairing || fleet.hasAbsent || !fleet.isUp(candidate)) return;
    fleet.takeOffline(candidate, 'cut off', awayMs);
    for (const id of voters) {
      if (!fleet.isDown(id)) fleet.kill(id, 'power', { data: 'synced', entries: 'synced' });
    }
    fleet.startDown();
  });
  return true;
}

/**
 * Isolates the leader just long enough for a new leader to be elected. When the old leader
 * reconnects, its uncommitted entries are overwritten while their producers are still waiting. This
 * tests that those writes are not acknowledged when other entries commit at the same offsets.
 */
export function cutOffLeader({ world, random }: FaultContext, leader: number | undefined): boolean {
  const { fleet, simulation } = world;
  if (leader === undefined || fleet.hasAbsent) return false;
  const ms = random.integer(300, 1600);
  fleet.takeOffline(leader, 'cut off', ms);
  simulation.after(ms, () => fleet.callBack());
  return true;
}
