import { expect, it } from 'vitest';
import { ByteBudget } from '../../../src/gateway/byte-budget.ts';
import { SharedMemory } from '../../../src/json-socket/shared-memory.ts';
import { ManualClock } from '../gateway/recording-connection.ts';

it('a closed socket leaves the queue of decodes at once, and the others keep their order', async () => {
  const memory = new SharedMemory(new ByteBudget(1000), new ManualClock());
  const [open, closing] = [new AbortController(), new AbortController()];
  const decoded: string[] = [];
  const decode = (name: string) => async () => decoded.push(name);
  let finish = (): void => undefined;
  const slow = new Promise<void>((resolve) => (finish = resolve));
  const turns = [
    memory.inTurn(open.signal, () => slow),
    memory.inTurn(open.signal, decode('second')),
    memory.inTurn(closing.signal, decode('closed')),
    memory.inTurn(open.signal, decode('last')),
  ];
  closing.abort();
  expect([await turns[2], decoded]).toEqual([undefined, []]);
  finish();
  await Promise.all(turns);
  expect(decoded).toEqual(['second', 'last']);
});
