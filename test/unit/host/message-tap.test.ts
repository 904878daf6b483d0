// Goal: Raft messages are captured only for watched partitions, and their number is bounded.
import { expect, test } from 'vitest';
import { MessageTap } from '../../../src/host/message-tap.ts';
import { nodeId, term } from '../../../src/model/ids.ts';
import { ORIGIN } from '../../../src/model/log-position.ts';
import type { PartitionKey } from '../../../src/model/topic-partition.ts';
import { simulatedWorld, sleep } from '../../support/worlds.ts';

const KEY = 'AAAAAAAAAAAAAAAAAAAABA:0' as PartitionKey;
const BEAT = { kind: 'beat', term: term(3), commitIndex: ORIGIN } as const;

test('Raft messages are captured for display only while a client has recently polled for them', async () => {
  const { clock, run } = simulatedWorld();
  const tap = new MessageTap(clock, nodeId(1));
  await run(async () => {
    tap.sent(KEY, nodeId(2), BEAT, true);
    expect(tap.poll(KEY)).toEqual([]);
    tap.sent(KEY, nodeId(2), BEAT, true);
    tap.sent(KEY, nodeId(3), BEAT, false);
    expect(tap.poll(KEY)).toMatchObject([
      { sequence: 1, from: 1, to: 2, kind: 'beat', term: 3, commitIndex: [0, 0] },
      { sequence: 2, from: 1, to: 3, isLost: true },
    ]);
    await sleep(clock, 11_000);
    tap.sent(KEY, nodeId(2), BEAT, true);
    expect(tap.size).toBe(0);
    expect(tap.poll(KEY)).toEqual([]);
  });
});

test('the Raft message capture retains only the last 200 messages, for each of the 32 partitions that clients polled most recently', () => {
  const tap = new MessageTap(simulatedWorld().clock, nodeId(1));
  const keys = Array.from({ length: 40 }, (_, at) => `${KEY}${at}` as PartitionKey);
  for (const key of keys) tap.poll(key);
  expect(tap.size).toBe(32);
  for (let at = 0; at < 500; at += 1) tap.sent(keys[39]!, nodeId(2), BEAT, true);
  const kept = tap.poll(keys[39]!);
  expect([kept.length, kept.at(-1)!.sequence]).toEqual([200, 500]);
  for (const key of keys.slice(0, 8)) expect(tap.poll(key)).toEqual([]);
});
