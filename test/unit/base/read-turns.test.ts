// Goal: large uploads take turns, so that one turn of the event loop stays short.
// Method: fifty connections that always have data to read, and an event loop that the test turns.
import { expect, it } from 'vitest';
import { ReadTurns } from '../../../src/base/read-turns.ts';

const SOCKET_BYTES_MAX = 2 * 2 ** 20;

it.each([
  ['TCP', 64 * 1024],
  ['TLS', 16 * 1024],
])('fifty %s uploads read less than 8 MiB in a turn, and each reads in every turn', (_, size) => {
  const due: (() => void)[] = [];
  const turns = new ReadTurns((work) => due.push(work));
  const connections = Array.from({ length: 50 }, () => ({ isPaused: false }));
  for (let turn = 0; turn < 3; turn += 1) {
    let bytes = 0;
    for (const connection of connections) {
      expect(connection.isPaused).toBe(false);
      for (let read = 0; read < SOCKET_BYTES_MAX && !connection.isPaused; read += size) {
        bytes += size;
        connection.isPaused = turns.mustWaitAfter(size, () => (connection.isPaused = false));
      }
    }
    expect(bytes / 2 ** 20).toBeGreaterThan(4);
    expect(bytes / 2 ** 20).toBeLessThan(8);
    expect(turns.mustWaitAfter(1000, () => expect.unreachable())).toBe(false);
    for (const work of due.splice(0)) work();
  }
  expect(due).toEqual([]);
});
