// Goal: a share group delivers each record to one member at a time until the record is finished. A
// slow or failing record does not block the others.
//
// Method: each test runs a scripted scenario on simulated brokers in virtual time. By default,
// members connect to broker 1, which is not the leader of any partition.
import { describe, expect, test } from 'vitest';
import { errorOf } from '../../support/group-member.ts';
import { numbered, onShareStage, QUEUE, seen } from '../../support/share-stage.ts';
import { A, B } from '../../support/transaction-stage.ts';

describe('records that a share group consumes', () => {
  test('are delivered to exactly one member each, and are not redelivered once they are accepted', () =>
    onShareStage({}, async (queue) => {
      await queue.add(['a', 'b', 'c']);
      const [one, other] = [await queue.join('one'), await queue.join('other', 3)];
      const first = await one.fetch(2);
      const second = await other.fetch(2);
      expect([seen(first), seen(second)]).toEqual([['a#1', 'b#1'], ['c#1']]);
      expect(await other.tell('accept', second)).toBeUndefined();
      expect(await queue.progress()).toMatchObject({
        startOffset: 0,
        unfinished: 2,
        lag: 2,
        records: [{ firstOffset: 0, lastOffset: 1, state: 'acquired', memberId: 'one' }],
      });
      expect(await one.tell('accept', first)).toBeUndefined();
      one.reconnect();
      expect(await other.fetch()).toEqual([]);
      expect(await queue.progress()).toMatchObject({ startOffset: 3, unfinished: 0, lag: 0 });
    }));

  test('are delivered immediately to a member whose fetch is waiting, regardless of which broker leads the partition', () =>
    onShareStage({}, async (queue, stage) => {
      const member = await queue.join('one');
      for (const tp of [A, B, A]) {
        const fetched = member.fetch(1, { waitMsMax: 20_000 });
        await stage.pause(2300);
        const addedMs = stage.simulation.now;
        await queue.add(['x'], tp);
        expect(await fetched).toMatchObject([tp]);
        expect(stage.simulation.now - addedMs).toBeLessThan(100);
      }
    }));

  test('are still delivered from a quiet partition while another partition is busy', () =>
    onShareStage({}, async (queue, stage) => {
      await stage.broker.addPartitions(A.topic, 6);
      await stage.pause(500);
      for (let partition = 0; partition < 6; partition += 1)
        await queue.add(numbered(100), { ...A, partition });
      const member = await queue.join('one');
      // Fetch once as a warm-up, because a leader loads a partition's share group state only on the
      // first fetch.
      await member.fetch(1);
      await stage.pause(100);
      const partitions = new Set<number>();
      for (let fetches = 0; fetches < 20; fetches += 1)
        partitions.add((await member.fetch(1))[0]!.partition);
      expect(partitions.size).toBe(6);
    }));

  test('are redelivered after the member releases them, lets their lock expire, or disconnects', () =>
    onShareStage({}, async (queue, stage) => {
      await queue.add(['a']);
      const member = await queue.join('one');
      await member.tell('release', await member.fetch());
      await member.tell('release', await member.fetch(), { afterMs: 3000, reason: 'busy' });
      expect(await member.fetch()).toEqual([]);
      expect((await queue.progress())!.records).toMatchObject([
        { state: 'delayed', attempts: 2, reason: 'busy' },
      ]);
      const late = await member.fetch(1, { waitMsMax: 3000, lockMs: 1000 });
      expect(seen(late)).toEqual(['a#3']);
      await stage.pause(800);
      expect(await member.tell('renew', late)).toBeUndefined();
      expect(await member.fetch()).toEqual([]);
      await stage.pause(600);
      expect(await member.tell('accept', late)).toBe('INVALID_RECORD_STATE');
      expect(seen(await member.fetch())).toEqual(['a#4']);
      member.reconnect();
      expect(seen(await member.fetch())).toEqual(['a#5']);
      member.reconnect();
      expect(await member.fetch()).toEqual([]);
      expect(await queue.progress()).toMatchObject({ startOffset: 1, lag: 0 });
    }));

  test('are still delivered while an earlier record is unacknowledged, until share.partition.max.record.locks is reached', () =>
    onShareStage({}, async (queue) => {
      await queue.configure({ 'share.partition.max.record.locks': '10' });
      await queue.add(numbered(100));
      const [slow, quick] = [await queue.join('slow'), await queue.join('quick')];
      await slow.fetch(1);
      for (let done = 0; done < 81; done += 9) await quick.tell('accept', await quick.fetch(50));
      const held = await quick.fetch(50);
      expect(held.map(({ offset }) => offset)).toEqual([82, 83, 84, 85, 86, 87, 88, 89, 90]);
      expect(await quick.fetch()).toEqual([]);
      expect(await queue.progress()).toMatchObject({
        startOffset: 0,
        lag: 19,
        obstacle: expect.stringContaining('10 records are unfinished'),
      });
      await quick.tell('release', held.slice(0, 1));
      expect(seen(await quick.fetch())).toEqual(['j82#2']);
    }));

  test('are delivered in smaller batches after several failed attempts, and one at a time on their last attempt', () =>
    onShareStage({}, async (queue) => {
      await queue.add(numbered(8));
      const member = await queue.join('one');
      const sizes: number[] = [];
      for (let fetch = 1; fetch <= 6; fetch += 1) {
        const jobs = await member.fetch(8);
        sizes.push(jobs.length);
        await member.tell('release', jobs);
      }
      expect(sizes).toEqual([8, 8, 8, 4, 4, 1]);
    }));

  test('are split out of a large batch to match the requested count, unless the member asks for whole batches', () =>
    onShareStage({}, async (queue) => {
      await queue.add(numbered(1000));
      const member = await queue.join('one', 2);
      const wanted = {
        kind: 'fetch',
        ...member.identity,
        partitions: [A],
        bytesMax: 1,
        waitMsMax: 500,
      } as const;
      const { partitions } = await member.broker.own.share(
        { ...wanted, recordsMax: 2 },
        member.connection,
      );
      expect(partitions[0]!.batches[0]!.length).toBeLessThan(100);
      const rest = await member.fetch(2, { partitions: [A], takesWholeBatches: true });
      expect([rest.length, rest[0]!.value]).toEqual([998, 'j2']);
    }));

  test('do not include records of open or aborted transactions if the group uses read_committed', () =>
    onShareStage({}, async (queue, stage) => {
      await queue.configure({ 'share.isolation.level': 'read_committed' });
      const [member, producer] = [await queue.join('one'), await stage.producer()];
      await producer.send(A, 'aborted');
      await producer.end('abort');
      await producer.send(A, 'open');
      expect(await member.fetch()).toEqual([]);
      const fetched = member.fetch(10, { waitMsMax: 900 });
      await producer.end('commit');
      expect(seen(await fetched)).toEqual(['open#1']);
      await member.tell('accept', await fetched);
      await stage.until(async () => (await queue.progress())!.lag, 0);
    }));
});

