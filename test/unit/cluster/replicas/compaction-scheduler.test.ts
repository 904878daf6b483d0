// Goal: the broker compacts the right log at the right time, and only with a config that the
// controller has confirmed.
// Method: fake logs and a manual clock. The compaction pass is mocked, so it only records which
// segments it was given, and the logs stay dirty.
import { expect, onTestFinished, test, vi } from 'vitest';
import { CompactionScheduler } from '../../../../src/cluster/replicas/compaction-scheduler.ts';
import { offset } from '../../../../src/model/ids.ts';
import { position } from '../../../../src/model/log-position.ts';
import { CompactionProgress } from '../../../../src/partition/compaction-progress.ts';
import type { CompactionSettings } from '../../../../src/partition/compaction/compaction-priority.ts';
import { CompactionPass } from '../../../../src/partition/compaction/compaction-pass.ts';
import type { Replica } from '../../../../src/partition/replica.ts';
import { SILENT_LOGGER } from '../../../../src/platform/logger.ts';
import { LogDamage, NOT_COMPACTED, type SegmentView } from '../../../../src/storage/log.ts';
import { ManualClock, settle } from '../../gateway/recording-connection.ts';

const SETTINGS: CompactionSettings = {
  minCleanableDirtyRatio: 0.1,
  minCompactionLagMs: 0,
  maxCompactionLagMs: 1e9,
  deleteRetentionMs: 1000,
  segmentMs: 1,
  maxMessageBytes: 1e6,
};

/** Four closed segments of ten offsets each. */
function fakeReplica(name: string, passedTo = 0) {
  const segmentAt = (from: number) => ({
    name,
    from: position(from, 0),
    to: position(from + 10, 0),
    bytes: 1000,
    createdMs: 0,
    maxTimestampMs: 0,
    writtenMs: -1,
  });
  const rewriter = {
    closed: [0, 10, 20, 30].map(segmentAt),
    open: undefined as SegmentView | undefined,
    compacted: { ...NOT_COMPACTED, passedTo: offset(passedTo) },
    closeOpen: vi.fn(async () => undefined),
  };
  return {
    segmentAt,
    options: { name },
    settings: SETTINGS as CompactionSettings | undefined,
    commitIndex: position(40, 0),
    compaction: new CompactionProgress(),
    repairs: { obstacle: undefined as string | undefined, found: async () => true },
    log: { rewriter, lastPosition: position(40, 0), isWaiting: false },
  };
}

type FakeReplica = ReturnType<typeof fakeReplica>;

function start(...replicas: readonly FakeReplica[]) {
  const clock = new ManualClock();
  const run = vi.spyOn(CompactionPass.prototype, 'run').mockResolvedValue(false);
  onTestFinished(() => run.mockRestore());
  const metadataCaughtUp = vi.fn(async (): Promise<void> => undefined);
  const scheduler = new CompactionScheduler(
    { backoffMs: 1000, memoryBytes: 1e6, bytesPerSecond: Infinity, swapIntervalMs: 2000 },
    {
      clock,
      random: { bytes: (length) => new Uint8Array(length) },
      logger: SILENT_LOGGER,
      replicas: () => replicas as unknown as Replica[],
      clusterTime: {
        latestDate: () => Math.floor(clock.now()),
        ageOf: (dateMs: number) => clock.now() - dateMs,
      },
      metadataCaughtUp,
      settingsOf: (replica) => (replica as unknown as FakeReplica).settings,
    },
  );
  for (const replica of replicas) scheduler.attach(replica as unknown as Replica);
  scheduler.start();
  /**
   * Advances the clock by `seconds`. For each compaction pass that ran in that time, returns the
   * log's name and the pass's end offset, such as "a to 40".
   */
  const pass = async (seconds: number): Promise<string[]> => {
    run.mockClear();
    for (let second = 0; second < seconds; second += 1) {
      clock.pass(1000);
      await settle();
    }
    return run.mock.calls.map(([segments]) => {
      const { name, to } = segments.at(-1) as ReturnType<FakeReplica['segmentAt']>;
      return `${name} to ${to.nextOffset}`;
    });
  };
  return { run, metadataCaughtUp, pass };
}

test('the cleaner compacts the dirtiest log first, skips clean logs, and pauses between passes over the same log', async () => {
  const { pass } = start(fakeReplica('a', 30), fakeReplica('clean', 40), fakeReplica('b', 10));
  const round = ['b to 40', 'a to 40'];
  expect([await pass(1), await pass(1), await pass(1)]).toEqual([round, [], round]);
});

test('a compaction pass skips records that are committed while it waits for up-to-date metadata', async () => {
  const replica = fakeReplica('a');
  replica.commitIndex = position(20, 0);
  const { metadataCaughtUp, pass } = start(replica);
  metadataCaughtUp.mockImplementation(async () => void (replica.commitIndex = position(40, 0)));
  expect(await pass(1)).toEqual(['a to 20']);
});

test.each([
  ['is no longer compacted', undefined],
  ['has a longer min.compaction.lag.ms', { ...SETTINGS, minCompactionLagMs: 1e6 }],
])(
  'the cleaner skips a log if the latest metadata shows that its topic %s',
  async (_what, settings) => {
    const replica = fakeReplica('a');
    const { metadataCaughtUp, pass } = start(replica);
    metadataCaughtUp.mockImplementation(async () => void (replica.settings = settings));
    expect(await pass(1)).toEqual([]);
  },
);

test('the cleaner reports that the controller is unreachable, and resumes compaction when the controller is back', async () => {
  const replica = fakeReplica('a');
  const { metadataCaughtUp, pass } = start(replica);
  metadataCaughtUp.mockRejectedValue(new Error('no controller'));
  expect(await pass(2)).toEqual([]);
  expect(replica.compaction.status?.obstacle).toContain('controller');
  metadataCaughtUp.mockResolvedValue();
  expect(await pass(1)).toEqual(['a to 40']);
  expect(replica.compaction.status).not.toHaveProperty('obstacle');
});

test('the cleaner compacts only closed segments while a write is waiting for disk space', async () => {
  const replica = fakeReplica('a');
  replica.log.rewriter.open = replica.segmentAt(40);
  replica.commitIndex = position(50, 0);
  replica.log.isWaiting = true;
  expect(await start(replica).pass(1)).toEqual(['a to 40']);
  expect(replica.log.rewriter.closeOpen).not.toHaveBeenCalled();
});

test('the log cleaner retries a damaged log in its next pass if the damage was repaired in the meantime', async () => {
  const { run, pass } = start(fakeReplica('a'));
  run.mockRejectedValueOnce(new LogDamage('bad block'));
  expect([await pass(1), await pass(1)]).toEqual([['a to 40'], ['a to 40']]);
});

test('the cleaner skips a damaged log until a repair has succeeded', async () => {
  const replica = fakeReplica('a');
  replica.repairs = { obstacle: 'no replica is reachable', found: async () => false };
  const { run, pass } = start(replica);
  run.mockRejectedValueOnce(new LogDamage('bad block'));
  expect(await pass(5)).toEqual(['a to 40']);
  replica.repairs.obstacle = undefined;
  expect(await pass(1)).toEqual(['a to 40']);
});
