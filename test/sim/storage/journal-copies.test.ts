// Goal: appends hardly notice when logs copy their entries from the journal to their own files.
// Method: one simulated broker on the benchmark's model of a cloud volume (3 ms per sync, 125 MB/s).
// The partitions share 1.2 MB/s, until all have copied their entries.
import { expect, test } from 'vitest';
import { pooledDisk } from '../../../bench/scenarios/cloud-disk/pooled-disk.ts';
import { hostOf, SimCluster } from '../../../src/sim/sim-cluster.ts';
import { Simulation } from '../../../src/sim/simulation.ts';
import { settle } from '../../support/settle.ts';
import { batchOf, pause } from '../../support/sim-broker.ts';

const VOLUME = { threads: 32, syncMs: 3, megabytesPerSecond: 125 };

async function slowestAppendMs(partitions: number): Promise<number> {
  const simulation = new Simulation({ seed: 1, settle });
  const cluster = new SimCluster(simulation, {
    brokers: 1,
    settings: { 'flush.concurrency': 16 },
    diskOf: (id) => pooledDisk(simulation.disk(hostOf(id)).clone('process'), simulation, VOLUME),
  });
  await simulation.run(cluster.start());
  await simulation.runFor(2000);
  const broker = cluster.broker(1);
  const topic = { name: 't', partitionCount: partitions, replicationFactor: 1 };
  await simulation.run(broker.createTopic(topic));
  const batch = batchOf('v'.repeat(8000));
  const latenciesMs: number[] = [];
  const [pauseMs, appends] = [(200 * partitions) / 30, 2250 / partitions];
  const write = async (partition: number): Promise<void> => {
    await pause(simulation, (pauseMs * partition) / partitions);
    for (let count = 0; count < appends; count += 1) {
      const startMs = simulation.now;
      const records = batch.slice();
      await broker.produce({ topic: 't', partition, acks: -1, records, timeoutMs: 5000 });
      if (count > 5) latenciesMs.push(simulation.now - startMs);
      await pause(simulation, pauseMs);
    }
  };
  await simulation.run(Promise.all(Array.from({ length: partitions }, (_, at) => write(at))));
  return Math.max(...latenciesMs);
}

test('copies out of the journal do not stall appends', async () => {
  expect(await slowestAppendMs(30)).toBeLessThan(15);
});

test('a partition under light load copies little at a time', async () => {
  expect(await slowestAppendMs(1)).toBeLessThan(6);
});
