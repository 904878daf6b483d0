// Goal: an idle replica is not woken up as long as its leader's heartbeats do not change.
// Method: the heartbeats arrive as slices of one Buffer, which is overwritten after each call. The
// same can happen to frames that are read from a socket.
import { expect, test } from 'vitest';
import { HeartbeatReceiver } from '../../../src/host/heartbeat-receiver.ts';
import { encodeIdleHeartbeat } from '../../../src/host/wire/idle-heartbeat.ts';
import type { IdleHeartbeat } from '../../../src/host/wire/peer-item.ts';
import { offset, term } from '../../../src/model/ids.ts';
import { position } from '../../../src/model/log-position.ts';
import { partitionKey } from '../../../src/model/topic-partition.ts';
import { idOf } from '../../support/peer-rig.ts';

const BEATS: readonly IdleHeartbeat[] = [0, 1, 2].map((partition) => ({
  id: { topicId: idOf('D', 7), partition },
  term: term(1),
  commitIndex: position(offset(5), 1),
}));

test('a batch of idle heartbeats that is identical to the previous one is not processed again', () => {
  const heard: number[] = [];
  const woken: string[] = [];
  const beatsFrom = new HeartbeatReceiver({
    handleHeartbeat: ({ id }) => {
      heard.push(id.partition);
      return { quiesced: partitionKey(id) };
    },
    wake: (key) => {
      woken.push(key);
      beatsFrom.woken(key);
    },
  });
  const pool = Buffer.alloc(1000);
  const receive = (beats: readonly IdleHeartbeat[], at: number): readonly number[] | undefined => {
    const bytes = Buffer.concat(beats.map(encodeIdleHeartbeat));
    pool.set(bytes, at);
    const refused = beatsFrom.received(pool.subarray(at, at + bytes.length), 1);
    pool.fill(0);
    return refused;
  };
  expect(receive(BEATS, 100)).toEqual([]);
  expect(heard.splice(0)).toEqual([0, 1, 2]);
  expect(receive(BEATS, 300)).toBeUndefined();
  expect([heard, woken]).toEqual([[], []]);
  expect(receive([BEATS[0]!, { ...BEATS[1]!, term: term(2) }, BEATS[2]!], 500)).toEqual([]);
  expect(heard).toEqual([1]);
  expect(woken).toEqual([partitionKey(BEATS[1]!.id)]);
});
