/**
 * A scripted scenario. Each chapter defines the actions at its start and the condition for its end.
 */
import type { Decision } from './simulation-action-types.ts';
import type { Setup, TutorialCluster } from './tutorial-cluster.ts';

export interface Scenario {
  /** The scenario's name in the page URL. */
  readonly id: string;
  readonly title: string;
  /** A one-sentence summary for the list of scenarios. */
  readonly summary: string;
  readonly setup: Setup;
  readonly chapters: readonly Chapter[];
}

export interface Chapter {
  readonly title: string;
  /** Two or three sentences: what happens, and why. */
  readonly text: string;
  /** A reference for further reading, such as "Raft, 5.2". */
  readonly source?: string;
  readonly begin?: (world: TutorialCluster) => readonly Decision[];
  /**
   * Called after every tick of the chapter. Returns the actions to apply to the simulated servers.
   */
  readonly during?: (world: TutorialCluster) => readonly Decision[];
  readonly isOver: (world: TutorialCluster) => boolean;
  /**
   * How many ticks to wait after the chapter ends, so that the user can see the result. Default:
   * 20.
   */
  readonly rest?: number;
}
