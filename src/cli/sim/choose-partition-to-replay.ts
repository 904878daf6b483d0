/** Chooses which Raft group of a simulation run to show. */
import { remarkable } from '../../sim/recorder/extract-events-from-recording.ts';
import type { RecordedGroup } from '../../sim/recorder/raft-group-event-buffer.ts';
import { CliError } from '../cli-error.ts';

export interface GroupChoice {
  readonly seed: number;
  /**
   * The partition whose Raft group to show, for example `orders/0`. Default: the Raft group in
   * which the simulation found an invariant violation, or else the one with the most notable
   * events.
   */
  readonly partition?: string | undefined;
}

type Group = Pick<RecordedGroup, 'key' | 'name' | 'events'>;

/**
 * Returns the Raft group to show. Even if `partition` is given, several groups can match, because
 * the topic may have been deleted and created again. Among the matches, this picks the group that
 * `failure` names, or else the one with the most notable events.
 */
export function chooseGroup<G extends Group>(
  groups: readonly G[],
  { seed, partition }: GroupChoice,
  failure: string | undefined,
): G {
  const named = groups.filter(({ name }) => partition === undefined || name === partition);
  const broken = named.find(({ key }) => failure?.includes(key) === true);
  const [first] = named.toSorted(
    (a, b) => remarkable(b.events).length - remarkable(a.events).length,
  );
  if (first !== undefined) return broken ?? first;
  const names = [...new Set(groups.map(({ name }) => name))].sort();
  throw new CliError(
    `Seed ${seed} has no partition ${partition}.`,
    `choose one of ${names.join(', ')}.`,
  );
}
