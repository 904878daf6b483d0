/** Runs the simulator with a seed, and records the events of one Raft group. */
import type { GroupRecording } from '../../raft/raft-trace-event-types.ts';
import { fastTurns } from '../../sim/seed-runner/run-pending-microtasks.ts';
import { around, highlights } from '../../sim/recorder/extract-events-from-recording.ts';
import { GroupRecorder } from '../../sim/recorder/raft-group-recorder.ts';
import { showPlan } from '../../sim/randomized-runs/derive-plan-from-seed.ts';
import { runSwarm } from '../../sim/randomized-runs/run-simulation.ts';
import { installNatives } from '../load-compression-codecs-and-crc32c.ts';
import { chooseGroup, type GroupChoice } from './choose-partition-to-replay.ts';

export interface RecordedSeed extends GroupChoice {
  /**
   * Show the events around this time. By default, a failed run shows the events around the
   * invariant violation, and a successful run shows all notable events.
   */
  readonly atSeconds?: number | undefined;
}

export async function recordSeed(options: RecordedSeed): Promise<GroupRecording> {
  await installNatives();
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
