// Goal: a history query returns the events that the broker recorded for one partition, around the
// requested time.
import { expect, test } from 'vitest';
import type { HistoryEvent } from '../../../../../src/api/views/history.ts';
import { encodeEvent } from '../../../../../src/broker/diagnostics/history/history-event-codec.ts';
import {
  HistoryReader,
  type HistoryFiles,
} from '../../../../../src/broker/diagnostics/history/history-reader.ts';
import { uuid } from '../../../../../src/model/ids.ts';
import { partitionKey } from '../../../../../src/model/topic-partition.ts';

const KEY = partitionKey({ topicId: uuid('AAAAAAAAAAAAAAAAAAAABA'), partition: 3 });

function readerOf(events: readonly HistoryEvent[]): HistoryReader {
  const files: HistoryFiles['groups'] = {
    read: async (isWanted, take) => events.map(encodeEvent).filter(isWanted).forEach(take),
  };
  return new HistoryReader({ partitions: files, groups: files });
}

async function timesOf(reader: HistoryReader, atMs?: number): Promise<number[]> {
  const texts = await reader.read({ partition: KEY, atMs });
  return texts.map((text) => (JSON.parse(text) as HistoryEvent).atMs);
}

const roleAt = (atMs: number, partition: string = KEY) => ({
  atMs,
  kind: 'role-changed',
  partition,
});
const STARTED = { atMs: 1, kind: 'broker-started' };

test('a history query returns the broker startups and the events of the requested partition only, without duplicates', async () => {
  const events = [STARTED, roleAt(2), roleAt(3, `${KEY}1`), roleAt(2), roleAt(4)];
  expect(await timesOf(readerOf(events))).toEqual([1, 2, 4]);
  expect(await timesOf(readerOf([STARTED, roleAt(3, 'another')]))).toEqual([]);
});

test('a history query returns the last events of a long history, or the events around a given time', async () => {
  const reader = readerOf(Array.from({ length: 1000 }, (_, at) => roleAt(at)));
  const latest = await timesOf(reader);
  expect([latest[0], latest.at(-1)]).toEqual([800, 999]);
  const around = await timesOf(reader, 500);
  expect([around[0], around.at(-1)]).toEqual([301, 700]);
});

test('history queries wait for their turn, and one is rejected only if 256 are waiting', async () => {
  const reader = readerOf([roleAt(2)]);
  const asked = Array.from({ length: 257 }, () => timesOf(reader));
  const outcomes = await Promise.allSettled(asked);
  expect(outcomes.filter(({ status }) => status === 'rejected')).toHaveLength(1);
  expect(await timesOf(reader)).toEqual([2]);
});
