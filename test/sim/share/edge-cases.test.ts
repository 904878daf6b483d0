// Goal: share groups avoid bugs that are known from other log-based queues. The tests cover leader
// changes, coordinator changes, resets, deletions, and records that crash their consumer.
// Method: each test runs a fixed scenario on simulated brokers in virtual time. Broker 2 leads
// partition A. Broker 3 leads partition B and is also the coordinator.
import { expect, test } from 'vitest';
import { nodeId } from '../../../src/model/ids.ts';
import { METADATA_TOPIC } from '../../../src/model/topic-partition.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { numbered, onShareStage, QUEUE, seen, type Job } from '../../support/share-stage.ts';
import { A, B, GROUPS } from '../../support/transaction-stage.ts';

const LONG = { waitMsMax: 10_000 };

test('a new leader redelivers unacknowledged records, and keeps the count of their completed delivery attempts', () =>
  onShareStage({}, async (queue, stage) => {
    await queue.add(numbered(5));
    const member = await queue.join('one');
    const jobs = await member.fetch();
    await member.tell('accept', [jobs[1]!, jobs[3]!]);
    await member.tell('release', [jobs[2]!]);
    expect(seen(await member.fetch())).toEqual(['j2#2']);
    stage.cluster.kill(2);
    expect(seen(await member.fetch(10, LONG))).toEqual(['j2#2', 'j0#1', 'j4#1']);
  }));

test('a coordinator change loses no record lock and no acknowledgement', () =>
  onShareStage({}, async (queue, stage) => {
    await queue.add(['a', 'b']);
    const member = await queue.join('one');
    const [a, b] = await member.fetch();
    stage.cluster.kill(3, 'power');
    expect(await member.tell('accept', [a!])).toBeUndefined();
    expect(await member.fetch()).toEqual([]);
    expect(await member.tell('accept', [b!])).toBeUndefined();
    expect((await stage.insist(() => member.heartbeat())).assignment).toHaveLength(1);
    await stage.cluster.startBroker(3);
    await stage.blackout();
    expect(await queue.progress()).toMatchObject({ startOffset: 2, unfinished: 0 });
  }));

test('the leader confirms an acknowledgement or redelivers a released record only after the coordinator has stored the new state', () =>
  onShareStage({}, async (queue, stage) => {
    await queue.add(['a', 'b']);
    const member = await queue.join('one', 2);
    const [a, b] = await member.fetch();
    stage.simulation.network.stall(hostOf(2), hostOf(3), 400);
    const beganMs = stage.simulation.now;
    const accepted = member.tell('accept', [a!]).then(() => stage.simulation.now - beganMs);
    void member.tell('release', [b!]);
    expect(await member.fetch(1, { partitions: [A], waitMsMax: 300 })).toEqual([]);
    expect(await accepted).toBeGreaterThanOrEqual(400);
  }));

test("a partition leader releases a share consumer's acquired records when the broker that forwarded the consumer's fetch dies", () =>
  onShareStage({}, async (queue, stage) => {
    await queue.add(['a']);
    const [one, other] = [await queue.join('one', 1), await queue.join('other', 3)];
    await one.fetch(1, { lockMs: 300_000 });
    stage.cluster.kill(1);
    expect(seen(await other.fetch(1, LONG))).toEqual(['a#2']);
  }));

test("records acquired by a forwarded share fetch are released if the forwarding broker times out waiting for the leader's response", () =>
  onShareStage(
    { settings: { 'raft.election.timeout.min.ms': 8000, 'raft.election.timeout.max.ms': 9000 } },
    async (queue, stage) => {
      await queue.add(['a', 'b']);
      const member = await queue.join('one');
      await member.tell('accept', await member.fetch(1));
      stage.simulation.network.stall(hostOf(2), hostOf(1), 3500);
      expect(seen(await member.fetch(1, { ...LONG, lockMs: 300_000 }))).toEqual(['b#1']);
    },
  ));

// With two attempts, all records of the first crash are on their last attempt at once.
test.each(['5', '2'])(
  'only the record that crashes its consumer becomes a dead letter, even if it is fetched together with records from other partitions (%s attempts)',
  (attempts) =>
    onShareStage({}, async (queue, stage) => {
      await queue.useDeadLetters();
      await queue.configure({ 'share.delivery.count.limit': attempts });
      await queue.add(['a', 'poison', 'b']);
      await queue.add(['c', 'd'], B);
      const member = await queue.join('one');
      const done: string[] = [];
      for (let incarnation = 0; incarnation < 20; incarnation += 1) {
        const held: Job[] = [];
        for (let more = true; more;) {
          const jobs = await member.fetch(10, { lockMs: 60_000, waitMsMax: 200 });
          more = jobs.length > 0;
          held.push(...jobs);
        }
        if (held.some(({ value }) => value === 'poison')) member.reconnect();
        else
          for (const job of held) if (!(await member.tell('accept', [job]))) done.push(job.value);
      }
      expect(done.toSorted()).toEqual(['a', 'b', 'c', 'd']);
      await stage.until(
        async () => (await queue.letters()).map(({ value, message }) => [value, message]),
        [['poison', 'The member went away without an acknowledgement.']],
      );
    }),
);

