// Goal: from 80% on, health names the largest topics without a limit, and stays healthy.
// Method: a simulated broker that reports a chosen amount of free space.
import { expect, test } from 'vitest';
import { clusterHealthFromWire, clusterHealthToWire } from '../../../src/api/wire/responses.ts';
import { renderHealth } from '../../../src/cli/commands/cluster.ts';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import { inWorld, pause } from '../../support/sim-broker.ts';

const TOPICS = [
  ['state', { 'cleanup.policy': 'compact' }, 900_000],
  ['windows', { 'cleanup.policy': 'compact,delete' }, 900_000],
  ['by-age', { 'retention.ms': '86400000' }, 900_000],
  ['by-size', { 'retention.bytes': '1000000000' }, 900_000],
  ['clicks', {}, 200_000],
  ['orders', {}, 505_000],
] as const;

test('health names the unlimited topics of a disk that is 80% full, until they have limits', () =>
  inWorld({ brokers: 1 }, async ({ cluster, simulation }) => {
    const broker = cluster.broker(1);
    for (const [topic, configs, bytes] of TOPICS) {
      await broker.createTopic({ name: topic, placed: [[1]], configs });
      const builder = new BatchBuilder();
      builder.append({ key: Uint8Array.of(1), value: new Uint8Array(bytes), timestampMs: 1 });
      const records = builder.finish();
      await broker.produce({ topic, partition: 0, acks: -1, timeoutMs: 3000, records });
    }
    const healthAt = async (size: number, available: number) => {
      // As in a real broker, the first call only starts the measurement.
      let calls = 0;
      const recentDiskSpace = () => ((calls += 1) === 1 ? undefined : { size, available });
      Object.assign(cluster.nodes[0]!.broker.context, { program: { recentDiskSpace } });
      return clusterHealthFromWire(clusterHealthToWire(await broker.clusterHealth()));
    };
    expect((await healthAt(10e6, 2.1e6)).warnings).toBeUndefined();
    // Other files fill this disk.
    expect((await healthAt(1e12, 1e9)).warnings).toBeUndefined();

    const health = await healthAt(10e6, 2e6);
    const command = 'npx flotilla topic config orders --set retention.bytes=510000';
    expect(health).toMatchObject({ isHealthy: true, reasons: [], warnings: [{ command }] });
    expect(renderHealth(health)).toMatch(
      /80% full.*: orders \(505\S* kB\), clicks \(200\S* kB\)\./,
    );
    expect(renderHealth(health)).toContain(command);

    await broker.alterTopicConfig('orders', { 'retention.bytes': '510000' });
    await broker.alterTopicConfig('clicks', { 'retention.ms': '86400000' });
    await pause(simulation, 5000);
    expect((await healthAt(10e6, 2e6)).warnings).toBeUndefined();
    const earliest = { topic: 'orders', partition: 0, at: { kind: 'earliest' } } as const;
    expect((await broker.listOffsets(earliest)).offset).toBe(0);
  }));
