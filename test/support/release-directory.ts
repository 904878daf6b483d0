/** Writes the data directory that is stored for each release, and copies it back to a disk. */
import { scheduleRecords } from '../../src/broker/admin-operation-registry.ts';
import type { Kafka } from '../../src/client/kafka.ts';
import type { Disk } from '../../src/platform/disk.ts';
import { replaceFile } from '../../src/storage/disk/checksummed-binary-file.ts';
import { GATEWAY_PORT } from './resuming-reader.ts';
import { message } from './schedule-world.ts';
import { inWorld, pause, readAll, type World } from './sim-broker.ts';
import { clientIn, openGatewayOf } from './sim-clients.ts';
import { appendText, TEXT } from './stream-world.ts';

/** The content of each path in base64, or null for a directory. */
export type Tree = Record<string, string | null>;

export const SETTINGS = {
  'http.port': GATEWAY_PORT,
  // The reserve is a file of random bytes, which would be most of the stored directory.
  'disk.reserve.bytes': 0,
  'default.replication.factor': 1,
  'offsets.topic.num.partitions': 1,
  'transaction.state.log.num.partitions': 1,
  'streams.num.partitions': 1,
};
export const REMINDER_DELAY_MS = 3_600_000;

export async function restoreTree(disk: Disk, tree: Tree): Promise<void> {
  for (const [path, content] of Object.entries(tree)) {
    const slash = path.lastIndexOf('/');
    const [parent, name] = [path.slice(0, slash) || '/', path.slice(slash + 1)];
    if (content === null) await disk.makeDirectory(path);
    else await replaceFile(disk, parent, name, Buffer.from(content, 'base64'));
    await disk.syncDirectory(parent);
  }
}

async function readTree(disk: Disk, directory: string): Promise<Tree> {
  const tree: Tree = { [directory]: null };
  for (const { name, kind } of await disk.list(directory)) {
    const path = `${directory}/${name}`;
    if (kind === 'directory') {
      Object.assign(tree, await readTree(disk, path));
    } else {
      const file = await disk.open(path, 'read');
      tree[path] = Buffer.from(await file.read(0, await file.size())).toString('base64');
      await file.close();
    }
  }
  return tree;
}

/** Runs a worker of the queue `mailer` for ten seconds, and returns the jobs that it finished. */
export async function runJobs({ simulation }: World, kafka: Kafka): Promise<string[]> {
  const jobs: string[] = [];
  const worker = kafka.shareConsumer({ groupId: 'mailer' });
  await worker.subscribe({ topics: ['jobs'], fromBeginning: true });
  await worker.run(async ({ value }) => void jobs.push(String(value)));
  await pause(simulation, 10_000);
  await worker.stop();
  return jobs.sort();
}

/** Uses each feature that stores data on one broker, cuts its power, and returns its files. */
export function crashedDirectory(): Promise<Tree> {
  return inWorld({ brokers: 1, settings: SETTINGS, virtualMsMax: 300_000 }, async (world) => {
    const { cluster, simulation } = world;
    const broker = cluster.broker(1);
    await openGatewayOf(world, 1);
    const kafka = clientIn(world);
    const compact = { 'cleanup.policy': 'compact', 'segment.ms': '1000' };
    for (const name of ['prices', 'ledger', 'jobs', 'reminders']) {
      const configs = name === 'prices' ? compact : {};
      await broker.createTopic({ name, partitionCount: 1, replicationFactor: 1, configs });
    }
    const producer = kafka.producer();
    await producer.connect();
    const send = (topic: string, key: string, value: string) =>
      producer.send({ topic, messages: [{ key, value }] });

    for (const value of ['tea 1', 'jam 1', 'tea 2', 'egg 1']) {
      await send('prices', value.slice(0, 3), value);
      await pause(simulation, 2000);
    }
    while ((await readAll(broker, 'prices')).includes('tea 1')) await pause(simulation, 1000);

    await send('jobs', 'a', 'finished');
    await runJobs(world, kafka);
    await send('jobs', 'b', 'waiting');

    const teller = kafka.producer({ transactionalId: 'teller' });
    await teller.connect();
    for (const value of ['committed', 'aborted', 'open']) {
      const transaction = await teller.transaction();
      await transaction.send({ topic: 'ledger', messages: [{ value }] });
      if (value === 'committed') await transaction.commit();
      if (value === 'aborted') await transaction.abort();
    }

    const admin = kafka.admin();
    await admin.connect();
    const partitions = [{ partition: 0, offset: '2' }];
    await admin.setOffsets({ groupId: 'shop', topic: 'prices', partitions });

    await broker.ask(scheduleRecords, {
      topic: 'reminders',
      requestId: '',
      time: { delayMs: REMINDER_DELAY_MS },
      messages: [message('cart')],
    });

    const { streams } = cluster.node(1);
    await streams.create({ name: 'chat', contentType: TEXT });
    for (const text of ['Hello, ', 'world']) await appendText(streams, 'chat', text);

    cluster.kill(1, 'power');
    return readTree(simulation.disk('broker-1'), '/data');
  });
}
