/** Maps group states for clients that know only the classic protocol. */
import type { ClassicGroupState, GroupState } from './requests.ts';

/** The closest state of a classic group. */
export function classicState(state: GroupState): ClassicGroupState {
  if (state === 'Assigning') return 'PreparingRebalance';
  return state === 'Reconciling' ? 'CompletingRebalance' : state;
}
