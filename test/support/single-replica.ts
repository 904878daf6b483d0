/**
 * A single-voter replica with an in-memory log and virtual time, for testing code that is built on
 * a replica.
 */
import { nodeId, uuid } from '../../src/model/ids.ts';
import { Producers } from '../../src/partition/producers.ts';
import { Replica } from '../../src/partition/replica.ts';
import { EndOfTurnQueue } from '../../src/partition/end-of-turn-queue.ts';
import type { StateMachine } from '../../src/partition/state-machine-driver.ts';
import { SimDisk } from '../../src/sim/sim-disk.ts';
import { openHardStateStore } from '../../src/storage/hard-state-store.ts';
import { MemoryLog } from './memory-log.ts';
import { configurationOf, GROUP, SILENT } from './log-entries.ts';
import { batchOf } from './sim-broker.ts';
import { simulatedWorld, type SimulatedWorld } from './worlds.ts';

export interface SingleReplica extends SimulatedWorld {
  readonly log: MemoryLog;
  readonly replica: Replica;
  /** Appends a batch of records, which becomes durable and committed at the next `sync`. */
  readonly append: (
    records: number,
    wait?: { deadlineMs: number; replicasMin: number },
  ) => Promise<void>;
  /** Makes all entries durable, and resolves once the Raft core has handled the sync. */
  readonly sync: () => Promise<void>;
}

export const PRODUCER_EXPIRATION_MS = 60_000;
const TICKS = { electionTicksMin: 30, electionTicksMax: 60, heartbeatTicks: 5 };
const WINDOWS = {
  appendBytesMax: 1 << 20,
  inflightBytesMax: 1 << 23,
  inflightMessagesMax: 100,
  usesIdleHeartbeats: false,
  sendsCommitsEagerly: true,
};

interface LoneOptions {
  readonly stateMachine?: StateMachine;
  readonly snapshotEveryBytes?: number;
  readonly abortedMax?: number;
}

/** Returns a replica that is the leader and has committed its term-start marker. */
export async function singleReplica(
  { snapshotEveryBytes = 1 << 20, abortedMax, ...options }: LoneOptions = {},
  world: SimulatedWorld = simulatedWorld(),
): Promise<SingleReplica> {
  const { clock } = world;
  const log = new MemoryLog({ bootstrap: configurationOf(1), isSyncedByHand: true });
  const disk = new SimDisk();
  await disk.makeDirectory('/data');
  const producers = await Producers.load(
    { expirationMs: PRODUCER_EXPIRATION_MS, checkpointEveryBytes: 1 << 20, abortedMax },
    { log, clock, logger: SILENT },
  );
  const replica = new Replica(
    {
      id: GROUP,
      name: 'orders/0',
      self: { nodeId: nodeId(1), directoryId: uuid('AAAAAAAAAAAAAAAAAAAABA') },
      raft: { ...TICKS, ...WINDOWS, drawElectionTicks: () => 40 },
      lagTicksMax: 1500,
      uncommittedBytesMax: 100_000,
      waitersMax: 10,
      snapshotEveryBytes,
    },
    {
      log,
      logger: SILENT,
      clock,
      ...(options.stateMachine === undefined ? { producers } : {}),
      fetchFromOtherReplicas: () => Promise.reject(new Error('there is no other replica')),
      logFailed: () => undefined,
      hardState: await openHardStateStore({
        disk,
        path: '/data/hard-state',
        logger: SILENT,
        create: true,
      }),
      send: () => undefined,
      turn: new EndOfTurnQueue(),
      sendIdleHeartbeat: () => undefined,
      leadershipChanged: () => undefined,
      observer: {
        elected: () => undefined,
        committedAfter: () => undefined,
        appended: () => undefined,
      },
      ...options,
    },
  );
  const sync = async (): Promise<void> => {
    await world.simulation.runFor(0);
    log.sync();
    await world.simulation.runFor(0);
  };
  const append: SingleReplica['append'] = (records, wait) => {
    const bytes = batchOf(...Array.from({ length: records }, (_, n) => `value ${n}`));
    return replica.append({ bytes, offsetCount: records, wait }).committed;
  };
  replica.step({ kind: 'campaign-requested' });
  for (let turn = 0; turn < 5; turn += 1) await sync();
  return { ...world, log, replica, append, sync };
}