describe('a share group starts', () => {
  test.each([
    [{}, false, ['new#1']],
    [{}, true, ['old#1', 'new#1']],
    [{ 'share.auto.offset.reset': 'latest' }, true, ['new#1']],
    [{ 'share.auto.offset.reset': 'earliest' }, false, ['old#1', 'new#1']],
    [{ 'share.auto.offset.reset': 'by_duration:P99999D' }, false, ['old#1', 'new#1']],
  ])(
    'at the configured position (group configs %j, fromBeginning %s, expected records %j)',
    (configs, fromBeginning, expected) =>
      onShareStage({}, async (queue) => {
        await queue.configure(configs);
        await queue.add(['old']);
        const member = await queue.join('one', 1, { fromBeginning });
        const before = await member.fetch();
        await queue.add(['new']);
        expect(seen([...before, ...(await member.fetch())])).toEqual(expected);
      }),
  );

  test('at the first record of any partition or topic that is created after the group subscribed', () =>
    onShareStage({}, async (queue, stage) => {
      const topics = [A.topic, 'later'];
      const member = await queue.join('one', 1, { fromBeginning: false, topics });
      await stage.broker.addPartitions(A.topic, 3);
      await stage.broker.createTopic({ name: 'later', partitionCount: 1 });
      await queue.add(['added'], { ...A, partition: 2 });
      await queue.add(['created'], { topic: 'later', partition: 0 });
      const jobs = [...(await member.fetch(1, { topics })), ...(await member.fetch(1, { topics }))];
      expect(seen(jobs).toSorted()).toEqual(['added#1', 'created#1']);
    }));
});

