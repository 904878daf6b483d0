/**
 * Goal: no acknowledged record is lost when all brokers die at once. Method: real processes, kill
 * -9, numbered records with acks=all, and continuous consumers. At the end the whole log is read.
 * kills.test.ts kills one broker at a time.
 */
import { expect, test } from 'vitest';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { History } from './history.ts';

test('every acknowledged record survives killing all three brokers at once', async () => {
  await using cluster = await ClusterProcesses.start();
  await cluster.createTopic('numbers', 2);
  const history = new History(cluster, 'numbers', 2);
  await history.progress(500);
  await cluster.kill9All();
  cluster.startAll();
  await cluster.waitLed('numbers');
  await history.progress(200);
  await history.stopProducers();
  await history.stopReaders();
  const { violations, figures } = await history.check();
  console.log('killed all:', figures);
  expect(violations).toEqual([]);
});
