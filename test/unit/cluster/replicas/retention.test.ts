// Goal: retention runs when it is needed, and never with a config that the controller has not confirmed.
// Method: replicas that record what they are told to delete, and a manual clock.
import { expect, test, vi } from 'vitest';
import { Retention } from '../../../../src/cluster/replicas/retention.ts';
import { position, type Position } from '../../../../src/model/log-position.ts';
import type { Replica } from '../../../../src/partition/replica.ts';
import { SILENT_LOGGER } from '../../../../src/platform/logger.ts';
import type { LogSettings, SegmentView } from '../../../../src/storage/log.ts';
import { ManualClock, settle } from '../../gateway/recording-connection.ts';

const INTERVAL_SECONDS = 5;

function fakeReplica() {
  const replica = {
    options: { name: 't/0' },
    commitIndex: position(10, 0),
    settings: { retentionMs: 1000, retentionBytes: -1 } as Partial<LogSettings> | undefined,
    configured: undefined as LogSettings | undefined,
    deletions: [] as { nowMs: number; limit: number; settings: LogSettings | undefined }[],
    isAwaitingRetention: false,
    wake: () => undefined,
    log: {
      sizeBytes: 0,
      rewriter: { closed: [] as Partial<SegmentView>[] },
      obstacle: undefined as string | undefined,
      configure: (settings: LogSettings) => void (replica.configured = settings),
    },
    producers: {
      shrinkFirstSegment: async () => false,
      enforceRetention: async (
        nowMs: number,
        _commit: Position,
        _skipped: unknown,
        limit: Position,
      ): Promise<void> => {
        replica.deletions.push({ nowMs, limit: limit.nextOffset, settings: replica.configured });
      },
    },
  };
  return replica;
}

type FakeReplica = ReturnType<typeof fakeReplica>;

function start(...replicas: readonly FakeReplica[]) {
  const clock = new ManualClock();
  const warnings: string[] = [];
  const metadataCaughtUp = vi.fn(async (): Promise<void> => undefined);
  const clusterTime = {
    ready: async () => undefined,
    ageOf: (dateMs: number) => clock.now() - dateMs,
    hasSkipped: false,
    hasBeenAway: false,
    lacksWitnesses: false,
  };
  const retention = new Retention(INTERVAL_SECONDS * 1000, {
    clock,
    logger: { ...SILENT_LOGGER, warn: (event) => void warnings.push(event) },
    replicas: () => replicas as unknown as Replica[],
    clusterTime,
    metadataCaughtUp,
    settingsOf: (replica) =>
      (replica as unknown as FakeReplica).settings as LogSettings | undefined,
  });
  retention.start();
  const pass = async (seconds: number): Promise<void> => {
    for (let second = 0; second < seconds; second += 1) {
      clock.pass(1000);
      await settle();
    }
  };
  return { clock, clusterTime, warnings, metadataCaughtUp, retention, pass };
}

const timesOf = ({ deletions }: FakeReplica) => deletions.map(({ nowMs }) => nowMs);

test('the retention check runs once per check interval as long as the topic config does not change', async () => {
  const replica = fakeReplica();
  await start(replica).pass(2 * INTERVAL_SECONDS + 1);
  expect(timesOf(replica)).toEqual([5000, 10_000]);
});

test.each([{ retentionMs: 0 }, { retentionBytes: 0 }, { retentionMs: -1, retentionBytes: 0 }])(
  "changing a topic's retention config to %j triggers one extra retention check within a second",
  async (change) => {
    const replica = fakeReplica();
    const { pass } = start(replica);
    await pass(1);
    replica.settings = { ...replica.settings, ...change };
    await pass(3);
    expect(replica.deletions).toEqual([{ nowMs: 2000, limit: 10, settings: replica.settings }]);
  },
);

test('the retention check runs every second while the disk is full', async () => {
  const replica = fakeReplica();
  replica.log.obstacle = 'the disk is full';
  await start(replica).pass(2);
  expect(timesOf(replica)).toEqual([1000, 2000]);
});

