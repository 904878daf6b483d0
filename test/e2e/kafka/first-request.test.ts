// Goal: a script that waits for /readyz can create topics right away.
// Method: start new broker processes several times, poll /readyz, and call kafkajs at once.
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { Kafka, logLevel } from '../../support/observed-kafkajs.ts';

const STARTS = Array.from({ length: 14 }, (_, n) => n + 1);

async function untilReady(port: number): Promise<void> {
  const isReady = () =>
    fetch(`http://127.0.0.1:${port}/readyz`).then(
      ({ ok }) => ok,
      () => false,
    );
  while (!(await isReady())) await sleep(10);
}

test.each(STARTS)('createTopics succeeds as soon as the brokers are ready (start %i)', async () => {
  await using cluster = await ClusterProcesses.format();
  cluster.startAll();
  await Promise.all(cluster.places.map(({ httpPort }) => untilReady(httpPort)));
  const admin = new Kafka({ brokers: cluster.kafkaAddresses, logLevel: logLevel.NOTHING }).admin();
  await admin.connect();
  onTestFinished(() => admin.disconnect());
  const created = admin.createTopics({ topics: [{ topic: 'orders', numPartitions: 3 }] });
  expect(await created).toBe(true);
});
