import { getEventListeners } from 'node:events';
import { expect, test } from 'vitest';
import { onAbort } from '../../../src/base/abort-signal-listeners.ts';

test('callbacks run when the signal is aborted unless they were canceled, and all of them share one event listener', () => {
  const connection = new AbortController();
  const called: string[] = [];
  onAbort(connection.signal, () => called.push('kept'));
  onAbort(connection.signal, () => called.push('cancelled'))();
  expect(getEventListeners(connection.signal, 'abort')).toHaveLength(1);
  connection.abort();
  onAbort(connection.signal, () => called.push('late'));
  expect(called).toEqual(['kept', 'late']);
});