test('the retention check does not contact the controller if no topic has a retention limit', async () => {
  const replica = fakeReplica();
  replica.settings = { retentionMs: -1, retentionBytes: -1 };
  const { metadataCaughtUp, pass } = start(replica);
  await pass(INTERVAL_SECONDS);
  expect(metadataCaughtUp).not.toHaveBeenCalled();
});

test('a retention check uses the latest topic config, but the time and commit index from when the check started', async () => {
  const [replica, deleted] = [fakeReplica(), fakeReplica()];
  const { clock, metadataCaughtUp, pass } = start(deleted, replica);
  const settings = { retentionMs: 9000, retentionBytes: -1 };
  metadataCaughtUp.mockImplementation(async () => {
    clock.pass(500);
    replica.commitIndex = position(20, 0);
    replica.settings = settings;
    deleted.settings = undefined;
  });
  await pass(INTERVAL_SECONDS);
  expect(replica.deletions).toEqual([{ nowMs: 5000, limit: 10, settings }]);
  expect(deleted.deletions).toEqual([]);
});

test('the retention check deletes nothing while the controller is unreachable, warns once, and resumes as soon as the controller is back', async () => {
  const replica = fakeReplica();
  const { warnings, metadataCaughtUp, pass } = start(replica);
  metadataCaughtUp.mockRejectedValue(new Error('no controller'));
  await pass(INTERVAL_SECONDS + 2);
  expect(warnings).toEqual(['retention-postponed']);
  metadataCaughtUp.mockResolvedValue();
  await pass(2);
  expect(timesOf(replica)).toEqual([8000]);
});

test('the retention check logs a warning and continues with the remaining replicas if it fails for one replica', async () => {
  const [broken, healthy] = [fakeReplica(), fakeReplica()];
  broken.producers.enforceRetention = () => Promise.reject(new Error('I/O error'));
  const { warnings, pass } = start(broken, healthy);
  await pass(INTERVAL_SECONDS);
  expect([warnings, timesOf(healthy)]).toEqual([['retention-failed'], [5000]]);
});

test('retention deletes nothing if the broker stops while it is waiting for the latest topic config', async () => {
  const replica = fakeReplica();
  const { clock, metadataCaughtUp, retention, pass } = start(replica);
  metadataCaughtUp.mockImplementation(async () => retention.stop());
  await pass(INTERVAL_SECONDS);
  expect([replica.deletions, clock.pendingTimers]).toEqual([[], 0]);
});

test.each([
  ['the cluster ran without it, so it deletes at once', true, 1],
  ['the whole cluster was off, so it waits for the usual check', false, 0],
])(
  'a replica with expired records deletes none until a late peer reports the time: %s',
  async (_, hasBeenAway, deletionCount) => {
    const replica = fakeReplica();
    replica.log.rewriter.closed.push({ createdMs: 0, maxTimestampMs: 0, writtenMs: -1 });
    const { clock, clusterTime, retention, pass } = start(replica);
    const poll = async (): Promise<void> => {
      clock.pass(50);
      await settle();
    };
    await pass(2);
    Object.assign(clusterTime, { hasSkipped: true, lacksWitnesses: true });
    retention.opened(replica as unknown as Replica, replica.settings as LogSettings);
    for (let polls = 0; polls < 10; polls += 1) await poll();
    expect(replica).toMatchObject({ isAwaitingRetention: true, deletions: [] });

    Object.assign(clusterTime, { hasBeenAway, lacksWitnesses: false });
    await poll();
    expect(replica.deletions).toHaveLength(deletionCount);
    expect(replica.isAwaitingRetention).toBe(hasBeenAway);
  },
);

test.each([
  ['since it was opened is checked at once', 0, [2000]],
  ['before the broker stopped waits for the usual check', 6e6, []],
])('a log that has outgrown its size limit %s', async (_, openedBytes, times) => {
  const replica = fakeReplica();
  replica.settings = { retentionMs: 86_400_000, retentionBytes: 5e6, followsRetention: true };
  replica.log.sizeBytes = openedBytes;
  const { retention, pass } = start(replica);
  retention.opened(replica as unknown as Replica, replica.settings as LogSettings);
  replica.log.sizeBytes = 6e6;
  await pass(INTERVAL_SECONDS - 1);
  expect(timesOf(replica)).toEqual(times);
});