describe('dead letters', () => {
  test('contain the record, its original position and the reason', () =>
    onShareStage({}, async (queue, stage) => {
      await queue.useDeadLetters();
      await queue.add(['rejected', 'failing']);
      const member = await queue.join('one');
      await member.tell('reject', await member.fetch(1), { reason: 'bad address' });
      for (let attempt = 1; attempt <= 5; attempt += 1) {
        await member.tell('release', await member.fetch(), { reason: `failure ${attempt}` });
      }
      const place = { topic: A.topic, partition: '0' };
      await stage.until(
        () => queue.letters(),
        [
          {
            value: 'rejected',
            ...place,
            offset: '0',
            group: QUEUE,
            'delivery.count': '1',
            message: 'bad address',
          },
          {
            value: 'failing',
            ...place,
            offset: '1',
            group: QUEUE,
            'delivery.count': '5',
            message: 'failure 5',
          },
        ],
      );
      await stage.until(async () => (await queue.progress())!.startOffset, 2);
    }));

  test('that cannot be written are retried until the write succeeds, even across a leader change, and do not block other records', () =>
    onShareStage({}, async (queue, stage) => {
      await queue.useDeadLetters({ 'max.message.bytes': '1000' });
      await queue.add(['x'.repeat(2000), 'small']);
      const member = await queue.join('one');
      await member.tell('reject', await member.fetch(), { reason: 'no' });
      await stage.until(async () => (await queue.letters()).map(({ value }) => value), ['small']);
      await stage.lead(A, 3);
      expect(await member.fetch(1, { waitMsMax: 2000 })).toEqual([]);
      expect(await queue.progress()).toMatchObject({
        records: [{ firstOffset: 0, lastOffset: 0, state: 'archiving', reason: 'no' }],
        obstacle: expect.stringContaining('Dead letters of orders/0 cannot be written'),
      });
      await stage.broker.alterTopicConfig('dlq.jobs', { 'max.message.bytes': '10000' });
      await stage.until(async () => (await queue.letters()).length, 2);
    }));
});

describe('bad input', () => {
  test('a request for a lock longer than one day gets a lock of at most one day', () =>
    onShareStage({}, async (queue) => {
      await queue.add(['a']);
      expect(await (await queue.join('one')).fetch(1, { lockMs: 2 ** 31 - 1 })).toHaveLength(1);
      expect((await queue.progress())!.records![0]!.leftMs).toBeLessThanOrEqual(86_400_000);
    }));

  test('an acknowledgement of a record that the member does not hold changes nothing', () =>
    onShareStage({}, async (queue) => {
      await queue.add(['a', 'b', 'c']);
      const [one, other] = [await queue.join('one'), await queue.join('other')];
      expect(await one.tell('accept', [{ ...A, offset: 0 }])).toBe('INVALID_RECORD_STATE');
      const [mine, theirs] = [await one.fetch(1), await other.fetch(1)];
      expect(await one.tell('accept', [...mine, ...theirs])).toBe('INVALID_RECORD_STATE');
      expect(await one.tell('gap', theirs)).toBe('INVALID_RECORD_STATE');
      expect(await one.tell('accept', mine, { lastOffset: 2 ** 52 })).toBe('INVALID_RECORD_STATE');
      expect(await one.tell('accept', [...mine, ...mine])).toBe('INVALID_REQUEST');
      expect(await one.tell('accept', mine, { types: [] })).toBe('INVALID_REQUEST');
      expect(await one.tell('release', mine, { afterMs: 86_400_001 })).toBe('INVALID_REQUEST');
      expect(await one.tell('accept', [{ ...A, partition: 7, offset: 0 }])).toBe(
        'UNKNOWN_TOPIC_OR_PARTITION',
      );
      expect([await one.tell('accept', mine), await other.tell('accept', theirs)]).toEqual([
        undefined,
        undefined,
      ]);
    }));

  test('a fetch is rejected if it asks for zero records, names an internal topic, or has no subscription', () =>
    onShareStage({}, async (queue, stage) => {
      await stage.broker.createTopic({ name: 'other', partitionCount: 1 });
      const member = await queue.join('one');
      expect(await errorOf(member.fetch(0))).toBe('INVALID_REQUEST');
      expect(await errorOf(member.fetch(1, { topics: ['__consumer_offsets'] }))).toBe(
        'INVALID_REQUEST',
      );
      const wanted = {
        ...member.identity,
        topics: ['other'],
        recordsMax: 1,
        bytesMax: 1,
        waitMsMax: 1000,
      };
      const { partitions } = await member.broker.share(
        { kind: 'fetch', ...wanted },
        member.connection,
      );
      expect(partitions).toMatchObject([{ error: { name: 'UNKNOWN_TOPIC_OR_PARTITION' } }]);
    }));
});
