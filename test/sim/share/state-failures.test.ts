// Goal: a write of a share group's state that fails is reported and retried, and loses nothing.
// Method: simulated brokers, whose calls to the coordinator fail on request.
import { expect, it, onTestFinished, vi } from 'vitest';
import {
  StatePersister,
  type CallCoordinator,
} from '../../../src/features/share/state-persister.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { numbered, onShareStage, seen } from '../../support/share-stage.ts';
import { A } from '../../support/transaction-stage.ts';

/** Returns a function that wraps the state writes of the leader, until its own result is called. */
function interceptWrites(): (wrap: (ask: CallCoordinator) => CallCoordinator) => () => void {
  const add = vi.spyOn(StatePersister.prototype, 'add');
  onTestFinished(() => add.mockRestore());
  return (wrap) => {
    const persister = add.mock.contexts.at(-1) as { ask: CallCoordinator };
    const { ask } = persister;
    persister.ask = wrap(ask);
    return () => void (persister.ask = ask);
  };
}

it.each(['request', 'response'])(
  'a write whose %s is lost is reported, and retried at once',
  (lost) => {
    const intercept = interceptWrites();
    return onShareStage({ brokers: 1 }, async (queue, stage) => {
      await queue.add(numbered(1));
      const member = await queue.join('ann');
      const jobs = await member.fetch();
      const repair = intercept((ask) => async (groupId, call) => {
        if (lost === 'response') await ask(groupId, call);
        throw new BrokerError('REQUEST_TIMED_OUT', 'No response.');
      });
      let result: string | undefined = 'pending';
      void member.tell('accept', jobs).then((error) => (result = error));
      await stage.pause(500);
      expect((await queue.progress())?.obstacle).toMatch(/cannot store .*No response/);
      // That query has queued a write too. Let it fail, so that only the retry is left.
      await stage.pause(500);
      expect(result).toBe('pending');
      repair();
      await stage.pause(300);
      expect(result).toBeUndefined();
      expect(await queue.progress()).toMatchObject({ startOffset: 1, obstacle: undefined });
    });
  },
);

it('an acknowledgement that is never stored times out, and the next leader delivers the job', () => {
  const intercept = interceptWrites();
  return onShareStage({}, async (queue, stage) => {
    await queue.add(numbered(1));
    const member = await queue.join('ann', 2);
    const jobs = await member.fetch(1, { partitions: [A] });
    intercept(() => () => Promise.reject(new BrokerError('NOT_COORDINATOR', 'It has moved.')));
    expect(await member.tell('accept', jobs)).toBe('REQUEST_TIMED_OUT');
    await stage.lead(A, 1);
    expect(seen(await member.fetch(1, { waitMsMax: 3000 }))).toEqual(['j0#1']);
  });
});

it('a write that the coordinator fences fails its acknowledgement, and the job is delivered again', () => {
  const intercept = interceptWrites();
  return onShareStage({ brokers: 1 }, async (queue) => {
    await queue.add(numbered(1));
    const member = await queue.join('ann');
    const jobs = await member.fetch();
    const repair = intercept(() => async () => ({
      kind: 'write',
      isTaken: [false],
      isFull: false,
    }));
    expect(await member.tell('accept', jobs)).toBe('NOT_LEADER_OR_FOLLOWER');
    repair();
    expect(seen(await member.fetch())).toEqual(['j0#1']);
  });
});
