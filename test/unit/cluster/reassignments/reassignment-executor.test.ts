// Goal: a broker does not scan all topics for reassignments after every metadata change, because
// that would slow down its startup.
// Method: use a `MetadataImage` that counts how often its topic list is read.
import { expect, test } from 'vitest';
import { ReassignmentExecutor } from '../../../../src/cluster/reassignments/reassignment-executor.ts';
import type { MultiRaftHost } from '../../../../src/host/multi-raft-host.ts';
import { MetadataImage } from '../../../../src/metadata/metadata-image.ts';
import { SILENT } from '../../../support/log-entries.ts';
import { simulatedWorld, sleep } from '../../../support/worlds.ts';

class CountingImage extends MetadataImage {
  looks = 0;

  override get topics(): MetadataImage['topics'] {
    this.looks += 1;
    return super.topics;
  }
}

test('a burst of 1,000 metadata changes causes only a few checks for partition reassignments', async () => {
  const { simulation, clock } = simulatedWorld();
  const image = new CountingImage();
  const moves = new ReassignmentExecutor({
    clock,
    logger: SILENT,
    host: { leadership: { onChange: () => () => undefined } } as unknown as MultiRaftHost,
    image: () => image,
    caughtUp: () => Promise.resolve(),
    defaultRate: () => 0,
    complete: () => Promise.resolve(),
  });
  const replay = async (): Promise<void> => {
    for (let change = 0; change < 1000; change += 1) moves.update();
    await sleep(clock, 1000);
    moves.stop();
  };
  await simulation.run(replay());
  expect(image.looks).toBeGreaterThan(0);
  expect(image.looks).toBeLessThan(5);
});
