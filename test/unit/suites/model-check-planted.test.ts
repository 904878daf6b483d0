// Goal: the model checker detects bugs. Method: bugs are planted in copies of the Raft core, and it
// must find each one.
import { describe, expect, it } from 'vitest';
import { PLANTED_BUGS, withPlanted } from '../../suites/model-check/planted.ts';
import { search } from '../../suites/model-check/search.ts';
import { WORLDS } from '../../suites/model-check/worlds.ts';

describe('the model checker finds a deliberately injected bug', () => {
  // Only the bugs that are found quickly are listed here. To check all of them, run `npm run suite
  // -- model-check --planted`.
  it.each([
    'vote-not-durable',
    'double-vote',
    'vote-for-older-log',
    'truncate-always',
    'unsynced-leader',
    'unsynced-follower',
    'commit-own-end',
    'snapshot-resets-always',
    'configuration-from-commit',
    'removed-leader-counts-itself',
  ])('and reports the property that the bug violates (bug: %s)', async (name) => {
    const bug = PLANTED_BUGS[name]!;
    const { bounds } = WORLDS[bug.world]!;
    const found = await withPlanted(bug, (core) => search(bounds, { core, statesMax: 100_000 }));
    expect(found.violation?.message).toContain(bug.breaks);
    expect(found.violation?.way.length).toBe(found.depth);
  });

  it('and shows the shortest sequence of steps that triggers the bug', async () => {
    const bug = PLANTED_BUGS['vote-not-durable']!;
    const { bounds } = WORLDS[bug.world]!;
    const { violation } = await withPlanted(bug, (core) =>
      search(bounds, { core, order: 'breadth-first' }),
    );
    expect(violation?.way.map((line) => line.split('\n')[0])).toMatchInlineSnapshot(`
      [
        "1 timeout",
        "1 <- 2 PreVote granted, term 1",
        "1 sync-hard-state",
        "2 <- 1 RequestVote term 1 log (0,0)^0 -> a vote leaves only when it is durable",
      ]
    `);
  });
});
