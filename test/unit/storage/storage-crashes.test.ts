// Goal: despite crashes, disk faults and corruption, the storage layer never loses data that it
// reported as durable, and never serves data that was not written.
// Method: a few runs of each scenario in test/suites/storage-crashes. For more runs, use `npm run suite --
// storage-crashes`.
import { beforeAll, describe, expect, it } from 'vitest';
import { installNatives } from '../../../src/nodejs/natives.ts';
import { Figures } from '../../suites/storage-crashes/statistics.ts';
import { seeded } from '../../support/seeded.ts';
import { SUBJECTS } from '../../suites/storage-crashes/subjects.ts';

const IMAGES = 120;

beforeAll(() => installNatives());

describe('a randomized storage test with crashes and disk faults', () => {
  it.each(Object.entries(SUBJECTS))(
    'loses no durable data and serves no unwritten data: %s',
    async (name, subject) => {
      const figures = new Figures(IMAGES);
      for (let seed = 1; !figures.isEnough; seed += 1) {
        const again = `npm run suite -- storage-crashes ${name} --seed ${seed} --images 1`;
        await seeded(seed, again, () => subject.live(seed, figures));
      }
      expect(figures.recoveries).toBeGreaterThanOrEqual(IMAGES);
      if (name === 'damage') expect(figures.lines().join()).toMatch(/\.log, [a-z ]+: detected/);
      if (name === 'faults') expect(figures.lines().join()).toMatch(/ io: the log failed/);
    },
  );
});
