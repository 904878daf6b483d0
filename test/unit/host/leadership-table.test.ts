import { describe, expect, test } from 'vitest';
import { LeadershipTable, type Leadership } from '../../../src/host/leadership-table.ts';
import { nodeId, term, uuid } from '../../../src/model/ids.ts';
import { partitionKey } from '../../../src/model/topic-partition.ts';

const GROUP = { topicId: uuid('AAAAAAAAAAAAAAAAAAAAAQ'), partition: 3 };
const KEY = partitionKey(GROUP);

function row(termNumber: number, leader?: number, inSync: readonly number[] = []): Leadership {
  return {
    id: GROUP,
    term: term(termNumber),
    leader: leader === undefined ? undefined : nodeId(leader),
    inSync: inSync.map(nodeId),
  };
}

describe('the table of known partition leaders', () => {
  test('stores the leader with the highest term, regardless of which broker announced it and in what order', () => {
    const table = new LeadershipTable();
    expect(table.learn(row(3, 1, [1, 2]))).toBe(true);
    expect(table.learn(row(2, 2, [2]))).toBe(false);
    expect(table.get(KEY)?.leader).toBe(1);
    expect(table.learn(row(4, 3))).toBe(true);
    expect(table.get(KEY)?.leader).toBe(3);
  });

  test("keeps a partition's in-sync replicas when it receives an update that does not list them", () => {
    const table = new LeadershipTable();
    table.learn(row(3, 1, [1, 2, 3]));
    expect(table.learn(row(3, 1))).toBe(false);
    expect(table.get(KEY)?.inSync).toEqual([1, 2, 3]);
    expect(table.learn(row(3, 1, [1, 2]))).toBe(true);
    expect(table.get(KEY)?.inSync).toEqual([1, 2]);
  });

  test('clears the leader on an announcement with no leader only if that announcement has a higher term', () => {
    const table = new LeadershipTable();
    table.learn(row(3, 1, [1]));
    expect(table.learn(row(3))).toBe(false);
    expect(table.learn(row(4))).toBe(true);
    expect(table.get(KEY)?.leader).toBeUndefined();
  });

  test('clears an unreachable leader, and restores that leader on its next announcement', () => {
    const table = new LeadershipTable();
    table.learn(row(3, 1, [1, 2]));
    table.disown(KEY, nodeId(2));
    expect(table.get(KEY)?.leader).toBe(1);
    table.disown(KEY, nodeId(1));
    expect(table.get(KEY)?.leader).toBeUndefined();
    expect(table.learn(row(3, 1, [1, 2]))).toBe(true);
    expect(table.get(KEY)?.leader).toBe(1);
  });

  test('notifies a listener only when an entry changes, and not after the listener has unsubscribed', () => {
    const table = new LeadershipTable();
    const heard: number[] = [];
    const stop = table.onChange((news) => heard.push(news.term));
    table.learn(row(3, 1));
    table.learn(row(3, 1));
    stop();
    table.learn(row(4, 1));
    expect(heard).toEqual([3]);
  });
});
