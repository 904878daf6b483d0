/** The faults that the rounds inject in rotation, while the writers are at work. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { SlowDisk } from '../../../bench/systems/slow-disk.ts';
import type { ClusterProcesses } from '../../support/cluster-processes.ts';

export interface FaultContext {
  readonly processes: ClusterProcesses;
  readonly disks: readonly SlowDisk[];
  /** The leader of a partition that is being written. */
  readonly leader: number;
  /** Waits for more of the round's records to be acknowledged, or for a few seconds at most. */
  readonly hold: () => Promise<void>;
}

export interface Fault {
  readonly name: string;
  run(context: FaultContext): Promise<void>;
}

/** Longer than an election timeout. */
const FREEZE_MS = 2500;

export const FAULTS: readonly Fault[] = [
  { name: 'a leader is killed', run: kill },
  {
    name: "a leader's disk is slow",
    run: ({ disks, leader, hold }) => whileSlow([disks[leader - 1]!], 700, hold),
  },
  {
    name: 'a leader is killed while all disks are slow',
    run: (context) =>
      whileSlow(context.disks, 50, async () => {
        await context.hold();
        await kill(context);
      }),
  },
  {
    // Unlike a killed leader, it still has its uncommitted entries in slabs when it truncates them.
    name: 'a leader is frozen',
    async run({ processes, leader }) {
      processes.signal(leader, 'SIGSTOP');
      await sleep(FREEZE_MS);
      processes.signal(leader, 'SIGCONT');
    },
  },
  { name: 'all disks are slow', run: ({ disks, hold }) => whileSlow(disks, 200, hold) },
];

async function kill({ processes, leader, hold }: FaultContext): Promise<void> {
  await processes.kill9(leader);
  await hold();
  processes.startBroker(leader);
}

async function whileSlow(
  disks: readonly SlowDisk[],
  syncMs: number,
  run: () => Promise<void>,
): Promise<void> {
  for (const disk of disks) disk.setSyncMs(syncMs);
  await run();
  for (const disk of disks) disk.setSyncMs(0);
}
