/**
 * Records what every Raft group of a simulated run does, for later playback (raft/recording.ts). It
 * keeps the latest events of each group.
 */
import type { PartitionKey } from '../../model/topic-partition.ts';
import type { Replica } from '../../partition/replica.ts';
import type { ReplicaWatcher } from '../../partition/replica-options.ts';
import type { Simulation } from '../simulation.ts';
import { CHECKS_BEGIN, type SwarmObserver } from '../randomized-runs/run-simulation.ts';
import { RecordedGroup } from './recorded-group.ts';

const ENDED = /^broker-(\d+) is (?:killed|stopped)/;
/**
 * Matches the trace lines for the simulator's actions on brokers, but not the brokers' own log
 * lines.
 */
const SIMULATOR_ACTION = /^(?:swarm: [a-z-]+$|broker-\d+ (?:is|goes) )/;

export class GroupRecorder implements SwarmObserver {
  private readonly simulation: Simulation;
  private readonly groups = new Map<PartitionKey, RecordedGroup>();
  /**
   * True once the run's final checks have begun, which stops the recording. Those checks make each
   * replica the leader in turn, and their events would crowd out the events of the run itself.
   */
  private isOver = false;

  constructor(simulation: Simulation) {
    this.simulation = simulation;
    simulation.onTrace((line) => this.traced(line));
  }

  /** All recorded groups, in the order in which they began. */
  get all(): readonly RecordedGroup[] {
    return [...this.groups.values()];
  }

  watcherOf(broker: number): ReplicaWatcher<Replica> {
    return {
      opened: (replica) => {
        if (!this.isOver) this.groupOf(replica).saw(broker, replica.raft);
      },
      drained: (replica, effects) => {
        if (this.isOver) return;
        const group = this.groupOf(replica);
        group.saw(broker, replica.raft);
        for (const effect of effects) group.carriesOut(broker, effect);
      },
      received: (replica, from, message) => {
        if (!this.isOver) this.groupOf(replica).received(from, broker, message);
      },
    };
  }

  private groupOf({ key, options }: Replica): RecordedGroup {
    const group = this.groups.getOrInsertComputed(
      key,
      () => new RecordedGroup(key, options.name, () => this.simulation.now),
    );
    return group;
  }

  private traced(line: string): void {
    if (line === CHECKS_BEGIN) this.isOver = true;
    if (this.isOver || !SIMULATOR_ACTION.test(line)) return;
    const [, ended] = ENDED.exec(line) ?? [];
    for (const group of this.groups.values()) {
      group.note(wordsOf(line));
      if (ended !== undefined) group.stopped(Number(ended));
    }
  }
}

/**
 * Turns a trace line into a sentence for display. For example, `broker-3 is killed (power)` becomes
 * `Broker 3 is killed (power).`
 */
function wordsOf(line: string): string {
  return `${line.replace(/^broker-/, 'Broker ').replace(/^swarm:/, 'The simulator:')}.`;
}
