// Goal: unmodified kafkajs loses no records if a leader moves or dies during a `send` that spans
// several partitions.
// Method: producers write continuously to real broker processes, and every acknowledged record must
// be in the log. For a longer version of this test, run `npm run suite -- scale kafkajs-moves`.
import { describe, expect, it } from 'vitest';
import type { NodeId } from '../../../src/model/ids.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { startCluster } from '../../../src/testing/index.ts';
import { Kafka, logLevel } from '../../support/observed-kafkajs.ts';
import { countValues, KafkajsWriter, type WriterOptions } from './kafkajs-moves.ts';

const TOPIC = { topic: 'moves', partitions: 6 };
const TRANSFERS = 8;

const WRITERS: readonly WriterOptions[] = [
  { name: 'plain', isIdempotent: false, records: 6, hasPartitions: true, atOnce: 2 },
  { name: 'spread', isIdempotent: false, records: 6, hasPartitions: false, atOnce: 1 },
  { name: 'idempotent', isIdempotent: true, records: 6, hasPartitions: true, atOnce: 1 },
];

describe('a kafkajs producer that sends to six partitions at a time', () => {
  it('loses no records when the partition leaders move, or when a broker is killed', async () => {
    await using cluster = await ClusterProcesses.start();
    await cluster.createTopic(TOPIC.topic, TOPIC.partitions);
    const writers = WRITERS.map((one) => new KafkajsWriter(cluster.kafkaAddresses, TOPIC, one));
    const progress = () => Promise.all(writers.map((writer) => writer.progress(3)));
    for (const writer of writers) await writer.start();
    await progress();
    for (let transfer = 0; transfer < TRANSFERS; transfer += 1) {
      const partition = { topic: TOPIC.topic, partition: transfer % TOPIC.partitions };
      const leader = await cluster.leaderOf(partition);
      const next = ((leader % cluster.nodeIds.length) + 1) as NodeId;
      await cluster.ask((client) => client.transferLeadership(partition, next));
      await progress();
    }
    const killed = await cluster.leaderOf({ topic: TOPIC.topic, partition: 0 });
    await cluster.kill9(killed);
    await progress();
    await cluster.restart(killed);
    await progress();
    await checkLosses(cluster, writers);
  });

  it('loses nothing when leadership returns to restarted brokers', async () => {
    await using cluster = await ClusterProcesses.start({
      settings: { 'leader.imbalance.check.interval.seconds': 1 },
    });
    await cluster.createTopic(TOPIC.topic, TOPIC.partitions);
    const writers = WRITERS.map((one) => new KafkajsWriter(cluster.kafkaAddresses, TOPIC, one));
    for (const writer of writers) await writer.start();
    for (const nodeId of cluster.nodeIds) {
      await Promise.all(writers.map((writer) => writer.progress(3)));
      await cluster.restart(nodeId);
      await cluster.until('every partition is led by its first replica', async () => {
        const [topic] = await cluster.waitLed(TOPIC.topic);
        return topic!.partitions.every(({ leader, replicas }) => leader === replicas[0]);
      });
    }
    await checkLosses(cluster, writers);
  });
});

async function checkLosses(
  cluster: ClusterProcesses,
  writers: readonly KafkajsWriter[],
): Promise<void> {
  await Promise.all(writers.map((writer) => writer.stop()));
  const log = await countValues(cluster, TOPIC);
  for (const writer of writers) {
    const { name, isIdempotent } = writer.options;
    const { lost, doubled, errors } = writer.figures(log);
    expect({ name, lost, errors }).toEqual({ name, lost: 0, errors: [] });
    if (isIdempotent) expect(doubled).toBe(0);
  }
}

describe("kafkajs's admin", () => {
  it("can still list topics, and fetch the offsets of healthy topics, while another topic's partition has no leader", async () => {
    await using cluster = await startCluster({ brokers: 3, topics: { led: 3 } });
    const brokers = [...cluster.kafkaAddresses];
    const admin = new Kafka({ brokers, logLevel: logLevel.NOTHING }).admin();
    await admin.connect();
    const replicaAssignment = [{ partition: 0, replicas: [3] }];
    await admin.createTopics({ topics: [{ topic: 'alone', replicaAssignment }] });
    // The other brokers must know the topic before its only replica dies.
    await cluster.ready('alone');
    await cluster.kill(3);
    // Wait until the topic "led" has leaders again, because `fetchTopicOffsets` does not retry
    // during an election.
    await cluster.ready('led');
    expect((await admin.listTopics()).toSorted(compare)).toEqual(['alone', 'led']);
    expect(await admin.fetchTopicOffsets('led')).toHaveLength(3);
    const { topics } = await admin.fetchTopicMetadata();
    expect(topics.map(({ name }) => name).toSorted(compare)).toEqual(['alone', 'led']);
    await admin.disconnect();
  });
});

const compare = (a: string, b: string): number => a.localeCompare(b);
