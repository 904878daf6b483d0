/**
 * Upgrades a cluster of 0.12.0 in both ways that work: by stopping and starting all brokers, and by
 * rolling through 0.13.0 without finalizing it. Also tries the mixes that must be refused.
 */
import assert from 'node:assert/strict';
import { listBrokers } from '../../../src/broker/admin-operation-registry.ts';
import { BASE_LEVEL } from '../../../src/metadata/metadata-feature-level.ts';
import { History } from '../../e2e/cluster/history.ts';
import { builtCommand } from '../../support/built-command.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { flotilla } from '../../support/run-command.ts';
import { assertNone, showCount } from './figures.ts';
import { commandOf, releaseAt } from './released.ts';
import { runTransactions } from './transactions.ts';

const REFUSAL = 'runs a release before 0.13.0';
const SETUP = [
  'topic create table --config cleanup.policy=compact',
  'produce table --key key',
  'consume table -g billing -o start -n 2',
  'acl add ada read topic table',
];
const QUERIES = ['consume table -o start -e', 'acl list --json'];

interface Run {
  readonly cluster: ClusterProcesses;
  readonly history: History;
  /** The command with which each broker starts next. */
  readonly commands: Map<number, string>;
}

export async function showOldUpgrade(tell: (line: string) => void): Promise<string> {
  const old = commandOf(releaseAt('0.12.0'), tell);
  const base = commandOf(releaseAt('0.13.0'), tell);
  const current = await builtCommand();
  const stopped = await fromOld(old, (run) => stopAndStart(run, old, current));
  tell(`stopped and started: ${stopped}`);
  const rolled = await fromOld(old, async (run) => {
    await roll(run, base, [1, 2, 3]);
    assert.equal(await levelOf(run.cluster), BASE_LEVEL - 1);
    await roll(run, current, [1]);
    await waitForBaseLevel(run.cluster);
    await roll(run, base, [1]);
    await roll(run, current, [1, 2, 3]);
  });
  return `0.12.0 stopped and started: ${stopped}; rolled through an unfinalized 0.13.0: ${rolled}`;
}

async function stopAndStart(run: Run, old: string, current: string): Promise<void> {
  const { cluster, commands, history } = run;
  await cluster.stopBroker(1);
  commands.set(1, current);
  cluster.startBroker(1);
  assert.equal(await cluster.endOf(1), 'exit code 1');
  assert.ok(cluster.logOf(1).includes(REFUSAL), cluster.logOf(1));
  await roll(run, old, [1]);

  await cluster.stopBroker(1);
  await cluster.kill9All();
  for (const id of [1, 2]) {
    commands.set(id, current);
    cluster.startBroker(id);
  }
  await waitForBaseLevel(cluster);
  await history.progress(300);
  cluster.startBroker(3);
  await cluster.until('the old broker is refused', async () => cluster.logOf(3).includes(REFUSAL));
  await roll(run, current, [3]);
}

/** Runs `upgrade` on a cluster of 0.12.0 under load, and checks that it keeps everything. */
async function fromOld(old: string, upgrade: (run: Run) => Promise<void>): Promise<string> {
  const commands = new Map<number, string>();
  await using cluster = await ClusterProcesses.start({
    commandOf: (id) => commands.get(id) ?? old,
  });
  const env = { FLOTILLA_BROKERS: cluster.urls.join(',') };
  const outputOf = async (lines: readonly string[]): Promise<string[]> => {
    const outputs: string[] = [];
    for (const line of lines) {
      const { code, stdout, stderr } = await flotilla(line.split(' '), {
        command: old,
        env,
        input: 'a\nb\n',
      });
      assert.equal(code, 0, `${line}: ${stderr}`);
      outputs.push(String(stdout));
    }
    return outputs;
  };
  await cluster.createTopic('numbers', 3);
  await outputOf(SETUP);
  const before = await outputOf(QUERIES);
  const history = new History(cluster, 'numbers', 3);
  await history.progress(300);
  await upgrade({ cluster, history, commands });
  await history.stopProducers();
  await history.stopReaders();
  const { violations, figures } = await history.check();
  assertNone(violations);
  assert.deepEqual(await outputOf(QUERIES), before);
  assert.match(String(await outputOf(['group describe billing'])), /^table +0 +2 +2 /m);
  return `${showCount(figures.acknowledged)} records acknowledged, 0 lost, and ${await runTransactions(cluster)}`;
}

async function roll(run: Run, command: string, ids: readonly number[]): Promise<void> {
  for (const id of ids) {
    run.commands.set(id, command);
    await run.cluster.restart(id);
    await run.cluster.waitHealthy();
    await run.history.progress(300);
  }
}

function levelOf(cluster: ClusterProcesses): Promise<number> {
  return cluster.ask(async (client) => (await client.ask(listBrokers, {})).level);
}

async function waitForBaseLevel(cluster: ClusterProcesses): Promise<void> {
  await cluster.until('the level is raised', async () => (await levelOf(cluster)) === BASE_LEVEL);
}
