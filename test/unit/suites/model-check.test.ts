// Goal: in a small Raft model, no order of events violates a Raft property, and the search visits
// every state.
// Method: runs the model checker (test/suites/model-check) on the production Raft core, with and without
// state space reduction.
//
// model-check-planted.test.ts shows that the checker can find bugs. `npm run suite -- model-check`
// checks larger models.
import { describe, expect, it } from 'vitest';
import { search } from '../../suites/model-check/search.ts';
import { WORLDS } from '../../suites/model-check/worlds.ts';

describe('every reachable state of a small Raft model', () => {
  it.each(['tiny', 'two-batches'])('satisfies all properties: %s', (name) => {
    const result = search(WORLDS[name]!.bounds);
    expect(result.violation).toBeUndefined();
    expect(result.isComplete).toBe(true);
    expect(result.states).toBeGreaterThan(100);
    expect(result.voidTried).toBeGreaterThan(100);
  });

  it('is visited by each search mode: depth-first, breadth-first, and without state space reduction', () => {
    const { bounds } = WORLDS['tiny']!;
    const results = [
      search(bounds),
      search(bounds, { order: 'breadth-first' }),
      search(bounds, { isPlain: true }),
    ];
    expect(results.map(({ isComplete }) => isComplete)).toEqual([true, true, true]);
    expect(new Set(results.map(({ kernels }) => kernels)).size).toBe(1);
    expect(results[2]!.states).toBeGreaterThan(50 * results[0]!.states);
  });
});
