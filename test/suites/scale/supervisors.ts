/**
 * Turns each broker of a cluster into a machine that runs `broker start --brokers N`, and operates
 * the machines with the commands of docs/operate/local-brokers.md and docs/operate/upgrade.md. A
 * machine has the node ID of its first broker.
 */
import assert from 'node:assert/strict';
import type { TopicDescription } from '../../../src/api/broker-api.ts';
import { listMoves, movePartitions } from '../../../src/broker/admin-operation-registry.ts';
import type { Check } from '../../../src/cli/doctor/check-result.ts';
import { isBalancePending } from '../../../src/cli/local-brokers/data-directories.ts';
import type { PlannedMove } from '../../../src/metadata/plan-replica-balancing.ts';
import type { BrokerEnvironment, ClusterProcesses } from '../../support/cluster-processes.ts';
import { freePortStep } from '../../support/free-ports.ts';
import { flotilla } from '../../support/run-command.ts';

/** The other checks of `doctor` depend on the host that runs the test. */
const DOCTOR_CHECKS = ['configuration', 'data-directory'];

/** The default rack is the host name, which all of these machines share. */
export function ownMachine(id: number): BrokerEnvironment {
  return { host: `127.0.0.${id}`, settings: { 'broker.rack': `machine-${id}` } };
}

export class Supervisors implements AsyncDisposable {
  /** The options of `broker start`. */
  readonly args: readonly string[];
  private readonly cluster: ClusterProcesses;
  private readonly brokersEach: number;

  private constructor(cluster: ClusterProcesses, brokersEach: number, portStep: number) {
    this.cluster = cluster;
    this.brokersEach = brokersEach;
    this.args = ['--brokers', String(brokersEach), '--port-step', String(portStep)];
  }

  /** The cluster must have been started with `ownMachine`. */
  static async of(cluster: ClusterProcesses, brokersEach: number): Promise<Supervisors> {
    return new Supervisors(cluster, brokersEach, await freePortStep(cluster.ports, brokersEach));
  }

  /** Restarts one machine at a time with `--brokers`, and waits for the moves that this starts. */
  async grow(command: string): Promise<void> {
    const { cluster } = this;
    for (const { nodeId: id, dataPath } of cluster.places) {
      await cluster.stopBroker(id);
      cluster.startBroker(id, {}, this.args);
      const brokers = cluster.places.length + id * (this.brokersEach - 1);
      await cluster.until(`machine ${id} has grown`, () =>
        cluster.ask(async (client) => {
          const { brokersConnected } = await client.clusterHealth();
          if (brokersConnected < brokers || isBalancePending(dataPath)) return false;
          return (await client.ask(listMoves, {})).length === 0;
        }),
      );
      await this.waitHealthy(command);
    }
  }

  /**
   * Replaces the version on a machine. `from` and `to` are the CLIs of the two versions, and the
   * cluster's `commandOf` must already return `to`.
   */
  async replace(id: number, from: string, to: string): Promise<void> {
    const { cluster } = this;
    const { configPath, dataPath } = cluster.place(id);
    const doctor = ['doctor', '--config', configPath, '--data', dataPath, '--json'];
    const { stdout } = await flotilla(doctor, { command: to });
    const { checks } = JSON.parse(String(stdout)) as { checks: Check[] };
    for (const name of DOCTOR_CHECKS) {
      const check = checks.find((one) => one.name === name);
      assert.ok(check?.isOk, `doctor on machine ${id}: ${check?.finding}`);
    }
    this.assertNoCrash(id);
    const ended = cluster.endOf(id);
    await this.run(['broker', 'stop', '--data', dataPath], to);
    assert.equal(await ended, 'exit code 0');
    cluster.startBroker(id, {}, this.args);
    await this.waitHealthy(from);
  }

  /**
   * Moves `topic` to the first broker of each machine, and runs `cluster balance` until its moves are
   * done. Returns a summary.
   */
  async balance(command: string, { name: topic, partitions }: TopicDescription): Promise<string> {
    const { cluster } = this;
    const replicas = cluster.nodeIds;
    const crowded = partitions.map(({ partition }) => ({ topic, partition, replicas }));
    await cluster.ask((client) => client.ask(movePartitions, { moves: crowded, reason: 'uneven' }));
    await cluster.until(`${topic} has moved`, () =>
      cluster.ask(async (client) => (await client.ask(listMoves, {})).length === 0),
    );
    const balance = async (option: string): Promise<PlannedMove[]> => {
      const output = await this.run(['cluster', 'balance', option, '--json'], command);
      return (JSON.parse(output) as { moves: PlannedMove[] }).moves;
    };
    const moves = await balance('--watch');
    const copies = moves.flatMap(({ from, to }) => to.filter((id) => !from.includes(id)));
    assert.notEqual(copies.length, 0, '`cluster balance` had no replica to move');
    await this.waitHealthy(command);
    assert.deepEqual(await balance('--dry-run'), []);
    return `\`cluster balance\` moved ${copies.length} replicas`;
  }

  /** A supervisor restarts a broker that exits, so a crash would otherwise go unnoticed. */
  assertNoCrash(id: number): void {
    const crash = /^.*local-broker-(stderr|exited|excluded).*$/m.exec(this.cluster.logOf(id));
    if (crash !== null) throw new Error(`A broker of machine ${id} failed: ${crash[0]}`);
  }

  /** The cluster would kill a slow supervisor, and delete the files of brokers that still run. */
  async [Symbol.asyncDispose](): Promise<void> {
    const { cluster } = this;
    const running = cluster.nodeIds.filter((id) => cluster.isRunning(id));
    await Promise.all(running.map((id) => cluster.stopBroker(id)));
  }

  private async waitHealthy(command: string): Promise<void> {
    await this.cluster.until('`cluster health` exits with code 0', () =>
      this.run(['cluster', 'health'], command),
    );
  }

  private async run(words: readonly string[], command: string): Promise<string> {
    const env = { FLOTILLA_BROKERS: this.cluster.urls.join(',') };
    const { code, stdout, stderr } = await flotilla(words, { command, env });
    const said = `${String(stdout)}${stderr}`.replaceAll(/\s+/g, ' ');
    if (code !== 0) throw new Error(`\`${words.join(' ')}\` exited with code ${code}: ${said}`);
    return String(stdout);
  }
}
