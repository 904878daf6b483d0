/**
 * Runs Debezium's PostgreSQL connector as an exactly-once source in Kafka Connect. The topic must
 * have each change of a table once and in order, although a broker and the worker are killed.
 */
import assert from 'node:assert/strict';
import type { ClusterProcesses } from '../../support/cluster-processes.ts';
import { freePorts, HOST } from '../../support/free-ports.ts';
import { settledContentsOf, valuesOf } from '../../support/partition-contents.ts';
import { compact } from './compaction.ts';
import { Worker } from './connect.ts';
import { Postgres } from './postgres.ts';

const TOPIC = 'shop.public.orders';
const ROWS_EACH = 500;

interface Change {
  /** `r` for a row of the snapshot, and `c`, `u` or `d` for an insert, update or delete. */
  readonly op: string;
  readonly before: { readonly id: number } | null;
  readonly after: { readonly id: number } | null;
}

export async function showDebezium(cluster: ClusterProcesses): Promise<string> {
  const [databasePort, workerPort] = (await freePorts(2)) as [number, number];
  using database = new Postgres(databasePort);
  const expected: string[] = [];
  let rows = 0;
  const insert = (op = 'c'): void => {
    database.sql(`INSERT INTO orders SELECT generate_series(${rows + 1}, ${rows + ROWS_EACH})`);
    for (let count = 0; count < ROWS_EACH; count += 1) expected.push(`${op} ${(rows += 1)}`);
  };
  const changes = async (): Promise<string[]> =>
    (await settledContentsOf(cluster, TOPIC)).flatMap(valuesOf).map((value) => {
      const { op, before, after } = JSON.parse(value) as Change;
      return `${op} ${(after ?? before)!.id}`;
    });
  const arrive = async (what: string): Promise<void> => {
    await cluster.until(what, async () => (await changes()).includes(expected.at(-1)!));
    assert.deepEqual(await changes(), expected);
  };

  database.sql('CREATE TABLE orders (id int PRIMARY KEY, paid boolean)');
  insert('r');
  await cluster.createTopic(TOPIC, 1);
  await using first = new Worker(workerPort, cluster);
  await cluster.until('the worker responds', async () => !!(await first.get('/connectors')));
  await cluster.until('the connector is created', () => first.connect('shop', configOf(database)));
  await arrive('the snapshot arrives');
  insert();
  await arrive('new rows arrive');
  const compacted = await compact(cluster, 'connect-offsets');

  const leader = await cluster.leaderOf({ topic: TOPIC, partition: 0 });
  insert();
  await cluster.kill9(leader);
  await arrive('the rows arrive after the leader is killed');

  insert();
  await first.kill();
  database.sql('UPDATE orders SET paid = true WHERE id = 1; DELETE FROM orders WHERE id = 2');
  expected.push('u 1', 'd 2');
  await using _ = new Worker(workerPort, cluster);
  await arrive('the changes arrive after the worker is restarted');
  return `${expected.length} changes, each once and in order, after killing a broker and the worker; ${compacted}`;
}

function configOf({ port }: Postgres): Record<string, string> {
  return {
    'connector.class': 'io.debezium.connector.postgresql.PostgresConnector',
    'exactly.once.support': 'required',
    'plugin.name': 'pgoutput',
    'database.hostname': HOST,
    'database.port': String(port),
    'database.user': 'postgres',
    'database.dbname': 'postgres',
    'topic.prefix': 'shop',
    'tombstones.on.delete': 'false',
    'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
    'value.converter.schemas.enable': 'false',
  };
}
