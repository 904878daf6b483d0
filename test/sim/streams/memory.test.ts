// Goal: a live reader of a stream misses nothing if its page has no room in the memory for responses.
// Method: the gateway's reader on a simulated broker, with a budget that the test fills and frees.
import { expect, test } from 'vitest';
import { openBudgeted } from '../../../src/gateway/http/streams/budgeted-reader.ts';
import { ResponseMemory } from '../../../src/gateway/memory/response-memory.ts';
import { bytesOf, TEXT, textOf, withStreams } from '../../support/stream-world.ts';
import { ManualClock } from '../../unit/gateway/recording-connection.ts';

const MIB = 2 ** 20;
const name = 'a';

test.each([
  { what: 'A small page is kept', text: 'x'.repeat(1000), opens: 1 },
  { what: 'A large page is read again in its turn', text: '😀'.repeat(20_000), opens: 2 },
])('$what', ({ text, opens }) =>
  withStreams({}, async ({ on }) => {
    const streams = on(1);
    await streams.create({ name, contentType: TEXT });
    await streams.append({ name, contentType: TEXT, body: bytesOf(text) });
    const clock = new ManualClock();
    const memory = new ResponseMemory(clock, { bytesMax: MIB, reserveBytes: MIB });
    memory.change(2 * MIB);
    const wait = memory.wait.bind(memory);
    memory.wait = (admitted) => {
      const leave = wait(admitted);
      memory.change(-2 * MIB);
      clock.pass(0);
      return leave;
    };
    const opened: unknown[] = [];
    const { signal } = new AbortController();
    const reader = await openBudgeted({ memory, signal }, { from: '-1', bytesMax: MIB }, (from) => {
      opened.push(from);
      return streams.openReader({ name, from });
    });
    expect(textOf((await reader.next(1000)).body)).toBe(text);
    expect(opened).toHaveLength(opens);
  }),
);
