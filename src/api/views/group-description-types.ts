/** What the HTTP API and the CLI report about consumer groups and share groups. */
import type { SilentBroker } from './brokers.ts';
import type { Finding } from './group-diagnostic-finding.ts';

export interface GroupExplanation {
  readonly groupId: string;
  readonly state: string;
  /** True if no action is needed. */
  readonly isWell: boolean;
  /** The findings about the group, the most important first. */
  readonly findings: readonly Finding[];
  /** Brokers that could not be queried. Their information is missing. */
  readonly notAsked: readonly SilentBroker[];
}

export interface QueueRules {
  readonly attemptsMax: number;
  /** The maximum number of locked records per partition. */
  readonly locksMax: number;
  readonly readCommitted: boolean;
  /**
   * The topic that receives the records that the group gives up on. If undefined, those records are
   * dropped.
   */
  readonly deadLetterTopic: string | undefined;
}
