// Goal: a running cluster switches to mutual TLS between brokers without affecting clients. Method:
// restarts broker processes one by one with `peer.ssl`, as documented, while a client writes.
import { readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { afterAll, expect, it } from 'vitest';
import { Kafka } from '../../../src/client/node/kafka.ts';
import { TestAuthority } from '../../support/certificates.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { readWhole } from '../cluster/history.ts';

const TOPIC = 'numbers';
const PARTITIONS = [0, 1, 2];
const authority = new TestAuthority();
afterAll(() => authority[Symbol.dispose]());

it('TLS between brokers can be enabled by changing peer.ssl from "off" to "accept" to "required" while a client keeps writing', async () => {
  const { certificateFile, keyFile } = authority.issue('broker');
  await using cluster = await ClusterProcesses.start({
    settings: {
      'ssl.certificate.location': certificateFile,
      'ssl.key.location': keyFile,
      'ssl.ca.location': authority.caFile,
    },
  });
  await cluster.createTopic(TOPIC, PARTITIONS.length);
  const before = cluster.places.map(({ configPath }) => readFileSync(configPath, 'utf8'));

  let isOver = false;
  const writing = writeNumbers(cluster.urls, () => isOver);
  for (const mode of ['accept', 'required']) {
    for (const { nodeId, configPath } of cluster.places) {
      writeFileSync(configPath, `${before[nodeId - 1]}peer.ssl: ${mode}\n`);
      await cluster.restart(nodeId);
      await cluster.waitReady();
      await cluster.waitHealthy();
    }
  }
  await callWithoutTls(cluster.place(1).peerPort);
  await cluster.until('a call without TLS is refused', () =>
    Promise.resolve(cluster.logOf(1).includes('A broker connected without TLS')),
  );
  isOver = true;

  const numbers = await writing;
  expect(numbers.length).toBeGreaterThan(0);
  for (const partition of PARTITIONS) {
    expect(await readWhole(cluster, { topic: TOPIC, partition })).toEqual(numbers);
  }

  // Large batches take the bulk connections. A plaintext one would be refused by now.
  await cluster.createTopic('large', PARTITIONS.length);
  const large = 'x'.repeat(200_000);
  const producer = new Kafka({ brokers: cluster.urls }).producer();
  await producer.connect();
  const messages = PARTITIONS.map((partition) => ({ partition, value: large }));
  await producer.send({ topic: 'large', messages });
  await producer.disconnect();
  for (const partition of PARTITIONS) {
    expect(await readWhole(cluster, { topic: 'large', partition })).toEqual([large]);
  }
  for (const { nodeId } of cluster.places) {
    await cluster.until(`broker ${nodeId} has a bulk connection to its newest peer`, () =>
      Promise.resolve(
        cluster.logOf(nodeId).split('peer-connected').at(-1)!.includes('peer-bulk-connected'),
      ),
    );
  }

  // Turn TLS off again on broker 3. Its own /readyz response must name the setting as the problem.
  const { configPath, httpPort } = cluster.place(3);
  writeFileSync(configPath, `${before[2]}peer.ssl: off\n`);
  await cluster.restart(3);
  await cluster.until('broker 3 names the setting', async () => {
    const answer = await fetch(`http://127.0.0.1:${httpPort}/readyz`);
    return (await answer.text()).includes('peer.ssl is off here');
  });
});

/** Writes each number once to every partition. Rejects if a write fails permanently. */
async function writeNumbers(
  brokers: readonly string[],
  isOver: () => boolean,
): Promise<readonly string[]> {
  const producer = new Kafka({ brokers }).producer();
  await producer.connect();
  const numbers: string[] = [];
  while (!isOver()) {
    const value = String(numbers.length);
    const messages = PARTITIONS.map((partition) => ({ partition, value }));
    await producer.send({ topic: TOPIC, messages });
    numbers.push(value);
  }
  await producer.disconnect();
  return numbers;
}

/** Connects like a broker that has not been switched to TLS. */
async function callWithoutTls(port: number): Promise<void> {
  const socket = connect(port, '127.0.0.1');
  socket.on('error', () => undefined);
  socket.write(Buffer.alloc(8));
  await new Promise((resolve) => socket.once('close', resolve).resume());
}
