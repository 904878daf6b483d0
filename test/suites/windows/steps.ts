/**
 * The steps of the Windows test suite, which runs under Wine. They run in the order listed here,
 * and the first few steps use the same cluster.
 */
import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { newId } from '../../../src/cli/generate-kafka-uuid.ts';
import { shellOf } from '../../../src/cli/output/platform-shell-commands.ts';
import { CLEAN_STOP } from '../../../src/storage/log-files.ts';
import { ROOT } from '../../support/built-command.ts';
import { codeBlocks, isShell } from '../../support/code-blocks.ts';
import { eventually, FLOTILLA, type Wine, type WineProcess } from './wine.ts';

const BROKERS = [1, 2, 3];
const BANNER_END = 'Ctrl-C stops all brokers.';

const START_CLUSTER = `
import { startCluster } from 'flotilla/testing';
const cluster = await startCluster({ brokers: 3, topics: { orders: 1 }, storage: 'disk' });
const producer = cluster.kafka().producer();
await producer.connect();
const send = () => producer.send({ topic: 'orders', messages: [{ value: 'tea' }] });
await send();
const leader = await cluster.leaderOf('orders', 0);
await cluster.kill(leader);
const [{ baseOffset }] = await send();
await cluster.restart(leader);
await producer.disconnect();
await cluster[Symbol.asyncDispose]();
console.log('offset', baseOffset);
`;

export function stepsOf(wine: Wine): Record<string, () => Promise<void>> {
  let dev: WineProcess;
  const flotilla = (args: string): Promise<string> => wine.run(`${FLOTILLA} ${args}`);
  const dataOf = (id: number): string => join(wine.project, `.flotilla/broker-${id}/data`);
  const hint = (part: string): string => dev.output.split('\n').find((one) => one.includes(part))!;
  const startDev = (): Promise<void> => (dev = wine.startFlotilla('dev')).waitFor(BANNER_END);
  const count = async (topic: string): Promise<number> =>
    (await flotilla(`consume ${topic} -o start -e -f "record\\n"`)).match(/^record$/gm)!.length;

  return {
    'dev starts three brokers': startDev,

    "the README's steps": async () => {
      const output = await runReadme(wine);
      assert.match(output, /Offset 0: ann ordered tea/);
      assert.match(output, /second run: offset 3, value 4/);
      assert.match(output, /records\/s.*^demo +2 +\d/ms);
    },

    "a failover with the banner's commands": async () => {
      await wine.run(hint('dev kill'));
      await dev.waitFor('Restart it with');
      assert.match(await wine.run(hint('produce demo')), /100,000 records/);
      assert.match(await wine.run(hint('-o start')), /^\d \d+ \d+$/m);
      assert.match(await wine.run(hint('dev restart')), /is running again/);
      assert.equal(await count('demo'), 101_000);
    },

    'a compacted topic': async () => {
      const configs = ['cleanup.policy=compact', 'segment.ms=1000', 'max.compaction.lag.ms=1000'];
      await flotilla(`topic create prices --partitions 1 --config ${configs.join(' --config ')}`);
      // Run two rounds, to test that compaction can replace a segment file that is open. The
      // consumer in the first round makes the broker open the file, and the second round replaces
      // it.
      for (const key of ['tea', 'cake']) {
        await wine.run(`${shellOf('win32').count(100)} | ${FLOTILLA} produce prices -k ${key}`);
        const keys = key === 'tea' ? 1 : 2;
        await eventually('it is compacted', async () => (await count('prices')) === keys, 10_000);
      }
      assert.match(await flotilla('consume prices -o start -e -f "%k=%v\\n"'), /tea=100\ncake=100/);
    },

    'deleting a topic removes its files': async () => {
      await flotilla('topic delete prices --yes');
      const names = (): string[] => BROKERS.flatMap((id) => readdirSync(dataOf(id)));
      await eventually('they are gone', () => !names().some((n) => /^prices|\.deleted$/.test(n)));
    },

    'Ctrl-C stops the brokers cleanly, and dev restarts with its data': async () => {
      dev.pressCtrlC();
      await dev.finished();
      for (const id of BROKERS) {
        assert.ok(existsSync(join(dataOf(id), 'demo-0', CLEAN_STOP)), `broker ${id} was killed`);
        const log = readFileSync(join(dataOf(id), '../broker.log'), 'utf8');
        assert.doesNotMatch(log, /replica-failed|EPERM|EBUSY/);
      }
      await startDev();
      assert.equal(await count('demo'), 101_000);
      dev.pressCtrlC();
      await dev.finished();
    },

    'broker stop': async () => {
      const format = ['--voters', '1@127.0.0.1:9090', '--cluster-id', newId()];
      const broker = wine.startFlotilla('broker', 'start', '--data', 'single', ...format);
      await broker.waitFor('broker-started');
      assert.match(await flotilla('broker stop --data single'), /Broker 1 has stopped/);
      await broker.finished();
      assert.doesNotMatch(await flotilla('broker stop --data single'), /has stopped/);
    },

    'broker stop while the broker waits for its seeds': async () => {
      wine.write('seeds.yaml', 'seeds: 127.0.0.1:9090,127.0.0.1:9190\ndata.dir: waiting\n');
      const broker = wine.startFlotilla('broker', 'start', '--config', 'seeds.yaml');
      await broker.waitFor('waiting-for-cluster');
      assert.match(await flotilla('broker stop --config seeds.yaml'), /The broker has stopped/);
      await broker.finished();
    },

    'startCluster on disk, with a failover': async () => {
      wine.write('cluster.mjs', START_CLUSTER);
      assert.match(await wine.run('node cluster.mjs'), /offset 1$/m);
    },
  };
}

/** Runs the README's commands, apart from npm's and those that download a package, in the syntax of cmd.exe. */
async function runReadme(wine: Wine): Promise<string> {
  const blocks = codeBlocks(readFileSync(join(ROOT, 'README.md'), 'utf8'));
  wine.write('hello.mjs', blocks.find(({ code }) => code.startsWith('// hello.mjs'))!.code);
  const lines = blocks
    .filter(isShell)
    .flatMap(({ code }) => code.trim().split('\n'))
    .filter((line) => !/^(?:npm|npx --yes) /.test(line));
  let output = '';
  for (const line of lines) {
    output += await wine.run(
      line
        .replaceAll("'", '"')
        .replace(/^seq 1 (\d+)/, (_, last: string) => shellOf('win32').count(Number(last)))
        .replace('npx flotilla', FLOTILLA),
    );
  }
  return output;
}
