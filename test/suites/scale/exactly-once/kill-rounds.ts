/**
 * Kills each component that a transaction depends on, one after another, while an application reads
 * one topic and writes another.
 */
import { partitionForKey } from '../../../../src/cluster/coordinator/state-topic.ts';
import { GROUPS_TOPIC, TRANSACTIONS_TOPIC } from '../../../../src/model/topic-partition.ts';
import type { Program } from '../../../support/program.ts';
import type { ClusterProcesses } from '../../../support/cluster-processes.ts';

export interface Application {
  readonly group: string;
  readonly input: string;
  readonly output: string;
  start(): Program;
}

const KILLS = 20;
const VICTIMS = [
  'transaction coordinator',
  'output leader',
  'application',
  'group coordinator',
  'input leader',
] as const;

type Victim = (typeof VICTIMS)[number];

export class KillRounds implements AsyncDisposable {
  private readonly cluster: ClusterProcesses;
  private readonly application: Application;
  private program: Program;

  constructor(cluster: ClusterProcesses, application: Application) {
    this.cluster = cluster;
    this.application = application;
    this.program = application.start();
  }

  /**
   * Kills the components in turn. After each kill, the application must commit more transactions. A
   * killed broker is restarted only after those commits.
   */
  async run(tell: (line: string) => void): Promise<string> {
    await this.progress('at first');
    for (let kill = 0; kill < KILLS; kill += 1) {
      const victim = VICTIMS[kill % VICTIMS.length]!;
      const nodeId = await this.kill(victim);
      const killedAtMs = performance.now();
      await this.progress(`after kill ${kill + 1}, of the ${victim}`);
      const tookMs = Math.round(performance.now() - killedAtMs);
      tell(`kill ${kill + 1}: ${victim}; two more commits after ${tookMs} ms`);
      if (nodeId === undefined) continue;
      await this.cluster.restart(nodeId);
      await this.cluster.waitHealthy();
    }
    return `${KILLS} kills (${KILLS / VICTIMS.length} each of ${VICTIMS.join(', ')})`;
  }

  /**
   * Returns how many input records the application has consumed, by summing its group's committed
   * offsets for the input topic.
   */
  async consumed(): Promise<number> {
    const { group: groupId, input } = this.application;
    const { offsets } = await this.cluster.ask((broker) =>
      broker.group({ kind: 'fetch-offsets', groupId }),
    );
    return offsets.reduce((sum, { topic, offset = 0 }) => sum + (topic === input ? offset : 0), 0);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.program.kill();
  }

  /**
   * Kills the victim while a transaction is open. Returns the id of the killed broker, or undefined
   * if the victim is the application.
   */
  private async kill(victim: Victim): Promise<number | undefined> {
    const nodeId = victim === 'application' ? undefined : await this.brokerOf(victim);
    await this.openTransaction();
    if (nodeId !== undefined) await this.cluster.kill9(nodeId);
    else {
      await this.program.kill();
      this.program = this.application.start();
    }
    return nodeId;
  }

  /**
   * Waits until the application's committed offsets have advanced twice. Once is not enough,
   * because the first advance might come from a commit that was sent before the kill.
   */
  private async progress(when: string): Promise<void> {
    let [steps, last] = [-1, -1];
    try {
      await this.cluster.until(`the application commits ${when}`, async () => {
        const now = await this.consumed();
        if (now > last) [steps, last] = [steps + 1, now];
        return steps >= 2;
      });
    } catch (error) {
      const [what] = String(error).split('\n', 1);
      throw new Error(`${what} The last output of the application was: ${this.program.lastWords}`, {
        cause: error,
      });
    }
  }

  /** Waits until a transaction is open, and returns its transactional id. */
  private openTransaction(): Promise<string> {
    return this.cluster.until('a transaction is open', async () => {
      const { transactions } = await this.cluster.ask((broker) =>
        broker.transaction({ kind: 'list', phases: ['Ongoing'], producerIds: [] }),
      );
      return transactions[0]?.transactionalId;
    });
  }

  private async brokerOf(victim: Exclude<Victim, 'application'>): Promise<number> {
    const { group, input, output } = this.application;
    if (victim === 'group coordinator') return this.coordinatorOf(GROUPS_TOPIC, group);
    if (victim === 'transaction coordinator') {
      return this.coordinatorOf(TRANSACTIONS_TOPIC, await this.openTransaction());
    }
    const topic = victim === 'input leader' ? input : output;
    return this.cluster.leaderOf({ topic, partition: 0 });
  }

  private async coordinatorOf(topic: string, id: string): Promise<number> {
    const [described] = await this.cluster.waitLed(topic);
    const { partitions } = described!;
    return partitions[partitionForKey(id, partitions.length)]!.leader!;
  }
}
