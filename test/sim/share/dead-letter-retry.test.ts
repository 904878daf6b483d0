// Goal: requeuing a group's dead letters delivers each one to the group once, and
// leaves the dead letters of other groups alone. An interrupted requeue loses no dead letter.
// Method: simulated brokers write the dead letters. The test requeues them over a connection that
// fails at a chosen write.
import { expect, it } from 'vitest';
import type { BrokerApi } from '../../../src/api/broker-api.ts';
import { SETTLED_HEADER } from '../../../src/api/share/requests.ts';
import { listDeadLetters } from '../../../src/client/dead-letters/list-dead-letters.ts';
import { discard, putBack, type Step } from '../../../src/client/dead-letters/actions.ts';
import type { DeadLetter } from '../../../src/client/dead-letters/formats.ts';
import { checkRetry } from '../../../src/cli/dead-letters/change.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import { DEAD_LETTER_HEADERS } from '../../../src/api/share/requests.ts';
import {
  LETTERS,
  numbered,
  onShareStage,
  QUEUE,
  seen,
  type Member,
  type ShareStage,
} from '../../support/share-stage.ts';
import { A, type Stage } from '../../support/transaction-stage.ts';

const MAILBOX = { groupId: QUEUE, groupType: 'share', topic: LETTERS.topic, now: () => 0 } as const;
const APPENDING = { ...MAILBOX, appendsToSource: true };

async function rejectAll(queue: ShareStage, stage: Stage, count: number): Promise<Member> {
  await queue.add(numbered(count));
  const member = await queue.join('ann');
  await member.tell('reject', await member.fetch(count), { reason: 'No.' });
  await stage.until(async () => (await queue.letters()).length, count);
  return member;
}

async function run(steps: AsyncIterable<Step>): Promise<Record<string, string[]>> {
  const ids: Record<string, string[]> = {};
  for await (const { settled, skipped } of steps) {
    for (const { id } of settled) (ids['settled'] ??= []).push(id);
    for (const { id, reason } of skipped) (ids[reason] ??= []).push(id);
  }
  return ids;
}

function withProduce(
  { broker }: Stage,
  produce: BrokerApi['produce'],
): Parameters<typeof putBack>[0] {
  return {
    describeTopics: (names) => broker.describeTopics(names),
    listOffsets: (request) => broker.listOffsets(request),
    fetch: (request) => broker.fetch(request),
    share: (request) => broker.share(request),
    produce,
  };
}

function open(stage: Stage, groupId = QUEUE): Promise<DeadLetter[]> {
  return listDeadLetters(stage.broker, { ...MAILBOX, groupId });
}

/** Writes a dead letter for offset 0, as a broker would. */
async function write(stage: Stage, said: Record<string, string>, value: string): Promise<void> {
  const all = { topic: A.topic, partition: '0', offset: '0', group: QUEUE, ...said };
  const headers = Object.entries(all).map(([what, text]) => {
    return { key: DEAD_LETTER_HEADERS[what as 'topic'], value: Buffer.from(text) };
  });
  const builder = new BatchBuilder();
  builder.append({ key: null, value: Buffer.from(value), headers, timestampMs: 0 });
  await stage.broker.produce({ ...LETTERS, acks: -1, timeoutMs: 5000, records: builder.finish() });
}

it('requeuing a record that was dead-lettered twice delivers it only once', () =>
  onShareStage({}, async (queue, stage) => {
    await queue.useDeadLetters();
    const member = await rejectAll(queue, stage, 3);
    await write(stage, {}, 'j0');
    await write(stage, { group: 'other' }, 'j0');
    await write(stage, { offset: 'none' }, 'nonsense');
    const [first, second, third] = await open(stage);
    expect(first).toMatchObject({ id: 'orders/0/0', reason: 'No.', attempts: 1, repeats: [3] });
    await run(putBack(stage.broker, MAILBOX, [first!]));
    await run(discard(stage.broker, MAILBOX, [second!]));
    expect(await open(stage)).toEqual([third]);
    expect(await open(stage, 'other')).toHaveLength(1);
    const again = await member.fetch();
    expect(seen(again)).toEqual(['j0#1']);
    await member.tell('reject', again);
    const ids = async () => (await open(stage)).map(({ id }) => id);
    await stage.until(ids, ['orders/0/2', 'orders/0/0']);
  }));

