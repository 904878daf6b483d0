// Goal: large uploads take turns, so that one turn of the event loop stays short.
// Method: fifty connections that always have data to read, and an event loop that the test turns.
import { expect, it } from 'vitest';
import { ReadTurns } from '../../../src/base/read-turns.ts';

const READ_BYTES = 64 * 1024;
const READS_PER_SOCKET_MAX = 32;

it('fifty uploads read less than 8 MiB in a turn, and each of them reads in every turn', () => {
  const due: (() => void)[] = [];
  const turns = new ReadTurns((work) => due.push(work));
  const connections = Array.from({ length: 50 }, () => ({ isPaused: false }));
  for (let turn = 0; turn < 3; turn += 1) {
    let bytes = 0;
    for (const connection of connections) {
      expect(connection.isPaused).toBe(false);
      for (let reads = 0; reads < READS_PER_SOCKET_MAX && !connection.isPaused; reads += 1) {
        bytes += READ_BYTES;
        connection.isPaused = turns.mustWaitAfter(READ_BYTES, () => (connection.isPaused = false));
      }
    }
    expect(bytes / 2 ** 20).toBeGreaterThan(4);
    expect(bytes / 2 ** 20).toBeLessThan(8);
    expect(turns.mustWaitAfter(1000, () => expect.unreachable())).toBe(false);
    for (const work of due.splice(0)) work();
  }
  expect(due).toEqual([]);
});
