// Goal: writes that have to wait keep their order, take turns, and fail unwritten at their timeout.
// Method: writes that need one unit of room each, on a simulated clock.
import { expect, test } from 'vitest';
import type { ProduceRequest } from '../../../../src/api/broker-api.ts';
import { WaitingWrites, type Steps } from '../../../../src/cluster/replicas/waiting-writes.ts';
import type { BrokerError } from '../../../../src/model/errors.ts';
import { simulatedWorld } from '../../../support/worlds.ts';

function makeRig() {
  const { clock, simulation } = simulatedWorld();
  const waiting = new WaitingWrites(clock);
  const origins = { a: { waitingWrites: 0 }, b: { waitingWrites: 0 } };
  const room = [0, 0];
  const written: string[] = [];
  const errors = new Map<string, BrokerError>();
  function* steps(name: string, partition: number): Steps<Promise<void>> {
    while (room[partition] === 0) yield 'disk';
    room[partition]! -= 1;
    written.push(name);
    return Promise.resolve();
  }
  /** The first letter of `name` is the connection. */
  const write = (name: string, { partition = 0, timeoutMs = 1000 } = {}): void => {
    const origin = origins[name[0] as 'a' | 'b'];
    const request = { topic: 't', partition, origin } as ProduceRequest;
    waiting
      .run(request, timeoutMs, steps(name, partition))
      .catch((error: BrokerError) => errors.set(name, error));
  };
  return { simulation, origins, room, written, errors, write };
}

test('a new write does not take the room that earlier writes are waiting for', async () => {
  const { simulation, room, written, write } = makeRig();
  write('a1');
  room[0] = 3;
  write('a2');
  write('b1');
  expect(written).toEqual([]);
  await simulation.runFor(10);
  expect(written).toEqual(['a1', 'b1', 'a2']);
});

test('a write to another partition does not wait', () => {
  const { room, written, write } = makeRig();
  write('a1');
  room[1] = 1;
  write('a2', { partition: 1 });
  expect(written).toEqual(['a2']);
});

test('connections take turns, also when there is room for only one write at a time', async () => {
  const { simulation, room, written, write } = makeRig();
  for (const name of ['a1', 'a2', 'a3', 'a4', 'b1', 'b2']) write(name);
  for (let turn = 0; turn < 6; turn += 1) {
    room[0] = 1;
    await simulation.runFor(10);
  }
  expect(written).toEqual(['a1', 'b1', 'a2', 'b2', 'a3', 'a4']);
});

test('a write fails unwritten at its timeout, with the writes behind it but no others', async () => {
  const { simulation, origins, room, written, errors, write } = makeRig();
  write('a1');
  write('a2', { timeoutMs: 100 });
  write('a3');
  write('b1');
  await simulation.runFor(99);
  expect(origins.a.waitingWrites).toBe(3);
  await simulation.runFor(2);
  expect([...errors.keys()]).toEqual(['a2', 'a3']);
  expect(errors.get('a3')).toMatchObject({
    written: 'no',
    retriable: true,
    message: expect.stringContaining("t/0 waited 100 ms for the leader's disk"),
  });
  room[0] = 10;
  await simulation.runFor(2000);
  expect(written).toEqual(['a1', 'b1']);
  expect(origins.a.waitingWrites).toBe(0);
});