it("a producer cannot mark another group's dead letter as resolved by forging a record header", () =>
  onShareStage({}, async (queue, stage) => {
    await queue.useDeadLetters();
    await write(stage, { group: 'other' }, 'must stay');
    const builder = new BatchBuilder();
    const headers = [{ key: SETTLED_HEADER, value: Buffer.from('0') }];
    builder.append({ key: null, value: Buffer.from('bad'), headers, timestampMs: 0 });
    await stage.broker.produce({ ...A, acks: -1, timeoutMs: 5000, records: builder.finish() });
    const member = await queue.join('ann');
    await member.tell('reject', await member.fetch());
    await stage.until(async () => (await open(stage)).length, 1);
    expect(await open(stage, 'other')).toHaveLength(1);
  }));

it('a dead letter that names an invalid topic or partition is ignored', () =>
  onShareStage({}, async (queue, stage) => {
    await queue.useDeadLetters();
    await write(stage, { topic: '\u001B[2J' }, 'x');
    await write(stage, { partition: String(2 ** 32) }, 'x');
    expect(await open(stage)).toEqual([]);
  }));

it('two dead letters with the same source topic, partition and offset but different values are listed separately', () =>
  onShareStage({}, async (queue, stage) => {
    await queue.useDeadLetters();
    await write(stage, {}, 'of the old topic');
    await write(stage, {}, 'of the new topic');
    expect(await open(stage)).toHaveLength(2);
  }));

it.each([false, true])(
  'a forged dead letter that differs from its source record is never requeued (trustsCopies: %s)',
  (trustsCopies) =>
    onShareStage({}, async (queue, stage) => {
      await queue.useDeadLetters();
      await queue.add(['lamp=80']);
      await (await queue.join('ann')).fetch();
      await stage.pause(1000);
      await write(stage, { offset: '0' }, 'lamp=1');
      // Offset 1 is the log end offset, so it has never held a record.
      await write(stage, { offset: '1' }, 'lamp=2');
      await write(stage, { offset: '7' }, 'lamp=3');
      const steps = putBack(stage.broker, { ...APPENDING, trustsCopies }, await open(stage));
      expect(await run(steps)).toMatchObject({
        mismatched: ['orders/0/0', 'orders/0/1', 'orders/0/7'],
      });
      expect(await stage.values(A)).toEqual(['lamp=80']);
      expect(await open(stage)).toHaveLength(3);
    }),
);

it('a dead letter whose original record was deleted is requeued from its own copy only with both trustsCopies and appendsToSource', () =>
  onShareStage({}, async (queue, stage) => {
    await queue.useDeadLetters();
    await rejectAll(queue, stage, 3);
    await stage.broker.deleteRecords({ ...A, beforeOffset: 2 });
    expect(await run(putBack(stage.broker, MAILBOX, await open(stage)))).toMatchObject({
      settled: ['orders/0/2'],
      unverified: ['orders/0/0', 'orders/0/1'],
    });
    for (const one of [{ ...MAILBOX, trustsCopies: true }, APPENDING]) {
      expect(await run(putBack(stage.broker, one, await open(stage)))).toEqual({
        unverified: ['orders/0/0', 'orders/0/1'],
      });
    }
    await run(putBack(stage.broker, { ...APPENDING, trustsCopies: true }, await open(stage)));
    expect((await stage.values(A)).slice(-3)).toEqual(['j2', 'j0', 'j1']);
    expect(await open(stage)).toEqual([]);
  }));

it('a dead letter is written for each rejected record, even if the dead letters do not fit into one batch', () =>
  onShareStage({}, async (queue, stage) => {
    await queue.useDeadLetters();
    await queue.add(['a', 'b', 'c'].map((letter) => letter.repeat(40_000)));
    const member = await queue.join('ann');
    await member.tell('reject', await member.fetch());
    await stage.until(async () => (await open(stage)).length, 3);
  }));

it('requeuing reads the original record from the source topic if the dead letter has no copy, and skips deleted records', () =>
  onShareStage({}, async (queue, stage) => {
    await queue.useDeadLetters();
    await queue.configure({ 'errors.deadletterqueue.copy.record.enable': 'false' });
    const member = await rejectAll(queue, stage, 3);
    await stage.broker.deleteRecords({ ...A, beforeOffset: 1 });
    expect(await run(putBack(stage.broker, MAILBOX, await open(stage)))).toEqual({
      settled: ['orders/0/1', 'orders/0/2'],
      lacking: ['orders/0/0'],
    });
    expect(seen(await member.fetch())).toEqual(['j1#1', 'j2#1']);
    expect(await open(stage)).toMatchObject([{ id: 'orders/0/0', hasRecord: false }]);
  }));

