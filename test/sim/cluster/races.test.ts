// Goal: rare orderings of events do no harm: restarts, stale responses, races and disk faults.
// Method: simulated brokers. Each test is one script in virtual time.
import { describe, expect, test } from 'vitest';
import type { BrokerError } from '../../../src/model/errors.ts';
import { nodeId } from '../../../src/model/ids.ts';
import type { SimDisk } from '../../../src/sim/sim-disk.ts';
import { batchOf, inWorld, leaderOf, pause, readAll } from '../../support/sim-broker.ts';

const TOPIC = 'orders';
const SHAPE = { name: TOPIC, partitionCount: 1, replicationFactor: 3 };

function write(value: string) {
  return {
    topic: TOPIC,
    partition: 0,
    acks: -1 as const,
    records: batchOf(value),
    timeoutMs: 8000,
  };
}

async function errorOf(work: Promise<unknown>): Promise<string> {
  return work.then(
    () => 'no error',
    (error: BrokerError) => error.errorName ?? String(error),
  );
}

describe('across restarts', () => {
  test('a topic that was deleted and recreated keeps its new records when every broker restarts and replays the deletion from the metadata log', async () => {
    await inWorld({ brokers: 3 }, async ({ simulation, cluster }) => {
      await cluster.broker(1).createTopic(SHAPE);
      await pause(simulation, 300);
      await cluster.broker(1).produce(write('old'));
      await cluster.broker(2).deleteTopic(TOPIC);
      await cluster.broker(3).createTopic(SHAPE);
      await pause(simulation, 1000);
      await cluster.broker(1).produce(write('acknowledged'));
      for (const id of cluster.ids) cluster.kill(id, 'power');
      await Promise.all(cluster.ids.map((id) => cluster.startBroker(id)));
      await pause(simulation, 8000);
      expect(await readAll(cluster.broker(2), TOPIC)).toEqual(['acknowledged']);
    });
  });

  test('a restarted broker ignores responses to requests from its previous incarnation', async () => {
    await inWorld({ brokers: 3 }, async ({ simulation, cluster }) => {
      await cluster.broker(1).createTopic(SHAPE);
      await pause(simulation, 500);
      await cluster.broker(1).produce(write('first'));
      const leader = (await leaderOf(cluster.broker(1), TOPIC))!;
      const [asker, third] = cluster.ids.filter((id) => id !== leader) as [number, number];
      // With the third broker down, the leader needs `asker` for a majority. So the produce
      // requests that `asker` forwards are still uncommitted when it is killed.
      cluster.kill(third);
      await pause(simulation, 200);
      for (let n = 0; n < 4; n += 1)
        void cluster
          .broker(asker)
          .produce(write(`before ${n}`))
          .catch(() => undefined);
      await pause(simulation, 1);
      cluster.kill(asker);
      await pause(simulation, 50);
      await cluster.startBroker(asker);
      while ((await leaderOf(cluster.broker(asker), TOPIC)) === undefined)
        await pause(simulation, 1);
      const receipts = await Promise.allSettled(
        ['a', 'b', 'c', 'd', 'e', 'f'].map((value) => cluster.broker(asker).produce(write(value))),
      );
      await pause(simulation, 3000);
      const values = await readAll(cluster.broker(asker), TOPIC);
      for (const [at, value] of ['a', 'b', 'c', 'd', 'e', 'f'].entries()) {
        const receipt = receipts[at]!;
        if (receipt.status === 'fulfilled') expect(values[receipt.value.baseOffset]).toBe(value);
      }
      expect(receipts.filter(({ status }) => status === 'fulfilled')).not.toHaveLength(0);
    });
  });
});

async function wipe(disk: SimDisk, directory: string): Promise<void> {
  for (const { name } of await disk.list(directory)) await disk.remove(`${directory}/${name}`);
  await disk.removeDirectory(directory);
}

