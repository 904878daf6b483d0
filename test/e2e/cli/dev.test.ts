/**
 * Goal: the banner of `flotilla dev` is accurate. Method: run it as `npm start` does, run the
 * printed commands, and press Ctrl-C.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { readRunningDev } from '../../../src/cli/dev/discovery-file.ts';
import { flotilla } from '../../support/run-command.ts';
import { DevProcess } from './dev-process.ts';
import { eventually } from '../../support/eventually.ts';

describe('flotilla dev', () => {
  let directory: string;
  let started: DevProcess[];

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'flotilla-dev-'));
    started = [];
  });

  afterEach(async () => {
    await Promise.all(started.map((dev) => dev.end('SIGKILL')));
    rmSync(directory, { recursive: true, force: true, maxRetries: 10 });
  });

  async function start(...options: string[]): Promise<{
    dev: DevProcess;
    banner: string;
    env: Record<string, string>;
  }> {
    const dev = await DevProcess.start(join(directory, 'data'), options);
    started.push(dev);
    const banner = await dev.banner;
    // Take the broker URLs from a command in the banner, so that the tests use the same URLs as a
    // user who pastes that command.
    const [, urls = ''] = /cluster health --broker (\S+)$/m.exec(banner) ?? [];
    return { dev, banner, env: { FLOTILLA_BROKERS: urls } };
  }

  test('prints commands that work, and Ctrl-C stops everything', async () => {
    const { dev, env } = await start();
    expect(env['FLOTILLA_BROKERS']).toBe(dev.urls.join(','));
    expect(await dev.pids()).toHaveLength(3);
    const produced = await flotilla(['produce', 'demo'], { input: 'one\ntwo\n', env });
    expect(produced.stderr).toContain('2 records');
    const consumed = await flotilla(['consume', 'demo', '-o', 'start', '-n', '2'], { env });
    expect(consumed.stdout.toString()).toBe('one\ntwo\n');

    await dev.end('SIGINT');
    expect(await dev.ended).toBe(0);
  });

  test('writes the broker addresses to disk before any broker accepts connections', async () => {
    const dev = await DevProcess.start(join(directory, 'data'));
    started.push(dev);
    const probe = `${dev.urls[0]!.replace('ws', 'http')}/livez`;
    await eventually(() => fetch(probe));
    expect(readRunningDev(join(directory, 'data'))?.brokers.map(({ url }) => url)).toEqual(
      dev.urls,
    );
  });

  test('the `dev kill` and `dev restart` commands that are printed at startup work', async () => {
    const { banner, env } = await start();
    const kill = /^npx flotilla (dev kill .*)$/m.exec(banner)![1]!.split(' ');
    const [, nodeId, data] = /^npx flotilla dev restart (\d) --data (\S+)$/m.exec(banner)!;
    expect((await flotilla(kill)).stdout.toString()).toContain(`Killed broker ${nodeId} (pid `);
    expect((await flotilla(kill)).stderr).toContain(`Broker ${nodeId} is not running.`);
    expect((await flotilla(['cluster', 'health'], { env })).code).toBe(10);
    const produced = await flotilla(['produce', 'demo', '-p', '0'], { input: 'kept\n', env });
    expect(produced.code).toBe(0);
    const restarted = await flotilla(['dev', 'restart', nodeId!, '--data', data!]);
    expect(restarted.stdout.toString()).toMatch(/^Broker \d is running again \(pid \d+\) after/);
    const consumed = await flotilla(['consume', 'demo', '-p', '0', '-e'], { env });
    expect(consumed.stdout.toString()).toBe('kept\n');
  });

  test('applies the --config file to the brokers, and reads it again for `dev restart`', async () => {
    const config = join(directory, 'dev.yaml');
    writeFileSync(config, 'message.max.bytes: 500000\ndefault.replication.factor: 2\n');
    const { dev, env } = await start('--config', config);
    const created = await flotilla(['topic', 'create', 'orders', '--json'], { env });
    expect(JSON.parse(created.stdout.toString())).toMatchObject({ replicationFactor: 2 });
    const restart = ['dev', '--data', join(directory, 'data'), '--json', 'restart', '1'];
    const limitIs = (bytes: number) =>
      eventually(async () => {
        const { stdout } = await flotilla(['topic', 'config', 'demo', '--broker', dev.urls[0]!]);
        expect(stdout.toString()).toMatch(new RegExp(`^max.message.bytes +${bytes} `, 'm'));
      });
    const other = await flotilla(['dev', '--config', config, ...restart.slice(1)]);
    expect(other.stderr).toMatch(/unknown option '--config'/i);
    writeFileSync(config, 'message.max.bytes: lots\n');
    expect((await flotilla(restart)).stderr).toContain('dev.yaml:1');
    await limitIs(500_000);
    writeFileSync(config, 'message.max.bytes: 600000\n');
    const { stdout } = await flotilla(restart);
    expect(JSON.parse(stdout.toString())).toEqual({ nodeId: 1, isRunning: true });
    await limitIs(600_000);
  });

  test('the brokers exit when the parent is killed, and their data survives until the next start', async () => {
    const first = await start();
    const args = ['produce', 'demo', '-p', '1'];
    expect((await flotilla(args, { input: 'kept\n', env: first.env })).code).toBe(0);
    await first.dev.end('SIGKILL');
    const { env } = await start();
    const consumed = await flotilla(['consume', 'demo', '-p', '1', '-e'], { env });
    expect(consumed.stdout.toString()).toBe('kept\n');
  });
});
