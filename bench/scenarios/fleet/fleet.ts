/** The producers and members of one system, which stay connected between the rounds. */
import { setTimeout as sleep } from 'node:timers/promises';
import { CliError } from '../../../src/cli/cli-error.ts';
import { LoadProcess } from '../../compare/node/load-process.ts';
import { CpuSnapshot } from '../../compare/processes.ts';
import { type FleetJob, type Handled, nowMs, RAMP_MS, type Sample, type Target } from './plan.ts';

const CLIENTS = new URL('clients.ts', import.meta.url);
/** The time for both processes to learn of a round. */
const LEAD_MS = 50;
const JOIN = { rate: 200, measureMs: 1000, roundsMax: 40 };
/** Counts toward a job's timeout, because Kafka may still be starting. */
const START_MS = 30_000;

export class Fleet implements Disposable {
  private readonly target: Target;
  private readonly serverPids: () => number[];
  private readonly producers = new LoadProcess<FleetJob, { sent: number }>([], CLIENTS);
  private readonly members = new LoadProcess<FleetJob, Handled>([], CLIENTS);
  private rounds = 0;

  constructor(target: Target, serverPids: () => number[]) {
    this.target = target;
    this.serverPids = serverPids;
  }

  /** For Kafka and NATS. */
  async createTopic(isSynced: boolean): Promise<void> {
    const { target } = this;
    await this.producers.run({ command: 'create', target, isSynced, measureMs: START_MS });
  }

  /** Resolves when every member gets events, so that no round includes a rebalance. */
  async connect(): Promise<void> {
    const { target } = this;
    await this.producers.run({ command: 'producers', target, measureMs: START_MS });
    await this.members.run({ command: 'members', target, measureMs: START_MS });
    for (let round = 0; round < JOIN.roundsMax; round += 1) {
      if ((await this.measure(JOIN.rate, JOIN.measureMs)).idleMembers === 0) return;
    }
    throw new CliError('Some members get no events.');
  }

  /** Rejects if a send fails or a group misses an event. */
  async measure(rate: number, measureMs: number): Promise<Sample> {
    const { producers, members } = this;
    const round = { id: (this.rounds += 1), rate, startMs: nowMs() + LEAD_MS, measureMs };
    await members.run({ command: 'expect', round, measureMs });
    const snapshotAt = async (ms: number): Promise<CpuSnapshot> => {
      await sleep(Math.max(round.startMs + ms - nowMs(), 0));
      return new CpuSnapshot();
    };
    const [{ sent }, before, after] = await Promise.all([
      producers.run({ command: 'send', round, measureMs }),
      snapshotAt(RAMP_MS),
      snapshotAt(RAMP_MS + measureMs),
    ]);
    const cores = (cpuMs: (snapshot: CpuSnapshot) => number): number =>
      (cpuMs(after) - cpuMs(before)) / (after.atMs - before.atMs);
    return {
      ...(await members.run({ command: 'collect', sent, measureMs })),
      serverCores: cores((snapshot) => snapshot.of(this.serverPids())),
      clientCores: cores((snapshot) => snapshot.of([producers.pid!, members.pid!])),
      otherCores: cores((snapshot) => snapshot.ofOthers()),
    };
  }

  [Symbol.dispose](): void {
    this.producers[Symbol.dispose]();
    this.members[Symbol.dispose]();
  }
}
