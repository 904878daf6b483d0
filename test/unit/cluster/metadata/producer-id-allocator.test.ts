// Goal: no producer id is issued twice, and a new block is only requested when the last one is used
// up.
// Method: the block allocator, with a controller that responds or fails when the test says so.
import { expect, test } from 'vitest';
import { ProducerIdAllocator } from '../../../../src/cluster/metadata/producer-id-allocator.ts';
import type { ProducerIdBlock } from '../../../../src/metadata/entities.ts';
import { BrokerError } from '../../../../src/model/errors.ts';
import { nodeId } from '../../../../src/model/ids.ts';

function blockOf(first: number, count: number): ProducerIdBlock {
  return { brokerId: nodeId(1), first, count };
}

async function take(ids: ProducerIdAllocator, count: number): Promise<number[]> {
  const taken = await Promise.all(Array.from({ length: count }, () => ids.take()));
  return taken.map(({ producerId }) => producerId);
}

test('concurrent callers share blocks of producer ids, and each id is issued once', async () => {
  let asked = 0;
  const ids = new ProducerIdAllocator(async () => {
    asked += 1;
    return blockOf(asked * 100, 3);
  });
  expect(await take(ids, 7)).toEqual([100, 101, 102, 200, 201, 202, 300]);
  expect(await take(ids, 2)).toEqual([301, 302]);
  expect(asked).toBe(3);
});

test('callers that wait for a producer id fail if the controller does not respond, and the next caller tries again', async () => {
  const answers = [
    () => Promise.reject(new BrokerError('NOT_CONTROLLER')),
    () => Promise.resolve(blockOf(0, 10)),
  ];
  const ids = new ProducerIdAllocator(() => answers.shift()!());
  await expect(take(ids, 2)).rejects.toThrow(BrokerError);
  expect(await ids.take()).toEqual({ producerId: 0, producerEpoch: 0 });
});
