// Goal: a share group never loses a record silently. The record either goes to the dead-letter
// topic, or its loss appears in the broker's log, a metric and the group's diagnostics. Nothing
// blocks a share group permanently.
// Method: simulated brokers, and members that the test drives step by step.
import { gzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { explanationOf } from '../../../src/broker/diagnostics/groups/collect-diagnosis-input.ts';
import { PrometheusMeter } from '../../../src/nodejs/prometheus-meter.ts';
import { installRecordCodecs } from '../../../src/nodejs/compression-codecs.ts';
import { BATCH_HEADER_BYTES, replaceRecords } from '../../../src/record/batch-header.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { errorOf } from '../../support/group-member.ts';
import {
  LETTERS,
  numbered,
  onShareStage,
  QUEUE,
  seen,
  ShareStage,
} from '../../support/share-stage.ts';
import { batchOf, inWorld } from '../../support/sim-broker.ts';
import { A, Stage } from '../../support/transaction-stage.ts';

interface Watched {
  readonly lines: string[];
  readonly lost: () => Promise<string[] | null>;
  readonly metrics: () => Promise<string>;
  readonly finding: (kind: string) => Promise<string | undefined>;
}

function watching(script: (queue: ShareStage, stage: Stage, watched: Watched) => Promise<void>) {
  const meter = new PrometheusMeter({ processMetrics: false });
  const lines: string[] = [];
  const settings = { 'default.replication.factor': 1, 'log.cleaner.backoff.ms': 200 };
  const options = {
    brokers: 1,
    virtualMsMax: 300_000,
    settings,
    meterOf: () => meter,
    onLogLine: (line: string) => lines.push(line),
  };
  return onShareStage(options, (queue, stage) =>
    script(queue, stage, {
      lines,
      lost: async () =>
        (await meter.metricsText()).match(/^flotilla_share_records_lost_total\{.* [1-9].*/gm),
      metrics: () => meter.metricsText(),
      finding: async (kind) => {
        const { findings } = (await explanationOf(stage.broker, QUEUE))!;
        return findings.find((one) => one.kind === kind)?.text;
      },
    }),
  );
}

it('share group diagnostics report records that DeleteRecords removed before the group had processed them', () =>
  watching(async (queue, stage, { lines, lost, finding }) => {
    await queue.add(numbered(100));
    const member = await queue.join('ann');
    const jobs = await member.fetch(10);
    await member.tell('accept', jobs.slice(2));
    await member.tell('release', jobs.slice(0, 2));
    await stage.broker.deleteRecords({ ...A, beforeOffset: 100 });
    expect(await finding('records-removed')).toContain('removed up to 92 records of orders/0');
    expect(await member.fetch()).toEqual([]);
    expect(await finding('records-removed')).toContain('removed up to 92 records of orders/0');
    expect(await lost()).toEqual(['flotilla_share_records_lost_total{how="removed"} 92']);
    expect(lines.filter((line) => line.includes('share-records-removed'))).toEqual([
      expect.stringContaining('"firstOffset":0,"count":92'),
    ]);
  }));

it('a new broker exports 0 for every outcome, so that the first increase is visible', () =>
  watching(async (_queue, _stage, { metrics }) => {
    expect((await metrics()).split('\n')).toEqual(
      expect.arrayContaining([
        'flotilla_share_records_lost_total{how="dropped"} 0',
        'flotilla_share_records_lost_total{how="removed"} 0',
        'flotilla_share_attempts_total{outcome="exhausted"} 0',
        'flotilla_scheduled_records_total{outcome="dropped"} 0',
      ]),
    );
  }));

it('records that are removed while no worker runs are reported without waiting for one', () =>
  watching(async (queue, stage, { lost }) => {
    await queue.add(numbered(100));
    const member = await queue.join('ann');
    await member.tell('accept', await member.fetch(10));
    await member.leave();
    await stage.pause(120_000);
    await stage.broker.deleteRecords({ ...A, beforeOffset: 100 });
    await stage.pause(70_000);
    expect(await lost()).toEqual(['flotilla_share_records_lost_total{how="removed"} 90']);
  }));

it('a record is reported as lost if it is deleted from the log while a share group member holds its lock', () =>
  watching(async (queue, stage, { lost }) => {
    await queue.add(numbered(1));
    const member = await queue.join('ann');
    const jobs = await member.fetch();
    await stage.broker.deleteRecords({ ...A, beforeOffset: 1 });
    expect(await member.fetch()).toEqual([]);
    await member.tell('release', jobs);
    expect(await lost()).toEqual(['flotilla_share_records_lost_total{how="removed"} 1']);
  }));

it('the broker logs a share group record that it drops for lack of a dead-letter topic, and increments the lost records metric', () =>
  watching(async (queue, _, { lines, lost }) => {
    await queue.add(numbered(2));
    const member = await queue.join('ann');
    await member.tell('reject', (await member.fetch()).slice(1));
    expect(await lost()).toEqual(['flotilla_share_records_lost_total{how="dropped"} 1']);
    expect(lines.join()).toMatch(/share-record-dropped.*"firstOffset":1/);
  }));

it('a warning is reported if a share group consumes a compacted topic, because compaction can remove waiting jobs', () =>
  watching(async (queue, stage, { finding }) => {
    await stage.broker.alterTopicConfig(A.topic, { 'cleanup.policy': 'compact' });
    await (await queue.join('ann')).fetch();
    expect(await finding('queue-compacted')).toContain('compaction removes a waiting job');
  }));

it('the error for a missing dead-letter topic suggests creating it with unlimited retention', () =>
  watching(async (queue) => {
    const named = queue.configure({ 'errors.deadletterqueue.topic.name': LETTERS.topic });
    await expect(named).rejects.toThrow(/--config retention\.ms=-1 --config message\.timestamp/);
  }));

it("a compressed record whose uncompressed size exceeds the topic's limit is still written to the dead-letter topic", () =>
  watching(async (queue, stage) => {
    installRecordCodecs();
    await queue.useDeadLetters();
    const plain = batchOf('mail '.repeat(280_000));
    const records = replaceRecords(plain, gzipSync(plain.subarray(BATCH_HEADER_BYTES)), 1);
    await stage.broker.produce({ ...A, acks: -1, timeoutMs: 5000, records });
    const member = await queue.join('ann');
    await member.tell('reject', await member.fetch());
    await stage.until(
      async () => (await queue.letters()).map(({ value }) => value!.length),
      [1_400_000],
    );
  }));

it('an automatically created dead-letter topic accepts the records of a broker whose clock is ahead', () => {
  const settings = {
    'errors.deadletterqueue.auto.create.topics.enable': true,
    'auto.leader.rebalance.enable': false,
    'default.replication.factor': 2,
    'offsets.topic.num.partitions': 1,
  };
  // Of two clocks, neither outvotes the other, so a broker that starts with a wrong one keeps it.
  return inWorld({ brokers: 2, settings }, async (world) => {
    const stage = new Stage(world);
    const queue = new ShareStage(stage);
    await stage.broker.createTopic({ name: A.topic, placed: [[2]] });
    await stage.cluster.stopBroker(2);
    stage.simulation.skewOf(hostOf(2)).wallMs = 2 * 3_600_000;
    await stage.cluster.startBroker(2);
    await queue.add(['first', 'second']);
    await queue.configure({ 'errors.deadletterqueue.topic.name': LETTERS.topic });
    const member = await queue.join('ann');
    const jobs = await member.fetch();
    // The first dead letter creates the topic. Broker 1 validates the timestamp of the second.
    await member.tell('reject', jobs.slice(0, 1));
    await stage.until(async () => (await queue.progress())?.unfinished, 1);
    await stage.lead(LETTERS, 1);
    await member.tell('reject', jobs.slice(1));
    await stage.until(async () => (await queue.letters()).length, 2);
  });
});

it("if a leader fails to write a dead-letter record, the next leader writes it once the share group's progress is queried", () =>
  onShareStage({}, async (queue, stage) => {
    await queue.useDeadLetters();
    const allow = (text: string) =>
      stage.broker.alterTopicConfig(LETTERS.topic, { 'errors.deadletterqueue.group.enable': text });
    await allow('false');
    await queue.add(['job']);
    const member = await queue.join('ann');
    await member.tell('reject', await member.fetch());
    await member.leave();
    await stage.lead(A, 1);
    await allow('true');
    await stage.until(async () => (await queue.progress())?.unfinished, 0);
    expect(await queue.letters()).toHaveLength(1);
  }));

it('a share group member keeps its acquired records when its connection stops responding, because the member may only be busy processing them', () =>
  onShareStage({}, async (queue, stage) => {
    await queue.add(['heavy']);
    const [busy, other] = [await queue.join('busy'), await queue.join('other')];
    const jobs = await busy.fetch(1, { keepsLocks: true, lockMs: 60_000 });
    busy.connection.abort('silent');
    await stage.pause(30_000);
    expect(await other.fetch()).toEqual([]);
    busy.reconnect();
    expect(await busy.tell('accept', jobs)).toBeUndefined();
  }));

it("a share group's offsets can be reset even when the coordinator's state is at its size limit", () => {
  const settings = {
    'peer.frame.max.bytes': 256 * 1024,
    'frame.max.bytes': 128 * 1024,
    'message.max.bytes': 64 * 1024,
  };
  return onShareStage({ brokers: 1, settings }, async (queue, stage) => {
    await stage.broker.addPartitions(A.topic, 6);
    const member = await queue.join('ann');
    for (let partition = 0; partition < 6; partition += 1) {
      await queue.add(numbered(40), { ...A, partition });
    }
    await member.heartbeat();
    const jobs = [];
    while (jobs.length < 240) jobs.push(...(await member.fetch(240)));
    // Fill the coordinator's state to its size limit by releasing every job with a long failure
    // reason. The releases are sent concurrently, so that all of them are sent before the limit is
    // reached.
    await Promise.all(
      jobs.map((job, at) => member.tell('release', [job], { reason: String(at).padEnd(500, '!') })),
    );
    await member.leave();
    const partitions = [{ ...A, offset: 39 }];
    const seek = stage.broker.share({ kind: 'set-offsets', groupId: QUEUE, partitions });
    expect(await errorOf(seek)).toBe('no error');
    const repaired = await queue.join('repaired');
    expect(seen(await repaired.fetch(1))).toHaveLength(1);
  });
});
