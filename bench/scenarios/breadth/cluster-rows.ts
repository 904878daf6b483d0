/** What brokers do by themselves: wide topics, compaction, uploads and TLS. */
import { readdirSync, statSync } from 'node:fs';
import { mkdir, open } from 'node:fs/promises';
import { join } from 'node:path';
import { flushArchive } from '../../../src/broker/admin-operations/flush-archive.ts';
import { sending } from './client-rows.ts';
import { MANY, oneByOne, range, type Row } from './row.ts';
import { newName, type Stage, type Work, writing } from './stage.ts';

const PARTITIONS = { small: 100, large: 500, unit: 'partitions' };
const WIDE = { ...PARTITIONS, yardstick: 'bare-files', cluster: 'plain' } as const;
const SEGMENT_BYTES = 1024 * 1024;

/** The least that a partition needs: on each broker, a directory with a synced file. */
const createFiles: Row['prepare'] =
  async ({ cluster }, { count }) =>
  () =>
    oneByOne(3 * count, 32, async () => {
      const path = join(cluster.directory, newName('directory'));
      await mkdir(path);
      await using file = await open(join(path, 'log'), 'w');
      await file.write('x');
      await file.sync();
      await using directory = await open(path);
      await directory.sync();
    });

async function writeToEach({ kafka }: Stage, topic: string, partitions: number): Promise<void> {
  const messages = range(partitions).map((partition) => ({ partition, value: 'x' }));
  const producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic, messages });
  await producer.disconnect();
}

const createPartitions: Row['prepare'] =
  async (stage, { count }) =>
  async () =>
    writeToEach(stage, await stage.topic(count), count);

const restart: Row['prepare'] = async (stage, { count }) => {
  const { cluster } = stage;
  const topic = await stage.topic(count);
  await writeToEach(stage, topic, count);
  await Promise.all(cluster.nodeIds.map((id) => cluster.stopBroker(id)));
  return async () => {
    await Promise.all(cluster.nodeIds.map((id) => cluster.restart(id)));
    await cluster.waitLed(topic);
    await writeToEach(stage, topic, count);
  };
};

const sendAndCompact: Row['prepare'] = async (stage, input) => {
  const { cluster } = stage;
  const topic = await stage.topic(1, {
    'cleanup.policy': 'compact',
    'segment.bytes': `${SEGMENT_BYTES}`,
  });
  const bytesIn = (directory: string): number =>
    readdirSync(directory)
      .filter((name) => name.endsWith('.log'))
      .map((name) => statSync(join(directory, name), { throwIfNoEntry: false })?.size ?? 0)
      .reduce((sum, bytes) => sum + bytes, 0);
  return async () => {
    await stage.send(topic, input, { shape: ({ value }, n) => ({ key: `key-${n % 10}`, value }) });
    await cluster.until('all replicas are compacted', async () =>
      cluster.places.every(
        ({ dataPath }) => bytesIn(join(dataPath, `${topic}-0`)) < 4 * SEGMENT_BYTES,
      ),
    );
  };
};

const sendAndUpload: Work = async (stage, topic, input) => {
  await stage.send(topic, input);
  await stage.cluster.ask((client) => client.ask(flushArchive, { topic, partitions: range(12) }));
};

export const CLUSTER_ROWS: readonly Row[] = [
  { name: 'bare-files', ...PARTITIONS, prepare: createFiles },
  { name: 'partitions-create', ...WIDE, prepare: createPartitions },
  { name: 'partitions-restart', ...WIDE, prepare: restart },
  { name: 'send-compacted', ...MANY, yardstick: 'send', prepare: sendAndCompact },
  { name: 'send-cold', ...MANY, cluster: 'plain', prepare: writing(sending()) },
  {
    name: 'send-wide',
    small: 20_000,
    yardstick: 'send-cold',
    cluster: 'plain',
    prepare: writing(sending(), 500),
  },
  {
    name: 'send-archived',
    ...MANY,
    yardstick: 'send-cold',
    cluster: 'archive',
    prepare: writing(sendAndUpload),
  },
  {
    name: 'send-tls',
    ...MANY,
    yardstick: 'send-cold',
    cluster: 'tls',
    prepare: writing(sending()),
  },
];
