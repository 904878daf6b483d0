/**
 * Interop tests for the KIP-848 consumer protocol and for share groups. They run only with the
 * clients that support these features.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { changeGroupConfigs } from '../../../src/broker/admin-operation-registry.ts';
import type { ClusterProcesses } from '../../support/cluster-processes.ts';
import { contentsOf, valuesOf } from '../../support/partition-contents.ts';
import type { InteropClient } from './client.ts';
import { numberedRecords, writeCorpus } from './records.ts';
import type { Results } from './results.ts';

const CLIENTS: ReadonlySet<string> = new Set(['java', 'franz-go', 'confluent-latest']);
const RECORDS = 60;
const ALL = numberedRecords(RECORDS).map(({ value }) => String(value));

interface Stage {
  readonly client: InteropClient;
  readonly cluster: ClusterProcesses;
  /**
   * The name of the test topic, which has three partitions. The same name is used as the group id.
   */
  readonly topic: string;
  /** Produces the test records, whose values are listed in `ALL`, to the topic. */
  readonly produce: () => Promise<unknown>;
}

const CASES: Readonly<Record<string, (stage: Stage) => Promise<void>>> = {
  'migrates from the classic protocol to the consumer protocol and back, and keeps its offsets':
    changesProtocols,
  'subscribes by a regex that the broker resolves': subscribesByRegex,
  'accepts, releases and rejects in a share group with dead letters': worksOffQueue,
};

export async function runModernGroupCases(
  client: InteropClient,
  cluster: ClusterProcesses,
  results: Results,
): Promise<void> {
  if (!CLIENTS.has(client.name)) return;
  const path = join(cluster.directory, 'modern.jsonl');
  writeCorpus(path, numberedRecords(RECORDS));
  for (const [at, [name, run]] of Object.entries(CASES).entries()) {
    const topic = `modern-${at}-${client.name}`;
    const produce = () => client.call('produce', { topic, codec: 'gzip', path });
    await results.try(`${client.name} ${name}`, async () => {
      await cluster.createTopic(topic, 3);
      await produce();
      await run({ client, cluster, topic, produce });
    });
  }
}

async function typeOf({ cluster, topic }: Stage): Promise<string> {
  const { groups } = await cluster.ask((one) => one.group({ kind: 'describe', groupIds: [topic] }));
  return groups[0]!.type ?? 'classic';
}

async function changesProtocols(stage: Stage): Promise<void> {
  const { client, topic } = stage;
  const values: string[] = [];
  for (const protocol of ['classic', 'consumer', 'classic'] as const) {
    const count = RECORDS / 3;
    values.push(...(await client.call('consumeGroup', { topic, group: topic, count, protocol })));
    assert.equal(await typeOf(stage), protocol);
  }
  assert.deepEqual(values.toSorted(), ALL.toSorted());
}

async function subscribesByRegex(stage: Stage): Promise<void> {
  const { client, topic: group } = stage;
  const pattern = group.replace('modern', 'm[a-z]+n');
  const values = await client.call('consumePattern', {
    pattern,
    group,
    count: RECORDS,
    protocol: 'consumer',
  });
  assert.deepEqual(values.toSorted(), ALL.toSorted());
  assert.equal(await typeOf(stage), 'consumer');
}

async function worksOffQueue({ client, cluster, topic, produce }: Stage): Promise<void> {
  const letters = `dlq.${topic}`;
  await cluster.createTopic(letters, 1, { 'errors.deadletterqueue.group.enable': 'true' });
  const changes = {
    'share.auto.offset.reset': 'earliest',
    'share.delivery.count.limit': '3',
    'errors.deadletterqueue.topic.name': letters,
    'errors.deadletterqueue.copy.record.enable': 'true',
  };
  await cluster.ask((one) => one.ask(changeGroupConfigs, { groupId: topic, changes }));
  const work = { topic, group: topic, released: 'value-1', rejected: 'value-2' };
  const once = ALL.map((value) => `${value} 1`);
  const first = await client.call('consumeShared', { ...work, count: RECORDS + 2 });
  assert.deepEqual(first.toSorted(), [...once, 'value-1 2', 'value-1 3'].toSorted());
  const dead = await cluster.until('both records are in the dead-letter topic', async () => {
    const values = (await contentsOf(cluster, letters)).flatMap(valuesOf);
    return values.length >= 2 && values;
  });
  assert.deepEqual(dead.toSorted(), [work.released, work.rejected]);
  // Produce another set of records. Only the new records must be delivered, because the earlier
  // ones were all accepted or sent to the dead-letter topic.
  await produce();
  const next = await client.call('consumeShared', { ...work, released: '', count: RECORDS });
  assert.deepEqual(next.toSorted(), once.toSorted());
}
