// Goal: retention says what it deleted, and `doctor` says what blocks it.
// Method: a simulated broker, whose records have timestamps in seconds or in the future.
import { beforeEach, expect, test } from 'vitest';
import { retentionChecks } from '../../../src/cli/doctor/retention-checks.ts';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import { inWorld, pause, type World } from '../../support/sim-broker.ts';

const lines: string[] = [];
const OPTIONS = {
  brokers: 1,
  settings: { 'log.retention.check.interval.ms': 1000 },
  onLogLine: (line: string) => void lines.push(line),
};

beforeEach(() => void lines.splice(0));

async function create({ cluster }: World, partitions = 1): Promise<void> {
  const configs = {
    'retention.ms': '5000',
    'message.timestamp.after.max.ms': '9223372036854775807',
  };
  const placed = Array.from({ length: partitions }, () => [1]);
  await cluster.broker(1).createTopic({ name: 't', placed, configs });
}

async function write({ cluster }: World, timestampMs: number, partition = 0): Promise<void> {
  const builder = new BatchBuilder();
  builder.append({ key: null, value: null, timestampMs });
  const records = builder.finish();
  await cluster.broker(1).produce({ topic: 't', partition, acks: -1, timeoutMs: 3000, records });
}

function logged(event: string): string[] {
  return lines.filter((line) => line.includes(`${event} `));
}

test('a deletion is logged with its offsets, the limit and the time of the last write', () =>
  inWorld(OPTIONS, async (world) => {
    await create(world);
    await Promise.all([write(world, 1_735_689_600), write(world, 1_735_689_601)]);
    await pause(world.simulation, 15_000);
    expect(logged('retention-deleted')).toEqual([
      expect.stringMatching(
        /t\/0.*firstOffset\W+0.*lastOffset\W+1.*retention.ms=5000.*2025-01-01T00:00:00/,
      ),
    ]);
  }));

test('deletions beyond 60 a minute are only counted', () =>
  inWorld(OPTIONS, async (world) => {
    await create(world, 70);
    for (let partition = 0; partition < 70; partition += 1) await write(world, 1, partition);
    await pause(world.simulation, 65_000);
    expect(logged('retention-deleted')).toHaveLength(60);
    expect(logged('retention-deleted-more')).toEqual([expect.stringMatching(/deletions\W+10/)]);
  }));

test('doctor and the log name a partition that a future timestamp blocks, until it is trimmed', () =>
  inWorld(OPTIONS, async (world) => {
    const broker = world.cluster.broker(1);
    await create(world);
    for (const timestampMs of [Date.UTC(2200, 0), 1, 1]) await write(world, timestampMs);
    await pause(world.simulation, 20_000);
    const checks = await retentionChecks(broker);
    expect(checks).toMatchObject([
      { isOk: false, finding: expect.stringMatching(/t\/0.*2200-01-01/) },
    ]);
    expect(JSON.stringify(checks)).toContain('topic trim t --partition 0 --before 3');
    expect(logged('retention-blocked')).toEqual([expect.stringContaining('t/0')]);
    await broker.deleteRecords({ topic: 't', partition: 0, beforeOffset: 3 });
    expect(await retentionChecks(broker)).toEqual([]);
  }));
