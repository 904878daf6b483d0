// Goal: an old copy of a broker's directory never erases writes that were acknowledged since, and a
// complete backup can be restored.
// Method: simulated brokers, whose directories are copied and restored as an operator would do it.
import { describe, expect, test } from 'vitest';
import { movePartitions, setBrokerState } from '../../../src/broker/admin-operation-registry.ts';
import { acceptBackup } from '../../../src/host/files/from-backup.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { DATA_DIRECTORY, hostOf } from '../../../src/sim/sim-cluster.ts';
import { StorageRefused } from '../../../src/storage/unusable-directory-error.ts';
import { copyDirectory, removeDirectory, type Place } from '../../support/directory-copy.ts';
import { batchOf, inWorld, pause, readAll, type World } from '../../support/sim-broker.ts';

const TOPIC = 'orders';
const ALL = [1, 2, 3];
const OUTDATED =
  /^Broker 3 has an older copy of its data directory than broker \d has seen: .* put the newer directory back, or leave broker 3 stopped/;

class Operator {
  private readonly world: World;

  constructor(world: World) {
    this.world = world;
  }

  get cluster(): World['cluster'] {
    return this.world.cluster;
  }

  pause(ms: number): Promise<void> {
    return pause(this.world.simulation, ms);
  }

  /** Copies the directory as it is now, whether or not the broker is running. */
  async copy(id: number): Promise<void> {
    const { disk, path } = this.dataOf(id);
    await copyDirectory({ disk: disk.clone('process'), path }, { disk, path: '/copy' });
  }

  async putBack(id: number): Promise<void> {
    await removeDirectory(this.dataOf(id));
    await copyDirectory({ ...this.dataOf(id), path: '/copy' }, this.dataOf(id));
  }

  dataOf(id: number): Place & { disk: ReturnType<World['simulation']['disk']> } {
    return { disk: this.world.simulation.disk(hostOf(id)), path: DATA_DIRECTORY };
  }

  async stop(...ids: readonly number[]): Promise<void> {
    for (const id of ids) await this.cluster.stopBroker(id);
  }

  async start(...ids: readonly number[]): Promise<void> {
    for (const id of ids) await this.cluster.startBroker(id);
    await this.pause(3000);
  }

  /** Starts the broker, and returns the error that it fails with. */
  async startRefused(id: number): Promise<string> {
    const outcome = await this.cluster.startBroker(id).then(
      () => 'started',
      (error: unknown) => (error instanceof StorageRefused ? error.message : String(error)),
    );
    await this.pause(100);
    return outcome;
  }

  async write(from: number, to: number): Promise<void> {
    const request = { topic: TOPIC, partition: 0, acks: -1 as const, timeoutMs: 3000 };
    for (let at = from; at < to; at += 1) {
      const records = batchOf(`record ${at}`);
      await this.cluster.nodes[0]!.broker.produce({ ...request, records });
    }
  }

  async read(): Promise<number> {
    const values = await readAll(this.cluster.nodes[0]!.broker, TOPIC);
    expect(values).toEqual(values.map((_, at) => `record ${at}`));
    return values.length;
  }

  async healthAt(id: number): Promise<readonly string[]> {
    return (await this.cluster.broker(id).clusterHealth()).reasons;
  }
}

async function operate(script: (operator: Operator) => Promise<void>): Promise<void> {
  await inWorld({ brokers: 3 }, async (world) => {
    const operator = new Operator(world);
    const topic = { name: TOPIC, partitionCount: 1, replicationFactor: 3 };
    await world.cluster.broker(1).createTopic(topic);
    await operator.pause(500);
    await script(operator);
  });
}

