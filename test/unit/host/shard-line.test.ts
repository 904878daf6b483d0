// Goal: what one thread says to another arrives as it was, in order and in few messages, and partitions spread evenly.
// Method: two lines whose messages the test carries over by hand.
import { describe, expect, it } from 'vitest';
import { decodePeerFrame } from '../../../src/host/peer-codec.ts';
import { itemBytes, raftItem, type PeerItem } from '../../../src/host/peer-item.ts';
import { Line } from '../../../src/host/shards/line.ts';
import type { CallsToHost } from '../../../src/host/shards/shard-calls.ts';
import { shardNumberOf } from '../../../src/host/shards/shard-number.ts';
import { ShardOutbox } from '../../../src/host/shards/shard-outbox.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { nodeId, offset, term, uuid } from '../../../src/model/ids.ts';
import { DiskFault } from '../../../src/platform/disk.ts';
import { LogDamage } from '../../../src/storage/log.ts';

interface Calls {
  echo(value: unknown): unknown;
  refuse(error: unknown): void;
  note(value: unknown): void;
  odd(): void;
  oddAnswer(): Promise<unknown>;
}

function pair() {
  const work: (() => void)[] = [];
  const receivers: ((message: Uint8Array) => void)[] = [];
  const notes: unknown[] = [];
  let messages = 0;
  const [here, there] = [0, 1].map(
    (side) =>
      new Line({
        send: (message) => {
          messages += 1;
          work.push(() => receivers[1 - side]!(message));
        },
        handle: (receive) => void (receivers[side] = receive),
        atEndOfTurn: (task) => void work.push(task),
      }),
  ) as [Line, Line];
  there.serve<Calls>({
    echo: (value) => value,
    refuse: (error) => {
      throw error;
    },
    odd: () => {
      throw Object.assign(new Error('odd'), { since: new Date() });
    },
    oddAnswer: () => Promise.resolve({ name: 'new', since: new Date() }),
    note: (value) => void notes.push(value),
  });
  const carried = async <T>(answer: Promise<T>): Promise<T> => {
    answer.catch(() => undefined);
    while (work.length > 0) await Promise.resolve(work.shift()!());
    return answer;
  };
  return { here, there, calls: here.to<Calls>(), carried, notes, messages: () => messages };
}

describe('a line between threads', () => {
  it('carries plain data unchanged', async () => {
    const { calls, carried } = pair();
    const value = {
      numbers: [0, -1, 2 ** 31, 2 ** 53 - 1, 0.5, Infinity, Number.NaN],
      others: [undefined, null, true, false, new Map([[1, new Set(['a'])]])],
      texts: ['', 'ü\ud800', 'long '.repeat(40_000)],
      // More than the table of texts holds.
      many: Array.from({ length: 20_000 }, (_, at) => `text ${at % 9000}`),
      bytes: [new Uint8Array([1, 2, 3, 4]).subarray(1, 3), new Uint8Array(0)],
      byTopic: Object.fromEntries([['__proto__', { lag: 1 }]]),
    };
    const back = (await carried(calls.ask('echo', value))) as typeof value;
    expect(back).toEqual(value);
    expect(Object.keys(back.byTopic)).toEqual(['__proto__']);
  });

  it.each([
    new BrokerError('OFFSET_OUT_OF_RANGE', 'no', { startOffset: offset(1), endOffset: offset(2) }),
    Object.assign(new BrokerError('INVALID_RECORD'), { faultyRecords: [3] }),
    new DiskFault('no-space', '/data', 'full'),
    new LogDamage('torn', 'gone'),
  ])('keeps the class and the fields of $name', async (error) => {
    const { calls, carried } = pair();
    const back = await carried(calls.ask('refuse', error)).catch((thrown: unknown) => thrown);
    expect(back).toBeInstanceOf(error.constructor);
    expect(back).toEqual(error);
  });

  it('refuses what is not plain, and goes on', async () => {
    const { calls, carried } = pair();
    await expect(calls.ask('echo', { name: 'new', date: new Date() })).rejects.toThrow(TypeError);
    await expect(carried(calls.ask('odd'))).rejects.toThrow('odd');
    await expect(carried(calls.ask('oddAnswer'))).rejects.toThrow('a Date cannot go');
    expect(await carried(calls.ask('echo', { name: 'new' }))).toEqual({ name: 'new' });
  });

  it('sends the calls of a turn as one message, and their answers too', async () => {
    const { calls, carried, notes, messages } = pair();
    const numbers = Array.from({ length: 100 }, (_, at) => at);
    await carried(Promise.all(numbers.map((at) => calls.ask('note', at))));
    expect([notes, messages()]).toEqual([numbers, 2]);
  });

  it('is full while the other thread does not read', async () => {
    const { here, calls, carried } = pair();
    for (let sent = 0; sent < 65; sent += 1) calls.tell('note', new Uint8Array(1 << 20));
    expect(here.isFull).toBe(true);
    await carried(Promise.resolve());
    expect(here.isFull).toBe(false);
  });

  it('says at its end which calls may have been carried out', async () => {
    const { here, calls } = pair();
    const before = calls.ask('echo', 1);
    here.close();
    await expect(before).rejects.toMatchObject({ written: 'maybe' });
    await expect(calls.ask('echo', 2)).rejects.toMatchObject({
      errorName: 'NOT_LEADER_OR_FOLLOWER',
    });
  });
});

