/**
 * Tests Kafka's kafka-transactions.sh against the cluster. The tool must find a producer's open
 * transactions, and end them with both `forceTerminateTransaction` and `abort`.
 */
import assert from 'node:assert/strict';
import { kafkajsClient } from '../interop/kafkajs-shaped.ts';
import type { ClusterProcesses } from '../../support/cluster-processes.ts';
import { contentsOf, settledContentsOf, valuesOf } from '../../support/partition-contents.ts';
import { runJavaTool } from './program.ts';

const MAIN = 'org.apache.kafka.tools.TransactionsCommand';
const TOPIC = 'payments';
const ID = 'payer';
const PARTITION = ['--topic', TOPIC, '--partition', '0'];

type Row = Readonly<Record<string, string>>;

export async function showTransactionsTool(cluster: ClusterProcesses): Promise<string> {
  const tool = (...args: string[]): Promise<Row[]> => runTool(cluster, args);
  const client = kafkajsClient(cluster.kafkaAddresses);
  const begin = (producer: string): Promise<unknown> => {
    const values = [producer];
    return client.call('beginTransaction', { producer, transactionalId: ID, topic: TOPIC, values });
  };
  const committed = async () => (await settledContentsOf(cluster, TOPIC)).flatMap(valuesOf);
  await cluster.createTopic(TOPIC, 1);

  await begin('terminated');
  const [listed] = await tool('list');
  assert.deepEqual([listed?.['TransactionalId'], listed?.['TransactionState']], [ID, 'Ongoing']);
  const [described] = await tool('describe', '--transactional-id', ID);
  assert.equal(described?.['TopicPartitions'], `${TOPIC}-0`);
  const [producer] = await tool('describe-producers', ...PARTITION);
  assert.equal(producer?.['ProducerId'], listed?.['ProducerId']);
  assert.equal(producer?.['CurrentTransactionStartOffset'], '0');
  // A timeout of 0 makes the tool check every open transaction with its coordinator. The
  // coordinator knows this transaction, so the tool does not report it as hanging.
  assert.deepEqual(await tool('find-hanging', ...PARTITION, '--max-transaction-timeout', '0'), []);
  await tool('forceTerminateTransaction', '--transactionalId', ID);
  assert.deepEqual(await committed(), []);
  await assert.rejects(client.call('endTransaction', { producer: 'terminated', commit: true }));

  await begin('aborted');
  const [open] = await contentsOf(cluster, TOPIC);
  await tool('abort', ...PARTITION, '--start-offset', String(open!.stable));
  assert.deepEqual(await committed(), []);

  await begin('committed');
  await client.call('endTransaction', { producer: 'committed', commit: true });
  assert.deepEqual(await committed(), ['committed']);
  return 'list, describe, describe-producers, find-hanging, forceTerminateTransaction and abort';
}

/**
 * Runs the tool and parses the table that it prints. Returns one object per row, keyed by column
 * name.
 */
async function runTool(cluster: ClusterProcesses, args: readonly string[]): Promise<Row[]> {
  const servers = ['--bootstrap-server', cluster.kafkaAddresses.join(',')];
  const stdout = await runJavaTool(MAIN, [...servers, ...args]);
  const lines = stdout.split('\n').filter((line) => line.includes('\t'));
  const [names = [], ...rows] = lines.map((line) => line.split('\t').map((cell) => cell.trim()));
  return rows.map((cells) => Object.fromEntries(names.map((name, at) => [name, cells[at] ?? ''])));
}
