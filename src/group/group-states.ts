/** The states of groups for those who know only the classic protocol. */
import type { ClassicGroupState, GroupState } from './requests.ts';

/** The nearest state that older clients have a word for. */
export function classicState(state: GroupState): ClassicGroupState {
  if (state === 'Assigning') return 'PreparingRebalance';
  return state === 'Reconciling' ? 'CompletingRebalance' : state;
}
