// Goal: neither one wrong clock nor earlier downtime changes the age of what is written.
// Method: simulated brokers, whose wall clocks are set apart or jump while they are stopped.
import { expect, test } from 'vitest';
import type { Broker } from '../../../src/broker/broker.ts';
import type { ClusterContext } from '../../../src/cluster/context.ts';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { inWorld, pause, readAll } from '../../support/sim-broker.ts';
import { bytesOf, reasonOf, TEXT, withStreams } from '../../support/stream-world.ts';

const HOUR_MS = 3_600_000;

test.each([-2, 2])('streams keep their TTL although one clock is off by %i hours', (hours) =>
  withStreams(
    { brokers: 3, settings: { 'streams.num.partitions': 3 } },
    async ({ cluster, simulation, on, sleep }) => {
      simulation.skewOf(hostOf(1)).wallMs += hours * HOUR_MS;
      const names = Array.from({ length: 24 }, (_, n) => `stream-${n}`);
      for (const name of names) await on(2).create({ name, contentType: TEXT, ttlSeconds: 3600 });
      const outcomes = async () =>
        new Set(await Promise.all(names.map((name) => reasonOf(on(3).read({ name, from: '-1' })))));
      for (const id of [1, 2]) {
        await cluster.stopBroker(id);
        await sleep(3000);
        expect(await outcomes()).toEqual(new Set(['succeeded']));
        await cluster.startBroker(id);
        await sleep(3000);
      }
      simulation.skip(1.2 * HOUR_MS);
      await sleep(5000);
      expect(await outcomes()).not.toContain('succeeded');
    },
  ),
);

test('brokers that join outvote the wrong clock of a broker that was alone', () =>
  inWorld({ brokers: 1 }, async ({ cluster, simulation }) => {
    await cluster.stopBroker(1);
    simulation.skewOf(hostOf(1)).wallMs += 2 * HOUR_MS;
    await cluster.startBroker(1);
    await pause(simulation, 2000);
    const { clusterTime } = (cluster.broker(1) as Broker).context as unknown as ClusterContext;
    const aheadMs = async () => {
      await clusterTime.ready();
      return clusterTime.latestDate() - simulation.clock('cli').now();
    };
    expect(await aheadMs()).toBeGreaterThan(HOUR_MS);
    for (const id of [2, 3]) await cluster.join(id);
    await pause(simulation, 10_000);
    expect(await aheadMs()).toBeLessThan(60_000);
  }));

test('records that are written after a long stop are compacted after their own lag', () =>
  inWorld(
    { brokers: 1, settings: { 'log.cleaner.backoff.ms': 1000 } },
    async ({ cluster, simulation }) => {
      const configs = {
        'cleanup.policy': 'compact',
        'min.compaction.lag.ms': '1000',
        'max.compaction.lag.ms': '5000',
      };
      await cluster
        .broker(1)
        .createTopic({ name: 'table', partitionCount: 1, replicationFactor: 1, configs });
      await cluster.stopBroker(1);
      simulation.skewOf(hostOf(1)).wallMs += 12 * HOUR_MS;
      await cluster.startBroker(1);
      await pause(simulation, 2000);
      for (let n = 0; n < 40; n += 1) {
        const builder = new BatchBuilder();
        const timestampMs = Math.floor(simulation.clock(hostOf(1)).now());
        builder.append({ key: bytesOf('key'), value: bytesOf(`${n}`), timestampMs });
        await cluster.broker(1).produce({
          topic: 'table',
          partition: 0,
          acks: -1,
          timeoutMs: 5000,
          records: builder.finish(),
        });
      }
      await pause(simulation, 15_000);
      expect(await readAll(cluster.broker(1), 'table')).toEqual(['39']);
    },
  ));
