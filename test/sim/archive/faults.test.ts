// Goal: the archive stays equal to the committed log while the bucket misbehaves and leaders change.
// Method: a few seeds of the random scenario. `npm run suite -- archive --seeds 1..1000` runs more.
import { test } from 'vitest';
import { runArchiveScenario } from '../../support/archive-scenario.ts';

// Two of these seeds cover specific races. With seed 32, the leader replaces a compacted topic's
// objects in remote storage while the topic is being restored. With seed 157, DeleteRecords runs
// during the upload that marks the partition as tiered.
test.each([3, 32, 157])(
  'the log in remote storage equals the committed log after the faults injected with seed %i',
  (seed) => runArchiveScenario(seed),
);
