// Goal: whatever happens to the brokers, an acknowledged commit is never lost or rolled back, each
// generation has one leader and that leader's assignments, and no generation is repeated.
// Method: random runs (test/support/group-swarm.ts), each with a dozen faults. Set GROUP_SEEDS=A..B
// to try other seeds than the few defaults.
import { describe, expect, test } from 'vitest';
import { GroupSwarm } from '../../support/group-swarm.ts';
import { seeded } from '../../support/seeded.ts';

const [FIRST, LAST] = (process.env['GROUP_SEEDS'] ?? '1..5').split('..').map(Number);
const SEEDS = Array.from({ length: (LAST ?? FIRST!) - FIRST! + 1 }, (_, at) => FIRST! + at);

describe('a randomized simulation of consumer groups', () => {
  test.each(SEEDS)('violates no guarantee with seed %i', async (seed) => {
    const again = `GROUP_SEEDS=${seed}..${seed} npm test -- test/sim/groups/swarm`;
    const outcome = await seeded(seed, again, () => new GroupSwarm(seed).run());
    console.log(JSON.stringify({ seed, ...outcome }));
    expect(outcome.commits).toBeGreaterThan(100);
    expect(outcome.reads).toBeGreaterThan(100);
    expect(outcome.generations).toBeGreaterThan(1);
  });
});
