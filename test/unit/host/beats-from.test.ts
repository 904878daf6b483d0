// Goal: a replica keeps resting while its leader's beats stay the same, whatever kind of buffer
// they arrive in. Method: lists in the middle of a Buffer that is then reused, as can happen with
// frames from a socket.
import { expect, test } from 'vitest';
import { BeatsFrom } from '../../../src/host/beats-from.ts';
import { encodeBeat } from '../../../src/host/wire/beats-wire.ts';
import type { Beat } from '../../../src/host/wire/peer-item.ts';
import { offset, term } from '../../../src/model/ids.ts';
import { position } from '../../../src/model/position.ts';
import { partitionKey } from '../../../src/model/topic-partition.ts';
import { idOf } from '../../support/peer-rig.ts';

const BEATS: readonly Beat[] = [0, 1, 2].map((partition) => ({
  id: { topicId: idOf('D', 7), partition },
  term: term(1),
  commitIndex: position(offset(5), 1),
}));

test('beats that repeat the previous list are not processed again', () => {
  const heard: number[] = [];
  const roused: string[] = [];
  const beatsFrom = new BeatsFrom({
    hear: ({ id }) => {
      heard.push(id.partition);
      return { resting: partitionKey(id) };
    },
    rouse: (key) => {
      roused.push(key);
      beatsFrom.roused(key);
    },
  });
  const pool = Buffer.alloc(1000);
  const receive = (beats: readonly Beat[], at: number): readonly number[] | undefined => {
    const bytes = Buffer.concat(beats.map(encodeBeat));
    pool.set(bytes, at);
    const refused = beatsFrom.received(pool.subarray(at, at + bytes.length), 1);
    pool.fill(0);
    return refused;
  };
  expect(receive(BEATS, 100)).toEqual([]);
  expect(heard.splice(0)).toEqual([0, 1, 2]);
  expect(receive(BEATS, 300)).toBeUndefined();
  expect([heard, roused]).toEqual([[], []]);
  expect(receive([BEATS[0]!, { ...BEATS[1]!, term: term(2) }, BEATS[2]!], 500)).toEqual([]);
  expect(heard).toEqual([1]);
  expect(roused).toEqual([partitionKey(BEATS[1]!.id)]);
});