it('a dead letter without a copy does not run the record of a recreated topic', () =>
  onShareStage({}, async (queue, stage) => {
    await queue.useDeadLetters();
    await queue.configure({ 'errors.deadletterqueue.copy.record.enable': 'false' });
    await rejectAll(queue, stage, 1);
    await stage.broker.deleteTopic(A.topic);
    await stage.broker.createTopic({ name: A.topic, partitionCount: 1 });
    const later = new BatchBuilder();
    later.append({ key: null, value: Uint8Array.of(1), timestampMs: 12_345 });
    await stage.broker.produce({ ...A, acks: -1, timeoutMs: 1000, records: later.finish() });
    const member = await queue.join('bob');
    await member.tell('accept', await member.fetch());
    expect(await run(putBack(stage.broker, MAILBOX, await open(stage)))).toEqual({
      lacking: ['orders/0/0'],
    });
    expect(await open(stage)).toHaveLength(1);
  }));

it('dead letters without a copy stay apart if a recreated topic has the same offset', () =>
  onShareStage({}, async (queue, stage) => {
    await queue.useDeadLetters();
    await queue.configure({ 'errors.deadletterqueue.copy.record.enable': 'false' });
    await rejectAll(queue, stage, 1);
    await stage.broker.deleteTopic(A.topic);
    await stage.broker.createTopic({ name: A.topic, partitionCount: 1 });
    const later = new BatchBuilder();
    later.append({ key: null, value: Uint8Array.of(1), timestampMs: 12_345 });
    await stage.broker.produce({ ...A, acks: -1, timeoutMs: 1000, records: later.finish() });
    const member = await queue.join('bob');
    await member.tell('reject', await member.fetch(), { reason: 'No.' });
    await stage.until(async () => (await queue.letters()).length, 2);
    expect(await run(putBack(stage.broker, MAILBOX, await open(stage)))).toEqual({
      lacking: ['orders/0/0'],
      settled: [expect.stringMatching(/^orders\/0\/0@/)],
    });
    expect(await member.fetch()).toHaveLength(1);
  }));

it.each([
  ['the second batch of records', 4, 0, /^cut$/],
  [
    'the receipt that marks the second batch as resolved',
    5,
    100,
    /^100 dead letters went back.*cut$/,
  ],
])(
  'requeuing dead letters loses no record if a write fails partway through (here the write of %s)',
  (_what, failingWrite, repeated, message) =>
    onShareStage({}, async (queue, stage) => {
      await queue.useDeadLetters();
      await rejectAll(queue, stage, 250);
      const { broker } = stage;
      let writes = 0;
      const failing = withProduce(stage, (request) =>
        (writes += 1) === failingWrite ? Promise.reject(new Error('cut')) : broker.produce(request),
      );
      await expect(run(putBack(failing, APPENDING, await open(stage)))).rejects.toThrow(message);
      await run(putBack(broker, APPENDING, await open(stage)));
      const back = (await stage.values(A)).slice(250);
      expect(new Set(back)).toEqual(new Set(numbered(250)));
      expect(back).toHaveLength(250 + repeated);
      expect(await open(stage)).toEqual([]);
    }),
);

it('a dead letter is not requeued if the share group does not consume the topic that it came from', () =>
  onShareStage({}, async (queue, stage) => {
    await queue.useDeadLetters();
    await queue.join('ann');
    await write(stage, { topic: 'payments' }, 'x');
    const letters = await open(stage);
    await expect(checkRetry(stage.broker, MAILBOX, letters)).rejects.toThrow(
      'does not read payments',
    );
  }));

it('requeuing a dead letter is rejected until the group has fetched from the source topic', () =>
  onShareStage({}, async (queue, stage) => {
    await queue.useDeadLetters();
    const member = await queue.join('ann');
    await write(stage, {}, 'x');
    const letters = await open(stage);
    await expect(checkRetry(stage.broker, MAILBOX, letters)).rejects.toThrow(
      'does not read orders',
    );
    await member.fetch();
    await stage.pause(1000);
    await checkRetry(stage.broker, MAILBOX, letters);
  }));

it.each([LETTERS.topic, A.topic])(
  'a retry without permission to write %s puts nothing back',
  (denied) =>
    onShareStage({}, async (queue, stage) => {
      await queue.useDeadLetters();
      await rejectAll(queue, stage, 3);
      const limited = withProduce(stage, (request) =>
        request.topic === denied
          ? Promise.reject(new BrokerError('TOPIC_AUTHORIZATION_FAILED'))
          : stage.broker.produce(request),
      );
      await expect(run(putBack(limited, APPENDING, await open(stage)))).rejects.toMatchObject({
        errorName: 'TOPIC_AUTHORIZATION_FAILED',
      });
      expect(await stage.values(A)).toHaveLength(3);
      expect(await open(stage)).toHaveLength(3);
    }),
);
