// Goal: brokers can be replaced while unmodified kafkajs keeps working. Method: real processes. A
// broker dies and loses its disk, a new one joins and replaces it through the CLI, and the
// producers' acknowledgments are checked against the log.
import { removeSync } from 'fs-extra/esm';
import { expect, it } from 'vitest';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { JoinedBroker } from '../../support/joined-broker.ts';
import { flotilla } from '../../support/run-command.ts';
import { countValues, KafkajsWriter } from '../kafka/kafkajs-moves.ts';

const TOPIC = { topic: 'moves', partitions: 3 };

it('a new broker replaces one that died and lost its disk', async () => {
  await using cluster = await ClusterProcesses.start();
  await cluster.createTopic(TOPIC.topic, TOPIC.partitions);
  const plain = { records: 3, hasPartitions: true, atOnce: 1 };
  const writers = [false, true].map((isIdempotent) => {
    const options = { ...plain, name: isIdempotent ? 'idempotent' : 'plain', isIdempotent };
    return new KafkajsWriter(cluster.kafkaAddresses, TOPIC, options);
  });
  const progress = () => Promise.all(writers.map((writer) => writer.progress(3)));
  for (const writer of writers) await writer.start();
  await progress();
  await cluster.kill9(3);
  removeSync(cluster.place(3).dataPath);
  await progress();

  await using fourth = await JoinedBroker.start(cluster, 4);
  const env = { FLOTILLA_BROKERS: cluster.urlsWithout(3).join(',') };
  const replaced = await flotilla(['broker', 'replace', '3', '4'], { env, msMax: 120_000 });
  expect(replaced.stderr).toBe('');
  expect(replaced.stdout.toString()).toContain('Broker 3 is removed.');
  await progress();

  const refused = await flotilla(['broker', 'remove', '1'], { env });
  expect(refused.stderr).toContain('Broker 1 cannot leave: no other broker has room');
  await cluster.until('the cluster is well', async () => {
    return (await flotilla(['cluster', 'health'], { env })).code === 0;
  });

  // `broker drain` returns once it is safe to stop the broker. `cluster describe` then shows the
  // broker as draining.
  const drained = await flotilla(['broker', 'drain', '1'], { env, msMax: 120_000 });
  expect(drained.stdout.toString()).toContain(
    'Broker 1 no longer leads any partitions; you can stop it.',
  );
  const described = await flotilla(['cluster', 'describe'], { env });
  expect(described.stdout.toString()).toMatch(/ DRAINING\n1 .* yes\n2 .* no\n4 .* no\n$/);
  await Promise.all(writers.map((writer) => writer.stop()));
  const written = await countValues(cluster, TOPIC);
  for (const writer of writers) {
    const { name, isIdempotent } = writer.options;
    const { lost, doubled, errors } = writer.figures(written);
    expect({ name, lost, errors }).toEqual({ name, lost: 0, errors: [] });
    if (isIdempotent) expect(doubled).toBe(0);
  }
  expect(fourth.log).toContain('Broker 4 joins cluster');
});

it('the only broker can be killed as soon as `broker replace` has succeeded through it', async () => {
  const settings = { 'default.replication.factor': 1 };
  await using cluster = await ClusterProcesses.start({ brokers: 1, settings });
  const old = { FLOTILLA_BROKERS: cluster.urls.join() };
  await flotilla(['topic', 'create', 'orders', '--partitions', '1'], { env: old });
  expect((await flotilla(['produce', 'orders'], { env: old, input: 'tea\n' })).code).toBe(0);
  await using second = await JoinedBroker.start(cluster, 2);
  const replaced = await flotilla(['broker', 'replace', '1', '2'], { env: old, msMax: 120_000 });
  if (cluster.isRunning(1)) await cluster.kill9(1);
  expect(replaced.stdout.toString()).toContain('Broker 1 is removed.');

  const env = { FLOTILLA_BROKERS: second.url };
  await cluster.until('the second broker is healthy by itself', async () => {
    return (await flotilla(['cluster', 'health'], { env })).code === 0;
  });
});

it('a follower reports its own removal before it stops', async () => {
  await using cluster = await ClusterProcesses.start({ brokers: 1 });
  await using second = await JoinedBroker.start(cluster, 2);
  const removed = await flotilla(['broker', 'remove', '2', '--broker', second.url]);
  expect(removed.stderr).toBe('');
  expect(removed.stdout.toString()).toContain('Broker 2 is removed.');
});
