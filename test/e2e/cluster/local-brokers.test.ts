// Goal: `broker start --brokers N` runs N brokers on one machine and supervises them as child
// processes. When it adds brokers to a cluster that had no racks, the replicas end up balanced.
// Method: real processes with mutual TLS between the brokers. Each supervisor process represents
// one machine and has its own rack.
import { readdirSync, rmSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { listBrokers, listMoves } from '../../../src/broker/admin-operation-registry.ts';
import { lockHolder } from '../../../src/nodejs/lock-holder.ts';
import { BrokerChild } from '../../support/broker-child.ts';
import { builtCommand } from '../../support/built-command.ts';
import { TestAuthority } from '../../support/certificates.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { freePortStep } from '../../support/free-ports.ts';
import { flotilla } from '../../support/run-command.ts';

const TOPIC = 'orders';
const PARTITIONS = 4;
const WAIT_MS = 120_000;

it(
  'a cluster of three machines can be expanded from one broker to two brokers per machine',
  { timeout: 400_000 },
  async () => {
    using authority = new TestAuthority();
    const { certificateFile, keyFile } = authority.issue('broker');
    await using cluster = await ClusterProcesses.start({
      waitMsMax: WAIT_MS,
      settings: {
        'ssl.certificate.location': certificateFile,
        'ssl.key.location': keyFile,
        'ssl.ca.location': authority.caFile,
        'peer.ssl': 'required',
      },
    });
    await cluster.createTopic(TOPIC, PARTITIONS);
    const step = await freePortStep(cluster.ports, 2);
    const args = ['--brokers', '2', '--port-step', String(step)];
    const startMachine = (id: number) =>
      cluster.startBroker(id, { FLOTILLA_CONFIG_BROKER_RACK: `machine-${id}` }, args);
    const secondPath = (id: number) => join(cluster.place(id).dataPath, 'brokers/2');
    // Brokers are listed in the order in which they registered, and the first three start together.
    const brokers = async () =>
      (await cluster.ask((client) => client.ask(listBrokers, {}))).brokers.toSorted(
        (a, b) => a.nodeId - b.nodeId,
      );
    const replicaCounts = (expected: readonly number[]) =>
      cluster.until(`the brokers have ${expected.join(', ')} replicas`, async () => {
        const counts = (await brokers()).map(({ replicas }) => replicas);
        const moves = await cluster.ask((client) => client.ask(listMoves, {}));
        // A timeout then says what was different.
        if (counts.join() === expected.join() && moves.length === 0) return true;
        throw new Error(`They have ${counts.join(', ')}, and the moves ${JSON.stringify(moves)}.`);
      });

    // First restart only machine 1, so that it runs two brokers with `broker.rack` set while the
    // other machines still have no rack. Then restart machines 2 and 3 together in the same way.
    await cluster.stopBroker(1);
    startMachine(1);
    await replicaCounts([2, 4, 4, 2]);
    await Promise.all([2, 3].map((id) => cluster.stopBroker(id)));
    for (const id of [2, 3]) startMachine(id);
    await replicaCounts([2, 2, 2, 2, 2, 2]);
    await cluster.waitHealthy();
    const racks = new Map((await brokers()).map(({ nodeId, rack }) => [nodeId, rack]));
    for (const { replicas } of (await cluster.waitLed(TOPIC))[0]!.partitions) {
      expect(new Set(replicas.map((id) => racks.get(id))).size).toBe(3);
    }

    // If one broker process dies, the supervisor restarts only that broker.
    const paths = [cluster.place(1).dataPath, secondPath(1)];
    const [first, second] = await Promise.all(paths.map(pidIn));
    process.kill(second!, 'SIGKILL');
    await cluster.until('the second broker runs again', async () => {
      return ![undefined, second].includes(await pidIn(secondPath(1)));
    });
    expect(await pidIn(paths[0]!)).toBe(first);

    // The children do not outlive a killed supervisor.
    await cluster.kill9(1);
    await cluster.until('both brokers have stopped', async () => {
      return (await Promise.all(paths.map(pidIn))).every((pid) => pid === undefined);
    });

    // Starting this machine with fewer brokers than before must fail. The operator first has to
    // remove the extra broker from the cluster and discard its data.
    const config = ['--config', cluster.place(1).configPath];
    const fewer = await flotilla(['broker', 'start', ...config]);
    expect(fewer.code).toBe(1);
    expect(fewer.stderr).toContain('npx flotilla broker remove 4');
    startMachine(1);
    await cluster.waitHealthy();
    const removal = await removeLocalBroker(cluster, 4);
    expect(removal).toContain('npx flotilla broker discard 4 --data DIR');

    // `broker stop` stops the supervisor, which stops its children.
    const ended = cluster.endOf(1);
    expect((await flotilla(['broker', 'stop', ...config])).code).toBe(0);
    expect(await ended).toBe('exit code 0');
    expect(await pidIn(paths[0]!)).toBeUndefined();
    const discard = ['broker', 'discard', '4', '--data', secondPath(1), '--yes'];
    expect((await flotilla([...discard, '--broker', cluster.urls.join()])).code).toBe(0);
    await cluster.restart(1);

    // Stop the remaining supervisors gracefully. The test's cleanup would kill a supervisor that is
    // slow to stop. Its child brokers could then still be writing while their directories are
    // deleted.
    await Promise.all([2, 3].map((id) => cluster.stopBroker(id)));
  },
);

it(
  '`broker start --brokers` replaces a broker that was removed from the cluster and whose directory was deleted',
  { timeout: 400_000 },
  async () => {
    await using cluster = await ClusterProcesses.format({
      brokers: 1,
      waitMsMax: WAIT_MS,
      settings: { 'broker.rack': 'machine-1' },
    });
    const step = await freePortStep(cluster.ports, 2);
    const { dataPath } = cluster.place(1);
    const secondPath = join(dataPath, 'brokers/2');
    const waitConnected = (id: number) =>
      cluster.until(`broker ${id} is connected`, async () => {
        const { brokers } = await cluster.ask((client) => client.describeCluster());
        return brokers.some(({ nodeId, isConnected }) => nodeId === id && isConnected);
      });
    cluster.startBroker(1, {}, ['--brokers', '2', '--port-step', String(step)]);
    await waitConnected(2);
    // The second broker's data directory must have the same permissions as its parent directory.
    // Otherwise, a backup job that can read the first broker's data might be unable to read the
    // second broker's.
    expect.soft(statSync(secondPath).mode).toBe(statSync(dirname(secondPath)).mode);

    await removeLocalBroker(cluster, 2);
    rmSync(secondPath, { recursive: true });
    process.kill((await pidIn(dataPath))!, 'SIGKILL');
    await waitConnected(3);
    await cluster.stopBroker(1);
  },
);

it(
  'with seeds, the first and the second broker of a machine each rejoin after losing their files',
  { timeout: 400_000 },
  async () => {
    await using cluster = await ClusterProcesses.format({ waitMsMax: WAIT_MS });
    const seeds = cluster.places.map(({ host, peerPort }) => `${host}:${peerPort}`).join();
    const step = await freePortStep(cluster.ports, 2);
    const start = (id: number) =>
      cluster.startBroker(
        id,
        { FLOTILLA_CONFIG_SEEDS: seeds, FLOTILLA_CONFIG_BROKER_RACK: `machine-${id}` },
        id === 1 ? ['--brokers', '2', '--port-step', String(step)] : [],
      );
    const waitForMembers = (expected: string) =>
      cluster.until(`the brokers are ${expected}`, async () => {
        const { brokers } = await cluster.ask((client) => client.describeCluster(), 2);
        const ids = brokers.map(({ nodeId }) => nodeId).join();
        return ids === expected && brokers.every(({ isConnected }) => isConnected);
      });
    const { dataPath } = cluster.place(1);
    for (const id of cluster.nodeIds) start(id);
    await waitForMembers('1,2,3,4');

    const secondPath = join(dataPath, 'brokers/2');
    const second = (await pidIn(secondPath))!;
    process.kill(second, 'SIGSTOP');
    rmSync(secondPath, { recursive: true });
    process.kill(second, 'SIGKILL');
    await waitForMembers('1,2,3,5');

    await cluster.stopBroker(1);
    for (const name of readdirSync(dataPath)) {
      if (name !== 'brokers') rmSync(join(dataPath, name), { recursive: true });
    }
    start(1);
    await waitForMembers('2,3,5,6');
    await cluster.stopBroker(1);
  },
);

it(
  'without seeds, a discarded first broker rejoins through another local broker',
  { timeout: 400_000 },
  async () => {
    await using cluster = await ClusterProcesses.format({
      brokers: 1,
      waitMsMax: WAIT_MS,
      settings: { 'broker.rack': 'machine-1' },
    });
    const step = await freePortStep(cluster.ports, 2);
    const args = ['--brokers', '2', '--port-step', String(step)];
    const { configPath, logPath, host, httpPort } = cluster.place(1);
    const second = `ws://${host}:${httpPort + step}`;
    const run = (...words: string[]) => flotilla(words, { env: { FLOTILLA_BROKERS: second } });
    const succeeds = (...words: string[]) =>
      cluster.until(words.join(' '), async () => (await run(...words)).code === 0);
    cluster.startBroker(1, {}, args);
    await succeeds('topic', 'create', TOPIC, '--replication-factor', '1');
    await succeeds('broker', 'remove', '1');
    await succeeds('broker', 'discard', '1', '--config', configPath);
    await cluster.stopBroker(1);
    const start = await run('broker', 'start', '--config', configPath, ...args);
    expect(start.stderr).toContain('npx flotilla broker join');

    const joining = new BrokerChild({
      command: await builtCommand(),
      configPath,
      logPath,
      args: ['broker', 'join', '--join', second, '--stop-with-stdin', ...args],
    });
    try {
      await cluster.until('the new first broker knows the topic', async () => {
        const topics = await cluster.ask((client) => client.describeTopics(), 1);
        return topics.some(({ name }) => name === TOPIC);
      });
      expect((await cluster.ask((client) => client.describeCluster(), 1)).nodeId).toBe(3);
    } finally {
      joining.signal('SIGTERM');
      await joining.ended;
    }
  },
);

it.each(['join', 'start'])(
  'a converted machine keeps its amount of data, and a new machine gets its share with --brokers in its %s',
  { timeout: 400_000 },
  async (first) => {
    await using cluster = await ClusterProcesses.start({ brokers: 2, waitMsMax: WAIT_MS });
    await cluster.ask((client) =>
      client.createTopic({ name: TOPIC, partitionCount: 20, replicationFactor: 1 }),
    );
    const replicaCounts = (expected: string) =>
      cluster.until(`the brokers have ${expected} replicas`, async () => {
        const { brokers } = await cluster.ask((client) => client.ask(listBrokers, {}));
        const counts = brokers.toSorted((a, b) => a.nodeId - b.nodeId).map((one) => one.replicas);
        if (counts.join() === expected) return true;
        throw new Error(`They have ${counts.join()}.`);
      });
    // This cluster never starts. It provides the new machine's ports and configuration file.
    await using spare = await ClusterProcesses.format({
      brokers: 1,
      settings: { 'broker.rack': 'machine-3' },
    });
    const step = await freePortStep([...cluster.ports, ...spare.ports], 2);
    const args = ['--brokers', '2', '--port-step', String(step)];
    await cluster.stopBroker(1);
    cluster.startBroker(1, { FLOTILLA_CONFIG_BROKER_RACK: 'machine-1' }, args);
    await replicaCounts('5,10,5');

    const { configPath, logPath, dataPath } = spare.place(1);
    rmSync(dataPath, { recursive: true });
    const command = await builtCommand();
    const child = (...words: string[]) =>
      new BrokerChild({
        command,
        configPath,
        logPath,
        args: ['broker', ...words, '--stop-with-stdin'],
      });
    const join = ['join', '--join', cluster.urls.join()];
    if (first === 'start') {
      const alone = child(...join);
      await replicaCounts('5,10,5,0').finally(() => alone.signal('SIGTERM'));
      await alone.ended;
    }
    const joining = child(...(first === 'start' ? ['start'] : join), ...args);
    try {
      await replicaCounts('4,4,4,4,4');
    } finally {
      joining.signal('SIGTERM');
      await Promise.all([joining.ended, cluster.stopBroker(1)]);
    }
  },
);

/**
 * Removes a broker that was started with `--brokers`, and waits until its supervisor process
 * reports that it has exited. Returns the output of `broker remove`.
 */
async function removeLocalBroker(cluster: ClusterProcesses, id: number): Promise<string> {
  const args = ['broker', 'remove', String(id), '--broker', cluster.urls.join()];
  // The command times out after a few seconds without a controller, and it is safe to repeat.
  const output = await cluster.until(`broker ${id} is removed`, async () => {
    const { code, stdout, stderr } = await flotilla(args);
    if (code !== 0) throw new Error(stderr);
    return stdout.toString();
  });
  await cluster.until('the supervisor gives up the removed broker', () =>
    Promise.resolve(cluster.logOf(1).includes('local-broker-excluded')),
  );
  return output;
}

/** The process that holds the lock of a data directory. */
async function pidIn(directory: string): Promise<number | undefined> {
  const holder = await lockHolder(join(directory, 'lock'));
  return typeof holder === 'object' ? holder.pid : undefined;
}
