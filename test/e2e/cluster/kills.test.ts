/**
 * Goal: when brokers are killed, no acknowledged record is lost and no uncommitted record is read.
 * Method: real processes, kill -9, numbered records with acks=all, and continuous consumers. At the
 * end the whole log is read.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { History } from './history.ts';
import { killLeader } from './kill-leader.ts';

const LONE_LEADER_MS = 100;

test('the leader is killed three times under load: every acknowledged record is read back', async () => {
  await using cluster = await ClusterProcesses.start();
  await cluster.createTopic('numbers', 2);
  const history = new History(cluster, 'numbers', 2);
  const recoveriesMs: number[] = [];
  for (let kill = 0; kill < 3; kill += 1) {
    await history.progress(200);
    const { nodeId, recoveryMs } = await killLeader(cluster, history.producers[kill % 2]!);
    recoveriesMs.push(Math.round(recoveryMs));
    await history.progress(50);
    await cluster.restart(nodeId);
  }
  await history.progress(200);
  await history.stopProducers();
  await history.stopReaders();
  const { violations, figures } = await history.check();
  console.log('killed leaders:', { recoveriesMs, ...figures });
  expect(violations).toEqual([]);
  expect(figures.seen).toBeGreaterThan(0);
  await cluster.waitHealthy();
});

test('records that a leader appends while all its followers are down are never read, and are later replaced by committed records', async () => {
  await using cluster = await ClusterProcesses.start();
  await cluster.createTopic('numbers');
  const history = new History(cluster, 'numbers', 1);
  const [producer, reader] = [history.producers[0]!, history.readers[0]!];
  await history.progress(50);
  const leader = await cluster.leaderOf(producer.partition);
  const followers = cluster.nodeIds.filter((nodeId) => nodeId !== leader);
  const client = await cluster.client(leader);
  await Promise.all(followers.map((nodeId) => cluster.kill9(nodeId)));
  // Send records and try to read them before the election timeout expires. Until then, the broker
  // still believes that it is the leader.
  for (let i = 0; i < 5; i += 1) producer.send(client);
  await sleep(LONE_LEADER_MS);
  await reader.look(client);
  const { leaderEpoch } = producer;
  await cluster.kill9(leader);

  for (const nodeId of followers) cluster.startBroker(nodeId);
  await producer.receiptAfterEpoch(leaderEpoch);
  await history.progress(50);
  await cluster.restart(leader);
  await cluster.waitHealthy();
  await history.progress(50);
  await history.stopProducers();
  await history.stopReaders();
  const { violations } = await history.check();
  expect(violations).toEqual([]);
});