describe('a broker that is restored from an outdated copy of its data directory', () => {
  test('is rejected at startup, and no acknowledged record is lost', async () => {
    await operate(async (operator) => {
      await operator.stop(3);
      await operator.copy(3);
      await operator.start(3);
      await operator.stop(2);
      await operator.pause(2000);
      await operator.write(0, 10);
      await operator.stop(3);
      await operator.putBack(3);
      await operator.stop(1);
      await operator.start(2);
      expect(await operator.startRefused(3)).toMatch(OUTDATED);
      expect(await operator.healthAt(2)).toContainEqual(expect.stringMatching(OUTDATED));
      await operator.start(1);
      expect(await operator.read()).toBe(10);
    });
  });

  test('is no longer reported by the health check once it has been replaced', async () => {
    await operate(async (operator) => {
      const { cluster } = operator;
      await operator.stop(3);
      await operator.copy(3);
      await operator.start(3);
      await operator.stop(3);
      await operator.putBack(3);
      expect(await operator.startRefused(3)).toMatch(OUTDATED);
      await cluster.join(4);
      await operator.pause(3000);
      const moves = [{ topic: TOPIC, partition: 0, replicas: [1, 2, 4] }];
      await cluster.broker(1).ask(movePartitions, { moves, reason: 'test' });
      await operator.pause(3000);
      await cluster.broker(1).ask(setBrokerState, { nodeId: nodeId(3), state: 'removed' });
      await operator.pause(3000);
      for (const id of [1, 2, 4]) expect(await operator.healthAt(id)).toEqual([]);
    });
  });

  test('is still rejected after the brokers that detected the outdated copy have stopped', async () => {
    await operate(async (operator) => {
      await operator.copy(3);
      await operator.stop(3);
      await operator.start(3);
      await operator.stop(3);
      await operator.putBack(3);
      expect(await operator.startRefused(3)).toMatch(OUTDATED);
      await operator.stop(1, 2);
      expect(await operator.startRefused(3)).toMatch(OUTDATED);
    });
  });

  test('is rejected at startup if it wrote more records and ran for 11 more seconds after the copy was taken', async () => {
    await operate(async (operator) => {
      await operator.write(0, 5);
      await operator.copy(3);
      await operator.write(5, 10);
      await operator.pause(11_000);
      await operator.stop(3);
      await operator.putBack(3);
      expect(await operator.startRefused(3)).toMatch(OUTDATED);
      expect(await operator.read()).toBe(10);
    });
  });

  test('starts while the brokers that saw its newer state are down, and is rejected once one of them returns', async () => {
    await operate(async (operator) => {
      await operator.stop(2);
      await operator.stop(3);
      await operator.copy(3);
      await operator.start(3);
      await operator.stop(3, 1);
      await operator.putBack(3);
      await operator.start(2, 3);
      expect(await operator.healthAt(2)).toEqual([
        `Broker 1 on ${hostOf(1)} cannot be reached.`,
        expect.anything(),
      ]);
      const { excluded } = operator.cluster.node(3);
      await operator.start(1);
      expect((await excluded).message).toMatch(OUTDATED);
      expect(await operator.healthAt(1)).toContainEqual(expect.stringMatching(OUTDATED));
      expect(operator.cluster.node(3).readiness()).toEqual([expect.stringMatching(OUTDATED)]);
    });
  });

  test('does not prevent another broker from restarting with its own up-to-date directory', async () => {
    await operate(async (operator) => {
      await operator.stop(3);
      await operator.copy(3);
      await operator.start(3);
      await operator.stop(3);
      await operator.putBack(3);
      await operator.startRefused(3);
      await operator.stop(1);
      await operator.start(1);
      await operator.write(0, 3);
      expect(await operator.read()).toBe(3);
    });
  });
});

describe('a backup of the data directories of all brokers', () => {
  test('that was taken while all brokers were stopped is restored without confirmation from the operator', async () => {
    await operate(async (operator) => {
      await operator.write(0, 5);
      await operator.pause(11_000);
      await operator.stop(...ALL);
      for (const id of ALL) await operator.copy(id);
      await operator.start(...ALL);
      await operator.write(5, 10);
      await operator.stop(...ALL);
      for (const id of ALL) await operator.putBack(id);
      await operator.start(...ALL);
      expect(await operator.read()).toBe(5);
      expect(await operator.healthAt(1)).toEqual([]);
    });
  });

  test('is restored up to the last intact record if records were being written during the backup', async () => {
    const settings = { 'journal.bytes': 5000 };
    await inWorld({ brokers: 1, settings }, async (world) => {
      const operator = new Operator(world);
      await world.cluster
        .broker(1)
        .createTopic({ name: TOPIC, partitionCount: 1, replicationFactor: 1 });
      await operator.write(0, 5);
      await operator.pause(15_000);
      const before = operator.dataOf(1).disk.clone('process');
      await operator.write(5, 100);
      // Simulate a backup that copied the partition directory first and the journal later. The
      // records in between are missing from both.
      await operator.copy(1);
      const { disk, path } = operator.dataOf(1);
      const partition = `${TOPIC}-0`;
      await removeDirectory({ disk, path: `/copy/${partition}` });
      const from = { disk: before, path: `${path}/${partition}` };
      await copyDirectory(from, { disk, path: `/copy/${partition}` });
      await operator.stop(1);
      await operator.putBack(1);
      await acceptBackup(disk, path);
      await operator.start(1);
      expect(await operator.read()).toBe(5);
      await operator.write(5, 7);
      expect(await operator.healthAt(1)).toEqual([]);
    });
  });

  test('that was taken one broker at a time can be started only after `flotilla broker from-backup` has prepared the directories', async () => {
    await operate(async (operator) => {
      await operator.write(0, 5);
      for (const id of ALL) {
        await operator.stop(id);
        await operator.copy(id);
        await operator.start(id);
      }
      await operator.write(5, 10);
      await operator.stop(...ALL);
      for (const id of ALL) await operator.putBack(id);
      await operator.start(3);
      expect(await operator.startRefused(1)).toMatch(
        /last copy.*flotilla log export --data \/data .*flotilla broker from-backup --data \/data/,
      );
      await operator.stop(3);
      for (const id of ALL) {
        const { disk, path } = operator.dataOf(id);
        await acceptBackup(disk, path);
      }
      await operator.start(...ALL);
      expect(await operator.read()).toBe(5);
      await operator.write(5, 7);
      expect(await operator.healthAt(2)).toEqual([]);
    });
  });
});
