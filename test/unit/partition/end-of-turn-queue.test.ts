// Goal: each deferred task runs exactly once and in order, even if a task throws or queues another
// task. Method: each task records its name when it runs.
import { afterEach, expect, it, vi } from 'vitest';
import { EndOfTurnQueue } from '../../../src/partition/end-of-turn-queue.ts';
import { settle } from '../../support/settle.ts';

afterEach(() => void vi.restoreAllMocks());

it('a task that is queued by a running task starts after all pending promise callbacks', async () => {
  const turn = new EndOfTurnQueue();
  const ran: string[] = [];
  turn.atEnd(() => {
    turn.atEnd(() => ran.push('added'));
    void Promise.resolve().then(() => ran.push('promise'));
  });
  turn.atEnd(() => ran.push('second'));
  expect(ran).toEqual([]);
  await settle();
  expect(ran).toEqual(['second', 'promise', 'added']);
});

it('the deferred task queue runs the remaining tasks when one task throws, and does not swallow the error', async () => {
  const turn = new EndOfTurnQueue();
  const ran: string[] = [];
  const errors: unknown[] = [];
  // The task's error rejects a promise inside the queue, and the test runner would fail on that
  // unhandled rejection. Intercept the promise to collect the error.
  const start = Promise.resolve();
  const then = start.then.bind(start);
  vi.spyOn(start, 'then').mockImplementation((run) =>
    then(run).catch((error) => errors.push(error)),
  );
  vi.spyOn(Promise, 'resolve').mockReturnValueOnce(start);
  turn.atEnd(() => {
    ran.push('first');
    throw new Error('task');
  });
  turn.atEnd(() => ran.push('second'));
  await settle();
  turn.atEnd(() => ran.push('third'));
  await settle();
  expect(ran).toEqual(['first', 'second', 'third']);
  expect(errors).toEqual([new Error('task')]);
});