test('a share group that started at the latest offset skips no records after a leader change', () =>
  onShareStage({}, async (queue, stage) => {
    const member = await queue.join('one', 1, { fromBeginning: false });
    expect(await member.fetch()).toEqual([]);
    stage.cluster.kill(2);
    await queue.add(['a']);
    expect(seen(await member.fetch(1, LONG))).toEqual(['a#1']);
  }));

test("resetting a share group's offset redelivers a record that a member had already accepted", () =>
  onShareStage({}, async (queue, stage) => {
    await queue.add(['a', 'b']);
    const first = await queue.join('one');
    await first.tell('accept', await first.fetch());
    await first.leave();
    await stage.broker.share({
      kind: 'set-offsets',
      groupId: QUEUE,
      partitions: [{ ...A, offset: 1 }],
    });
    expect(seen(await (await queue.join('one')).fetch())).toEqual(['b#1']);
  }));

test('a delayed write of share group state from the partition leader does not undo an offset reset', () =>
  onShareStage({}, async (queue, stage) => {
    await queue.add(['a', 'b']);
    const first = await queue.join('one');
    const jobs = await first.fetch();
    await first.heartbeat({ memberEpoch: -1 });
    stage.simulation.network.stall(hostOf(2), hostOf(3), 300);
    const accepted = first.tell('accept', jobs);
    await stage.broker.share({
      kind: 'set-offsets',
      groupId: QUEUE,
      partitions: [{ ...A, offset: 0 }],
    });
    expect(await accepted).toBe('NOT_LEADER_OR_FOLLOWER');
    expect(seen(await (await queue.join('other')).fetch())).toEqual(['a#1', 'b#1']);
  }));

test('a share group offset that is set beyond the log end is clamped to the end, so that no later record is skipped', () =>
  onShareStage({}, async (queue, stage) => {
    await queue.add(['old']);
    await stage.broker.share({
      kind: 'set-offsets',
      groupId: QUEUE,
      partitions: [{ ...A, offset: 100 }],
    });
    const member = await queue.join('one');
    expect(await member.fetch()).toEqual([]);
    await queue.add(['new']);
    expect(seen(await member.fetch())).toEqual(['new#1']);
  }));

test('a share group advances its start offset past deleted records, and ignores late acknowledgements for them', () =>
  onShareStage({}, async (queue, stage) => {
    for (const value of numbered(5)) await queue.add([value]);
    const member = await queue.join('one');
    const jobs = await member.fetch(2);
    await member.tell('release', [jobs[1]!]);
    await stage.broker.deleteRecords({ ...A, beforeOffset: 3 });
    expect(await member.tell('accept', [jobs[0]!])).toBeUndefined();
    expect(await queue.progress()).toMatchObject({ startOffset: 3, unfinished: 0, lag: 2 });
    expect(seen(await member.fetch())).toEqual(['j3#1', 'j4#1']);
  }));

test('a share group treats a record that compaction has removed as finished', () =>
  onShareStage(
    {
      configs: { 'cleanup.policy': 'compact', 'max.compaction.lag.ms': '1000' },
      settings: { 'log.cleaner.backoff.ms': 200 },
    },
    async (queue, stage) => {
      await stage.plain(A, 'k=old');
      const member = await queue.join('one');
      await member.tell('release', await member.fetch());
      await stage.plain(A, 'k=new');
      await stage.lead(A, 3);
      await stage.until(() => stage.values(A), ['k=new']);
      const jobs = await member.fetch(10, LONG);
      expect(seen(jobs)).toEqual(['k=new#1']);
      await member.tell('accept', jobs);
      expect(await queue.progress()).toMatchObject({ startOffset: 2, unfinished: 0 });
    },
  ));

test('a share group reads a recreated topic from the beginning, even if its coordinator missed the deletion', () =>
  onShareStage({}, async (queue, stage) => {
    await queue.add(['old']);
    const member = await queue.join('one');
    await member.tell('accept', await member.fetch());
    await stage.broker.deleteTopic(A.topic);
    await stage.broker.createTopic({ name: A.topic, partitionCount: 1 });
    await stage.lead(GROUPS, 1);
    await queue.add(['new']);
    expect(seen(await member.fetch(1, LONG))).toEqual(['new#1']);
    const { partitions } = await stage.broker.share({ kind: 'offsets', groupId: QUEUE });
    expect(partitions).toHaveLength(1);
  }));

test('a share group starts at the earliest offset even if its share.auto.offset.reset=earliest setting reaches the partition leader late', () =>
  onShareStage({}, async (queue, stage) => {
    const metadata = { topic: METADATA_TOPIC, partition: 0 };
    await stage.insist(() => stage.broker.transferLeadership(metadata, nodeId(1)));
    await queue.add(['a']);
    const member = await queue.join('one', 2, { fromBeginning: false });
    stage.simulation.network.stall(hostOf(1), hostOf(2), 400);
    await queue.configure({ 'share.auto.offset.reset': 'earliest' });
    expect(seen(await member.fetch(10, LONG))).toEqual(['a#1']);
  }));
