/** Runs the simulator with a seed, and records the events of one Raft group. */
import type { GroupRecording } from '../../raft/recording.ts';
import { fastTurns } from '../../sim/seed-runner/run-pending-microtasks.ts';
import { around, highlights, remarkable } from '../../sim/recorder/excerpt.ts';
import { GroupRecorder } from '../../sim/recorder/group-recorder.ts';
import { showPlan } from '../../sim/randomized-runs/plan.ts';
import { runSwarm } from '../../sim/randomized-runs/run-simulation.ts';
import { installNatives } from '../../nodejs/natives.ts';
import type { RecordedGroup } from '../../sim/recorder/recorded-group.ts';
import { CliError } from '../cli-error.ts';

export interface RecordedSeed extends GroupChoice {
  /**
   * Show the events around this time. By default, a failed run shows the events around the
   * invariant violation, and a successful run shows all notable events.
   */
  readonly atSeconds?: number | undefined;
}

export async function recordSeed(options: RecordedSeed): Promise<GroupRecording> {
  installNatives();
  let recorder: GroupRecorder | undefined;
  const { outcome, plan } = await runSwarm({
    seed: options.seed,
    settle: fastTurns(),
    observer: (simulation) => (recorder = new GroupRecorder(simulation)),
  });
  const failure = 'failure' in outcome ? outcome.failure : undefined;
  const group = chooseGroup(recorder!.all, options, failure);
  const failedMs = /^at=(\d+)ms/.exec(failure ?? '')?.[1];
  const aroundMs = options.atSeconds === undefined ? failedMs : options.atSeconds * 1000;
  const title = `Seed ${options.seed} (${showPlan(plan)})`;
  return {
    name: group.name,
    about:
      failure === undefined ? `${title} passed all checks.` : `${title} failed a check ${failure}`,
    events:
      aroundMs === undefined ? highlights(group.events) : around(group.events, Number(aroundMs)),
  };
}

// Chooses which Raft group of a simulation run to show.

interface GroupChoice {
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
