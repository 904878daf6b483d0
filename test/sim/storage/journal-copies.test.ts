// Goal: appends hardly notice when logs copy their entries from the journal to their own files.
// Method: one simulated broker on the benchmark's model of a cloud volume (3 ms per sync, 125 MB/s).
// Each of 30 partitions receives 40 kB/s, until all have copied their entries once.
import { expect, test } from 'vitest';
import { pooledDisk } from '../../../bench/scenarios/cloud-disk/pooled-disk.ts';
import { hostOf, SimCluster } from '../../../src/sim/sim-cluster.ts';
import { Simulation } from '../../../src/sim/simulation.ts';
import { settle } from '../../support/settle.ts';
import { batchOf, pause } from '../../support/sim-broker.ts';

const PARTITIONS = 30;
const VOLUME = { threads: 32, syncMs: 3, megabytesPerSecond: 125 };

test('copies out of the journal do not stall appends', async () => {
  const simulation = new Simulation({ seed: 1, settle });
  const cluster = new SimCluster(simulation, {
    brokers: 1,
    settings: { 'flush.concurrency': 16 },
    diskOf: (id) => pooledDisk(simulation.disk(hostOf(id)).clone('process'), simulation, VOLUME),
  });
  await simulation.run(cluster.start());
  await simulation.runFor(2000);
  const broker = cluster.broker(1);
  const topic = { name: 't', partitionCount: PARTITIONS, replicationFactor: 1 };
  await simulation.run(broker.createTopic(topic));
  const batch = batchOf('v'.repeat(8000));
  const latenciesMs: number[] = [];
  const write = async (partition: number): Promise<void> => {
    await pause(simulation, (200 * partition) / PARTITIONS);
    for (let count = 0; count < 75; count += 1) {
      const startMs = simulation.now;
      const records = batch.slice();
      await broker.produce({ topic: 't', partition, acks: -1, records, timeoutMs: 5000 });
      if (count > 5) latenciesMs.push(simulation.now - startMs);
      await pause(simulation, 200);
    }
  };
  await simulation.run(Promise.all(Array.from({ length: PARTITIONS }, (_, at) => write(at))));
  expect(Math.max(...latenciesMs)).toBeLessThan(15);
});
