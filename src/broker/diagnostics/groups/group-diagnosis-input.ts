/** The information that the broker uses to diagnose why a group is not consuming. */
import type { BrokerEvent, Leadership } from '../../../api/views/history.ts';
import type { ExplainContext } from './explain-partitions.ts';
import type { TransactionFacts } from './explain-blocking-transactions.ts';
import type { GroupView } from './group-view.ts';
import type { WaitingKeyFacts } from './waiting-keys.ts';

export interface GroupFacts extends ExplainContext, TransactionFacts, WaitingKeyFacts {
  readonly nowMs: number;
  readonly view: GroupView;
  /** The events in the group's history, oldest first. */
  readonly events: readonly BrokerEvent[];
  /** The brokers that have coordinated the group, the oldest first. */
  readonly coordinators: readonly Leadership[];
}
