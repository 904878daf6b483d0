/**
 * Test cases for client features beyond basic producing and consuming: topic administration,
 * configs, groups, offsets and timestamps. The same cases run against every client.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { ClusterProcesses } from '../../support/cluster-processes.ts';
import type { InteropClient } from './client.ts';
import { numberedRecords, writeCorpus } from './records.ts';
import type { Results } from './results.ts';

const RECORDS = 60;
const FIRST_GO = 25;
const FIRST_MS = 1_700_000_000_000;
const STEP_MS = 10;
const ALL_BROKERS = new Set([1, 2, 3]);

const inOrder = (values: readonly string[]): string[] =>
  values.toSorted((a, b) => Number(a.slice(6)) - Number(b.slice(6)));

export async function runCases(
  client: InteropClient,
  cluster: ClusterProcesses,
  results: Results,
): Promise<void> {
  const path = join(cluster.directory, 'numbered.jsonl');
  writeCorpus(path, numberedRecords(RECORDS, FIRST_MS, STEP_MS));
  const all = numberedRecords(RECORDS).map(({ value }) => String(value));
  const make = async (what: string, partitions: number): Promise<string> => {
    const topic = `${what}-${client.name}`;
    await cluster.createTopic(topic, partitions);
    return topic;
  };
  const cases: Record<string, () => Promise<string | void>> = {
    'creates, describes and deletes a topic': () => administersTopics(client, cluster),
    'reads and changes configs': () => administersConfigs(client, cluster),
    'consumes in a group, and resumes from the committed offsets': async () => {
      const topic = await make('group', 3);
      const group = `group-${client.name}`;
      await client.call('produce', { topic, codec: 'none', path });
      const first = await client.call('consumeGroup', { topic, group, count: FIRST_GO });
      const rest = RECORDS - FIRST_GO;
      const second = await client.call('consumeGroup', { topic, group, count: rest });
      assert.deepEqual(inOrder([...first, ...second]), all);
      const committed = await client.call('committed', { topic, group, partitions: 3 });
      assert.equal(sum(committed), RECORDS);
      assert.ok((await client.call('listGroups', {})).includes(group), 'the group is listed');
    },
    'describes and deletes a group': async () => {
      const group = `group-${client.name}`;
      const isEmpty = async (): Promise<boolean> =>
        (await client.call('describeGroup', { group })).toLowerCase() === 'empty';
      // The group might not be empty yet, because some clients close without waiting for the
      // LeaveGroup response.
      if (!(await isEmpty())) await cluster.until('the group is empty', isEmpty);
      await client.call('deleteGroup', { group });
      const left = await client.call('listGroups', {});
      assert.ok(!left.includes(group), 'the group is gone');
    },
    'consumes the topics that match a pattern': async () => {
      const topic = await make('pattern', 1);
      await client.call('produce', { topic, codec: 'none', path });
      const group = `pattern-${client.name}`;
      const pattern = `pattern-${client.name}$`;
      const values = await client.call('consumePattern', { pattern, group, count: RECORDS });
      assert.deepEqual(values, all);
    },
    'looks up offsets by timestamp, and the log start and end offsets': async () => {
      const topic = await make('times', 1);
      await client.call('produce', { topic, codec: 'none', path });
      assert.deepEqual(await client.call('offsets', { topic }), { low: 0, high: RECORDS });
      if (!client.setsTimestamps)
        return "lookup by timestamp is covered by this client's own cases";
      const at = (timestamp: number) => client.call('offsetForTime', { topic, timestamp });
      const lastMs = FIRST_MS + (RECORDS - 1) * STEP_MS;
      const times = [FIRST_MS - 1, FIRST_MS, FIRST_MS + 1, FIRST_MS + 10, lastMs, lastMs + 1];
      const offsets: number[] = [];
      for (const time of times) offsets.push(await at(time));
      assert.deepEqual(offsets, [0, 0, 1, 1, RECORDS - 1, -1]);
      return undefined;
    },
    'reads from an offset': async () => {
      const topic = `times-${client.name}`;
      assert.equal(await client.call('readFrom', { topic, offset: 37 }), 'value-37');
    },
    'produces with idempotence enabled': async () => {
      const topic = await make('sequences', 1);
      await client.call('produce', { topic, codec: 'none', path, idempotent: true });
      assert.deepEqual(await client.call('offsets', { topic }), { low: 0, high: RECORDS });
    },
    'keeps producing with idempotence after the topic is deleted and recreated': async () => {
      const topic = await make('again', 1);
      const values = Array.from({ length: 5 }, (_, at) => `value-${at}`);
      await client.call('keepProducing', { topic, values });
      for (let round = 0; round < 2; round += 1) {
        await cluster.ask((admin) => admin.deleteTopic(topic));
        await cluster.createTopic(topic, 1);
        await client.call('keepProducing', { topic, values });
        assert.deepEqual(await client.call('offsets', { topic }), { low: 0, high: values.length });
      }
    },
  };
  if (client.name === 'kafka-python') Object.assign(cases, kafkaPythonCases(client, path, make));
  for (const [name, run] of Object.entries(cases)) await results.try(`${client.name} ${name}`, run);
}

async function administersTopics(client: InteropClient, cluster: ClusterProcesses): Promise<void> {
  const topic = `made-${client.name}`;
  await client.call('createTopic', { topic, partitions: 3, replicas: 3, configs: {} });
  await cluster.waitLed(topic);
  // Retry, because the client might ask a broker that does not have the new topic in its metadata
  // yet.
  await cluster.until('the topic is listed', async () =>
    (await client.call('listTopics', {})).includes(topic),
  );
  // The replicas of a new topic take a moment to join the ISR.
  const shown = await cluster.until('all replicas are in sync', async () => {
    const partitions = await client.call('describeTopic', { topic });
    return partitions.length === 3 && partitions.every(({ isr }) => isr.length === 3) && partitions;
  });
  for (const { leader, replicas, isr } of shown) {
    assert.ok(ALL_BROKERS.has(leader), `the leader is ${leader}`);
    assert.deepEqual([new Set(replicas), new Set(isr)], [ALL_BROKERS, ALL_BROKERS]);
  }
  await assert.rejects(
    client.call('createTopic', { topic, partitions: 3, replicas: 3, configs: {} }).then((made) => {
      // If the topic already exists, kafkajs returns false instead of throwing.
      if (made === false) throw new Error('the topic already exists');
    }),
  );
  await client.call('createPartitions', { topic, count: 5 });
  await cluster.until('the topic has five partitions', async () => {
    return (await client.call('describeTopic', { topic })).length === 5;
  });
  await client.call('deleteTopic', { topic });
  await cluster.until(`${client.name} does not list the topic any more`, async () => {
    const left = await client.call('listTopics', {});
    return !left.includes(topic);
  });
}

async function administersConfigs(client: InteropClient, cluster: ClusterProcesses): Promise<void> {
  const topic = `configs-${client.name}`;
  const configs = { 'retention.ms': '86400000' };
  await client.call('createTopic', { topic, partitions: 1, replicas: 3, configs });
  await cluster.waitLed(topic);
  const before = await cluster.until('the configs are described', () =>
    client.call('describeConfigs', { topic }),
  );
  assert.equal(before['retention.ms'], '86400000');
  assert.equal(before['max.message.bytes'], '1048588');
  await client.call('alterConfig', { topic, name: 'max.message.bytes', value: '2000000' });
  await cluster.until('the change is visible', async () => {
    const after = await client.call('describeConfigs', { topic });
    return after['max.message.bytes'] === '2000000';
  });
}

/**
 * Returns the test cases for kafka-python. That client does not negotiate a version for each API.
 * It either guesses the broker's Kafka version or takes it from its `api_version` setting.
 */
function kafkaPythonCases(
  client: InteropClient,
  path: string,
  make: (what: string, partitions: number) => Promise<string>,
): Record<string, () => Promise<string | void>> {
  const versions = [
    [0, 11, 0],
    [1, 0, 0],
    [2, 0, 0],
    [2, 5, 0],
  ];
  const told = versions.map((apiVersion) => {
    const name = `produces and consumes when it is configured for Kafka ${apiVersion.join('.')}`;
    const run = async (): Promise<void> => {
      const topic = await make(`told-${apiVersion.join('.')}`, 1);
      await client.call('produce', { topic, codec: 'gzip', path, apiVersion });
      const read = await client.call('read', { topics: { [topic]: RECORDS }, apiVersion });
      assert.equal(read[topic]!.length, RECORDS);
    };
    return [name, run] as const;
  });
  const guesses = async (): Promise<string> => await client.call('inferredVersion', {});
  return { 'infers the broker version': guesses, ...Object.fromEntries(told) };
}

function sum(numbers: readonly number[]): number {
  return numbers.filter((one) => one > 0).reduce((total, one) => total + one, 0);
}
