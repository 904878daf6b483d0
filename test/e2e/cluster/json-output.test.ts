// Goal: every command accepts --json, and then prints nothing but one JSON document. Method: walks
// the command tree, and runs each command with the built CLI against a test cluster.
import type { Command } from 'commander';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { buildProgram } from '../../../src/cli/command-registry.ts';
import { startCluster } from '../../../src/testing/index.ts';
import { eventually } from '../../support/eventually.ts';
import { flotilla } from '../../support/run-command.ts';

/** A shell reads their output. */
const WITHOUT_JSON = ['completion', 'complete'];

/** These run until they are stopped. See cli/json-servers.test.ts. */
const SERVERS = ['dev', 'broker start'];

/** These need a state that is costly to set up, or are benchmarks. Only their flags are checked. */
const NOT_RUN = [
  ...['produce', 'dev kill', 'dev restart', 'txn describe', 'txn abort', 'cluster recover'],
  ...['bench consume', 'bench e2e', 'bench ceil', 'bench sustain', 'broker replace'],
  ...['broker join', 'sim open', 'log dump', 'log export', 'group dead-letters show'],
  'broker from-backup',
];

const ID = 'AAAAAAAAAAAAAAAAAAAAAw';

/** In order. `$DIR` is a temporary directory, and `$URL` is the cluster's archive. */
const RUN = `
  topic create orders --partitions 1 --replication-factor 2
  topic create billing.parked --partitions 1
  topic add-partitions billing.parked --to 2
  topic list
  topic describe events
  topic config events
  topic set-replication-factor orders 3 --watch
  topic reassign events --to 0:3,2,1 --dry-run
  topic reassign events --cancel
  topic delete orders
  consume events -g billing -n 1
  group list
  group describe billing
  group explain billing
  group history billing
  group seek billing --to start
  group config billing
  group dead-letters list billing
  group dead-letters retry billing --all
  group dead-letters delete billing --all --dry-run
  group delete billing
  leaders events
  raft describe events/0
  raft history events/0
  partition transfer-leadership events -p 0:2
  partition restore-leaders events
  txn list
  scheduled list events
  scheduled cancel events --all
  cluster health
  cluster describe
  cluster balance --dry-run
  cluster moves
  cluster upgrade
  quota set producer_byte_rate=1000000 --for-user ann
  quota list
  quota remove --for-user ann
  user add ann
  user list
  acl add ann read topic events
  acl list
  acl why ann read topic events
  acl remove ann read topic events
  user remove ann
  archive status
  archive check --from $URL
  restore --from $URL --topic events --as copy --dry-run
  restore --from $URL --topic events --as copy
  archive repair events/0
  archive reset copy/0 --dry-run
  archive purge events --from $URL
  topic trim events --before 1
  bench produce --records 10 --warmup 0 --no-ceil
  broker drain 4
  broker undrain 4
  broker remove 4
  broker new-id
  broker format --cluster-id ${ID} --node-id 1 --voters 1@127.0.0.1:9081 --data $DIR/data
  broker relocate --brokers 1@127.0.0.1:9082 --data $DIR/data
  broker stop --data $DIR/data
  broker discard 1 --data $DIR/data --yes
  broker check-config
  cert dev --directory $DIR/certificates
  generate grafana-dashboard
  generate prometheus-rules
  debug bundle --output $DIR/bundle.tar.gz
  doctor`
  .trim()
  .split(/\n */);

function withActions(command: Command, path: readonly string[] = []): [string, Command][] {
  const below = command.commands.flatMap((one) => withActions(one, [...path, one.name()]));
  const hasAction = command.commands.length === 0 || command.name() === 'dev';
  return hasAction ? [[path.join(' '), command], ...below] : below;
}

it.each([[['--json']], [['--format', 'json']]])('every command accepts %j', async (flags) => {
  const rejecting = withActions(await buildProgram()).filter(
    ([, command]) => command.parseOptions(flags).unknown.length > 0,
  );
  expect(rejecting.map(([name]) => name).toSorted()).toEqual(WITHOUT_JSON.toSorted());
});

it('has a case for every command', async () => {
  const names = withActions(await buildProgram()).map(([name]) => name);
  const others = names.filter((name) => !RUN.some((line) => `${line} `.startsWith(`${name} `)));
  expect(others.toSorted()).toEqual([...WITHOUT_JSON, ...SERVERS, ...NOT_RUN].toSorted());
});

it('prints one JSON document with --json', { timeout: 600_000 }, async () => {
  const directory = mkdtempSync(join(tmpdir(), 'flotilla-json-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const url = pathToFileURL(join(directory, 'archive')).href;
  const config = { 'remote.storage.url': url, 'remote.upload.interval.ms': 200 };
  await using cluster = await startCluster({ brokers: 4, topics: { events: 1 }, config });
  const run = (line: string, input = 'a long password\n') => {
    const words = line.replace('$DIR', directory).replace('$URL', url).split(' ');
    return flotilla([...words, '--json'], { input, env: { FLOTILLA_BROKERS: cluster.url } });
  };
  expect((await run('produce events', '{"value":"tea"}\n')).code).toBe(0);
  await eventually(async () => {
    const { stdout } = await run('archive check --from $URL --topic events');
    expect(JSON.parse(stdout.toString())).toMatchObject([{ endOffset: 1 }]);
  });
  for (const line of RUN) {
    const { stdout, stderr } = await run(line);
    const output = `${line}\n${stdout.toString()}${stderr}`;
    expect.soft(() => JSON.parse(stdout.toString()) as unknown, output).not.toThrow();
  }
});