describe('what a shard sends to another broker', () => {
  const [to, topicId] = [nodeId(2), uuid('AAAAAAAAAAAAAAAAAAAABQ')];
  const raft = (partition: number): PeerItem =>
    raftItem({ topicId, partition }, { kind: 'timeout-now', term: term(1) }, 0);
  const other: PeerItem = { kind: 'beat-answer', sequence: 1, refused: [] };

  async function sent(script: (outbox: ShardOutbox) => void) {
    const { here, there, carried, messages } = pair();
    const calls: unknown[] = [];
    there.serve<Pick<CallsToHost, 'send' | 'sendFrame'>>({
      send: (_to, item) => void calls.push(item),
      sendFrame: (_to, frame) => void calls.push(decodePeerFrame(frame)),
    });
    script(new ShardOutbox(here, 3 * itemBytes(raft(0))));
    await carried(Promise.resolve());
    expect(messages()).toBe(1);
    return calls;
  }

  it('leaves in its turn and in its order, with Raft messages joined to frames of a bounded size', async () => {
    const items = [raft(0), other, raft(1), raft(2), raft(3), raft(4)];
    const calls = await sent((outbox) => items.forEach((item) => outbox.send(to, item)));
    expect(calls).toEqual([[raft(0)], other, items.slice(2, 5), [raft(4)]]);
  });

  it('does not reach the next connection', async () => {
    const calls = await sent((outbox) => {
      outbox.send(to, raft(0));
      outbox.drop(to);
      outbox.send(to, raft(1));
    });
    expect(calls).toEqual([[raft(1)]]);
  });
});

describe('the shard of a partition', () => {
  const topicId = uuid('bWFkZS11cC10b3BpYy1pZA');
  const numbers = (shards: number, count: number): number[] =>
    Array.from({ length: count }, (_, partition) => shardNumberOf({ topicId, partition }, shards));

  it('stays as journals on disks have it', () => {
    expect(numbers(3, 12).join('')).toBe('231123123231');
  });

  it.each([2, 3, 4, 8])('spreads what one of three brokers leads over all %i shards', (shards) => {
    const all = numbers(shards, 300 * shards);
    for (let number = 1; number <= shards; number += 1) {
      expect(all.filter((one) => one === number)).toHaveLength(300);
      expect(all.filter((one, at) => one === number && at % 3 === 0).length).toBeGreaterThan(70);
    }
  });
});
