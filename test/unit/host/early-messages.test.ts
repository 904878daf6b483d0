// Goal: messages that arrive before their Raft group exists are not lost, and their buffer is
// bounded.
import { describe, expect, test } from 'vitest';
import { EarlyMessages } from '../../../src/host/early-messages.ts';
import type { RaftItem } from '../../../src/host/wire/peer-item.ts';
import { nodeId, term, uuid } from '../../../src/model/ids.ts';
import { ORIGIN } from '../../../src/model/log-position.ts';
import { partitionKey, type PartitionKey } from '../../../src/model/topic-partition.ts';
import type { Message } from '../../../src/raft/messages.ts';
import { EntryMaker } from '../../support/log-entries.ts';

const FROM = nodeId(2);
const TOPIC = uuid('AAAAAAAAAAAAAAAAAAAAAQ');

function keyOf(partition: number): PartitionKey {
  return partitionKey({ topicId: TOPIC, partition });
}

function itemOf(partition: number, message: Message): RaftItem {
  return { kind: 'raft', id: { topicId: TOPIC, partition }, message };
}

function timeoutNow(number: number): Message {
  return { kind: 'timeout-now', term: term(number) };
}

function appendOf(entries: Extract<Message, { kind: 'append-entries' }>['entries']): Message {
  const head = { prevLogIndex: ORIGIN, prevLogTerm: term(0), leaderCommit: ORIGIN, readContext: 0 };
  return { kind: 'append-entries', term: term(1), entries, ...head };
}

describe('Raft messages that arrive before their Raft group exists', () => {
  test('are delivered once, in order, with their sender', () => {
    const early = new EarlyMessages();
    early.hold(keyOf(0), { from: FROM, item: itemOf(0, timeoutNow(1)) });
    early.hold(keyOf(1), { from: FROM, item: itemOf(1, timeoutNow(9)) });
    early.hold(keyOf(0), { from: nodeId(3), item: itemOf(0, timeoutNow(2)) });
    expect(early.take(keyOf(0))).toEqual([
      { from: FROM, item: itemOf(0, timeoutNow(1)) },
      { from: nodeId(3), item: itemOf(0, timeoutNow(2)) },
    ]);
    expect(early.take(keyOf(0))).toEqual([]);
    expect(early.take(keyOf(1))).toHaveLength(1);
  });

  test('are limited to the newest sixteen per group', () => {
    const early = new EarlyMessages();
    for (let n = 1; n <= 20; n += 1)
      early.hold(keyOf(0), { from: FROM, item: itemOf(0, timeoutNow(n)) });
    const terms = early.take(keyOf(0)).map(({ item }) => item.message.term);
    expect(terms).toEqual(Array.from({ length: 16 }, (_, at) => at + 5));
  });

  test('are buffered for a limited number of groups, and those of the oldest group are dropped first', () => {
    const early = new EarlyMessages();
    for (let n = 0; n <= 4096; n += 1)
      early.hold(keyOf(n), { from: FROM, item: itemOf(n, timeoutNow(1)) });
    expect(early.take(keyOf(0))).toEqual([]);
    expect(early.take(keyOf(1))).toHaveLength(1);
    expect(early.take(keyOf(4096))).toHaveLength(1);
  });

  test('are buffered if they contain only Raft control entries, and dropped if they contain records', () => {
    const early = new EarlyMessages();
    early.hold(keyOf(0), { from: FROM, item: itemOf(0, appendOf([new EntryMaker().batch()])) });
    expect(early.take(keyOf(0))).toEqual([]);
    early.hold(keyOf(0), { from: FROM, item: itemOf(0, appendOf([new EntryMaker().termStart()])) });
    expect(early.take(keyOf(0))).toHaveLength(1);
  });
});
