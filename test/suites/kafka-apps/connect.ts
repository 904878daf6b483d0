/**
 * Tests Kafka Connect in distributed mode. Two workers copy the lines of one file to another file
 * through a topic. Every line must arrive, even though workers and a broker are killed.
 *
 * The source connector writes each line exactly once. The sink connector might write duplicates, as
 * Connect allows. Connect starts only if its three internal topics are compacted.
 */
import assert from 'node:assert/strict';
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ClusterProcesses } from '../../support/cluster-processes.ts';
import { freePorts, HOST } from '../../support/free-ports.ts';
import { settledContentsOf, valuesOf } from '../../support/partition-contents.ts';
import { compact } from './compaction.ts';
import { JavaProcess } from './program.ts';

const LINES_EACH = 1000;
const TOPICS = ['connect-configs', 'connect-offsets', 'connect-status'];

export class Worker extends JavaProcess {
  readonly id: string;

  constructor(port: number, cluster: ClusterProcesses) {
    const path = join(cluster.directory, `worker-${port}.properties`);
    const settings = {
      'bootstrap.servers': cluster.kafkaAddresses.join(','),
      'group.id': 'connect',
      'exactly.once.source.support': 'enabled',
      'key.converter': 'org.apache.kafka.connect.storage.StringConverter',
      'value.converter': 'org.apache.kafka.connect.storage.StringConverter',
      'config.storage.topic': TOPICS[0],
      'offset.storage.topic': TOPICS[1],
      'status.storage.topic': TOPICS[2],
      'offset.flush.interval.ms': 1000,
      // How long Connect waits for a lost worker to return before it reassigns that worker's tasks.
      'scheduled.rebalance.max.delay.ms': 2000,
      listeners: `http://${HOST}:${port}`,
      'rest.advertised.host.name': HOST,
    };
    const lines = Object.entries(settings).map(([name, value]) => `${name}=${value}\n`);
    writeFileSync(path, lines.join(''));
    const main = 'org.apache.kafka.connect.cli.ConnectDistributed';
    super([main, path], join(cluster.directory, `worker-${port}.log`));
    this.id = `${HOST}:${port}`;
  }

  /**
   * Sends a GET request to the worker's REST API and returns the JSON response. Returns undefined
   * if the request fails, for example because the worker is still starting.
   */
  async get(path: string): Promise<unknown> {
    if (!this.isRunning) throw new Error(`a worker has exited: ${this.lastWords}`);
    const answer = await fetch(`http://${this.id}${path}`).catch(() => undefined);
    return answer?.ok === true ? answer.json() : undefined;
  }

  /**
   * Creates or updates a connector. Throws if Connect rejects the request, which it does while the
   * workers are rebalancing.
   */
  async connect(name: string, config: Readonly<Record<string, string>>): Promise<true> {
    const answer = await fetch(`http://${this.id}/connectors/${name}/config`, {
      method: 'PUT',
      headers: { 'Content-Type': 'application/json' },
      body: JSON.stringify({ ...config, 'tasks.max': '1' }),
    });
    if (!answer.ok) throw new Error(`${name}: ${answer.status} ${await answer.text()}`);
    return true;
  }

  async workerOf(connector: string): Promise<string | undefined> {
    const status = (await this.get(`/connectors/${connector}/status`)) as
      | { tasks: readonly { state: string; worker_id: string }[] }
      | undefined;
    return status?.tasks.find(({ state }) => state === 'RUNNING')?.worker_id;
  }
}

export async function showConnect(cluster: ClusterProcesses): Promise<string> {
  const [from, to] = ['from.txt', 'to.txt'].map((name) => join(cluster.directory, name)) as [
    string,
    string,
  ];
  await cluster.createTopic('lines', 1);
  const ports = (await freePorts(2)) as [number, number];
  const start = (port: number): Worker => new Worker(port, cluster);
  let written = 0;
  const arrive = async (after: string): Promise<void> => {
    const lines = Array.from({ length: LINES_EACH }, (_, at) => `line ${written + at}\n`);
    appendFileSync(from, lines.join(''));
    written += LINES_EACH;
    await cluster.until(`all lines arrive ${after}`, async () => {
      const there = existsSync(to) ? readFileSync(to, 'utf8').split('\n').slice(0, -1) : [];
      return new Set(there).size === written;
    });
  };
  await using first = start(ports[0]);
  await cluster.until('the first worker responds', async () => !!(await first.get('/connectors')));
  await using second = start(ports[1]);
  await cluster.until(
    'the second worker responds',
    async () => !!(await second.get('/connectors')),
  );
  const files = 'org.apache.kafka.connect.file.FileStream';
  const source = { 'connector.class': `${files}SourceConnector`, file: from, topic: 'lines' };
  const sink = {
    'connector.class': `${files}SinkConnector`,
    file: to,
    topics: 'lines',
    'consumer.override.isolation.level': 'read_committed',
  };
  await cluster.until('the source connector is created', () => first.connect('source', source));
  await cluster.until('the sink connector is created', () => first.connect('sink', sink));
  await arrive('at first');
  // Submit the sink's config a second time, so that each of Connect's internal topics has an
  // outdated record for compaction to remove.
  await cluster.until('the sink connector is reconfigured', () => first.connect('sink', sink));
  const compacted = await compact(cluster, ...TOPICS);
  const busy = await first.workerOf('source');
  const [killed, left] = busy === second.id ? [second, first] : [first, second];
  await killed.kill();
  await arrive('after one worker is killed');
  await cluster.kill9(await cluster.leaderOf({ topic: 'connect-offsets', partition: 0 }));
  await arrive('after one broker is killed');
  await using again = start(killed === first ? ports[0] : ports[1]);
  await cluster.until('the worker is back', async () => !!(await again.get('/connectors/source')));
  await left.kill();
  await arrive('when only the restarted worker is running');
  const committed = (await settledContentsOf(cluster, 'lines')).flatMap(valuesOf);
  assert.deepEqual(committed, readFileSync(from, 'utf8').split('\n').slice(0, -1));
  return `${written} lines, each in the topic exactly once, after killing one worker, one broker and then the other worker; ${compacted}`;
}
