// Goal: share groups neither lose records nor do unnecessary work when brokers lag, when responses
// are lost, or when there are many workers and batches.
// Method: simulated brokers in virtual time. Broker 2 leads partition A. Broker 3 leads partition B
// and is also the group coordinator.
import { afterEach, expect, test, vi } from 'vitest';
import { LeaderPartitions } from '../../../src/features/share/leader-partitions.ts';
import { BatchReader } from '../../../src/features/share/batch-cache.ts';
import { changeGroupConfigs } from '../../../src/broker/admin-operations/group-configs.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { METADATA_TOPIC } from '../../../src/model/topic-partition.ts';
import { installRecordCodecs } from '../../../src/nodejs/compression-codecs.ts';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { LETTERS, numbered, onShareStage, QUEUE, seen } from '../../support/share-stage.ts';
import { A, type Stage } from '../../support/transaction-stage.ts';

const GZIP = 1;
const LONG = { waitMsMax: 10_000 };
const SLOW_ELECTIONS = {
  'raft.election.timeout.min.ms': 8000,
  'raft.election.timeout.max.ms': 9000,
};

installRecordCodecs();
afterEach(() => vi.restoreAllMocks());

/**
 * Changes the share group's config, but delays the update to the partition leader (broker 2) by one
 * second.
 */
async function configureLate(stage: Stage, changes: Record<string, string>): Promise<void> {
  const metadata = { topic: METADATA_TOPIC, partition: 0 };
  await stage.insist(() => stage.broker.transferLeadership(metadata, nodeId(1)));
  await stage.pause(500);
  stage.simulation.network.stall(hostOf(1), hostOf(2), 1000);
  await stage.broker.ask(changeGroupConfigs, { groupId: QUEUE, changes });
}

test('a share group honors share.auto.offset.reset, even if the partition leader receives that config after the first fetch', () =>
  onShareStage({ settings: SLOW_ELECTIONS }, async (queue, stage) => {
    await queue.add(['old']);
    const member = await queue.join('one', 2, { fromBeginning: false });
    await configureLate(stage, { 'share.auto.offset.reset': 'earliest' });
    expect(seen(await member.fetch(1, { waitMsMax: 3000 }))).toEqual(['old#1']);
  }));

test('a record that a member rejects reaches the dead letter topic, even if the partition leader receives the dead letter config late', () =>
  onShareStage({ settings: SLOW_ELECTIONS }, async (queue, stage) => {
    await queue.add(['bad']);
    const configs = { 'errors.deadletterqueue.group.enable': 'true' };
    await stage.broker.createTopic({ name: LETTERS.topic, placed: [[3]], configs });
    const partitions = [{ ...A, offset: 0 }];
    await stage.insist(() =>
      stage.broker.share({ kind: 'set-offsets', groupId: QUEUE, partitions }),
    );
    const member = await queue.join('one', 2);
    await configureLate(stage, { 'errors.deadletterqueue.topic.name': LETTERS.topic });
    expect(await member.tell('reject', await member.fetch(1, LONG))).toBeUndefined();
    await stage.until(async () => (await queue.letters()).map(({ offset }) => offset), ['0']);
  }));

test('a fetch response that never reached its member does not use up a delivery attempt', () =>
  onShareStage({ settings: SLOW_ELECTIONS }, async (queue, stage) => {
    await queue.configure({ 'share.delivery.count.limit': '1' });
    await queue.add(['a', 'b']);
    const member = await queue.join('one');
    await member.tell('accept', await member.fetch(1));
    stage.simulation.network.stall(hostOf(2), hostOf(1), 3500);
    expect(seen(await member.fetch(1, LONG))).toEqual(['b#1']);
  }));

test("a new record wakes only a few of the share group's waiting members, but a burst of records reaches all of them", () =>
  onShareStage({ brokers: 1 }, async (queue, stage) => {
    const members = await Promise.all(numbered(40).map((id) => queue.join(id)));
    const fetches = members.map((member) => member.fetch(1, LONG));
    await stage.pause(300);
    const acquire = vi.spyOn(LeaderPartitions.prototype, 'acquire');
    await queue.add(['a']);
    await stage.pause(100);
    expect(acquire.mock.calls.length).toBeLessThan(5);
    const beganMs = stage.simulation.now;
    await queue.add(numbered(39));
    expect((await Promise.all(fetches)).flat()).toHaveLength(40);
    expect(stage.simulation.now - beganMs).toBeLessThan(100);
  }));

test('a new record is delivered promptly to a waiting member, even if 30 other members fetched before it and then stopped fetching', () =>
  onShareStage({ brokers: 1 }, async (queue, stage) => {
    const members = await Promise.all(numbered(30).map((id) => queue.join(id)));
    await Promise.all(members.map((member) => member.fetch(1, { waitMsMax: 200 })));
    const fetched = (await queue.join('last')).fetch(1, LONG);
    await stage.pause(100);
    const beganMs = stage.simulation.now;
    await queue.add(['a']);
    expect(seen(await fetched)).toEqual(['a#1']);
    expect(stage.simulation.now - beganMs).toBeLessThan(100);
  }));

test('share fetches rarely reread a large batch from the log, even if memory cannot hold one batch from every partition', () =>
  onShareStage({ brokers: 1 }, async (queue, stage) => {
    const [topic, partitionCount] = ['bulk', 6];
    await stage.broker.createTopic({ name: topic, partitionCount, replicationFactor: 1 });
    const builder = new BatchBuilder({ compression: GZIP });
    const record = { key: null, value: new Uint8Array(1000), timestampMs: 1000 };
    for (let count = 0; count < 8000; count += 1) builder.append(record);
    const batch = builder.finish();
    for (let partition = 0; partition < partitionCount; partition += 1) {
      const records = batch.slice();
      await stage.insist(() =>
        stage.broker.produce({ topic, partition, acks: -1, timeoutMs: 5000, records }),
      );
    }
    const wanted = { topics: [topic] };
    const member = await queue.join('one', 1, wanted);
    const read = vi.spyOn(BatchReader.prototype, 'read');
    const served = new Set<number>();
    for (let fetches = 0; fetches < 80; fetches += 1) {
      served.add((await member.fetch(1, wanted))[0]!.partition);
      await stage.pause(10);
    }
    expect(served.size).toBe(partitionCount);
    expect(read.mock.calls.length).toBeLessThan(20);
  }));
