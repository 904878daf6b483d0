// Goal: the data of every release opens whole, even after a crash.
// Method: a simulated broker starts on the data directory that a release left after a power
// failure. UPDATE_GOLDEN=1 stores the directory of this version, unless it has one already.
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { gunzipSync, gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { CLIENT_VERSION } from '../../../src/client/version.ts';
import { SimCluster } from '../../../src/sim/sim-cluster.ts';
import { Simulation } from '../../../src/sim/simulation.ts';
import {
  crashedDirectory,
  REMINDER_DELAY_MS,
  restoreTree,
  runJobs,
  SETTINGS,
  type Tree,
} from '../../support/release-directory.ts';
import { settle } from '../../support/settle.ts';
import { pause, readAll, type World } from '../../support/sim-broker.ts';
import { clientIn, openGatewayOf } from '../../support/sim-clients.ts';
import { appendText, readText } from '../../support/stream-world.ts';

const FOLDER = new URL('../../golden/storage/', import.meta.url);
const CURRENT = `release-${CLIENT_VERSION}.json.gz`;

// Clients cannot load modules in virtual time.
await import('../../../src/client/consumer/lazy-features.ts');
await import('../../../src/client/share/index.ts');

if (process.env['UPDATE_GOLDEN'] === '1' && !existsSync(new URL(CURRENT, FOLDER))) {
  writeFileSync(new URL(CURRENT, FOLDER), gzipSync(JSON.stringify(await crashedDirectory())));
}
const FILES = readdirSync(FOLDER).filter((name) => name.startsWith('release-'));

async function expectData(world: World): Promise<void> {
  const { cluster, simulation } = world;
  const broker = cluster.broker(1);
  await openGatewayOf(world, 1);
  const kafka = clientIn(world);

  expect(await readAll(broker, 'prices')).toEqual(['jam 1', 'tea 2', 'egg 1']);

  // The next producer with this ID aborts the transaction that was open.
  const teller = kafka.producer({ transactionalId: 'teller' });
  await teller.connect();
  const transaction = await teller.transaction();
  await transaction.send({ topic: 'ledger', messages: [{ value: 'later' }] });
  await transaction.commit();
  await pause(simulation, 1000);
  const ledger: string[] = [];
  for await (const { offset, value } of kafka.read('ledger', { until: 'now' })) {
    ledger.push(`${offset} ${String(value)}`);
  }
  expect(ledger).toEqual(['0 committed', '6 later']);

  const admin = kafka.admin();
  await admin.connect();
  expect(await admin.fetchOffsets({ groupId: 'shop', topics: ['prices'] })).toMatchObject([
    { partitions: [{ partition: 0, offset: '2' }] },
  ]);

  expect(await runJobs(world, kafka)).toEqual(['waiting']);

  const { streams } = cluster.node(1);
  await appendText(streams, 'chat', '!');
  expect(await readText(streams, 'chat')).toBe('Hello, world!');

  expect(await readAll(broker, 'reminders')).toEqual([]);
  simulation.skip(REMINDER_DELAY_MS);
  await pause(simulation, 10_000);
  expect(await readAll(broker, 'reminders')).toEqual(['cart']);
}

test('a data directory of this version is stored', () => {
  expect(FILES).toContain(CURRENT);
});

test.each(FILES)(
  '%s opens with its compacted topic, transactions, group, queue, stream and scheduled record',
  (file) => {
    const tree = JSON.parse(gunzipSync(readFileSync(new URL(file, FOLDER))).toString()) as Tree;
    const simulation = new Simulation({ seed: 2, settle });
    const cluster = new SimCluster(simulation, { brokers: 1, settings: SETTINGS });
    const run = async (): Promise<void> => {
      await restoreTree(simulation.disk('broker-1'), tree);
      // Every simulation starts at the same date, so wait until after the crash.
      await pause(simulation, 300_000);
      await cluster.startBroker(1);
      do await pause(simulation, 200);
      while (cluster.node(1).readiness().length > 0);
      await expectData({ simulation, cluster });
    };
    return simulation.run(run(), 2 * REMINDER_DELAY_MS);
  },
);