describe('under faults', () => {
  test('a replica whose directory was deleted does not vote, so a record that it acknowledged is not lost', async () => {
    await inWorld({ brokers: 3 }, async ({ simulation, cluster }) => {
      await cluster.broker(1).createTopic(SHAPE);
      await pause(simulation, 500);
      const leader = (await leaderOf(cluster.broker(1), TOPIC))!;
      const [wiped, away] = cluster.ids.filter((id) => id !== leader) as [number, number];
      cluster.kill(away);
      await pause(simulation, 100);
      await cluster.broker(leader).produce(write('acknowledged'));
      cluster.kill(wiped);
      cluster.kill(leader);
      await wipe(simulation.disk(`broker-${wiped}`), `/data/${TOPIC}-0`);
      await cluster.startBroker(wiped);
      await cluster.startBroker(away);
      await pause(simulation, 5000);
      expect(cluster.node(wiped).readiness().join()).toMatch(/has lost its log/);
      expect(await leaderOf(cluster.broker(away), TOPIC)).toBeUndefined();
      await cluster.startBroker(leader);
      await pause(simulation, 5000);
      expect(await readAll(cluster.broker(away), TOPIC)).toEqual(['acknowledged']);
    });
  });

  test('a disk failure during retention stops only the affected partition, while the broker and the retention of other partitions keep running', async () => {
    const settings = { 'log.retention.check.interval.ms': 1000 };
    await inWorld({ brokers: 3, settings }, async ({ simulation, cluster }) => {
      const configs = { 'segment.bytes': '2000', 'retention.bytes': '4000', 'retention.ms': '-1' };
      await cluster.broker(1).createTopic({ ...SHAPE, configs });
      await pause(simulation, 500);
      const leader = (await leaderOf(cluster.broker(1), TOPIC))!;
      simulation.disk(`broker-${leader}`).failAll('rename', `${TOPIC}-0/log-start`, 'io');
      for (let n = 0; n < 20; n += 1)
        await cluster.broker(leader).produce(write(`${n} `.repeat(100)));
      await pause(simulation, 5000);
      expect(cluster.node(leader).readiness().join()).toMatch(
        /orders\/0 has failed on this broker/,
      );
      const next = await leaderOf(cluster.broker(leader), TOPIC);
      expect(next).not.toBe(leader);
      await cluster.broker(leader).produce(write('goes on'));
    });
  });

  test('a broker whose disk is full gives up leadership, and catches up and can lead again after space is freed', async () => {
    await inWorld({ brokers: 3 }, async ({ simulation, cluster }) => {
      await cluster.broker(1).createTopic(SHAPE);
      await pause(simulation, 500);
      const leader = (await leaderOf(cluster.broker(1), TOPIC))!;
      const other = cluster.ids.find((id) => id !== leader)!;
      const disk = simulation.disk(`broker-${leader}`);
      await cluster.broker(other).produce(write('before'));
      disk.isFull = true;
      // This write still succeeds, because the journal file has preallocated space. The broker
      // notices the full disk later, when it writes the record to a segment file.
      await cluster.broker(other).produce(write('in between'));
      await pause(simulation, 15_000);
      expect(await leaderOf(cluster.broker(other), TOPIC)).not.toBe(leader);
      for (let n = 0; n < 50; n += 1) await cluster.broker(other).produce(write(`after ${n}`));
      const { reasons } = await cluster.broker(other).clusterHealth();
      expect(reasons.join()).toMatch(/Broker \d, \S+: the disk of \/data\S* is full/);
      disk.isFull = false;
      await pause(simulation, 5000);
      expect((await cluster.broker(other).clusterHealth()).reasons).toEqual([]);
      expect(cluster.node(leader).readiness()).toEqual([]);
      await cluster
        .broker(other)
        .transferLeadership({ topic: TOPIC, partition: 0 }, nodeId(leader));
      const values = await readAll(cluster.broker(leader), TOPIC);
      expect([values[0], values.at(-1)]).toEqual(['before', 'after 49']);
    });
  });

  // The two settings cover different cases. With the journal, small writes still become durable
  // after the disks fill up. Without the journal, they remain in flight, as large writes would.
  test.each([{}, { 'journal.bytes': 0 }])(
    'all committed records can be read while the disks of all brokers are full (settings %j)',
    async (settings) => {
      await inWorld({ brokers: 3, settings }, async ({ simulation, cluster }) => {
        await cluster.broker(1).createTopic(SHAPE);
        await cluster.broker(1).produce(write('before'));
        for (const id of cluster.ids) simulation.disk(`broker-${id}`).isFull = true;
        const outcomes = ['a', 'b', 'c'].map((value) =>
          errorOf(cluster.broker(1).produce(write(value))),
        );
        for (let seconds = 0; seconds < 30; seconds += 5) {
          await pause(simulation, 5000);
          for (const id of cluster.ids)
            expect((await readAll(cluster.broker(id), TOPIC))[0]).toBe('before');
        }
        const refused = cluster.broker(1).produce(write('refused'));
        await expect(refused).rejects.toThrow(/is not accepting records: the disk of .* is full/);
        await Promise.all(outcomes);
        for (const id of cluster.ids) simulation.disk(`broker-${id}`).isFull = false;
        await pause(simulation, 5000);
        await cluster.broker(1).produce(write('after'));
        const values = await readAll(cluster.broker(2), TOPIC);
        expect([values[0], values.at(-1)]).toEqual(['before', 'after']);
        expect(values).not.toContain('refused');
      });
    },
  );

  test('a topic can be deleted to free space when the disks of all brokers are full', async () => {
    await inWorld({ brokers: 3 }, async ({ simulation, cluster }) => {
      await cluster.broker(1).createTopic(SHAPE);
      await pause(simulation, 30_000);
      for (const id of cluster.ids) simulation.disk(`broker-${id}`).isFull = true;
      await cluster.broker(1).produce(write('has room in the journal only'));
      await pause(simulation, 20_000);
      expect(await errorOf(cluster.broker(1).produce(write('refused')))).toBe(
        'KAFKA_STORAGE_ERROR',
      );
      await cluster.broker(2).deleteTopic(TOPIC);
      await pause(simulation, 1000);
      for (const id of cluster.ids)
        expect(simulation.disk(`broker-${id}`).describe().join()).not.toContain(`${TOPIC}-0`);
    });
  });

  test('a partition with a single replica on a full disk serves reads, rejects writes, and reports why', async () => {
    const settings = { 'journal.bytes': 0 };
    await inWorld({ brokers: 1, settings }, async ({ simulation, cluster }) => {
      await cluster.broker(1).createTopic({ ...SHAPE, replicationFactor: 1 });
      await cluster.broker(1).produce(write('before'));
      simulation.disk('broker-1').isFull = true;
      const lost = cluster.broker(1).produce(write('waits'));
      await expect(lost).rejects.toThrow();
      await pause(simulation, 5000);
      const refused = cluster.broker(1).produce(write('refused'));
      await expect(refused).rejects.toThrow(
        /is not accepting records: the disk of .* free some space/,
      );
      expect(await readAll(cluster.broker(1), TOPIC)).toEqual(['before']);
      simulation.disk('broker-1').isFull = false;
      await pause(simulation, 5000);
      await cluster.broker(1).produce(write('after'));
      expect(await readAll(cluster.broker(1), TOPIC)).toEqual(['before', 'waits', 'after']);
    });
  });

  test('a broker that can no longer store its Raft votes reports that it is not ready, even after the affected topic is deleted', async () => {
    await inWorld({ brokers: 3 }, async ({ simulation, cluster }) => {
      await cluster.broker(1).createTopic(SHAPE);
      await pause(simulation, 500);
      const leader = (await leaderOf(cluster.broker(1), TOPIC))!;
      const [next, voter] = cluster.ids.filter((id) => id !== leader) as [number, number];
      simulation.disk(`broker-${voter}`).failNext('write', 'hard-state', 'io');
      await cluster.broker(next).transferLeadership({ topic: TOPIC, partition: 0 }, nodeId(next));
      await pause(simulation, 500);
      await cluster.broker(next).deleteTopic(TOPIC);
      await pause(simulation, 2000);
      expect(cluster.node(voter).readiness().join()).toMatch(/cannot store its votes: .* restart/);
      await cluster.stopBroker(voter);
      await cluster.startBroker(voter);
      await pause(simulation, 2000);
      expect(cluster.node(voter).readiness()).toEqual([]);
    });
  });

  test('the controller does not accept a second request to create a topic while the first one is still being committed', async () => {
    await inWorld({ brokers: 3 }, async ({ simulation, cluster }) => {
      // Let the new cluster finish its own metadata writes. It records its feature level once all
      // brokers have registered.
      await pause(simulation, 500);
      const { controller } = await cluster.broker(1).describeCluster();
      const others = cluster.ids.filter((id) => id !== controller);
      for (const id of others) simulation.disk(`broker-${id}`).stall(20_000);
      expect(await errorOf(cluster.broker(controller!).createTopic(SHAPE))).toBe(
        'REQUEST_TIMED_OUT',
      );
      expect(await errorOf(cluster.broker(controller!).createTopic(SHAPE))).not.toBe('no error');
      await pause(simulation, 30_000);
      for (const id of cluster.ids) expect(cluster.node(id).readiness()).toEqual([]);
      expect(await errorOf(cluster.broker(controller!).createTopic(SHAPE))).toBe(
        'TOPIC_ALREADY_EXISTS',
      );
    });
  });

  test('a leader whose log becomes unreadable transfers leadership to a replica with a readable log', async () => {
    await inWorld({ brokers: 3 }, async ({ simulation, cluster }) => {
      await cluster.broker(1).createTopic(SHAPE);
      await pause(simulation, 500);
      for (let n = 0; n < 5; n += 1) await cluster.broker(1).produce(write(`${n}`));
      // Restart the brokers to empty their caches, so that the read below has to go to the disk.
      for (const id of cluster.ids) await cluster.stopBroker(id);
      await Promise.all(cluster.ids.map((id) => cluster.startBroker(id)));
      await pause(simulation, 3000);
      const leader = (await leaderOf(cluster.broker(1), TOPIC))!;
      const log = `/data/${TOPIC}-0/00000000000000000000.log`;
      simulation.disk(`broker-${leader}`).corrupt(log, 400);
      await errorOf(readAll(cluster.broker(leader), TOPIC));
      await pause(simulation, 3000);
      expect(await readAll(cluster.broker(leader), TOPIC)).toEqual(['0', '1', '2', '3', '4']);
    });
  });
});
