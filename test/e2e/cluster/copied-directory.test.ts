/**
 * Goal: starting a broker from a copy of a data directory never loses acknowledged records. The
 * copy also cannot run at the same time as the original broker.
 * Method: real brokers and directories, which are copied, restored and started as an operator
 * would.
 */
import { copySync, removeSync } from 'fs-extra/esm';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { BrokerChild } from '../../support/broker-child.ts';
import { builtCommand } from '../../support/built-command.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { freePorts, HOST } from '../../support/free-ports.ts';
import { flotilla } from '../../support/run-command.ts';
import { consumeAll, produceLines } from './text-round-trip.ts';

const TEN_LINES = Array.from({ length: 10 }, (_, at) => `line ${at}\n`).join('');

test('a broker that starts from a stale copy of its data directory is rejected with a clear error, and no record is lost', async () => {
  await using cluster = await ClusterProcesses.start();
  await cluster.createTopic('kept');
  const copy = join(cluster.directory, 'copy');
  const { dataPath } = cluster.place(3);
  await cluster.stopBroker(3);
  copySync(dataPath, copy);
  await cluster.restart(3);
  await cluster.waitHealthy();
  await cluster.stopBroker(2);
  await produceLines(cluster, 'kept', Buffer.from(TEN_LINES));
  await cluster.stopBroker(3);
  removeSync(dataPath);
  copySync(copy, dataPath);
  await cluster.stopBroker(1);
  await cluster.restart(2);

  const sentence = 'Broker 3 has an older copy of its data directory than broker 2 has seen:';
  cluster.startBroker(3);
  expect(await cluster.endOf(3)).toBe('exit code 1');
  expect(cluster.logOf(3)).toContain(`Error: ${sentence}`);
  await cluster.restart(1);
  await cluster.waitLed('kept');
  const health = await flotilla(['cluster', 'health'], {
    env: { FLOTILLA_BROKERS: cluster.place(2).url },
  });
  expect(health.code).toBe(10);
  expect(health.stdout.toString()).toContain(sentence);
  expect((await consumeAll(cluster, 'kept')).stdout.toString()).toBe(TEN_LINES);
});

/** A broker that runs on its own ports with a copy of another broker's data directory. */
class Copy {
  readonly child: BrokerChild;
  readonly httpPort: number;
  private readonly logPath: string;

  private constructor(child: BrokerChild, httpPort: number, logPath: string) {
    this.child = child;
    this.httpPort = httpPort;
    this.logPath = logPath;
  }

  static async start(cluster: ClusterProcesses, nodeId: number): Promise<Copy> {
    const { dataPath, configPath, httpPort, peerPort, kafkaPort } = cluster.place(nodeId);
    const paths = ['data', 'yaml', 'log'].map((ending) =>
      join(cluster.directory, `copy.${ending}`),
    );
    const [data, config, logPath] = paths as [string, string, string];
    removeSync(data);
    // Do not copy the lock directory. It names the original broker's process, which can still be
    // running on this machine.
    copySync(dataPath, data, { filter: (path) => !path.startsWith(`${dataPath}/lock`) });
    const ports = await freePorts(3);
    let text = readFileSync(configPath, 'utf8').replace(dataPath, data);
    for (const [at, port] of [httpPort, peerPort, kafkaPort].entries()) {
      text = text.replace(String(port), String(ports[at]));
    }
    writeFileSync(config, text);
    const command = await builtCommand();
    const child = new BrokerChild({ command, configPath: config, logPath });
    return new Copy(child, ports[0]!, logPath);
  }

  async isReady(): Promise<boolean> {
    return (await fetch(`http://${HOST}:${this.httpPort}/readyz`)).status === 200;
  }

  get log(): string {
    return readFileSync(this.logPath, 'utf8');
  }
}

test.each([{ nodeId: 1 }, { nodeId: 3 }])(
  "a second process started from a copy of broker $nodeId's data directory exits if the original is running, but runs if the original is down",
  async ({ nodeId }) => {
    await using cluster = await ClusterProcesses.start();
    await cluster.createTopic('kept');
    await cluster.waitHealthy();
    const { peerPort } = cluster.place(nodeId);
    const second = await Copy.start(cluster, nodeId);
    expect(await second.child.ended).toBe('exit code 1');
    expect(second.log).toMatch(
      new RegExp(
        `Error: Broker ${nodeId} is already running at ${HOST}:${peerPort} since 20\\d\\d-`,
      ),
    );
    await cluster.waitHealthy();

    await cluster.kill9(nodeId);
    const successor = await Copy.start(cluster, nodeId);
    await cluster.until('it takes the place of the first', () => successor.isReady());
    await cluster.waitHealthy();
    successor.child.signal('SIGTERM');
    await successor.child.ended;
  },
);

test('a frozen broker can be replaced by a process with a copy of its data directory, and the original process exits when it resumes', async () => {
  await using cluster = await ClusterProcesses.start();
  await cluster.createTopic('kept');
  await cluster.waitHealthy();
  cluster.signal(3, 'SIGSTOP');
  const successor = await Copy.start(cluster, 3);
  await cluster.until('it takes the place of the first', () => successor.isReady());
  // Before resuming the original process, wait until brokers 1 and 2 have both seen its
  // replacement. Otherwise, one of them could accept the original and reject the replacement, while
  // the other does the opposite. Both processes would then exit.
  await cluster.until('both others know it', () => {
    const files = [1, 2].map((id) => readFileSync(join(cluster.place(id).dataPath, 'starts')));
    return Promise.resolve(files.every((file) => file.includes('seen 3 2 ')));
  });
  await cluster.waitHealthy([1, 2]);
  const ended = cluster.endOf(3);
  cluster.signal(3, 'SIGCONT');
  expect(await ended).toBe('exit code 1');
  // The original process can exit for either of two reasons: its replacement is already running, or
  // its own data directory is outdated. The reason that it reports depends on which peer connects
  // to it first.
  expect(cluster.logOf(3)).toMatch(
    /Error: Broker 3 (is already running at|has an older copy of its data directory)/,
  );
  await cluster.waitHealthy();
  successor.child.signal('SIGTERM');
  await successor.child.ended;
});
