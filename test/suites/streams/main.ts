/**
 * Runs the Durable Streams conformance suite and the protocol's own clients against a cluster:
 * `npm run suite -- streams [VITEST ARGUMENTS]`. It installs them from the npm registry into a
 * temporary directory. Except in the test of quotas, all requests go to a broker that leads no
 * partition, so every write is forwarded.
 */
import { copySync } from 'fs-extra/esm';
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setBrokerState } from '../../../src/broker/admin-operations/set-broker-state.ts';
import { nodeId } from '../../../src/model/ids.ts';
import type { RestartableBroker } from '../../../src/testing/restartable-broker.ts';
import { startCluster } from '../../../src/testing/index.ts';
import { addAcls, startListener } from '../../support/http-data.ts';

const DRAINED = nodeId(4);

const directory = join(tmpdir(), `flotilla-streams-suite-${process.getuid?.() ?? 'user'}`);
copySync(join(import.meta.dirname, 'project'), directory);
// Remove the environment variables that `npm run` set for the Flotilla package. They do not apply
// to the separate package that is installed in `directory`.
const env = Object.fromEntries(
  Object.entries(process.env).filter(
    ([name]) => !/^npm_(?:package_|config_local_prefix$)/.test(name),
  ),
);
const install = ['install', '--ignore-scripts', '--legacy-peer-deps', '--no-audit', '--no-fund'];
execFileSync('npm', install, { cwd: directory, env, stdio: 'inherit' });

const cluster = await startCluster({
  brokers: 4,
  // Long election timeouts keep the leaders in place on a busy machine.
  config: { 'raft.election.timeout.min.ms': 2000, 'raft.election.timeout.max.ms': 3000 },
});
const { broker } = (cluster.brokers[0] as RestartableBroker).node!;
const baseUrl = cluster.urls[DRAINED - 1]!.replace('ws:', 'http:');

/** The leader and the leader epoch of each partition of the streams topic. */
async function leaderships(): Promise<{ leader: number | undefined; leaderEpoch: number }[]> {
  const [topic] = await broker.describeTopics(['streams']);
  return topic!.partitions.map(({ leader, leaderEpoch }) => ({ leader, leaderEpoch }));
}

try {
  // A drained broker gives up its leaderships and gets no replicas of new topics.
  await broker.ask(setBrokerState, { nodeId: DRAINED, state: 'draining' });
  assert.equal((await fetch(`${baseUrl}/v1/stream/first`, { method: 'PUT' })).status, 201);
  const before = await leaderships();
  assert.ok(before.length > 0 && before.every(({ leader }) => leader && leader !== DRAINED));

  await addAcls(cluster, 'allow User:app all topic streams');
  const grants = [{ operations: ['read', 'write'], topic: 'streams', bytesPerSecond: 1000 }];
  await using limited = await startListener(cluster, {
    tokens: { limited: { user: 'app', grants } },
  });
  const urls = { STREAMS_BASE_URL: baseUrl, STREAMS_LIMITED_URL: limited.url };

  const options = ['--testTimeout=60000', '--maxWorkers=1', '--testNamePattern=^(?!.*Fork)'];
  const vitest = spawn(
    process.execPath,
    ['node_modules/vitest/vitest.mjs', 'run', ...options, ...process.argv.slice(2)],
    { cwd: directory, env: { ...env, ...urls }, stdio: 'inherit' },
  );
  const [exitCode] = (await once(vitest, 'exit')) as [number | null];
  assert.deepEqual(await leaderships(), before, 'A leader changed during the run.');
  assert.notEqual((await broker.describeCluster()).controller, DRAINED);
  console.log(`Broker ${DRAINED} received the requests and led no partition.`);
  process.exitCode = exitCode ?? 1;
} finally {
  await cluster[Symbol.asyncDispose]();
}
