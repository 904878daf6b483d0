// Goal: a frame goes to a shard undecoded only if all of it is for that shard, whatever its bytes are.
// Method: frames of the real encoder; every truncation and every changed byte of one.
import { expect, test } from 'vitest';
import { encodePeerFrame } from '../../../src/host/peer-codec.ts';
import type { PeerItem } from '../../../src/host/peer-item.ts';
import { soleOwner } from '../../../src/host/shards/sole-owner.ts';
import { term, uuid } from '../../../src/model/ids.ts';
import { position } from '../../../src/model/position.ts';
import type { PartitionId } from '../../../src/model/topic-partition.ts';

const topicId = uuid('AAAAAAAAAAAAAAAAAAAABQ');
const OWNERS = new Map([0, 7, 300, 70_000].map((partition) => [partition, 'a'])).set(1, 'b');
const ownerOf = (id: PartitionId) =>
  id.topicId === topicId ? OWNERS.get(id.partition) : undefined;
const frameOf = (...items: PeerItem[]): Uint8Array => Buffer.concat(encodePeerFrame(items));

function rare(partition: number): PeerItem {
  return {
    kind: 'raft',
    id: { topicId, partition },
    message: { kind: 'timeout-now', term: term(3) },
  };
}

/** Long enough for a size of two bytes. */
function entries(partition: number): PeerItem {
  const [start, first] = [position(0, 0), term(1)];
  const markers = Array.from({ length: 20 }, (_, at) => {
    return {
      kind: 'term-start',
      prev: position(0, at),
      end: position(0, at + 1),
      term: first,
    } as const;
  });
  const rest = { prevLogIndex: start, prevLogTerm: first, leaderCommit: start, readContext: 0 };
  const message = { kind: 'append-entries', term: first, entries: markers, ...rest } as const;
  return { kind: 'raft', id: { topicId, partition }, message };
}

test.each<[string, PeerItem[], string | undefined]>([
  ['one shard', [entries(0), rare(0), entries(300), rare(70_000), entries(7)], 'a'],
  ['the other', [entries(1)], 'b'],
  ['two shards', [entries(0), entries(7), entries(1)], undefined],
  ['a partition of nobody', [entries(0), rare(2)], undefined],
  ['more than Raft', [entries(0), { kind: 'beat-answer', sequence: 1, refused: [] }], undefined],
  ['nothing', [], undefined],
])('a frame with messages for %s', (_name, items, owner) => {
  expect(soleOwner(frameOf(...items), ownerOf)).toBe(owner);
});

test('a damaged frame has its owner or none', () => {
  const frame = frameOf(entries(300), rare(7));
  for (let at = 0; at < frame.length; at += 1) {
    expect(soleOwner(frame.subarray(0, at), ownerOf)).toBeUndefined();
    const owners = [0, 0x7f, 0x80, 0xff].flatMap((byte) => [
      soleOwner(frame.with(at, byte), ownerOf),
      soleOwner(Uint8Array.from(frame).fill(byte, at), ownerOf),
    ]);
    expect(owners).not.toContain('b');
  }
});
