// Goal: the archive stays equal to the committed log while the bucket misbehaves and leaders change.
// Method: a few seeds of the random scenario. `npm run suite -- archive --seeds 1..1000` runs more.
import { test } from 'vitest';
import { runArchiveScenario } from '../support/archive-scenario.ts';

// Seed 32: the leader replaces a compacted topic's archived objects while the topic is being
// restored.
// Seed 157: DeleteRecords races with the upload that marks the partition as tiered in its manifest.
test.each([3, 32, 157])(
  'the log in remote storage equals the committed log after the faults injected with seed %i',
  (seed) => runArchiveScenario(seed),
);
