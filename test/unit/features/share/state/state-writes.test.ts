import { expect, test } from 'vitest';
import { StatePersister, type Writer } from '../../../../../src/features/share/state-persister.ts';
import { uuid } from '../../../../../src/model/ids.ts';
import { Simulation } from '../../../../../src/sim/simulation.ts';
import { settle } from '../../../../support/settle.ts';

test('each partition in a batched write of share group state gets its own result', async () => {
  const clock = new Simulation({ seed: 1, settle }).clock('broker');
  const writes = new StatePersister(clock, async () => ({
    kind: 'write',
    isTaken: [true, false],
    isFull: false,
  }));
  const outcomes = [0, 1].map(
    (partition) =>
      new Promise((done, failed) => {
        const topicId = uuid('AAAAAAAAAAAAAAAAAAAAAQ');
        const write = { topicId, partition, token: 'token', version: 1, state: undefined };
        const writer: Writer = { groupId: 'jobs', prepareWrite: () => ({ write, done, failed }) };
        writes.add(writer);
      }),
  );
  expect(await Promise.all(outcomes)).toEqual([true, false]);
});
