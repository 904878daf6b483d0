/**
 * Performs a rolling upgrade from the last release, a rollback, and a second upgrade, while
 * producers and consumers run. It then finalizes the upgrade and checks that:
 *
 * - Partition reassignment, compaction and transactions work.
 * - A running group can switch to the new consumer protocol.
 * - The last release refuses to start on the upgraded data.
 *
 * The cluster has an archive, clients of both releases, and retries that wait in their topics from
 * before the first restart until after the upgrade is finalized. It runs on three brokers, on five,
 * and on three machines with `--brokers 2`, where `cluster balance` follows.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { listMoves, movePartitions } from '../../../src/broker/admin-operation-registry.ts';
import { packageVersion } from '../../../src/nodejs/package-version.ts';
import { builtCommand } from '../../support/built-command.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { flotilla } from '../../support/run-command.ts';
import { History } from '../../e2e/cluster/history.ts';
import { compactTable } from './compaction.ts';
import { ConvertedGroup } from './converted-group.ts';
import { assertNone, showCount } from './figures.ts';
import { MixedClients } from './mixed-clients.ts';
import { undoWithEach } from './mixed-undo.ts';
import { commandOf, LAST_RELEASE } from './released.ts';
import { ownMachine, Supervisors } from './supervisors.ts';
import { runTransactions } from './transactions.ts';

const REFUSAL_MS_MAX = 30_000;
/**
 * The timeout must be long enough for compaction to remove a tombstone. That takes two passes, and
 * compaction checks for work only every 15 seconds.
 */
const WAIT_MS_MAX = 180_000;

interface Layout {
  readonly machines: number;
  readonly brokersEach: number;
}

const THREE_BROKERS: Layout = { machines: 3, brokersEach: 1 };
const LAYOUTS: readonly Layout[] = [
  THREE_BROKERS,
  { machines: 5, brokersEach: 1 },
  { machines: 3, brokersEach: 2 },
];

export async function showUpgrade(tell: (line: string) => void): Promise<string> {
  const results: string[] = [];
  for (const layout of LAYOUTS) results.push(await upgrade(layout, tell));
  return results.join('; ');
}

async function upgrade(
  { machines, brokersEach }: Layout,
  tell: (line: string) => void,
): Promise<string> {
  const { commit, version } = LAST_RELEASE;
  const brokers = machines * brokersEach;
  const isSupervised = brokersEach > 1;
  const [released, current] = [commandOf(LAST_RELEASE, tell), await builtCommand()];
  const commands = new Map<number, string>();
  const root = mkdtempSync(join(tmpdir(), 'flotilla-upgrade-'));
  using _ = { [Symbol.dispose]: () => rmSync(root, { recursive: true, force: true }) };
  const archiveUrl = pathToFileURL(join(root, 'archive')).href;
  await using cluster = await ClusterProcesses.start({
    brokers: machines,
    ...(isSupervised && { environmentOf: ownMachine }),
    commandOf: (id) => commands.get(id) ?? released,
    waitMsMax: WAIT_MS_MAX,
    settings: { 'remote.storage.url': archiveUrl, 'remote.upload.interval.ms': 2000 },
  });
  await using supervisors = isSupervised ? await Supervisors.of(cluster, brokersEach) : undefined;
  await using clients = await MixedClients.start(cluster, released);
  // `numbers` is newer than the additional brokers, so that each has checked records during the restarts.
  await supervisors?.grow(released);
  await cluster.createTopic('numbers', brokers);
  const [numbers] = await cluster.waitLed('numbers');
  assert.equal(new Set(numbers!.partitions.flatMap(({ replicas }) => replicas)).size, brokers);
  const history = new History(cluster, 'numbers', brokers);
  await using group = await ConvertedGroup.start(cluster, 'numbers');
  const env = { FLOTILLA_BROKERS: cluster.urls.join(',') };
  const triesUndo = brokers === THREE_BROKERS.machines;
  for (const [pass, command] of [current, released, current].entries()) {
    for (const nodeId of cluster.nodeIds) {
      await history.progress(300);
      const previous = commands.get(nodeId) ?? released;
      commands.set(nodeId, command);
      if (supervisors === undefined) {
        await cluster.restart(nodeId);
        await cluster.waitHealthy();
      } else await supervisors.replace(nodeId, previous, command);
      if (version !== packageVersion() && nodeId === 1) {
        await cluster.until('`cluster upgrade` reports the older brokers', async () =>
          (await flotilla(['cluster', 'upgrade'], { env })).stdout.includes('an older version'),
        );
      }
      if (triesUndo && pass === 0 && nodeId === 2) {
        await undoWithEach(cluster, [released, current], archiveUrl);
        tell('the commands of both versions have deleted and restored topics in a mixed cluster');
      }
    }
    await clients.trim();
    await history.progress(300);
    tell(`all brokers run ${command === current ? 'this release' : commit}`);
  }
  const move = [{ topic: 'numbers', partition: 0, replicas: [1, 2] }];
  const finalized = await flotilla(['cluster', 'upgrade', '--finalize'], { env });
  if (finalized.code !== 0) throw new Error(finalized.stderr);
  const balanced =
    supervisors === undefined ? '' : `${await supervisors.balance(current, numbers!)}, `;
  await (await cluster.client()).ask(movePartitions, { moves: move, reason: 'shown' });
  await cluster.until('the partition has moved', async () => {
    return (await (await cluster.client()).ask(listMoves, {})).length === 0;
  });
  const transacted = await runTransactions(cluster);
  const compacted = await compactTable(cluster);
  await group.convert(() => history.progress(300));
  await history.stopProducers();
  const converted = await group.finish();
  const mixed = await clients.finish(archiveUrl);
  await history.stopReaders();
  const { violations, figures } = await history.check();
  assertNone(violations);
  for (const nodeId of cluster.nodeIds) supervisors?.assertNoCrash(nodeId);
  await cluster.stopBroker(1);
  const { configPath } = cluster.place(1);
  const start = ['broker', 'start', '--config', configPath, ...(supervisors?.args ?? [])];
  const old = spawnSync(process.execPath, [released, ...start], {
    encoding: 'utf8',
    timeout: REFUSAL_MS_MAX,
  });
  const said = `${old.stdout}${old.stderr}`;
  if (old.status !== 1 || !said.includes('has format version')) {
    throw new Error(`${commit} did not reject the data of a finalized upgrade: ${said}`);
  }
  const where = isSupervised ? ` on ${machines} machines` : '';
  return (
    `${brokers} brokers${where} upgraded from ${commit} to this release, rolled back, and upgraded again under load: ` +
    `${showCount(figures.acknowledged)} records acknowledged, 0 lost, ${figures.refused} rejected, ${figures.unknown} with an unknown outcome; once the upgrade was finalized, ${balanced}a partition moved, ${transacted}, ${converted}, and ${compacted}; ${mixed}`
  );
}
