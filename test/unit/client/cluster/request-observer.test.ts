// Goal: a client's network events report the right number of requests in flight, even after
// failures.
import { expect, it } from 'vitest';
import { RequestObserver } from '../../../../src/client/cluster/request-observer.ts';
import { BrokerError } from '../../../../src/model/errors.ts';
import { ManualClock } from '../../gateway/recording-connection.ts';

it('the reported request queue size returns to zero after all requests have finished', async () => {
  const sizes: number[] = [];
  const ends: string[] = [];
  const observer = new RequestObserver(new ManualClock(), 'client', {
    isObserved: () => true,
    request: ({ apiName }) => void ends.push(apiName),
    requestTimeout: ({ apiName }) => void ends.push(`${apiName} timed out`),
    queueSize: ({ queueSize }) => void sizes.push(queueSize),
  });
  const late = () => Promise.reject(new BrokerError('REQUEST_TIMED_OUT'));
  const asked = [
    observer.observe('Fetch', 'b1', () => Promise.resolve('records')),
    observer.observe('Produce', 'b1', late),
  ];
  expect(await Promise.allSettled(asked)).toMatchObject([{ value: 'records' }, { reason: {} }]);
  expect(sizes).toEqual([1, 2, 1, 0]);
  expect(ends).toEqual(['Fetch', 'Produce timed out']);
});
